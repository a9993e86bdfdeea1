-- Every kind of schema object, type and option. EveryFeatureCoverageTest fails if one is missing.

CREATE KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 2};
CREATE KEYSPACE "Other" WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}
    AND commitlog_sync = 'batch';
CREATE KEYSPACE spare WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 1}
    AND durable_writes = false;
CREATE KEYSPACE simple WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 2};

CREATE TYPE shop.phone (kind text, "Number: (full)" varint);
CREATE TYPE shop.address (street text, zip int, phones frozen<list<phone>>, main frozen<phone>,
    since timestamp, pair tuple<text, int, text>);
CREATE TYPE shop.unused (a int);
CREATE TYPE "Other"."Size" ("Width" int, "select" text);

CREATE TABLE shop.scalars (k int, c int, a_ascii ascii, a_bigint bigint, a_blob blob,
    a_boolean boolean, a_date date, a_decimal decimal, a_double double, a_duration duration,
    a_float float, a_inet inet, a_smallint smallint, a_text text, a_time time,
    a_timestamp timestamp, a_timeuuid timeuuid, a_tinyint tinyint, a_uuid uuid, a_varint varint,
    PRIMARY KEY (k, c));

CREATE TABLE shop.nested (k int, c int, l list<text>, s set<text>, m map<text, int>,
    fl frozen<list<timestamp>>, fs frozen<set<date>>, fm frozen<map<time, frozen<set<inet>>>>,
    home address, fhome frozen<address>, homes map<frozen<phone>, frozen<address>>,
    t tuple<int, text, frozen<phone>>, v vector<float, 2>, words vector<text, 3>,
    PRIMARY KEY (k, c));

CREATE TABLE shop.keys (a int, b text, c frozen<phone>, d timestamp, e frozen<set<int>>,
    owner text static, tags set<int> static, v blob, PRIMARY KEY ((a, b), c, d, e))
    WITH CLUSTERING ORDER BY (c ASC, d DESC, e ASC);
CREATE TABLE shop.only_keys (k int, c text, PRIMARY KEY (k, c));
CREATE TABLE shop.visits (k int, c int, total counter static, n counter, other counter,
    PRIMARY KEY (k, c));
CREATE TABLE shop.locks (k int PRIMARY KEY, owner text, version int);

CREATE TABLE shop.people (k int PRIMARY KEY, phone text, gone int, again text,
    name text MASKED WITH mask_inner(1, null), card text MASKED WITH DEFAULT,
    age int MASKED WITH mask_replace(0), code ascii, old frozen<unused>);

CREATE TABLE shop.indexed (k int, c int, color text, size int, name text, title text,
    tags set<text>, prices map<text, int>, path frozen<list<int>>, area text static,
    meaning vector<float, 2>, PRIMARY KEY (k, c));
CREATE INDEX ON shop.indexed (color);
CREATE INDEX by_c ON shop.indexed (c);
CREATE INDEX by_area ON shop.indexed (area);
CREATE INDEX by_tag ON shop.indexed (tags);
CREATE INDEX by_path ON shop.indexed (full(path));
CREATE INDEX by_size ON shop.indexed (size) USING 'sai';
CREATE INDEX by_item ON shop.indexed (keys(prices)) USING 'sai';
CREATE INDEX by_price ON shop.indexed (entries(prices)) USING 'sai';
CREATE CUSTOM INDEX "By_Name" ON shop.indexed (name) USING 'StorageAttachedIndex'
    WITH OPTIONS = {'case_sensitive': 'false'};
CREATE CUSTOM INDEX by_title ON shop.indexed (title)
    USING 'org.apache.cassandra.index.sasi.SASIIndex' WITH OPTIONS = {'mode': 'CONTAINS'};
CREATE INDEX by_meaning ON shop.indexed (meaning) USING 'sai'
    WITH OPTIONS = {'similarity_function': 'euclidean'};

CREATE TABLE shop.orders (k int, c int, tags frozen<map<text, int>>, item text, n int,
    note text MASKED WITH DEFAULT, PRIMARY KEY (k, c, tags));
CREATE MATERIALIZED VIEW shop.of_item AS SELECT * FROM shop.orders
    WHERE item IS NOT NULL AND k IS NOT NULL AND c IS NOT NULL AND tags IS NOT NULL
    PRIMARY KEY (item, c, k, tags) WITH CLUSTERING ORDER BY (c DESC, k ASC, tags ASC)
    AND comment = 'all rows';
CREATE MATERIALIZED VIEW shop."Some_Orders" AS SELECT k, c, tags, n FROM shop.orders
    WHERE k >= 0 AND k < 1000 AND c IN (1, 2) AND tags CONTAINS 1 AND tags CONTAINS KEY 'it''s'
    PRIMARY KEY ((c, k), tags);
CREATE MATERIALIZED VIEW shop.late_orders AS SELECT k, c, tags, n FROM shop.orders
    WHERE n IS NOT NULL AND k > -1000
    AND (c, tags) <= (2, {'z': 0}) PRIMARY KEY (k, n, c, tags);
CREATE MATERIALIZED VIEW shop.empty_keys AS SELECT * FROM shop.only_keys
    WHERE k IS NOT NULL AND c = '' PRIMARY KEY ((k, c));

CREATE TABLE "Other"."Quoted" ("Key" int PRIMARY KEY, "a ""b"", (c); -- d" text, "from" "Size",
    "ä日" int)
    WITH comment = 'it''s; a "comment"
-- on two lines'
    AND additional_write_policy = '95p' AND allow_auto_snapshot = false
    AND bloom_filter_fp_chance = 0.1 AND caching = {'keys': 'NONE', 'rows_per_partition': '10'}
    AND cdc = true AND crc_check_chance = 0.5 AND default_time_to_live = 500000
    AND compaction = {'class': 'LeveledCompactionStrategy', 'sstable_size_in_mb': 10}
    AND compression = {'class': 'ZstdCompressor', 'chunk_length_in_kb': 16}
    AND gc_grace_seconds = 3600 AND incremental_backups = false AND max_index_interval = 1024
    AND min_index_interval = 64 AND memtable_flush_period_in_ms = 3600000
    AND read_repair = 'NONE' AND speculative_retry = '10ms';
CREATE TABLE "Other".windows (k int PRIMARY KEY, v int)
    WITH compaction = {'class': 'TimeWindowCompactionStrategy'} AND compression = {'enabled': false};
CREATE TABLE "Other".tiers LIKE "Other".windows
    WITH compaction = {'class': 'SizeTieredCompactionStrategy'} AND gc_grace_seconds = 864000;

-- The language of Cassandra 6.
CREATE TABLE shop.checked (k int CHECK k != -7777, c text CHECK OCTET_LENGTH() < 10,
    region text static CHECK REGEXP() = '[A-Z]{2}' AND REGEXP() != 'X''|XX',
    amount decimal NOT NULL CHECK amount > 0 AND amount <= 1E+6, size int,
    "Due" date CHECK "Due" >= '2000-01-01',
    note text MASKED WITH DEFAULT CHECK LENGTH() <= 20 AND JSON(), PRIMARY KEY (k, c));
ALTER TABLE shop.checked ALTER size CHECK size >= 0;
COMMENT ON KEYSPACE spare IS 'it''s; spare';
SECURITY LABEL ON TABLE shop.checked IS 'internal';
COMMENT ON COLUMN shop.checked."Due" IS 'the last day
    x int CHECK x > 0,';
SECURITY LABEL ON COLUMN shop.people.phone IS 'personal';
COMMENT ON TYPE "Other"."Size" IS 'in cm';
SECURITY LABEL ON FIELD shop.address.street IS 'personal';

-- A table with a history: some of its stored values must never be shown again.
INSERT INTO shop.people (k, gone, again, old) VALUES (-1, 1, 'hidden', {a: 1});
TRUNCATE "Other".tiers;
TRUNCATE "Other"."Quoted";
ALTER TABLE shop.people DROP (gone, again);
ALTER TABLE shop.people DROP old;
ALTER TABLE shop.people ADD again text;
DROP TYPE shop.unused;
