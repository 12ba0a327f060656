# SPDX-License-Identifier: GPL-2.0-or-later
[ -s password ] || fail "copy the file password from the directory of the other region to $PWD"
