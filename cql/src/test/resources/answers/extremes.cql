// Times at the ends of their ranges.
CREATE TABLE t (k int PRIMARY KEY, at timestamp, day date, u timeuuid, b bigint, i int, d double, f float, e decimal, v varint, s text, y tinyint, bo boolean, bl blob, id uuid, ti time, ip inet, du duration, a ascii)
INSERT INTO t (k, at, day, u) VALUES (1, 9223372036854775807, 4294967295, ffffffff-ffff-1fff-bfff-ffffffffffff)
INSERT INTO t (k, at, day, u) VALUES (2, -9223372036854775808, 0, 00000000-0000-1000-8000-000000000000)
SELECT to_unix_timestamp(at), to_unix_timestamp(day), to_unix_timestamp(u), to_timestamp(day) FROM t
-> system.to_unix_timestamp(at) bigint | system.to_unix_timestamp(day) bigint | system.to_unix_timestamp(u) bigint | system.to_timestamp(day) timestamp
-> 9223372036854775807 | 185542587100800000 | 103072857660684 | '+5881580-07-11 00:00:00.000Z'
-> -9223372036854775808 | -185542587187200000 | -12219292800000 | '-5877641-06-23 00:00:00.000Z'
SELECT min_timeuuid(at), max_timeuuid(at) FROM t
-> system.min_timeuuid(at) timeuuid | system.max_timeuuid(at) timeuuid
-> 138118f0-1dd2-11b2-8080-808080808080 | 13813fff-1dd2-11b2-7f7f-7f7f7f7f7f7f
-> 13814000-1dd2-11b2-8080-808080808080 | 1381670f-1dd2-11b2-7f7f-7f7f7f7f7f7f
SELECT min_timeuuid(-12219292800000), max_timeuuid(-1), min_timeuuid(103072857660684), max_timeuuid('1582-10-15') FROM t LIMIT 1
-> system.min_timeuuid(-12219292800000) timeuuid | system.max_timeuuid(-1) timeuuid | system.min_timeuuid(103072857660684) timeuuid | system.max_timeuuid('1582-10-15') timeuuid
-> 00000000-0000-1000-8080-808080808080 | 13813fff-1dd2-11b2-7f7f-7f7f7f7f7f7f | ffffe4c0-ffff-1fff-8080-808080808080 | 0000270f-0000-1000-7f7f-7f7f7f7f7f7f
SELECT CAST((timestamp) '0001-01-01' AS text) AS a, to_json((timestamp) 253402300800000) AS c FROM t LIMIT 1
-> a text | c text
-> '0001-01-01T00:00:00.000Z' | '"+10000-01-01 00:00:00.000Z"'

// Sums and averages at the ends of their ranges.
CREATE TABLE a (k int, c int, d double, f float, b bigint, e decimal, PRIMARY KEY (k, c))
INSERT INTO a (k, c, d, f, b, e) VALUES (1, 1, 1.7976931348623157E308, 3.4028235E38, -9223372036854775808, 1e20)
INSERT INTO a (k, c, d, f, b, e) VALUES (1, 2, 1.7976931348623157E308, 3.4028235E38, -9223372036854775808, 1e20)
INSERT INTO a (k, c, d, f) VALUES (2, 1, Infinity, NaN)
INSERT INTO a (k, c, d, f) VALUES (2, 2, 1, 1)
INSERT INTO a (k, c, d, f) VALUES (3, 1, Infinity, -Infinity)
INSERT INTO a (k, c, d, f) VALUES (3, 2, -Infinity, -Infinity)
INSERT INTO a (k, c, d, f, e) VALUES (4, 1, -0.0, -0.0, 1.0)
INSERT INTO a (k, c, d, f, e) VALUES (4, 2, -0.0, 0.0, 1.00)
SELECT k, sum(d), avg(d), sum(f), avg(f), sum(b), avg(b), sum(e), avg(e) FROM a WHERE k IN (1, 2, 3, 4) GROUP BY k
-> k int | system.sum(d) double | system.avg(d) double | system.sum(f) float | system.avg(f) float | system.sum(b) bigint | system.avg(b) bigint | system.sum(e) decimal | system.avg(e) decimal
-> 1 | Infinity | 1.7976931348623157E308 | Infinity | 3.4028235E38 | 0 | -9223372036854775808 | 200000000000000000000 | 100000000000000000000
-> 2 | Infinity | Infinity | NaN | NaN | 0 | 0 | 0 | 0
-> 3 | NaN | NaN | -Infinity | -Infinity | 0 | 0 | 0 | 0
-> 4 | 0.0 | 0.0 | 0.0 | 0.0 | 0 | 0 | 2.00 | 1.00
-> WARNING Aggregation query used on multiple partition keys (IN restriction)
SELECT k, min(d), max(d), min(f), max(f), min(e), max(e) FROM a WHERE k IN (1, 2, 3, 4) GROUP BY k
-> k int | system.min(d) double | system.max(d) double | system.min(f) float | system.max(f) float | system.min(e) decimal | system.max(e) decimal
-> 1 | 1.7976931348623157E308 | 1.7976931348623157E308 | 3.4028235E38 | 3.4028235E38 | 1E+20 | 1E+20
-> 2 | 1.0 | Infinity | 1.0 | NaN | null | null
-> 3 | -Infinity | Infinity | -Infinity | -Infinity | null | null
-> 4 | -0.0 | -0.0 | -0.0 | 0.0 | 1.0 | 1.0
-> WARNING Aggregation query used on multiple partition keys (IN restriction)
SELECT b / -1, b % -1, -b, abs(b), b - 1, d * 2, f * f, f * 2 FROM a WHERE k = 1 AND c = 1
-> b / -1 bigint | b % -1 bigint | -b bigint | system.abs(b) bigint | b - 1 bigint | d * 2 double | f * f float | f * 2 float
-> -9223372036854775808 | 0 | -9223372036854775808 | -9223372036854775808 | 9223372036854775807 | Infinity | Infinity | Infinity
SELECT CAST(d AS float), CAST(d AS tinyint), CAST(f AS smallint), CAST(e AS int), CAST(e AS float), CAST(b AS double), CAST(f AS text), CAST(d AS decimal) FROM a WHERE k = 1 AND c = 1
-> cast(d as float) float | cast(d as tinyint) tinyint | cast(f as smallint) smallint | cast(e as int) int | cast(e as float) float | cast(b as double) double | cast(f as text) text | cast(d as decimal) decimal
-> Infinity | -1 | -1 | 1661992960 | 1.0E20 | -9.223372036854776E18 | '3.4028235E38' | 1.7976931348623157E+308

// Numbers and other scalars in JSON.
INSERT INTO t JSON '{"k": 3, "i": 1.0}'
-> INVALID Error decoding JSON value for i: Expected an int value, but got a Double: 1.0
INSERT INTO t JSON '{"k": 3, "i": 2147483648}'
-> INVALID Error decoding JSON value for i: Expected an int value, but got a Long: 2147483648
INSERT INTO t JSON '{"k": 3, "y": 128}'
-> INVALID Error decoding JSON value for y: Unable to make byte from '128'
INSERT INTO t JSON '{"k": 3, "y": 1.5}'
-> INVALID Error decoding JSON value for y: Unable to make byte from '1.5'
INSERT INTO t JSON '{"k": 3, "b": 9223372036854775808}'
-> INVALID Error decoding JSON value for b: Expected a bigint value, but got a BigInteger: 9223372036854775808
INSERT INTO t JSON '{"k": 3, "d": "NaN", "f": "-Infinity", "e": "1e-3", "v": "-5", "bo": "TRUE"}'
SELECT d, f, e, v, bo FROM t WHERE k = 3
-> d double | f float | e decimal | v varint | bo boolean
-> NaN | -Infinity | 0.001 | -5 | true
INSERT INTO t JSON '{"k": 3, "bo": 1}'
-> INVALID Error decoding JSON value for bo: Expected a boolean value, but got a Integer: 1
INSERT INTO t JSON '{"k": 3, "i": "", "b": "", "d": "", "at": "", "id": "", "u": "", "ip": "", "e": ""}'
INSERT INTO t JSON '{"k": 3, "v": ""}'
-> INVALID Error decoding JSON value for v: Value '' is not a valid representation of a varint value
SELECT int_as_blob(i), bigint_as_blob(b), double_as_blob(d), timestamp_as_blob(at), uuid_as_blob(id), inet_as_blob(ip), decimal_as_blob(e) FROM t WHERE k = 3
-> system.int_as_blob(i) blob | system.bigint_as_blob(b) blob | system.double_as_blob(d) blob | system.timestamp_as_blob(at) blob | system.uuid_as_blob(id) blob | system.inet_as_blob(ip) blob | system.decimal_as_blob(e) blob
-> 0x | 0x | 0x | 0x | 0x | 0x | 0x
INSERT INTO t JSON '{"k": 3, "day": ""}'
-> INVALID Error decoding JSON value for day: Unable to coerce '' to a formatted date (long)
INSERT INTO t JSON '{"k": 3, "ti": ""}'
-> INVALID Error decoding JSON value for ti: (TimeType) Unable to coerce '' to a formatted time (long)
INSERT INTO t JSON '{"k": 3, "bl": ""}'
-> INVALID Error decoding JSON value for bl: Value '' is not a valid blob representation: String representation of blob is missing 0x prefix: 
INSERT INTO t JSON '{"k": 3, "du": "P1Y", "ti": "5", "day": "2147483648", "at": "2020-01-01T01:02:03.004+0100"}'
SELECT du, ti, day, at FROM t WHERE k = 3
-> du duration | ti time | day date | at timestamp
-> 1y | '00:00:00.000000005' | '1970-01-01' | '2020-01-01 00:02:03.004Z'
INSERT INTO t JSON '{"k": 3, "u": "x"}'
-> INVALID Error decoding JSON value for u: Unknown timeuuid representation: x
INSERT INTO t JSON '{"k": 3, "id": "x"}'
-> INVALID Error decoding JSON value for id: Unable to make UUID from 'x'
INSERT INTO t JSON '{"k": 3, "s": "\u0000\ud83d\ude00\/"}'
SELECT text_as_blob(s) FROM t WHERE k = 3
-> system.text_as_blob(s) blob
-> 0x00f09f98802f
// Cassandra names a Java exception.
INSERT INTO t (k, i) VALUES (3, from_json('"x"'))
-> FUNCTION_FAILURE org.apache.cassandra.serializers.MarshalException: Unable to make int from 'x'
=> FUNCTION_FAILURE execution of 'system.from_json[text]' failed: Unable to make int from 'x'
INSERT INTO t (k, i) VALUES (3, from_json('null'))
INSERT INTO t (k, i) VALUES (3, from_json(null))
INSERT INTO t (k, i) VALUES (from_json('null'), 1)
-> INVALID Invalid null value in condition for column k
INSERT INTO t (k, i) VALUES (3, from_json('1') + 1)
INSERT INTO t (k, s) VALUES (3, to_json(from_json('1')))
-> INVALID Cannot infer type of argument from_json('1') in call to function system.to_json(any): use type casts to disambiguate
INSERT INTO t (k, s) VALUES (3, to_json(now()))
INSERT INTO t (k, s) VALUES (3, to_json([1]))
-> INVALID Cannot infer type of argument [1] in call to function system.to_json(any): use type casts to disambiguate
INSERT INTO t (k, bl) VALUES (3, from_json(blob_as_text(0x223078303122)))
SELECT bl FROM t WHERE k = 3
-> bl blob
-> 0x01

// Large elements.
CREATE TABLE c (k int PRIMARY KEY, s set<text>, m map<text, text>, l list<text>)
UPDATE c SET m['a'] = ? WHERE k = 1
-- with 'x' * 70000
UPDATE c SET m[?] = 'a' WHERE k = 1
-- with 'x' * 70000
UPDATE c SET s = s + ?, l = ? WHERE k = 1
-- with {'x' * 70000}, ['x' * 70000]
SELECT collection_count(s), collection_count(m), collection_count(l) FROM c
-> system.collection_count(s) int | system.collection_count(m) int | system.collection_count(l) int
-> 1 | 2 | 1
UPDATE c SET s = s - ?, l = l - ? WHERE k = 1
-- with {'x' * 70000}, ['x' * 70000]
SELECT s, l FROM c
-> s set<text> | l list<text>
-> null | null

// Functions beside other clauses.
SELECT c + 1 AS x FROM a WHERE k IN (1, 2) ORDER BY c DESC
-> x int
-> 3
-> 3
-> 2
-> 2
SELECT c AS x FROM a WHERE k = 1 ORDER BY x
-> INVALID Undefined column name x in table answers.a
SELECT c AS x FROM a WHERE k = 1 AND x = 1
-> INVALID Undefined column name x in table answers.a
SELECT c AS k, k AS c, c AS c, c FROM a WHERE k = 1
-> k int | c int | c int | c int
-> 1 | 1 | 1 | 1
-> 2 | 1 | 2 | 2
SELECT JSON c, c, c + 1, c + 1 FROM a WHERE k = 1
-> [json] text
-> '{"c": 1, "c": 1, "c + 1": 2, "c + 1": 2}'
-> '{"c": 2, "c": 2, "c + 1": 3, "c + 1": 3}'
SELECT DISTINCT k + 1 FROM a
-> k + 1 int
-> 2
-> 3
-> 5
-> 4
SELECT DISTINCT k, c + 1 FROM a
-> INVALID SELECT DISTINCT queries must only request partition key columns and/or static columns (not c)
SELECT DISTINCT count(k) FROM a
-> system.count(k) bigint
-> 4
-> WARNING Aggregation query used without partition key
SELECT DISTINCT count(*) FROM a
-> INVALID SELECT DISTINCT queries must request all the partition key columns (missing k)
SELECT DISTINCT max(k), [k] FROM a
-> system.max(k) int | [k] list<int>
-> 4 | [1]
-> WARNING Aggregation query used without partition key
SELECT int_as_blob(k), writetime(b) - writetime(b) FROM a PER PARTITION LIMIT 1
-> system.int_as_blob(k) blob | writetime(b) - writetime(b) bigint
-> 0x00000001 | 0
-> 0x00000002 | null
-> 0x00000004 | null
-> 0x00000003 | null
SELECT max(c) + k FROM a WHERE k IN (1, 2) GROUP BY k ORDER BY c DESC
-> system.max(c) + k int
-> 3
-> 4
-> WARNING Aggregation query used on multiple partition keys (IN restriction)
SELECT key, (int) 1, key + '!', writetime(key) FROM system.local
-> INVALID Cannot use selection function writetime on PRIMARY KEY part key
SELECT key + '!', collection_count(tokens) * 0 AS n FROM system.local
-> key + '!' text | n int
-> 'local!' | 0

// Counters.
CREATE TABLE n (k int PRIMARY KEY, a counter, b counter)
UPDATE n SET a = a + 3 WHERE k = 1
UPDATE n SET a += 4, b -= 1 WHERE k = 2
SELECT sum(a), avg(a), min(a), max(b), count(b), counter_as_blob(a) FROM n
-> system.sum(a) counter | system.avg(a) counter | system.min(a) counter | system.max(b) counter | system.count(b) bigint | system.counter_as_blob(a) blob
-> 7 | 3 | 3 | -1 | 1 | 0x0000000000000003
-> WARNING Aggregation query used without partition key
SELECT ttl(a), [a, b], (a, k), to_json(a) AS j, mask_default(a), mask_null(b) FROM n WHERE k = 2
-> ttl(a) int | [a, b] list<counter> | (a, k) tuple<counter, int> | j text | system.mask_default(a) counter | system.mask_null(b) counter
-> null | [4, -1] | (4, 2) | '4' | 0 | null
SELECT JSON * FROM n
-> [json] text
-> '{"k": 1, "a": 3, "b": null}'
-> '{"k": 2, "a": 4, "b": -1}'
UPDATE n SET a = a + CAST(1.5 AS bigint) WHERE k = 1
-> INVALID Invalid call to function system.cast_as_bigint, none of its type signatures match (known type signatures: system.cast_as_bigint : (counter) -> bigint, system.cast_as_bigint : (decimal) -> bigint, system.cast_as_bigint : (double) -> bigint, system.cast_as_bigint : (float) -> bigint, system.cast_as_bigint : (int) -> bigint, system.cast_as_bigint : (smallint) -> bigint, system.cast_as_bigint : (tinyint) -> bigint, system.cast_as_bigint : (varint) -> bigint)
UPDATE n SET a = a + (counter) 1 WHERE k = 1
UPDATE n SET a = a + (bigint) 1 WHERE k = 1
-> INVALID Cannot assign value (bigint)1 to a of type counter
UPDATE n SET a = a + blob_as_counter(0x0000000000000001) WHERE k = 1
UPDATE n SET a = a + 1.5 WHERE k = 1
-> INVALID Invalid FLOAT constant (1.5) for "a" of type counter
UPDATE n SET a = a 1 WHERE k = 1
SELECT k FROM n WHERE a = 7 ALLOW FILTERING
-> k int
SELECT a FROM n WHERE k = 1
-> a counter
-> 6

// Conditions with computed values.
CREATE TYPE point (x int, y int)
CREATE TABLE w (k int PRIMARY KEY, i int, l list<int>, m map<text, int>, p point, v vector<text, 1>, t tuple<int, int>)
INSERT INTO w (k, i, l, m, p, v, t) VALUES (1, 2, [1, 2], {'ab': 1}, {x: 4}, ['a'], (1, 2))
UPDATE w SET i = 3 WHERE k = 1 IF i IN (1 + 1, abs(-5)) AND l[2 - 1] = 2 AND m['a' + 'b'] < 2 * 1 AND p.x = 2 * 2
-> [applied] boolean
-> true
UPDATE w SET i = 4 WHERE k = 1 IF v > ['a'] AND t = (1, 1 + 1)
-> [applied] boolean | v vector<text, 1> | t tuple<int, int>
-> false | ['a'] | (1, 2)
UPDATE w SET i = 1 / 0 WHERE k = 1 IF EXISTS
-> FUNCTION_FAILURE the operation 'int / int' failed: / by zero
UPDATE w SET i = 5 WHERE k = 1 IF i = 1 / 0
-> FUNCTION_FAILURE the operation 'int / int' failed: / by zero
UPDATE w SET i = 5 WHERE k = 1 IF l = [1, null]
-> INVALID null is not supported inside collections
UPDATE w SET i = 5 WHERE k = 1 IF t = (?, ?)
-- with 1, unset
-> INVALID Invalid unset value for tuple field number 1
UPDATE w SET i = 5 WHERE k = 1 IF p = {x: ?, y: ?}
-- with 4, null
-> [applied] boolean
-> true
UPDATE w SET p = {x: ?, y: ?} WHERE k = 1
-- with 7, null
SELECT i, p FROM w
-> i int | p point
-> 5 | {x: 7, y: null}

// Markers of one name, and the names of markers in calls.
SELECT (int) :a + (int) :a, floor((timestamp) :t, :d) FROM w WHERE k = :a
-- prepare
-> markers a int | a int | t timestamp | d duration | a int; key 4
-> result (int)? + (int)? int | system.floor((timestamp)?, ?) timestamp
INSERT INTO w (k, i) VALUES ((int) ? * (int) ?, blob_as_int(text_as_blob(?)))
-- prepare
-> markers arg0(system._multiply) int | arg1(system._multiply) int | arg0(system.text_as_blob) text
-> result none
INSERT INTO w (k, i) VALUES ((int) ?, (?))
-- prepare
-> markers k int | i int; key 0
-> result none
SELECT i FROM w WHERE token(k) > token(?) AND token(k) < (bigint) ? + 1
-- prepare
-> markers arg0(system.token) int | arg0(system._add) bigint
-> result i int
