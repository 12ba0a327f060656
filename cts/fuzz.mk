# SPDX-License-Identifier: GPL-2.0-or-later
# Builds and runs the fuzz targets.

# Everything is built anew for libFuzzer, in directories of its own.
FUZZ_ALL     := $(patsubst fuzz_%,%,$(notdir $(call programs_of,fuzz_%)))
FUZZ         := $(FUZZ_ALL)
# The targets of these names, or else those that begin so: "dns" is dns_name.
FUZZ_TARGETS := $(foreach f,$(FUZZ),$(or $(filter $f,$(FUZZ_ALL)),$(filter $f%,$(FUZZ_ALL)),\
                $(error FUZZ="$f": no such target, only $(sort $(FUZZ_ALL)))))
FUZZ_SECONDS ?= 30
FUZZ_BUILD   := build/fuzz$(if $(COVERAGE),-coverage)
FUZZ_ENGINE  := -fsanitize=fuzzer
FUZZ_CHECKS  := -fsanitize=address,undefined -fno-sanitize-recover=undefined \
                -fno-omit-frame-pointer -DFUZZING_BUILD_MODE_UNSAFE_FOR_PRODUCTION
FUZZ_COUNTS  := -fprofile-instr-generate -fcoverage-mapping
FUZZ_MAKE     = $(SUBMAKE) SANITIZE=1 CC=clang-19 FUZZ="$(FUZZ_TARGETS)"

.PHONY: fuzz fuzz-build fuzz-programs

$(B)/tests/fuzz_%: $(TEST_LIB) $(LIB)
	@mkdir -p $(@D)
	$(QUIET) LD $@
	$(CC) $(ALL_CFLAGS) $(FUZZ_ENGINE) $(ALL_LDFLAGS) -o $@ $(filter %.o,$^) $(TEST_LIB) $(LIB) $(PKG_LIBS) \
	    $(shell pkg-config --libs cmocka)

fuzz-programs: $(FUZZ_TARGETS:%=$(B)/tests/fuzz_%)

fuzz-build:
	$(FUZZ_MAKE) B=$(FUZZ_BUILD) fuzz-programs \
	    SANITIZER="-fsanitize=fuzzer-no-link $(if $(COVERAGE),$(FUZZ_COUNTS),$(FUZZ_CHECKS))"

fuzz: deps
	$(MAKE) --no-print-directory fuzz-build
	$(PYTHON_RUN) -m tools.fuzz --programs $(FUZZ_BUILD)/tests \
	    $(if $(COVERAGE),--coverage,--seconds $(FUZZ_SECONDS)) $(FUZZ_TARGETS)
