CREATE KEYSPACE k WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 2};
CREATE TYPE k.u (x int, y frozen<list<text>>);
CREATE TABLE k.scalars (k int PRIMARY KEY, a ascii, b bigint, c blob, d boolean, e date, f decimal,
    g double, h duration, i float, j inet, l smallint, m text MASKED WITH mask_inner(1, null),
    n time, o timestamp, p timeuuid, q tinyint, r uuid, s varint)
    WITH compression = {'class': 'ZstdCompressor'};
CREATE TABLE k.t (k int, c int, d text, s int static, v int, w text, l list<int>, e set<text>,
    m map<text, int>, u u, t tuple<decimal, frozen<set<varint>>>, f vector<float, 2>,
    g vector<text, 2>, PRIMARY KEY (k, c, d))
    WITH CLUSTERING ORDER BY (c ASC, d DESC) AND compression = {'enabled': false} AND cdc = true;
CREATE TABLE k.b (a int, b text, c frozen<u>, v int, PRIMARY KEY ((a, b), c))
    WITH compaction = {'class': 'LeveledCompactionStrategy'};
CREATE TABLE k.n (k int PRIMARY KEY, n counter);
CREATE INDEX ON k.t (v) USING 'sai';
CREATE INDEX ON k.t (entries(m));
CREATE INDEX ON k.t (f) USING 'sai';
CREATE MATERIALIZED VIEW k.v AS SELECT * FROM k.b
    WHERE v IS NOT NULL AND a > 0 AND b IS NOT NULL AND c IS NOT NULL PRIMARY KEY (v, a, b, c);
