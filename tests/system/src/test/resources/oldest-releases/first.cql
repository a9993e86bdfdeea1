-- What commit 636cfb5c could store. Each SELECT must give the same rows in both clusters.
CREATE KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 1};
CREATE TYPE shop.address (street text, number int);
CREATE TABLE shop.scalars (
  k int, c text, shared text STATIC, a ascii, big bigint, bytes blob, flag boolean, day date,
  exact decimal, real double, span duration, small float, ip inet, short smallint, clock time,
  moment timestamp, ordered timeuuid, tiny tinyint, id uuid, huge varint,
  PRIMARY KEY (k, c)) WITH CLUSTERING ORDER BY (c DESC) AND comment = 'all types';
CREATE TABLE shop.nested (
  k int PRIMARY KEY, items list<int>, tags set<text>, prices map<text, int>, home address,
  work frozen<address>, pair tuple<int, text>, point vector<float, 2>);
CREATE TABLE shop.sessions (k int PRIMARY KEY, v text)
  WITH compaction = {'class': 'LeveledCompactionStrategy'};

INSERT INTO shop.scalars (
  k, c, shared, a, big, bytes, flag, day, exact, real, span, small, ip, short, clock, moment,
  ordered, tiny, id, huge)
  VALUES (
    1, 'Müller', 'static', 'a', -9000000000, 0xcafe, true, '2026-11-30', 1.50, 2.5, 1mo2d3h, 0.5,
    '10.0.0.1', 7, '12:30:00', '2026-11-30 06:27:17+0000', 50554d6e-29bb-11e5-b345-feff819cdc9f,
    -1, 123e4567-e89b-42d3-a456-426614174000, 123456789012345678901234567890)
  USING TIMESTAMP 1000;
INSERT INTO shop.scalars (k, c, big) VALUES (1, 'deleted', 1);
DELETE FROM shop.scalars WHERE k = 1 AND c = 'deleted';
INSERT INTO shop.scalars (k, shared) VALUES (2, 'without rows');
INSERT INTO shop.nested (k, items, tags, prices, home, work, pair, point)
  VALUES (
    1, [3, 1, 3], {'a', 'b'}, {'lamp': 30}, {street: 'Elm', number: 1}, {street: 'Oak'},
    (1, 'one'), [0.5, 1]);
UPDATE shop.nested SET items = items + [4] WHERE k = 1;
INSERT INTO shop.sessions (k, v) VALUES (1, 'expires') USING TTL 86400;

SELECT * FROM shop.scalars;
SELECT k, c, writetime(big), writetime(shared) FROM shop.scalars;
SELECT * FROM shop.nested;
SELECT k, v, writetime(v) FROM shop.sessions;
SELECT table_name, comment FROM system_schema.tables WHERE keyspace_name = 'shop';
