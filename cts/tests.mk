# SPDX-License-Identifier: GPL-2.0-or-later
# Runs tests, demonstrations and benchmarks. See docs/develop/testing.md.

UNIT_CHECKS := $(TESTS:$(B)/tests/%=check-%)

# A test that hangs must fail, or the build of a package would never end.
UNIT_SECONDS ?= 300

.PHONY: $(UNIT_CHECKS)
$(UNIT_CHECKS): check-%: $(B)/tests/%
	@timeout --foreground --verbose --signal=KILL $(UNIT_SECONDS) $< >$<.log 2>&1 || \
	    { cat $<.log; exit 1; }

check-unit: $(UNIT_CHECKS)
	@echo "$(words $(TESTS)) programs passed"

CHECK = OCF_AWS_BUILD=$(abspath $(B)) $(PYTHON_RUN) -m tools.check --report $(B)/check/$@.xml
QUICK = cts/tests/cluster/test_pacemaker_scenarios.py::test_node_killed cts/tests/unit

# deps first, in a make of its own: what follows looks at what it installs.
check: deps
	$(SUBMAKE) tests all man
	$(CHECK) --mark basic $(PYTEST) $(TESTS)

# Most of these tests have no cluster, so more of them can run at once.
.PHONY: check-thorough
check-thorough: deps
	$(SUBMAKE) tests all man
	$(CHECK) --mark "not basic and not long" --at-once $$((4 * $$(nproc))) $(PYTEST)

# `make check-machines PYTEST=--promises` has the tests of the table that need machines.
.PHONY: check-promises
check-promises: deps
	$(SUBMAKE) all
	$(CHECK) --promises --mark "not machines" $(PYTEST)

check-quick: deps
	$(SUBMAKE) tests all
	$(CHECK) --mark "not long" --only "$(QUICK)" $(PYTEST) $(TESTS)

check-long:
	cts/deps iam
	$(SUBMAKE) tests all
	$(MAKE) --no-print-directory fuzz-build
	$(CHECK) --mark "long and not manual and not machines" $(PYTEST)

# All generated files that are committed. `make check` fails if one of them is out of date.
.PHONY: generated expected
expected: generated
generated: deps
	$(SUBMAKE) all
	$(PYTHON_RUN) -m tools.findings_page
	$(PYTHON_RUN) -m tools.japanese_pictures
	OCF_AWS_BUILD=$(abspath $(B)) $(PYTHON_RUN) -m tools.parameter_tables
	REWRITE_EXPECTED=1 OCF_AWS_BUILD=$(abspath $(B)) $(PYTHON_RUN) -m pytest -q cts/tests/unit/test_status_output.py

check-manual:
	cts/deps clients
	$(SUBMAKE) all $(TOOLS)
	$(CHECK) --mark manual $(PYTEST)

# Each lab keeps a processor busy. `make check` has run the unit tests that a build of the package has.
.PHONY: machines check-machines check-setup
machines: deps
	$(SUBMAKE) all
	DEB_BUILD_OPTIONS="nocheck parallel=$$(nproc)" $(MAKE) --no-print-directory deb
	$(PYTHON_RUN) -m lab.machines.image

check-machines: machines
	$(CHECK) --mark "machines and not setup" --at-once $$(nproc) $(PYTEST)

# Each of these tests has its own lab.
check-setup: machines
	$(CHECK) --mark setup --at-once $$(nproc) --pytest=--dist=worksteal $(PYTEST)

# All slow tests, in slices. Without SLICE, each day has the next one.
SLICES  := 1 2 3 4 5 6
SLICE_1 := check-long PYTEST=--slice=1/3
SLICE_2 := check-long PYTEST=--slice=2/3
SLICE_3 := check-long PYTEST=--slice=3/3
SLICE_4 := check-manual check-platforms
SLICE_5 := check-machines
SLICE_6 := check-setup

.PHONY: check-slice
check-slice: SLICE ?= $(shell echo $$(($$(date +%s) / 86400 % $(words $(SLICES)) + 1)))
check-slice:
	$(if $(SLICE_$(SLICE)),,$(error SLICE="$(SLICE)": allowed is one of $(SLICES)))
	$(MAKE) --no-print-directory $(SLICE_$(SLICE))

# Any target, on Debian 13. It gets the variables of this make's command line.
.PHONY: debian13
debian13: TARGET ?= check
debian13: deps
	cts/in-debian13 make $(TARGET)

.PHONY: check-platforms check-arm64
check-platforms: deps
	$(PYTHON_RUN) -m tools.platforms $(if $(NO_LAB),--no-lab) $(PLATFORM)

check-arm64:
	cts/deps arm64
	$(PYTHON_RUN) -m tools.platforms arm64

# Four nodes with all agents, without AWS for so long, and then throttled for as long again.
outage: MINUTES ?= 20

.PHONY: outage
outage: deps
	$(SUBMAKE) all
	OUTAGE_NODES=4 OUTAGE_MINUTES=$(MINUTES) OCF_AWS_BUILD=$(abspath $(B)) $(PYTHON_RUN) -m pytest -q -rP \
	    cts/tests/cluster/test_aws_outage.py

valgrind: deps
	$(SUBMAKE) tests
	$(PYTHON_RUN) -m tools.check --only-unit --report $(B)/check/valgrind.xml --wrapper \
	    "valgrind -q --error-exitcode=99 --leak-check=full --show-leak-kinds=definite,indirect \
	    --errors-for-leak-kinds=definite,indirect" \
	    $(TESTS)

demo: deps
	$(SUBMAKE) all
	$(PYTHON_RUN) -m tools.demo

.PHONY: chaos stories
CHAOS_OPTIONS = --minutes $(MINUTES) $(if $(SEED),--seed $(SEED)) $(if $(AGENTS_OF),--release $(AGENTS_OF))
chaos: MINUTES ?= 5
chaos: deps
	$(SUBMAKE) all
	OCF_AWS_BUILD=$(abspath $(B)) $(PYTHON_RUN) -m chaos $(CHAOS_OPTIONS)

stories: MINUTES ?= 10
stories: deps
	$(SUBMAKE) all
	OCF_AWS_BUILD=$(abspath $(B)) $(PYTHON_RUN) -m chaos.stories $(CHAOS_OPTIONS) $(if $(STORY),--story $(STORY))

.PHONY: chaos-postgresql
chaos-postgresql: deps
	$(SUBMAKE) all
	OCF_AWS_BUILD=$(abspath $(B)) $(PYTHON_RUN) -m chaos.postgresql $(if $(NODES),--nodes $(NODES)) \
	    $(if $(STORIES),--stories $(STORIES)) $(if $(SEED),--seed $(SEED)) $(if $(LABS),--labs $(LABS)) \
	    $(if $(NAMES),--names $(NAMES)) $(if $(AGENTS_OF),--release $(AGENTS_OF))

.PHONY: truth false-alarms
truth: deps
	$(SUBMAKE) all
	set -f; OCF_AWS_BUILD=$(abspath $(B)) $(PYTHON_RUN) -m truth $(if $(DRAWS),--draws $(DRAWS)) \
	    $(if $(SEED),--seed $(SEED)) $(if $(LABS),--labs $(LABS)) $(if $(FAULT),--fault $(FAULT)) \
	    $(if $(KIND),--kind $(KIND))

false-alarms: MINUTES ?= 60
false-alarms: deps
	$(SUBMAKE) all
	OCF_AWS_BUILD=$(abspath $(B)) $(PYTHON_RUN) -m truth.false_alarms --minutes $(MINUTES) \
	    $(if $(WORK),--work $(WORK)) $(if $(KIND),--kind $(KIND))

bench: deps
	$(SUBMAKE) all
	$(PYTHON_RUN) -m tools.bench

.PHONY: demo-postgresql bench-postgresql
demo-postgresql: deps
	$(SUBMAKE) all
	$(PYTHON_RUN) -m tools.postgresql

bench-postgresql: RUNS ?= 10
bench-postgresql: deps
	$(SUBMAKE) all
	$(PYTHON_RUN) -m tools.postgresql --runs $(RUNS) $(if $(SIZES),--sizes)

.PHONY: bench-failover
bench-failover:
	cts/deps clients
	$(SUBMAKE) all
	$(PYTHON_RUN) -m tools.failover $(if $(RUNS),--runs $(RUNS)) $(if $(SERVICE),--service $(SERVICE))

.PHONY: bench-fencing
bench-fencing: deps
	$(SUBMAKE) all
	$(PYTHON_RUN) -m tools.fencing

.PHONY: bench-incidents
bench-incidents: deps
	$(SUBMAKE) all
	$(PYTHON_RUN) -m tools.incidents $(if $(INCIDENT),--incident $(INCIDENT))

.PHONY: watchdog
watchdog: deps
	$(SUBMAKE) all
	OCF_AWS_BUILD=$(abspath $(B)) $(PYTHON_RUN) -m tools.watchdog $(if $(SETUP),--setup $(SETUP)) \
	    $(if $(FAILURE),--failure $(FAILURE)) $(if $(RUNS),--runs $(RUNS)) \
	    $(if $(LABS),--labs $(LABS)) $(if $(TOKEN),--token $(TOKEN))

.PHONY: compare
compare: RUNS ?= 3
compare: deps
	$(SUBMAKE) all
ifneq ($(AGENT),patroni)
	$(PYTHON_RUN) -m tools.compare --runs $(RUNS) $(if $(AGENT),--agent $(filter-out patroni,$(AGENT))) \
	    $(if $(DEBIAN),--debian $(DEBIAN))
endif
ifneq ($(filter patroni,$(or $(AGENT),patroni)),)
	cts/deps patroni
	$(PYTHON_RUN) -m tools.compare_patroni --runs $(RUNS)
endif

.PHONY: compare-answers
compare-answers: deps
	$(PYTHON_RUN) -m tools.answers "$(RECORDINGS)"

# The whole fault matrix; what it has found is in $(B)/faults.
faults: deps
	$(SUBMAKE) all
	OCF_AWS_BUILD=$(abspath $(B)) $(PYTHON_RUN) -m faults --agents "$(AGENT)" --rows "$(ROW)" \
	    $(if $(VALGRIND),--under valgrind)

crash: ROW = $(foreach end,K1 K2,$(foreach action,start stop repair leave finish,$(end)-$(action)-all))
crash: faults
