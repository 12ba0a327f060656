# SPDX-License-Identifier: GPL-2.0-or-later
# Joins the shell programs from their parts, and writes the ready configurations.

# They run in /usr/libexec/ocf-aws, the path by which configurations name them.
LIBEXEC   := $(addprefix $(B)/libexec/,postgresql-psql postgresql-alert watchdog mirror \
             drbd-fence-peer drbd-try-handler postgresql-rejoin.conf ocf-shellfuncs)
LIBEXEC   += $(addprefix $(B)/libexec/,postgresql-closed postgresql-reserve.conf drbd-secret import)
# The agents of the provider ocf-aws, which wrap other agents and programs.
WRAPPERS  := $(B)/provider/pgsql $(B)/provider/remote-copy $(B)/provider/drbd
WRAPPERS  += $(B)/provider/Filesystem
READY     := $(patsubst xml/%,$(B)/%,$(wildcard xml/scenarios/*))

all: $(LIBEXEC) $(WRAPPERS) $(READY) $(B)/scenarios.made

HOOKS             := agents/postgresql/hooks
postgresql_parts   = $(foreach p,$1,$(wildcard agents/postgresql/$p.sh agents/drbd/$p.sh))

$(B)/libexec/postgresql-psql: $(B)/joined/postgresql-psql
$(B)/libexec/postgresql-alert: $(B)/joined/postgresql-alert
$(B)/libexec/postgresql-rejoin.conf: $(HOOKS)/postgresql-rejoin.conf
$(B)/libexec/postgresql-closed: $(B)/joined/postgresql-closed
$(B)/libexec/postgresql-reserve.conf: $(HOOKS)/postgresql-reserve.conf
$(B)/libexec/ocf-shellfuncs: $(HOOKS)/ocf-shellfuncs
$(B)/provider/pgsql: $(B)/provider/%: $(HOOKS)/%
$(B)/provider/remote-copy: agents/remote-copy/remote-copy
$(B)/provider/Filesystem: agents/volume/Filesystem
$(B)/libexec/watchdog: agents/watchdog/watchdog
$(B)/libexec/import: agents/import/import
$(B)/libexec/mirror: $(B)/joined/mirror
$(B)/provider/drbd: $(B)/joined/drbd
$(addprefix $(B)/libexec/,drbd-fence-peer drbd-try-handler drbd-secret): $(B)/libexec/%: agents/drbd/%

INSERT_PARTS = sed $(foreach p,$(filter %.sh,$^),-e '/^. make inserts/r $p') -e '/^. make inserts/d' $< >$@

$(B)/joined/postgresql-alert: $(call postgresql_parts,facts/attributes facts/claims)
$(B)/joined/postgresql-closed: $(call postgresql_parts,facts/positions)
$(B)/joined/postgresql-psql: $(call postgresql_parts,facts/positions volumes facts/restore hooks/spare-wal)
$(B)/joined/%: $(HOOKS)/% $(call postgresql_parts,state say base)
	@mkdir -p $(@D)
	$(INSERT_PARTS)

$(B)/joined/mirror: $(patsubst %,agents/drbd/%.sh,facts clock say dialogue)
$(B)/joined/%: agents/drbd/% agents/drbd/restore.sh agents/drbd/volumes.sh
	@mkdir -p $(@D)
	$(INSERT_PARTS)

# Join the sources, and keep the licence line of the first one. A cluster may be running the old file.
$(LIBEXEC) $(WRAPPERS):
	@mkdir -p $(@D)
	$(QUIET) GEN $@
	sed -e '3,$$s/^# SPDX-.*//' $^ >$@.new
	if head -n 1 $< | grep -q '^#!'; then chmod 755 $@.new; else chmod 644 $@.new; fi
	@mv -f $@.new $@

$(READY): $(B)/%: xml/%
	@mkdir -p $(@D)
	install -m 644 $< $@.new
	@mv -f $@.new $@

# The ready configurations. A cross build gives the EMULATOR that runs its programs. They are renamed into
# place, because a test may be reading the old ones. Files that only an earlier build had are removed.
$(B)/scenarios.made: xml/make-examples $(B)/bin/$(COMMAND) $(B)/libexec/watchdog $(READY) \
                     xml/scenarios/.
	$(QUIET) GEN $(B)/scenarios
	set -e; new=$$(mktemp -d $@.XXXXXX); trap 'rm -r $$new' EXIT; \
	xml/make-examples $$new $(EMULATOR) $(B)/bin/$(COMMAND); \
	for f in $(filter-out $(READY),$(wildcard $(B)/scenarios/*)); do \
	    [ -e "$$new/$${f##*/}" ] || rm -f "$$f"; done; \
	mv -f $$new/* $(B)/scenarios
	@touch $@
