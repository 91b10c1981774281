-- SPDX-FileCopyrightText: The Troupe authors
-- SPDX-License-Identifier: Apache-2.0

-- A database of schema version 1, from `pg_dump --inserts --no-owner`, without its settings. Never change it: every
-- release must open it.
CREATE TABLE public.troupe_cells (
    shard bigint NOT NULL,
    key bytea NOT NULL,
    name bytea NOT NULL,
    seq bigint NOT NULL,
    time_ms bigint NOT NULL,
    type bytea NOT NULL,
    version bigint NOT NULL,
    body bytea NOT NULL
)
WITH (fillfactor='50');
CREATE TABLE public.troupe_log (
    shard bigint NOT NULL,
    key bytea NOT NULL,
    seq bigint NOT NULL,
    time_ms bigint NOT NULL,
    type bytea NOT NULL,
    version bigint NOT NULL,
    body bytea NOT NULL
);
CREATE TABLE public.troupe_meta (
    id bigint NOT NULL,
    version bigint NOT NULL
);
CREATE TABLE public.troupe_shards (
    id bigint NOT NULL,
    kind bytea NOT NULL,
    writer bigint NOT NULL,
    epoch bigint NOT NULL
);
CREATE TABLE public.troupe_writers (
    id bigint NOT NULL,
    node bigint NOT NULL,
    turn bigint NOT NULL
);
INSERT INTO public.troupe_cells VALUES (5, '\x6b00', '\x', 1, 0, '\x43617274', -1, '\x7374617465');
INSERT INTO public.troupe_cells VALUES (5, '\x6b00', '\x74696d6572', 2, 1800000000000, '\x', 0, '\x');
INSERT INTO public.troupe_log VALUES (5, '\x6b00', 1, 1700000000000, '\x4164646564', 3, '\xff00');
INSERT INTO public.troupe_meta VALUES (4711, 1);
INSERT INTO public.troupe_shards VALUES (5, '\x63617274', 1, 1);
INSERT INTO public.troupe_writers VALUES (1, 10, 2);
ALTER TABLE ONLY public.troupe_cells
    ADD CONSTRAINT troupe_cells_pkey PRIMARY KEY (shard, key, name);
ALTER TABLE ONLY public.troupe_log
    ADD CONSTRAINT troupe_log_pkey PRIMARY KEY (shard, key, seq);
ALTER TABLE ONLY public.troupe_meta
    ADD CONSTRAINT troupe_meta_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.troupe_shards
    ADD CONSTRAINT troupe_shards_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.troupe_writers
    ADD CONSTRAINT troupe_writers_pkey PRIMARY KEY (id);
CREATE INDEX troupe_due ON public.troupe_cells USING btree (shard, time_ms, key, name) WHERE (time_ms <> 0);
