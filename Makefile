# SPDX-License-Identifier: GPL-2.0-or-later
# ocf-aws: native OCF resource agents for Pacemaker on AWS
#
# `make help` lists the main targets. docs/develop/testing.md has all targets for tests and benchmarks,
# and docs/develop/releases.md those for packages.

VERSION  := 0.4.0
# The web address and the mail address of the project, as "https://HOST/PATH NAME@HOST". Run
# `make contact` after a change.
CONTACT  :=

PREFIX   ?= /usr
OCF_ROOT ?= $(PREFIX)/lib/ocf
BINDIR   ?= $(PREFIX)/bin
SBINDIR  ?= $(PREFIX)/sbin
LIBEXECDIR ?= $(PREFIX)/libexec
DATADIR  ?= $(PREFIX)/share
MANDIR   ?= $(DATADIR)/man
DOCDIR   ?= $(DATADIR)/doc
DESTDIR  ?=

# A folder each: the operator's command, resource agents, and fence agents, whose names begin with fence_.
# The folder NAME has the main() of such a program in NAME.c. The other folders have shell programs.
COMMAND      := ocf-aws
ALL_AGENTS   := $(filter-out $(COMMAND),$(foreach a,$(notdir $(wildcard agents/*)),$(if $(wildcard agents/$a/$a.c),$a)))
FENCE_AGENTS := $(filter fence_%,$(ALL_AGENTS))
AGENTS       := $(filter-out fence_%,$(ALL_AGENTS))

CC      ?= cc
AR      ?= ar
CFLAGS  ?= -O2 -g
WERROR  ?= $(if $(CI),-Werror)
B       := build$(if $(SANITIZE),/sanitize)

PKGS      := libqb libcurl libcrypto json-c libxml-2.0 libmnl
# Only the headers of these are used. Pacemaker's libraries change their names with each major
# version, so an agent that was linked with one would not start after an upgrade.
HEADER_PKGS := pacemaker

# C23, if the compiler knows it. The packages are built by the distributions' own compilers, the oldest of
# which is gcc 7 (SLES 15), so the sources must also be valid C11. The analysers of `make lint` read them as that.
OLDEST_STANDARD := -std=gnu11
STANDARD  := $(shell $(CC) -std=gnu23 -E -x c /dev/null >/dev/null 2>&1 && echo -std=gnu23 || echo $(OLDEST_STANDARD))

WARNINGS  := -Wall -Wextra -Wshadow -Wformat=2 -Wvla -Wstrict-prototypes -Wmissing-prototypes \
             -Wpointer-arith -Wwrite-strings -Wundef
# gcc 7 (SLES 15) and 8 wrongly warn about the fields that a nested designated initializer omits.
ifneq ($(filter 7 7.% 8 8.%,$(shell $(CC) -dumpversion 2>/dev/null)),)
WARNINGS  += -Wno-missing-field-initializers
endif
# Distributions choose a level of _FORTIFY_SOURCE themselves.
HARDEN    := -fstack-protector-strong -fPIE $(if $(SANITIZE)$(findstring \
             _FORTIFY_SOURCE,$(CFLAGS) $(CPPFLAGS)),,-U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2)
comma     := ,
SANITIZER := $(if $(SANITIZE),-fsanitize=address$(comma)undefined -fno-sanitize-recover=undefined \
             -fno-omit-frame-pointer)
# Expanded once, when something is compiled.
PKG_CFLAGS = $(eval PKG_CFLAGS := $(shell pkg-config --cflags $(PKGS)) \
             $(shell pkg-config --cflags-only-I $(HEADER_PKGS)))$(PKG_CFLAGS)
PKG_LIBS   = $(eval PKG_LIBS := $(shell pkg-config --libs $(PKGS)) -lresolv)$(PKG_LIBS)

ALL_CPPFLAGS = -D_GNU_SOURCE -DPCMK_ALLOW_DEPRECATED=0 -Icommon \
               $(patsubst -I%,-isystem%,$(PKG_CFLAGS)) $(CPPFLAGS)
ALL_CFLAGS   = $(STANDARD) $(CFLAGS) $(WARNINGS) $(WERROR) $(HARDEN) $(SANITIZER)
# glibc before 2.34 has the thread functions in a separate library.
ALL_LDFLAGS  = -pie -pthread -Wl,-z,relro,-z,now -Wl,--as-needed $(LDFLAGS)

SOURCES  := $(filter-out common/tests/%,$(wildcard common/*/*.c agents/*/*.c agents/*/decide/*.c \
            agents/nginx/accepts/*.c))
LIB      := $(B)/libocf-aws.a
LIB_OBJ  := $(patsubst %.c,$(B)/obj/%.o,$(filter common/%,$(SOURCES))) $(B)/version.o $(B)/catalogue.o
PROGRAMS := $(AGENTS:%=$(B)/agents/%) $(FENCE_AGENTS:%=$(B)/fence/%) $(B)/bin/$(COMMAND)
# The decisions about replicated data, which the shell programs ask.
DECIDE   := $(B)/libexec/decide
# The check that the agent of nginx runs.
ACCEPTS  := $(B)/libexec/nginx-accepts
# The checker of xml/parts, which only the build runs.
CHECKER  := $(B)/check-parts
CHECKER_SOURCES := $(wildcard agents/$(COMMAND)/checker*.c)
sources_of = $(filter-out $(CHECKER_SOURCES),$(filter agents/$1/%,$(SOURCES)))

# Tests lie in tests/ beside what they test. Programs are test_*, tool_* and fuzz_*; what else is
# there belongs to all programs of the folder, and what is in common/tests to those of all folders.
TEST_SOURCES := $(wildcard common/*/tests/*.c agents/*/tests/*.c)
IS_PROGRAM   := test_% tool_% fuzz_%
program_sources = $(foreach s,$(TEST_SOURCES),$(if $(filter $1,$(notdir $s)),$s))
programs_of     = $(patsubst %.c,$(B)/tests/%,$(notdir $(call program_sources,$1)))
TESTS        := $(call programs_of,test_%)
TOOLS        := $(call programs_of,tool_%)
TEST_LIB     := $(B)/libtests.a
TEST_OBJ     := $(patsubst %.c,$(B)/obj/%.o,$(wildcard common/tests/*.c))

# V=1 shows the commands.
ifeq ($(V),1)
QUIET = @:
else
QUIET = @printf '  %-5s %s\n'
.SILENT:
endif

.DELETE_ON_ERROR:
.SECONDARY:
.PHONY: all deps install uninstall check check-unit check-quick check-long check-manual valgrind lint demo bench faults crash clean tests man

all: $(PROGRAMS) $(DECIDE) $(ACCEPTS)

define HELP
make deps         install what is needed to build, test and run the lab (root)
make all          build the agents and ocf-aws; the default
make demo         show a switchover and a failover in the lab (root)
make check-unit   run the C unit tests, which need no network and no Python
make check-quick  run all unit tests and one failover (root)
make check        run all unit tests, each agent, and real failovers (root)
make lint         check style, types and layers, and run the static analysers
make generated    rewrite the generated pages, tables, pictures and expected outputs
make install      install everything; DESTDIR, PREFIX and OCF_ROOT are honoured
make deb          build the Debian package in build/packages
make rpm          build the RPM in build/packages
make clean        remove build/

Further tests and benchmarks: docs/develop/testing.md. Releases: docs/develop/releases.md.
endef

.PHONY: help
help:
	@:$(info $(HELP))

$(B)/pkg-config: Makefile
	@mkdir -p $(@D)
	@for p in $(PKGS) $(HEADER_PKGS); do pkg-config --exists $$p || { \
	    echo "missing: the development package of $$p (pkg-config finds no $$p.pc); run: make deps" >&2; \
	    exit 1; }; done
	@touch $@

$(B)/obj/%.o: %.c $(B)/pkg-config
	@mkdir -p $(@D)
	$(QUIET) CC $<
	$(CC) $(ALL_CPPFLAGS) $(ALL_CFLAGS) -MMD -MP -c -o $@ $<

# The version with its commit. Expanded once, when it is needed.
FULL_VERSION = $(eval FULL_VERSION := $(VERSION)+$(shell cts/release/revision))$(FULL_VERSION)

# Written only when the version changes.
.PHONY: always
$(B)/version.c: always
	@mkdir -p $(@D)
	@grep -qsF '"$(FULL_VERSION)"' $@ || printf '%s\n' '#include "base/version.h"' \
	    'const char version_text[] = "$(FULL_VERSION)";' \
	    'const char version_product[] = "ocf-aws/$(FULL_VERSION)";' >$@

$(B)/version.o: $(B)/version.c common/base/version.h $(B)/pkg-config
	$(QUIET) CC $<
	$(CC) $(ALL_CPPFLAGS) $(ALL_CFLAGS) -c -o $@ $<

# $(call each_recommended,TEXT) prints TEXT for each recommended value: \1 is the name, \2 the value.
RECOMMENDED      := xml/defaults/recommended.conf
each_recommended  = sed -n 's|^\([a-z_]*\)=\(.*\)|$1|p' $(RECOMMENDED)

# The recommended values, and the catalogue of findings as one string, with these values for @NAME@.
CATALOGUE := $(sort $(wildcard common/check/catalogue/*.xml))

$(B)/catalogue.c: $(RECOMMENDED) $(CATALOGUE) common/check/catalogue/. Makefile
	@mkdir -p $(@D)
	{ $(call each_recommended,const char recommended_\1[] = "\2";); \
	  echo 'const char catalogue_xml[] = "<catalogue>"'; \
	  sed -e "$$($(call each_recommended,s/@\1@/\2/g))" -e 's/^ *//; s/[\\"]/\\&/g; s/.*/"&"/' $(CATALOGUE); \
	  echo '"</catalogue>";'; } >$@

# The parts of `ocf-aws setup`, as one string. The recommended values are the first part.
# The files of the steps follow, without their licence lines.
PARTS := $(sort $(wildcard xml/parts/*.xml))
STEPS := $(sort $(wildcard xml/parts/*/*.sh))

$(B)/parts.c: $(RECOMMENDED) $(PARTS) $(STEPS) xml/parts/README.md xml/parts/. $(wildcard xml/parts/*/.) $(CHECKER)
	$(QUIET) CHECK xml/parts
	$(EMULATOR) $(CHECKER) xml/parts $$($(call each_recommended,\1))
	{ echo 'const char parts_xml[] = "<parts><part>"'; \
	  { $(call each_recommended,<set name="\1" value="\2"/>); echo '</part>'; cat $(PARTS); \
	    echo '<part>'; for f in $(STEPS); do echo "<source name=\"$${f#xml/parts/}\">"; \
	    sed '1d; s/&/\&amp;/g; s/</\&lt;/g; s/>/\&gt;/g' $$f; echo '</source>'; done; echo '</part>'; } | \
	  sed 's/[\\"?]/\\&/g; s/.*/"&\\n"/'; echo '"</parts>";'; } >$@

# The Japanese messages, as a table. Each text of the file is one line.
$(B)/translations.c: agents/$(COMMAND)/ja.po Makefile
	@mkdir -p $(@D)
	{ echo '#include "translation.h"'; echo 'const struct translation translations[] = {'; \
	  sed -n '/^msgid ""/,/^$$/d; s/^msgid \(.*\)/{\1,/p; s/^msgstr \(.*\)/\1},/p' $<; echo '{0}};'; } >$@

$(B)/translations.o: private ALL_CPPFLAGS += -Iagents/$(COMMAND)
$(B)/translations.o: agents/$(COMMAND)/translation.h

$(B)/bin/$(COMMAND) $(B)/tests/test_plan_properties $(B)/tests/test_notify: $(B)/parts.o $(B)/translations.o
# The getrandom() of setup must not come from the helpers for fuzzing.
$(B)/tests/test_plan_properties $(B)/tests/test_notify: private TEST_LIB :=

$(B)/catalogue.o $(B)/parts.o $(B)/translations.o: $(B)/%.o: $(B)/%.c $(B)/pkg-config
	$(QUIET) CC $<
	$(CC) $(ALL_CPPFLAGS) $(ALL_CFLAGS) -c -o $@ $<

$(LIB): $(LIB_OBJ)
$(TEST_LIB): $(TEST_OBJ)
$(LIB) $(TEST_LIB):
	@rm -f $@
	$(QUIET) AR $@
	$(AR) rcs $@ $^

objects_of = $(patsubst %.c,$(B)/obj/%.o,$1)

# Renamed into place: a cluster may be running the old one.
$(PROGRAMS) $(DECIDE) $(ACCEPTS) $(CHECKER): $(LIB)
	@mkdir -p $(@D)
	$(QUIET) LD $@
	$(CC) $(ALL_CFLAGS) $(ALL_LDFLAGS) -o $@.new $(filter %.o,$^) $(LIB) $(PKG_LIBS)
	@mv -f $@.new $@

$(foreach p,$(PROGRAMS),$(eval $p: $(call objects_of,$(call sources_of,$(notdir $p)))))
$(DECIDE): $(call objects_of,$(call sources_of,postgresql))
$(ACCEPTS): $(call objects_of,$(call sources_of,nginx))
$(CHECKER): $(call objects_of,$(CHECKER_SOURCES) $(addprefix agents/$(COMMAND)/,kinds.c pool.c))

# The source of a test program, the helpers beside it, and the agent that it tests without its main().
linked_with = $1 $(foreach s,$(filter $(dir $1)%,$(TEST_SOURCES)),$(if \
    $(filter $(IS_PROGRAM),$(notdir $s)),,$s)) $(filter-out %/main.c %/$(word 2,$(subst /, ,$1)).c,\
    $(call sources_of,$(word 2,$(subst /, ,$1))))

$(foreach s,$(call program_sources,$(IS_PROGRAM)),$(eval \
    $(B)/tests/$(basename $(notdir $s)): $(call objects_of,$(call linked_with,$s))))

$(TESTS) $(TOOLS): $(TEST_LIB) $(LIB)
	@mkdir -p $(@D)
	$(QUIET) LD $@
	$(CC) $(ALL_CFLAGS) $(ALL_LDFLAGS) -o $@ $(filter %.o,$^) $(TEST_LIB) $(LIB) $(PKG_LIBS) \
	    $(shell pkg-config --libs cmocka libssl)

tests: $(TESTS) $(TOOLS)

# These tests read the ready configurations of their build.
READERS := test_cluster_settings test_watchdog_settings

$(READERS:%=$(B)/obj/common/check/tests/%.o): ALL_CPPFLAGS += -DREADY_DIR='"$(B)/scenarios"'
tests $(READERS:%=check-%): $(B)/scenarios.made

# --- shell programs --------------------------------------------------------------------------

# They run in /usr/libexec/ocf-aws, the path by which configurations name them.
LIBEXEC   := $(addprefix $(B)/libexec/,postgresql postgresql-psql postgresql-alert watchdog mirror \
             drbd-fence-peer drbd-try-handler postgresql-rejoin.conf ocf-shellfuncs)
LIBEXEC   += $(addprefix $(B)/libexec/,postgresql-query postgresql-closed postgresql-reserve.conf drbd-secret import)
# The agents of the provider ocf-aws, which wrap other agents and programs.
WRAPPERS  := $(B)/provider/pgsql $(B)/provider/pgsqlms $(B)/provider/remote-copy $(B)/provider/drbd
WRAPPERS  += $(B)/provider/Filesystem
# The same programs for operators who copy them to /srv and edit them.
COPIES    := $(addprefix $(B)/scenarios/,postgresql-node.sh postgresql-two-nodes-psql.sh \
             postgresql-two-nodes-alert.sh postgresql-rejoin.conf watchdog-node.sh)
READY     := $(patsubst xml/%,$(B)/%,$(wildcard xml/scenarios/*))

all: $(LIBEXEC) $(WRAPPERS) $(COPIES) $(READY) $(B)/scenarios.made

HOOKS             := agents/postgresql/hooks
postgresql_parts   = $(patsubst %,agents/postgresql/%.sh,$1)
POSTGRESQL_SHARED := state base common dialogue access commands/set-up facts/positions commands/rejoin facts/cluster \
                     facts/attributes facts/claims facts/volumes facts/restore facts/promotions hooks/guard \
                     commands/save-wal hooks/lock hooks/spare-wal commands/copy commands/resume commands

POSTGRESQL_SET_UP := commands/replace commands/import commands/prepare commands/switchover commands/migrate \
                     commands/secure commands/repair-role commands/plan commands/standby commands/confine \
                     commands/repair

POSTGRESQL_REGIONS := facts/regions facts/heartbeat facts/databases facts/clients facts/instances hooks/serve \
                      hooks/watch hooks/passive commands/take-over commands/release commands/discard

$(B)/libexec/postgresql: $(call postgresql_parts,head $(POSTGRESQL_SHARED) $(POSTGRESQL_SET_UP) \
                         $(POSTGRESQL_REGIONS) main)
$(B)/scenarios/postgresql-node.sh: $(call postgresql_parts,copy-head $(POSTGRESQL_SHARED) copy-main)
$(B)/libexec/postgresql-psql $(B)/scenarios/postgresql-two-nodes-psql.sh: $(B)/joined/postgresql-psql
$(B)/libexec/postgresql-alert $(B)/scenarios/postgresql-two-nodes-alert.sh: $(B)/joined/postgresql-alert
$(B)/libexec/postgresql-rejoin.conf $(B)/scenarios/postgresql-rejoin.conf: $(HOOKS)/postgresql-rejoin.conf
$(B)/libexec/postgresql-query $(B)/libexec/postgresql-closed: $(B)/libexec/%: $(B)/joined/%
$(B)/libexec/postgresql-reserve.conf: $(HOOKS)/postgresql-reserve.conf
$(B)/libexec/ocf-shellfuncs: $(HOOKS)/ocf-shellfuncs
$(B)/provider/pgsql $(B)/provider/pgsqlms: $(B)/provider/%: $(HOOKS)/%
$(B)/provider/remote-copy: agents/remote-copy/remote-copy
$(B)/provider/Filesystem: agents/volume/Filesystem
$(B)/libexec/watchdog $(B)/scenarios/watchdog-node.sh: agents/watchdog/watchdog
$(B)/libexec/import: agents/import/import
$(B)/libexec/mirror: $(B)/joined/mirror
$(B)/provider/drbd: $(B)/joined/drbd
$(addprefix $(B)/libexec/,drbd-fence-peer drbd-try-handler drbd-secret): $(B)/libexec/%: agents/drbd/%

INSERT_PARTS = sed $(foreach p,$(filter %.sh,$^),-e '/^. make inserts/r $p') -e '/^. make inserts/d' $< >$@

$(B)/joined/postgresql-alert: $(call postgresql_parts,facts/attributes facts/claims)
$(B)/joined/postgresql-closed: $(call postgresql_parts,facts/positions)
$(B)/joined/postgresql-psql: $(call postgresql_parts,facts/positions facts/volumes facts/restore hooks/spare-wal)
$(B)/joined/%: $(HOOKS)/% $(call postgresql_parts,state base)
	@mkdir -p $(@D)
	$(INSERT_PARTS)

$(B)/joined/mirror: agents/drbd/facts.sh agents/drbd/clock.sh $(call postgresql_parts,dialogue commands/confine)
$(B)/joined/%: agents/drbd/% agents/drbd/restore.sh $(call postgresql_parts,facts/volumes)
	@mkdir -p $(@D)
	$(INSERT_PARTS)

$(COPIES): EDITS := -e '/ocf-aws.postgresql-/!s|/usr/libexec/ocf-aws/postgresql\>|/srv/postgresql-node.sh|' \
                    -e 's|ocf-aws resume db|/srv/postgresql-node.sh resume|' \
                    -e 's|^psql=.*|psql=/usr/lib/postgresql/15/bin/psql|'

# Join the sources, and keep the licence line of the first one. A cluster may be running the old file.
$(LIBEXEC) $(WRAPPERS) $(COPIES):
	@mkdir -p $(@D)
	$(QUIET) GEN $@
	sed -e '3,$$s/^# SPDX-.*//' $(EDITS) $^ >$@.new
	if head -n 1 $< | grep -q '^#!'; then chmod 755 $@.new; else chmod 644 $@.new; fi
	@mv -f $@.new $@

$(READY): $(B)/%: xml/%
	@mkdir -p $(@D)
	install -m 644 $< $@.new
	@mv -f $@.new $@

# The ready configurations. A cross build gives the EMULATOR that runs its programs. They are renamed into
# place, because a test may be reading the old ones. Files that only an earlier build had are removed.
$(B)/scenarios.made: xml/make-examples $(B)/bin/$(COMMAND) $(B)/libexec/watchdog $(COPIES) $(READY) \
                     xml/scenarios/.
	$(QUIET) GEN $(B)/scenarios
	set -e; new=$$(mktemp -d $@.XXXXXX); trap 'rm -r $$new' EXIT; \
	xml/make-examples $$new $(EMULATOR) $(B)/bin/$(COMMAND); \
	for f in $(filter-out $(COPIES) $(READY),$(wildcard $(B)/scenarios/*)); do \
	    [ -e "$$new/$${f##*/}" ] || rm -f "$$f"; done; \
	mv -f $$new/* $(B)/scenarios
	@touch $@

# --- fuzzing ---------------------------------------------------------------------------------

# Everything is built anew for libFuzzer, in directories of its own.
FUZZ_ALL     := $(patsubst fuzz_%,%,$(notdir $(call programs_of,fuzz_%)))
FUZZ         := $(FUZZ_ALL)
# The targets of these names, or else those that begin so: "dns" is dns_name.
FUZZ_TARGETS := $(foreach f,$(FUZZ),$(or $(filter $f,$(FUZZ_ALL)),$(filter $f%,$(FUZZ_ALL)),\
                $(error FUZZ="$f": no such target, only $(sort $(FUZZ_ALL)))))
FUZZ_SECONDS ?= 30
FUZZ_BUILD   := build/fuzz
FUZZ_COVER   := build/fuzz-coverage
FUZZ_ENGINE  := -fsanitize=fuzzer
FUZZ_CHECKS  := -fsanitize=address,undefined -fno-sanitize-recover=undefined \
                -fno-omit-frame-pointer -DFUZZING_BUILD_MODE_UNSAFE_FOR_PRODUCTION
FUZZ_COUNTS  := -fprofile-instr-generate -fcoverage-mapping
FUZZ_MAKE     = $(SUBMAKE) SANITIZE=1 CC=clang FUZZ="$(FUZZ_TARGETS)"

.PHONY: fuzz fuzz-build fuzz-coverage fuzz-programs

$(B)/tests/fuzz_%: $(TEST_LIB) $(LIB)
	@mkdir -p $(@D)
	$(QUIET) LD $@
	$(CC) $(ALL_CFLAGS) $(FUZZ_ENGINE) $(ALL_LDFLAGS) -o $@ $(filter %.o,$^) $(TEST_LIB) $(LIB) $(PKG_LIBS) \
	    $(shell pkg-config --libs cmocka)

fuzz-programs: $(FUZZ_TARGETS:%=$(B)/tests/fuzz_%)

fuzz-build:
	$(FUZZ_MAKE) B=$(FUZZ_BUILD) SANITIZER="-fsanitize=fuzzer-no-link $(FUZZ_CHECKS)" fuzz-programs

fuzz: deps
	$(MAKE) --no-print-directory fuzz-build
	$(PYTHON_RUN) -m tools.fuzz --programs $(FUZZ_BUILD)/tests --seconds $(FUZZ_SECONDS) $(FUZZ_TARGETS)

fuzz-coverage: deps
	$(FUZZ_MAKE) B=$(FUZZ_COVER) SANITIZER="-fsanitize=fuzzer-no-link $(FUZZ_COUNTS)" fuzz-programs
	$(PYTHON_RUN) -m tools.fuzz --programs $(FUZZ_COVER)/tests --coverage $(FUZZ_TARGETS)

# --- documentation ---------------------------------------------------------------------------

MANS := $(AGENTS:%=$(B)/man/ocf_aws_%.7) $(AGENTS:%=$(B)/man/ja/ocf_aws_%.7) \
        $(FENCE_AGENTS:%=$(B)/man/%.8) $(FENCE_AGENTS:%=$(B)/man/ja/%.8)

# The metadata names its DTD; --novalid keeps xsltproc from looking for it.
$(B)/man/ocf_aws_%.7: $(B)/agents/% xml/man.xsl
	@mkdir -p $(@D)
	$< meta-data | xsltproc --novalid --nonet -o $@ xml/man.xsl -

$(B)/man/ja/ocf_aws_%.7: $(B)/agents/% xml/man.xsl
	@mkdir -p $(@D)
	$< meta-data | xsltproc --novalid --nonet --stringparam lang ja -o $@ xml/man.xsl -

fence_man = $< -o metadata | xsltproc --nonet --stringparam version $(FULL_VERSION) \
            --stringparam lang $1 -o $@ xml/fence-man.xsl -

$(B)/man/fence_%.8: $(B)/fence/fence_% xml/fence-man.xsl xml/man.xsl
	@mkdir -p $(@D)
	$(call fence_man,en)

$(B)/man/ja/fence_%.8: $(B)/fence/fence_% xml/fence-man.xsl xml/man.xsl
	@mkdir -p $(@D)
	$(call fence_man,ja)

man: $(MANS)

# --- installation ----------------------------------------------------------------------------

AGENT_DIR := $(DESTDIR)$(OCF_ROOT)/resource.d/aws
FENCE_DIR := $(DESTDIR)$(SBINDIR)
WRAPPER_DIR := $(DESTDIR)$(OCF_ROOT)/resource.d/ocf-aws
PROGRAM_DIR := $(DESTDIR)$(LIBEXECDIR)/ocf-aws
DROP_IN   := $(DESTDIR)$(PREFIX)/lib/systemd/system/pacemaker.service.d/10-ocf-aws.conf
EXAMPLES  := $(filter-out xml/parts/% xml/scenarios/%,$(wildcard xml/*/*)) xml/parts/README.md
ACCEPTANCE := ocf-aws-acceptance
COMPLETION := $(DESTDIR)$(DATADIR)/bash-completion/completions/$(COMMAND)
DOCS      := README.md README.ja.md COPYING cts/README.md cts/lab/README.md \
             $(wildcard docs/*.md docs/*/*.md docs/*/*/*.md docs/images/* docs/ja/images/*)

# Installs the files $1 in the directory $2, each by a rename.
install_renamed = install -d $2 && for f in $1; do if [ -x $$f ]; then mode=755; else mode=644; fi; \
    install -m $$mode $$f $2/.new && mv -f $2/.new $2/$${f\#\#*/} || exit; done

# Replace each program by a rename: a monitor may run it at any moment. A symbolic link lets the pages
# refer to the files of xml/.
install: all man
	install -d $(AGENT_DIR) $(FENCE_DIR) $(DESTDIR)$(MANDIR)/man7 $(DESTDIR)$(MANDIR)/ja/man7 \
	    $(DESTDIR)$(MANDIR)/man8 $(DESTDIR)$(MANDIR)/ja/man8 $(DESTDIR)$(BINDIR)
	for a in $(AGENTS); do install -m 755 $(B)/agents/$$a $(AGENT_DIR)/.$$a.new && \
	    mv -f $(AGENT_DIR)/.$$a.new $(AGENT_DIR)/$$a || exit; done
	for a in $(FENCE_AGENTS); do install -m 755 $(B)/fence/$$a $(FENCE_DIR)/.$$a.new && \
	    mv -f $(FENCE_DIR)/.$$a.new $(FENCE_DIR)/$$a || exit; done
	$(call install_renamed,$(DECIDE) $(ACCEPTS) $(LIBEXEC),$(PROGRAM_DIR))
	$(call install_renamed,$(WRAPPERS),$(WRAPPER_DIR))
	$(call install_renamed,$(B)/scenarios/*,$(DESTDIR)$(DATADIR)/ocf-aws/scenarios)
	install -m 755 $(B)/bin/$(COMMAND) $(DESTDIR)$(BINDIR)/.$(COMMAND).new
	mv -f $(DESTDIR)$(BINDIR)/.$(COMMAND).new $(DESTDIR)$(BINDIR)/$(COMMAND)
	install -D -m 644 agents/$(COMMAND)/$(COMMAND).1 $(DESTDIR)$(MANDIR)/man1/$(COMMAND).1
	install -D -m 644 agents/$(COMMAND)/$(COMMAND).ja.1 $(DESTDIR)$(MANDIR)/ja/man1/$(COMMAND).1
	install -D -m 644 agents/$(COMMAND)/$(COMMAND).bash $(COMPLETION)
	install -D -m 644 agents/systemd/$(notdir $(DROP_IN)) $(DROP_IN)
	install -m 644 $(filter $(B)/man/ocf_%,$(MANS)) $(DESTDIR)$(MANDIR)/man7
	install -m 644 $(filter $(B)/man/ja/ocf_%,$(MANS)) $(DESTDIR)$(MANDIR)/ja/man7
	install -m 644 $(filter $(B)/man/fence_%,$(MANS)) $(DESTDIR)$(MANDIR)/man8
	install -m 644 $(filter $(B)/man/ja/fence_%,$(MANS)) $(DESTDIR)$(MANDIR)/ja/man8
	for f in $(EXAMPLES); do to=$(DESTDIR)$(DATADIR)/ocf-aws/$${f#xml/}; \
	    if [ -x $$f ]; then install -D -m 755 $$f $$to; \
	    else install -D -m 644 $$f $$to; fi || exit; done
	for f in cts/acceptance/*.py cts/acceptance/remote/*.py; do \
	    install -D -m 644 $$f $(DESTDIR)$(DATADIR)/ocf-aws/$${f#cts/} || exit; done
	install -m 755 cts/$(ACCEPTANCE) $(DESTDIR)$(DATADIR)/ocf-aws
	install -D -m 644 -t $(DESTDIR)$(MANDIR)/man1 cts/acceptance/$(ACCEPTANCE).1
	ln -sfr $(DESTDIR)$(DATADIR)/ocf-aws/$(ACCEPTANCE) $(DESTDIR)$(BINDIR)
	for f in $(DOCS); do install -D -m 644 $$f $(DESTDIR)$(DOCDIR)/ocf-aws/$$f || exit; done
	ln -sfnr $(DESTDIR)$(DATADIR)/ocf-aws $(DESTDIR)$(DOCDIR)/ocf-aws/xml

uninstall:
	rm -f $(AGENTS:%=$(AGENT_DIR)/%) $(FENCE_AGENTS:%=$(FENCE_DIR)/%) \
	    $(FENCE_AGENTS:%=$(DESTDIR)$(MANDIR)/man8/%.8) \
	    $(FENCE_AGENTS:%=$(DESTDIR)$(MANDIR)/ja/man8/%.8) \
	    $(AGENTS:%=$(DESTDIR)$(MANDIR)/man7/ocf_aws_%.7) \
	    $(AGENTS:%=$(DESTDIR)$(MANDIR)/ja/man7/ocf_aws_%.7)
	rm -f $(DESTDIR)$(BINDIR)/$(COMMAND) $(COMPLETION) $(DESTDIR)$(MANDIR)/man1/$(COMMAND).1 \
	    $(DESTDIR)$(MANDIR)/ja/man1/$(COMMAND).1
	rm -f $(DESTDIR)$(BINDIR)/$(ACCEPTANCE) $(DESTDIR)$(MANDIR)/man1/$(ACCEPTANCE).1 $(DROP_IN)
	rm -rf $(DESTDIR)$(DATADIR)/ocf-aws $(DESTDIR)$(DOCDIR)/ocf-aws $(PROGRAM_DIR) $(WRAPPER_DIR)
	-rmdir $(AGENT_DIR)

# --- packages --------------------------------------------------------------------------------

PACKAGES := build/packages
RELEASE  := build/release
ARCHIVE  := $(PACKAGES)/ocf-aws-$(VERSION).tar.gz
RPMBUILD ?= rpmbuild

.PHONY: dist deb dsc rpm srpm release check-version contact

dist:
	cts/release/archive $(VERSION) $(PACKAGES)

# The names of packages contain the commit, so each target first removes those of earlier commits.
deb: dist
	rm -rf $(PACKAGES)/ocf-aws-$(VERSION) $(addprefix $(PACKAGES)/ocf-aws*.,deb ddeb buildinfo changes)
	tar -xpf $(ARCHIVE) -C $(PACKAGES)
	cd $(PACKAGES)/ocf-aws-$(VERSION) && dpkg-buildpackage --no-sign --build=binary
	rm -r $(PACKAGES)/ocf-aws-$(VERSION)

dsc: dist
	rm -rf $(PACKAGES)/source $(addprefix $(PACKAGES)/ocf-aws_*.,dsc tar.xz)
	mkdir $(PACKAGES)/source
	tar -xpf $(ARCHIVE) -C $(PACKAGES)/source
	cd $(PACKAGES) && dpkg-source --build source/ocf-aws-$(VERSION)
	rm -r $(PACKAGES)/source

# On Debian the packages of the build dependencies have other names.
rpm: dist
	rm -f $(PACKAGES)/*/ocf-aws-*.rpm
	$(RPMBUILD) -tb $(if $(wildcard /etc/debian_version),--nodeps) --define "_topdir $(abspath build/rpm)" \
	    --define "_rpmdir $(abspath $(PACKAGES))" $(ARCHIVE)

srpm: dist
	rm -f $(PACKAGES)/ocf-aws-*.src.rpm
	$(RPMBUILD) -ts --define "_topdir $(abspath build/srpm)" --define "_srcrpmdir $(abspath $(PACKAGES))" \
	    --define "dist %{nil}" $(ARCHIVE)

check-version:
	cts/release/check-version $(VERSION)
	cts/release/contact check $(CONTACT)

contact:
	cts/release/contact write $(CONTACT)

# SHA256SUMS is written last, so a directory that has it is complete.
release: check-version
	cts/release/check-clone $(VERSION)
	rm -rf $(RELEASE)
	$(MAKE) --no-print-directory PACKAGES=$(RELEASE) dsc srpm
	cd $(RELEASE) && sha256sum ocf-aws* >SHA256SUMS && cat SHA256SUMS
	@echo "$(FULL_VERSION) is in $(RELEASE); its tag is v$(VERSION)"
	$(if $(CONTACT),,@echo "CONTACT in the Makefile is empty: this release names no address for reports")

# --- tests -----------------------------------------------------------------------------------

UNIT_CHECKS := $(TESTS:$(B)/tests/%=check-%)

# A test that hangs must fail, or the build of a package would never end.
UNIT_SECONDS ?= 300

.PHONY: $(UNIT_CHECKS)
$(UNIT_CHECKS): check-%: $(B)/tests/%
	@timeout --foreground --verbose --signal=KILL $(UNIT_SECONDS) $< >$<.log 2>&1 || \
	    { cat $<.log; exit 1; }

check-unit: $(UNIT_CHECKS)
	@echo "$(words $(TESTS)) programs passed"

# A make of its own, as wide as the machine unless the user said how wide.
SUBMAKE    = $(MAKE) --no-print-directory $(if $(findstring -j,$(MAKEFLAGS)),,-j$(shell nproc))
PYTHON_RUN := PYTHONPATH=cts .venv/bin/python

deps:
	cts/deps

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

# --- style and static analysis ----------------------------------------------------------------

C_FILES := $(wildcard common/*/*.[ch] common/*/tests/*.[ch] agents/*/*.[ch] agents/*/*/*.[ch])
LINTS   := lint-format lint-rules lint-tidy lint-analyzer lint-cppcheck lint-shell lint-python \
           lint-steps lint-types lint-cloudformation lint-workflow

.PHONY: $(LINTS)

# `make -k lint` goes on after the first complaint.
lint: deps
	$(MAKE) --no-print-directory $(LINTS)

lint-format:
	clang-format --dry-run -Werror $(C_FILES)

lint-rules:
	$(PYTHON_RUN) -m lint

# Tests replace functions of libraries, which is what the analysers warn of.
lint-tidy: $(B)/pkg-config
	$(PYTHON_RUN) -m lint.tidy $(SOURCES) -- $(OLDEST_STANDARD) $(ALL_CPPFLAGS)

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
	@gcc $(ALL_CPPFLAGS) $(OLDEST_STANDARD) -O0 $(ANALYZER) -Werror -MMD -MP -c -o $@ $<

lint-analyzer:
	$(SUBMAKE) $(ANALYZED)

lint-cppcheck:
	cppcheck --quiet --error-exitcode=1 --enable=warning,performance,portability --std=c11 \
	    --inline-suppr -D_GNU_SOURCE -Icommon $(SOURCES)

# The parts of a program are checked when they are joined.
lint-shell: $(B)/libexec/mirror $(B)/provider/drbd $(B)/libexec/postgresql-query $(B)/libexec/postgresql-closed
lint-shell: $(B)/libexec/postgresql $(B)/libexec/ocf-shellfuncs $(B)/scenarios.made
	git ls-files -z ':!*.md' ':!*.py' ':!agents/drbd/mirror' ':!agents/drbd/drbd' \
	    ':!agents/postgresql/*.sh' ':!$(HOOKS)/postgresql-*' | \
	    xargs -0 grep -lIE '^#! ?/bin/(ba|da)?sh' -- | \
	    xargs shellcheck $(filter-out %.made,$^) $(B)/scenarios/*.sh

# A step shares variables and `set -e` with other steps. test_setup.py checks those in the whole scripts.
lint-steps:
	shellcheck --shell=sh --exclude=SC2034,SC2154,SC2164 $(STEPS)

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

clean:
	rm -rf build
-include $(wildcard $(B)/obj/*/*/*.d $(B)/obj/*/*/*/*.d build/analyzer/*/*/*.d build/analyzer/*/*/*/*.d)
