# SPDX-License-Identifier: GPL-2.0-or-later
need "$programs/pg_ctl" PostgreSQL
