# SPDX-License-Identifier: GPL-2.0-or-later
# Compiles and links the C programs and their unit tests.

CFLAGS  ?= -O2 -g
WERROR  ?= $(if $(CI),-Werror)

PKGS      := libqb libcurl libcrypto json-c libxml-2.0 libmnl libpq yaml-0.1
# Only the headers of these are used. Pacemaker's libraries change their names with each major
# version, so an agent that was linked with one would not start after an upgrade.
HEADER_PKGS := pacemaker

STANDARD  := -std=gnu23
# $(call knows_c23,COMMAND) is not empty if that compiler will do.
knows_c23  = $(shell printf '\043include <stdckdint.h>\nconstexpr int n = 1;\n' | \
             $1 $(STANDARD) -fsyntax-only -x c - >/dev/null 2>&1 && echo yes)
# Some distributions install such a compiler beside an older cc. Expanded once, when it is needed.
ifeq ($(origin CC),default)
CC = $(eval CC := $(if $(call knows_c23,cc),cc,$(or $(shell command -v gcc-14 || command -v clang-19),cc)))$(CC)
endif

WARNINGS  := -Wall -Wextra -Wshadow -Wformat=2 -Wvla -Wstrict-prototypes -Wmissing-prototypes \
             -Wpointer-arith -Wwrite-strings -Wundef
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

ALL_CPPFLAGS = -D_GNU_SOURCE -DPCMK_ALLOW_DEPRECATED=0 -Icommon -Iagents/$(COMMAND) -Iagents/postgresql \
               $(patsubst -I%,-isystem%,$(PKG_CFLAGS)) $(CPPFLAGS)
ALL_CFLAGS   = $(STANDARD) $(CFLAGS) $(WARNINGS) $(WERROR) $(HARDEN) $(SANITIZER)
# glibc before 2.34 has the thread functions in a separate library.
ALL_LDFLAGS  = -pie -pthread -Wl,-z,relro,-z,now -Wl,--as-needed $(LDFLAGS)

SOURCES  := $(filter-out $(wildcard common/tests/* agents/*/tests/*),\
            $(wildcard common/*/*.c agents/*/*.c agents/*/*/*.c))
LIB      := $(B)/libocf-aws.a
LIB_OBJ  := $(patsubst %.c,$(B)/obj/%.o,$(filter common/%,$(SOURCES))) $(B)/version.o $(B)/catalogue.o
PROGRAMS := $(AGENTS:%=$(B)/agents/%) $(FENCE_AGENTS:%=$(B)/fence/%) $(B)/bin/$(COMMAND)
# The decisions about a replicated disk, which the program mirror asks.
DECIDE   := $(B)/libexec/decide
# The commands for a replicated PostgreSQL database.
DATABASE := $(B)/libexec/postgresql
# The check that the agent of nginx runs.
ACCEPTS  := $(B)/libexec/nginx-accepts
DATABASE_SOURCES := $(wildcard agents/postgresql/commands/*.c agents/postgresql/checks/*.c)
sources_of = $(filter-out $(DATABASE_SOURCES),$(filter agents/$1/%,$(SOURCES)))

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

all: $(PROGRAMS) $(DECIDE) $(DATABASE) $(ACCEPTS)

$(B)/pkg-config: Makefile common/compile.mk
	$(if $(call knows_c23,$(CC)),,$(error the compiler "$(CC)" does not know C23; install GCC 14, clang 19 \
	    or a later one, and name it if necessary, as in: make CC=gcc-14))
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
CATALOGUE := $(sort $(wildcard common/findings/catalogue/*.xml))

$(B)/catalogue.c: $(RECOMMENDED) $(CATALOGUE) common/findings/catalogue/. common/compile.mk
	@mkdir -p $(@D)
	{ $(call each_recommended,const char recommended_\1[] = "\2";); \
	  echo 'const char catalogue_xml[] = "<catalogue>"'; \
	  sed -e "$$($(call each_recommended,s/@\1@/\2/g))" -e 's/^ *//; s/[\\"]/\\&/g; s/.*/"&"/' $(CATALOGUE); \
	  echo '"</catalogue>";'; } >$@

# The random numbers of the command must not come from the helpers for fuzzing.
$(addprefix $(B)/tests/,test_notify test_letter tool_plan): private TEST_LIB :=

$(B)/catalogue.o: $(B)/catalogue.c $(B)/pkg-config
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
$(PROGRAMS) $(DECIDE) $(DATABASE) $(ACCEPTS): $(LIB)
	@mkdir -p $(@D)
	$(QUIET) LD $@
	$(CC) $(ALL_CFLAGS) $(ALL_LDFLAGS) -o $@.new $(filter %.o,$^) $(LIB) $(PKG_LIBS)
	@mv -f $@.new $@

$(foreach p,$(PROGRAMS),$(eval $p: $(call objects_of,$(call sources_of,$(notdir $p)))))
$(DECIDE): $(call objects_of,$(call sources_of,drbd))
$(DATABASE): $(call objects_of,$(DATABASE_SOURCES) $(filter-out %/postgresql.c,$(call sources_of,postgresql)))
$(ACCEPTS): $(call objects_of,$(call sources_of,nginx))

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

-include $(wildcard $(B)/obj/*/*/*.d $(B)/obj/*/*/*/*.d build/analyzer/*/*/*.d build/analyzer/*/*/*/*.d)
