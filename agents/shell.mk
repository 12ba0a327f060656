# SPDX-License-Identifier: GPL-2.0-or-later
# Joins the shell programs from their parts.

# They run in /usr/libexec/ocf-aws, the path by which configurations name them.
LIBEXEC   := $(addprefix $(B)/libexec/,watchdog mirror drbd-fence-peer drbd-try-handler drbd-secret import)
# The agents of the provider ocf-aws, which wrap other agents and programs.
WRAPPERS  := $(addprefix $(B)/provider/,remote-copy drbd Filesystem)
# What `ocf-aws apply` runs on the nodes.
STEPS     := $(patsubst agents/%,$(B)/libexec/%,$(wildcard agents/steps/*))
# `ocf-aws plan` puts the values of the services before this text. Only main.sh acts.
AWS_SCRIPT := $(B)/libexec/aws.sh

all: $(LIBEXEC) $(WRAPPERS) $(STEPS) $(AWS_SCRIPT)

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

$(STEPS): $(B)/libexec/%: agents/%
	@mkdir -p $(@D)
	cp $< $@.new
	@mv -f $@.new $@

$(AWS_SCRIPT): $(patsubst %,agents/aws-script/%.sh,tables networks plan marks nodes instances policies roles groups \
               routes transit-gateways addresses records target-groups topic in-use terraform main)
	@mkdir -p $(@D)
	$(QUIET) GEN $@
	sed '/^# SPDX-/d' $^ >$@.new
	@mv -f $@.new $@
