// The order of the values of each type, in sets and as clustering columns.
CREATE TABLE s (k int PRIMARY KEY, d set<double>, f set<float>, v set<varint>, e set<decimal>, t set<text>, b set<blob>, i set<inet>, u set<uuid>, tu set<timeuuid>, at set<timestamp>, day set<date>, ti set<time>, bo set<boolean>, y set<tinyint>)
INSERT INTO s (k, d, f) VALUES (1, {NaN, 1, -Infinity, 0.0, -0.0, Infinity, -1}, {NaN, 0.5, -0.0, 0})
INSERT INTO s (k, v, e) VALUES (1, {128, -129, 0, 127, -1, 99999999999999999999}, {1.5, -1.5, 0, 100.5, 0.001})
INSERT INTO s (k, t, b) VALUES (1, {'b', '', 'B', 'é', '😀', 'ｚ', 'ab'}, {0xff, 0x, 0x00, 0x0000, 0x7f})
INSERT INTO s (k, i) VALUES (1, {'200.0.0.1', '::1', '10.0.0.1', 'ff::'})
INSERT INTO s (k, u) VALUES (1, {ffffffff-0000-1000-8000-000000000000, 00000000-0000-1001-8000-000000000000, 00000000-0000-4000-8000-000000000000, ffffffff-0000-3000-8000-000000000000, 00000000-0000-4000-0000-000000000000})
INSERT INTO s (k, tu) VALUES (1, {ffffffff-0000-1000-8000-000000000000, 00000000-0000-1001-8000-000000000000, 00000000-0000-1001-7f00-000000000000, 00000000-0000-1001-8080-000000000000})
INSERT INTO s (k, at, day, ti, bo, y) VALUES (1, {1, -1, 0}, {'1970-01-01', '1969-12-31', '2020-01-01'}, {'23:00:00', 0}, {true, false}, {127, -128, 0})
SELECT d, f FROM s
-> d set<double> | f set<float>
-> {-Infinity, -1.0, -0.0, 0.0, 1.0, Infinity, NaN} | {-0.0, 0.0, 0.5, NaN}
SELECT v, e FROM s
-> v set<varint> | e set<decimal>
-> {-129, -1, 0, 127, 128, 99999999999999999999} | {-1.5, 0, 0.001, 1.5, 100.5}
SELECT t, b, i FROM s
-> t set<text> | b set<blob> | i set<inet>
-> {'', 'B', 'ab', 'b', 'é', 'ｚ', '😀'} | {0x, 0x00, 0x0000, 0x7f, 0xff} | {'0:0:0:0:0:0:0:1', 'ff:0:0:0:0:0:0:0', '10.0.0.1', '200.0.0.1'}
SELECT u, tu FROM s
-> u set<uuid> | tu set<timeuuid>
-> {ffffffff-0000-1000-8000-000000000000, 00000000-0000-1001-8000-000000000000, ffffffff-0000-3000-8000-000000000000, 00000000-0000-4000-0000-000000000000, 00000000-0000-4000-8000-000000000000} | {ffffffff-0000-1000-8000-000000000000, 00000000-0000-1001-8080-000000000000, 00000000-0000-1001-8000-000000000000, 00000000-0000-1001-7f00-000000000000}
SELECT at, day, ti, bo, y FROM s
-> at set<timestamp> | day set<date> | ti set<time> | bo set<boolean> | y set<tinyint>
-> {'1969-12-31 23:59:59.999Z', '1970-01-01 00:00:00.000Z', '1970-01-01 00:00:00.001Z'} | {'1969-12-31', '1970-01-01', '2020-01-01'} | {'00:00:00.000000000', '23:00:00.000000000'} | {false, true} | {-128, 0, 127}
SELECT collection_min(d), collection_max(d), collection_max(t), collection_min(u), collection_max(tu), collection_min(i) FROM s
-> system.collection_min(d) double | system.collection_max(d) double | system.collection_max(t) text | system.collection_min(u) uuid | system.collection_max(tu) timeuuid | system.collection_min(i) inet
-> -Infinity | NaN | '😀' | ffffffff-0000-1000-8000-000000000000 | 00000000-0000-1001-7f00-000000000000 | '0:0:0:0:0:0:0:1'
SELECT JSON d, e, t, b, i, at, day, ti, bo FROM s
-> [json] text
-> '{"d": [null, -1.0, -0.0, 0.0, 1.0, null, null], "e": [-1.5, 0, 0.001, 1.5, 100.5], "t": ["", "B", "ab", "b", "é", "ｚ", "😀"], "b": ["0x", "0x00", "0x0000", "0x7f", "0xff"], "i": ["0:0:0:0:0:0:0:1", "ff:0:0:0:0:0:0:0", "10.0.0.1", "200.0.0.1"], "at": ["1969-12-31 23:59:59.999Z", "1970-01-01 00:00:00.000Z", "1970-01-01 00:00:00.001Z"], "day": ["1969-12-31", "1970-01-01", "2020-01-01"], "ti": ["00:00:00.000000000", "23:00:00.000000000"], "bo": [false, true]}'

// Keys of maps in JSON are strings.
CREATE TABLE m (k int PRIMARY KEY, a map<double, int>, b map<boolean, int>, c map<blob, int>, d map<timestamp, int>, e map<uuid, int>, f map<frozen<set<text>>, int>, g map<varint, duration>, h map<inet, time>)
INSERT INTO m (k, a, b, c, d, e, f, g, h) VALUES (1, {1.5: 1, 1e20: 2}, {true: 1}, {0x01: 1}, {0: 1}, {123e4567-e89b-42d3-a456-426614174000: 1}, {{'a"b'}: 1}, {-1: 1h, 2: 1mo}, {'::1': 5})
SELECT JSON * FROM m
-> [json] text
-> '{"k": 1, "a": {"1.5": 1, "1.0E20": 2}, "b": {"true": 1}, "c": {"0x01": 1}, "d": {"1970-01-01 00:00:00.000Z": 1}, "e": {"123e4567-e89b-42d3-a456-426614174000": 1}, "f": {"[\"a\\\"b\"]": 1}, "g": {"-1": "1h", "2": "1mo"}, "h": {"0:0:0:0:0:0:0:1": "00:00:00.000000005"}}'

// Characters that JSON escapes.
SELECT to_json(blob_as_text(0x00080c0a0d091f7f222f5c)) AS j FROM m
-> j text
-> '"\u0000\b\f\n\r\t\u001F\"/\\"'

// Values without bytes.
CREATE TABLE e (k text, c text, i int, t text, b blob, l list<int>, s set<text>, m map<text, text>, PRIMARY KEY (k, c))
INSERT INTO e (k, c, i, t, b, l, s, m) VALUES ('a', '', blob_as_int(0x), '', 0x, [blob_as_int(0x), 1], {''}, {'': ''})
INSERT INTO e (k, c, i) VALUES ('a', 'b', 5)
INSERT INTO e (k, c) VALUES ('', 'a')
-> INVALID Key may not be empty
SELECT c, int_as_blob(i), t, b, (blob) l, s, m FROM e
-> c text | system.int_as_blob(i) blob | t text | b blob | (blob)l blob | s set<text> | m map<text, text>
-> '' | 0x | '' | 0x | 0x00000002000000000000000400000001 | {''} | {'': ''}
-> 'b' | 0x00000005 | null | null | null | null | null
SELECT JSON c, i, t, b, s, m FROM e
-> [json] text
-> '{"c": "", "i": "", "t": "", "b": "0x", "s": [""], "m": {"": ""}}'
-> '{"c": "b", "i": 5, "t": null, "b": null, "s": null, "m": null}'
SELECT count(i), sum(i), avg(i), int_as_blob(min(i)), max(i), min(t), collection_sum(l), collection_count(l) FROM e
-> system.count(i) bigint | system.sum(i) int | system.avg(i) int | system.int_as_blob(system.min(i)) blob | system.max(i) int | system.min(t) text | system.collection_sum(l) int | system.collection_count(l) int
-> 2 | 5 | 5 | 0x | 5 | '' | 1 | 2
-> WARNING Aggregation query used without partition key
SELECT i + 1, -(i), abs(i), CAST(i AS text), CAST(i AS bigint), t + t, mask_inner(t, 1, 1), mask_hash(t, 'MD5') FROM e
-> i + 1 int | -(i) int | system.abs(i) int | cast(i as text) text | cast(i as bigint) bigint | t + t text | system.mask_inner(t, 1, 1) text | system.mask_hash(t, 'MD5') blob
-> null | null | null | null | null | '' | '' | 0xd41d8cd98f00b204e9800998ecf8427e
-> 6 | -5 | 5 | '5' | 5 | null | null | null
SELECT c FROM e WHERE i = blob_as_int(0x) ALLOW FILTERING
-> c text
-> ''
SELECT c FROM e WHERE i < 0 ALLOW FILTERING
-> c text
-> ''
SELECT c FROM e WHERE l CONTAINS blob_as_int(0x) ALLOW FILTERING
-> c text
-> ''
SELECT token('') FROM e LIMIT 1
-> system.token('') bigint
-> -9223372036854775808
CREATE TABLE n (k int, c varint, PRIMARY KEY (k, c))
INSERT INTO n (k, c) VALUES (1, blob_as_varint(0x0001))
INSERT INTO n (k, c) VALUES (1, 1)
SELECT count(*) FROM n WHERE k = 1
-> count bigint
-> 1

// Text must be valid UTF-8. Cassandra accepts some sequences that are not.
UPDATE e SET t = ? WHERE k = 'u' AND c = 'u'
-- with 0xc080
=> INVALID String didn't validate.
UPDATE e SET t = ? WHERE k = 'u' AND c = 'u'
-- with 0xeda080
=> INVALID String didn't validate.
UPDATE e SET t = ? WHERE k = 'u' AND c = 'u'
-- with 0xf4908080
=> INVALID String didn't validate.
UPDATE e SET t = ? WHERE k = 'u' AND c = 'u'
-- with 0xe282
-> INVALID String didn't validate.
UPDATE e SET t = ? WHERE k = 'u' AND c = 'u'
-- with 0x80
-> INVALID String didn't validate.
UPDATE e SET t = ? WHERE k = 'u' AND c = 'u'
-- with 0xf09f9880
UPDATE e SET t = ? WHERE k = 'u' AND c = 'u'
-- with 0x00
UPDATE e SET s = ? WHERE k = 'u' AND c = 'u'
-- with {0xff}
-> INVALID String didn't validate.
SELECT t FROM e WHERE k = ?
-- with 0xff
-> INVALID String didn't validate.

// Durations have no order.
CREATE TABLE d (k int PRIMARY KEY, d duration, l list<duration>, t tuple<int, duration>)
INSERT INTO d (k, d, l, t) VALUES (1, 1d, [24h, -1mo], (1, 1ns))
INSERT INTO d (k, d) VALUES (2, ?)
-- with 0x020100
-> INVALID The duration months, days and nanoseconds must be all of the same sign (1, -1, 0)
INSERT INTO d (k, d) VALUES (2, ?)
-- with 0x0000
-> INVALID Expected at least 3 bytes for a duration (2)
INSERT INTO d (k, d) VALUES (2, ?)
-- with 0xf8ffffffffff0000
-> INVALID The duration months must be a 32 bits integer but was: -549755813888
INSERT INTO d (k, d) VALUES (2, ?)
-- with 0x00f8ffffffffff00
-> INVALID The duration days must be a 32 bits integer but was: -549755813888
INSERT INTO d (k, d) VALUES (2, ?)
-- with 0x020204
SELECT * FROM d
-> k int | d duration | l list<duration> | t tuple<int, duration>
-> 1 | 1d | [24h, -1mo] | (1, 1ns)
-> 2 | 1mo1d2ns | null | null
SELECT JSON * FROM d
-> [json] text
-> '{"k": 1, "d": "1d", "l": ["24h", "-1mo"], "t": [1, "1ns"]}'
-> '{"k": 2, "d": "1mo1d2ns", "l": null, "t": null}'
SELECT k FROM d WHERE d = 1d ALLOW FILTERING
-> k int
-> 1
SELECT k FROM d WHERE d = 24h ALLOW FILTERING
-> k int
SELECT k FROM d WHERE l CONTAINS 1440m ALLOW FILTERING
-> k int
-> 1
SELECT k FROM d WHERE d > 1d ALLOW FILTERING
-> INVALID Slice restrictions are not supported on duration columns
SELECT k FROM d WHERE t < (1, 1d) ALLOW FILTERING
-> INVALID Slice restrictions are not supported on tuples containing durations

// Names that look like durations or functions.
CREATE TABLE w (k int PRIMARY KEY, p1d int, pt1h int, p int, ttl int, count int, cast int, writetime int, json int, distinct int)
INSERT INTO w (k, p1d, pt1h, p, ttl, count, cast, writetime, json, distinct) VALUES (1, 2, 3, 4, 5, 6, 7, 8, 9, 10)
SELECT p1d, pt1h, P, ttl, count, cast, writetime, ttl(ttl), count(count) FROM w WHERE k = 1
-> p1d int | pt1h int | p int | ttl int | count int | cast int | writetime int | ttl(ttl) int | system.count(count) bigint
-> 2 | 3 | 4 | 5 | 6 | 7 | 8 | null | 1
SELECT json FROM w
-> json int
-> 9
SELECT json, distinct FROM w
-> json int | distinct int
-> 9 | 10
SELECT json json FROM w
-> [json] text
-> '{"json": 9}'
SELECT distinct FROM w
-> distinct int
-> 10
SELECT json * FROM w
-> [json] text
-> '{"k": 1, "cast": 7, "count": 6, "distinct": 10, "json": 9, "p": 4, "p1d": 2, "pt1h": 3, "ttl": 5, "writetime": 8}'
SELECT json + 1, distinct AS d FROM w
-> json + 1 int | d int
-> 10 | 10
SELECT json AS j FROM w
-> j int
-> 9
