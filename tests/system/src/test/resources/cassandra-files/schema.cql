-- The fixed ids let the tests treat the files of the four formats as those of four nodes.

CREATE TYPE old.phone (kind text, number varint);
CREATE TYPE old.address (street text, zip int, phones frozen<list<phone>>);

CREATE TABLE old.scalars (k int, c int, a_ascii ascii, a_bigint bigint, a_blob blob,
    a_boolean boolean, a_date date, a_decimal decimal, a_double double, a_duration duration,
    a_float float, a_inet inet, a_smallint smallint, a_text text, a_time time,
    a_timestamp timestamp, a_timeuuid timeuuid, a_tinyint tinyint, a_uuid uuid, a_varint varint,
    PRIMARY KEY (k, c))
    WITH ID = 00000000-0000-0000-0000-000000000001;
CREATE INDEX ON old.scalars (a_text);

CREATE TABLE old.nested (k int PRIMARY KEY, l list<text>, s set<text>, m map<text, int>,
    fl frozen<list<int>>, home address, fhome frozen<address>,
    homes map<frozen<phone>, frozen<address>>, t tuple<int, text, frozen<phone>>)
    WITH ID = 00000000-0000-0000-0000-000000000002 AND compression = {'enabled': 'false'};

CREATE TABLE old.ranges (a int, b text, c int, d text, e int, owner text static,
    notes list<int> static, v int, PRIMARY KEY ((a, b), c, d, e))
    WITH ID = 00000000-0000-0000-0000-000000000003
    AND CLUSTERING ORDER BY (c ASC, d DESC, e ASC) AND compression = {'class': 'SnappyCompressor'};

CREATE TABLE old.visits (k int, c int, total counter static, n counter, other counter,
    PRIMARY KEY (k, c))
    WITH ID = 00000000-0000-0000-0000-000000000004;

CREATE TABLE old."History" (k int PRIMARY KEY, "Kept" int, gone int, again text)
    WITH ID = 00000000-0000-0000-0000-000000000005 AND min_index_interval = 64
    AND compression = {'class': 'DeflateCompressor'};

CREATE TABLE old.compact_static (k int PRIMARY KEY, a int, b text)
    WITH ID = 00000000-0000-0000-0000-000000000006 AND COMPACT STORAGE;
CREATE TABLE old.compact_dense (k int, c text, v int, PRIMARY KEY (k, c))
    WITH ID = 00000000-0000-0000-0000-000000000007 AND COMPACT STORAGE;
CREATE TABLE old.compact_keys (k int, c int, PRIMARY KEY (k, c))
    WITH ID = 00000000-0000-0000-0000-000000000008 AND COMPACT STORAGE;

CREATE TABLE old.vectors (k int PRIMARY KEY, v vector<float, 2>, words vector<text, 2>)
    WITH ID = 00000000-0000-0000-0000-000000000009 AND compression = {'class': 'ZstdCompressor'};
