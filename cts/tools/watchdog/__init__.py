# SPDX-License-Identifier: GPL-2.0-or-later
"""`make chaos OF=watchdog`: failures in clusters whose nodes fence themselves by a watchdog."""
