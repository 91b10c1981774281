-- SPDX-FileCopyrightText: The Troupe authors
-- SPDX-License-Identifier: Apache-2.0

-- A database of schema version 1, from `sqlite3 .dump`. Never change it: every release must open it.
PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE troupe_meta (id INTEGER NOT NULL, version INTEGER NOT NULL);
INSERT INTO troupe_meta VALUES(4711,1);
CREATE TABLE troupe_writers (id INTEGER PRIMARY KEY, node INTEGER NOT NULL, turn INTEGER NOT NULL);
INSERT INTO troupe_writers VALUES(1,10,2);
CREATE TABLE troupe_shards (id INTEGER PRIMARY KEY, kind BLOB NOT NULL, writer INTEGER NOT NULL, epoch INTEGER NOT NULL);
INSERT INTO troupe_shards VALUES(5,X'63617274',1,1);
CREATE TABLE troupe_log (shard INTEGER NOT NULL, key BLOB NOT NULL, seq INTEGER NOT NULL, time_ms INTEGER NOT NULL, type BLOB NOT NULL, version INTEGER NOT NULL, body BLOB NOT NULL, UNIQUE (shard, key, seq));
INSERT INTO troupe_log VALUES(5,X'6b00',1,1700000000000,X'4164646564',3,X'ff00');
CREATE TABLE troupe_cells (shard INTEGER NOT NULL, key BLOB NOT NULL, name BLOB NOT NULL, seq INTEGER NOT NULL, time_ms INTEGER NOT NULL, type BLOB NOT NULL, version INTEGER NOT NULL, body BLOB NOT NULL, UNIQUE (shard, key, name));
INSERT INTO troupe_cells VALUES(5,X'6b00',X'',1,0,X'43617274',-1,X'7374617465');
INSERT INTO troupe_cells VALUES(5,X'6b00',X'74696d6572',2,1800000000000,X'',0,X'');
CREATE INDEX troupe_due ON troupe_cells (shard, time_ms, key, name) WHERE time_ms <> 0;
COMMIT;
