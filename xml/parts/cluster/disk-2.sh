# SPDX-License-Identifier: GPL-2.0-or-later
umount "$directory"
drbdadm secondary "$name"
