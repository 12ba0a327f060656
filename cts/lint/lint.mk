# SPDX-License-Identifier: GPL-2.0-or-later
# Checks style and types, and runs the static analysers.

C_FILES := $(wildcard common/*/*.[ch] common/*/tests/*.[ch] agents/*/*.[ch] agents/*/*/*.[ch])
LINTS   := lint-format lint-rules lint-tidy lint-analyzer lint-shell lint-python \
           lint-steps lint-types lint-cloudformation lint-workflow

.PHONY: $(LINTS)

# `make -k lint` goes on after the first complaint.
lint: deps
	$(MAKE) --no-print-directory $(LINTS)

lint-format:
	clang-format-22 --dry-run -Werror $(C_FILES)

lint-rules:
	$(PYTHON_RUN) -m lint

# Tests replace functions of libraries, which is what the analysers warn of.
lint-tidy: $(B)/pkg-config
	$(PYTHON_RUN) -m lint.tidy $(SOURCES) -- $(STANDARD) $(ALL_CPPFLAGS)

# gcc's own analyser, over what has changed; it finds the same at any level of optimisation, at none
# the soonest.
ANALYZED := $(SOURCES:%.c=build/analyzer/%.o)
# GCC 16 takes a descriptor for valid and then for negative, so it reports those of OCF_CLOSE as leaks. It
# also reports each dup2() before an exec.
ANALYZER := -fanalyzer -Wno-analyzer-fd-leak
# It assumes that errno can be 0 after pipe2() has failed.
build/analyzer/common/base/program.o: ANALYZER += -Wno-analyzer-fd-use-without-check
# It overlooks that an initializer sets the rest of an array to zero.
build/analyzer/common/base/text.o: ANALYZER += -Wno-analyzer-use-of-uninitialized-value

build/analyzer/%.o: %.c $(B)/pkg-config
	@mkdir -p $(@D)
	@gcc $(ALL_CPPFLAGS) $(STANDARD) -O0 $(ANALYZER) -Werror -MMD -MP -c -o $@ $<

lint-analyzer:
	$(SUBMAKE) $(ANALYZED)

# The parts of a program are checked when they are joined.
lint-shell: $(B)/libexec/mirror $(B)/provider/drbd
	git ls-files -z ':!*.md' ':!*.py' ':!agents/drbd/mirror' ':!agents/drbd/drbd' | \
	    xargs -0 grep -lIE '^#! ?/bin/(ba|da)?sh' -- | \
	    xargs shellcheck $^

# A step shares variables and `set -e` with other steps. test_steps.py checks those in the whole scripts.
lint-steps:
	shellcheck --shell=sh --exclude=SC2034,SC2154,SC2164 agents/steps/*.sh agents/aws-script/*.sh

lint-python:
	.venv/bin/ruff check --quiet
	.venv/bin/ruff format --check --quiet

# What of cts/ is checked, and how strictly, is in .mypy.ini.
lint-types:
	.venv/bin/python -m mypy

lint-cloudformation:
	.venv/bin/cfn-lint --include-checks I -- xml/cloudformation/cluster.yaml

lint-workflow:
	.venv/bin/check-jsonschema --quiet --builtin-schema vendor.github-workflows .github/workflows/*.yml
