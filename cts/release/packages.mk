# SPDX-License-Identifier: GPL-2.0-or-later
# Builds the source archive and the packages. See docs/develop/releases.md.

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
