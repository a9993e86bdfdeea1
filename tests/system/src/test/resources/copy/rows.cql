CREATE KEYSPACE ks WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1};
CREATE TYPE ks.address (street text, "Zip" int, phones frozen<list<text>>);

CREATE TABLE ks.cqlsh (k int PRIMARY KEY, t text, b boolean, bl blob, d date, de decimal,
    du duration, f double, i inet, ti time, ts timestamp, a frozen<address>, l list<text>,
    m map<time, date>, s set<timestamp>, tu tuple<int, boolean>);
INSERT INTO ks.cqlsh (k, t, b, bl, d, de, du, f, i, ti, ts, a, l, m, s, tu) VALUES (1, 'say "hi"
C:\new\', true, 0x00ff, '2026-12-01', 1.50, 1y2d3ms, -1.5e-10, '::1', '10:00:00.000000001',
    '2026-12-01 10:00:00.123Z', {street: null, "Zip": 1}, ['it''s, "a"', '', '\n', 'null'],
    {'10:00:00': '2026-12-01'}, {'1969-12-31 23:59:59.999Z'}, (1, false));
INSERT INTO ks.cqlsh (k, t, b, d, f, ts, a) VALUES (2, '\\server	ä日😀', false, '+20000-01-01', NaN,
    9223372036854775807, {street: 'null', phones: ['a']});
INSERT INTO ks.cqlsh (k, t, d, tu) VALUES (3, 'a, b\', '-0001-01-01', (null, true));

CREATE TABLE ks.postgres (k int PRIMARY KEY, t text, b boolean, bl blob, du duration, f double,
    ts timestamp, l list<text>, s set<int>, a frozen<address>, m map<text, text>);
INSERT INTO ks.postgres (k, t, b, bl, du, f, ts, l, s, a, m) VALUES (1, 'say "hi"
C:\new\', true, 0x00ff, 1y2mo3d4h5m6s700ms, -Infinity, '2026-12-01 10:00:00.123Z',
    ['a b', '''quoted''', '', 'NULL', '"\'], {1, 2}, {street: 'Elm "5"', phones: ['1', '2 3']},
    {'a': 'two
lines'});
INSERT INTO ks.postgres (k, t, b, du, a) VALUES (2, '\\server', false, -1h, {street: 'null', "Zip": 1});
INSERT INTO ks.postgres (k, t) VALUES (3, '');
INSERT INTO ks.postgres (k, t) VALUES (4, 'a, b\');
