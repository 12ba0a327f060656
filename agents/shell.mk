# SPDX-License-Identifier: GPL-2.0-or-later
# Joins the shell programs from their parts, and writes the ready configurations.

# They run in /usr/libexec/ocf-aws, the path by which configurations name them.
LIBEXEC   := $(addprefix $(B)/libexec/,watchdog mirror drbd-fence-peer drbd-try-handler drbd-secret import)
# The agents of the provider ocf-aws, which wrap other agents and programs.
WRAPPERS  := $(addprefix $(B)/provider/,remote-copy drbd Filesystem)
READY     := $(patsubst xml/%,$(B)/%,$(wildcard xml/scenarios/*))

all: $(LIBEXEC) $(WRAPPERS) $(READY) $(B)/scenarios.made

$(B)/provider/remote-copy: agents/remote-copy/remote-copy
$(B)/provider/Filesystem: agents/volume/Filesystem
$(B)/libexec/watchdog: agents/watchdog/watchdog
$(B)/libexec/import: agents/import/import
$(B)/libexec/mirror: $(B)/joined/mirror
$(B)/provider/drbd: $(B)/joined/drbd
$(addprefix $(B)/libexec/,drbd-fence-peer drbd-try-handler drbd-secret): $(B)/libexec/%: agents/drbd/%

$(B)/joined/mirror: $(patsubst %,agents/drbd/%.sh,facts clock say dialogue)
$(B)/joined/%: agents/drbd/% agents/drbd/restore.sh agents/drbd/volumes.sh
	@mkdir -p $(@D)
	sed $(foreach p,$(filter %.sh,$^),-e '/^. make inserts/r $p') -e '/^. make inserts/d' $< >$@

# Join the sources, and keep the licence line of the first one. A cluster may be running the old file.
$(LIBEXEC) $(WRAPPERS):
	@mkdir -p $(@D)
	$(QUIET) GEN $@
	sed -e '3,$$s/^# SPDX-.*//' $^ >$@.new
	chmod 755 $@.new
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
