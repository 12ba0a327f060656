# SPDX-License-Identifier: GPL-2.0-or-later
# --- files and attributes -------------------------------------------------------------------------
# Running clusters and the other nodes know these names, so none of them may change.
# shellcheck disable=SC2034 # no program needs all of them
{

# How long a node that starts waits for the others to promote one of their databases.
promotion_s=120
# How long the recovery of a database that has crashed may take.
recovery_s=3600

decide_program=/usr/libexec/ocf-aws/decide
closed_program=/usr/libexec/ocf-aws/postgresql-closed
reserve_file=/usr/libexec/ocf-aws/postgresql-reserve.conf

# pg_rewind and pg_basebackup copy the whole data directory, so settings of a single node are here.
own=/srv/postgresql-node
# This file exists while pg_rewind changes the data, which is unusable if pg_rewind is interrupted.
rewinding=$own/rewinding
# This file has a position that two databases had a few seconds ago. No rewind goes back behind it.
confirmed=$own/confirmed
# This file has the ids of the volumes on which the data is known to be intact.
volumes=$own/volumes
# This file has a line "OID IDS" for each tablespace.
tablespace_volumes=$own/tablespace-volumes
# This file in the data directory has the record of a promotion, in the form of rules/wal_text.h. A rewind and a
# new copy bring that of the active database.
promotion=ocf-aws-promotion
# This directory below the data has spare segments until the next monitor. pg_rewind skips such a name.
spare_wal=pg_wal/pgsql_tmp_spare

# Why this database is not promoted, or not started. Only people read it.
attr_waiting=db-waiting
# The promotion score.
attr_score=master-db

# --- of two nodes

# This directory has the lock of the guard.
run=/run/postgresql-node
# This file has the facts with which a monitor has last reviewed the record of a promotion.
reviewed=/run/ocf-aws-postgresql.reviewed
# The agent pgsql creates this file when it promotes the database, and does not start while it exists.
lock=$own/PGSQL.lock
# The user postgres and the alert agent share this directory.
state=/srv/postgresql-state
# This file exists while the other node has every commit that this one has acknowledged. postgresql-psql
# and the resource's recovery_end_command remove it before the first commit that does not wait.
replicated=$state/replicated
# This file gets an LSN once commits wait for the standby. No commit after that LSN is on one node only.
waiting=$state/waiting-since
# This file exists while this database is the only one with all commits, until the cluster starts again.
alone=$state/alone
# This file has a position that this database has. It is the exact end of the WAL when the cluster starts.
recorded_end=$state/end
# This file is created when the connection of a standby ends that has all commits.
disconnected=$state/disconnected
# This file has the value for db-restored.
restored_file=$state/restored
# A file with this prefix and the name of a node tells the active database that the node was fenced.
fenced_prefix=$state/fenced-

# The end of the WAL, and then "replicated", or "alone" if the other database may lack commits.
attr_position=db-position
# Whether the node was restored: yes, no or unknown. It is set before db-position, and read after it.
attr_restored=db-restored
# The record of a promotion. It is set before db-position, and read after it.
attr_promotion=db-promotion
# "true" for a database with all commits, or "resumed" for one that the operator has accepted.
attr_complete=db-complete
# The agent pgsql sets these.
attr_status=db-status
attr_data_status=db-data-status
attr_agent_lsn=db-xlog-loc

# --- of three nodes

native_agent=/usr/lib/ocf/resource.d/aws/postgresql
# That agent writes primary_conninfo into this file once it has compared the data with the active database.
agent_settings=/run/postgresql/ocf-aws-5432.conf
# This file on the root volume shows that the node has had the data. On two nodes the drop-in of Corosync shows that.
had_data=/etc/ocf-aws/postgresql.had-data

# That agent tells the other nodes what it has, and what the active database saw last.
attr_state=db-state
attr_memory=db-memory

# --- of two regions

# This file exists while the node is passive. ocf:ocf-aws:pgsql and postgresql-alert then do nothing.
passive=$state/passive
# A passive node reads its password through this link, and cannot connect without it.
admission=$run/pgpass
# This file exists while the data has only records of databases on other nodes. It may name the last of them.
copied=$state/copied
# This file in the data directory has the system identifier, and then a line "POSITION NODE EPOCH" for each
# grant. Timelines cannot replace it: regions that are cut off give theirs the same numbers.
lineage=ocf-aws-takeovers
# This file has "DIGEST:EPOCH" once the other region is known to have taken over from the lineage with that digest.
superseded=$state/superseded
# This file has a line "EPOCH RESOURCE/PLACE TIME" for each place at AWS that has led the clients here, since that time.
reached=$state/reached
# This file exists while take-over runs, and gets the new lineage. A restored node must not have it.
taking_over=/run/ocf-aws-postgresql.taking-over
# This file has the epoch for which a copy has compared its lineage with that of its source.
compared_epoch=/run/ocf-aws-postgresql.compared
watch_lock=/run/ocf-aws-postgresql-watch.lock
# See common/ocf/region_guard.h.
guards=/run/ocf-aws-guards

# The resource db runs only on nodes with this attribute.
attr_member=db-member
# What watch() has printed last.
attr_copy=aws-copy-db-copy
# Only one node of a region may do each of these at a time.
attr_rewinding=db-rewinding
attr_taking_over=db-taking-over

}
