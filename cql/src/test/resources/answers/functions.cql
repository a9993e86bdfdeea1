// Functions on collections.
CREATE TYPE point (x int, y int)
CREATE TABLE t (k int PRIMARY KEY, i int, l list<int>, s set<text>, m map<text, double>, f frozen<list<tinyint>>, d list<decimal>, n set<frozen<list<int>>>, p point, b list<bigint>, fs frozen<set<text>>, x list<float>)
INSERT INTO t (k, i, l, s, m, f, d, n, b, x) VALUES (1, 1, [3, 1, 2, 2], {'b', 'a'}, {'x': 2.5, 'a': 1}, [100, 100, 1], [1.5, 2.50], {[2], [1, 5]}, [9223372036854775807, 9223372036854775807], [0.5, NaN])
INSERT INTO t (k, f) VALUES (2, [])
SELECT map_keys(m), map_values(m), collection_count(l), collection_count(s), collection_count(m), collection_count(f) FROM t
-> system.map_keys(m) set<text> | system.map_values(m) list<double> | system.collection_count(l) int | system.collection_count(s) int | system.collection_count(m) int | system.collection_count(f) int
-> {'a', 'x'} | [1.0, 2.5] | 4 | 2 | 2 | 3
-> null | null | null | null | null | 0
SELECT collection_min(l), collection_max(l), collection_min(s), collection_max(s), collection_min(f), collection_max(n), collection_max(x) FROM t
-> system.collection_min(l) int | system.collection_max(l) int | system.collection_min(s) text | system.collection_max(s) text | system.collection_min(f) tinyint | system.collection_max(n) list<int> | system.collection_max(x) float
-> 1 | 3 | 'a' | 'b' | 1 | [2] | NaN
-> null | null | null | null | null | null | null
SELECT collection_sum(l), collection_avg(l), collection_sum(f), collection_avg(f), collection_sum(d), collection_avg(d), collection_sum(b), collection_avg(b), collection_sum(x) FROM t
-> system.collection_sum(l) int | system.collection_avg(l) int | system.collection_sum(f) tinyint | system.collection_avg(f) tinyint | system.collection_sum(d) decimal | system.collection_avg(d) decimal | system.collection_sum(b) bigint | system.collection_avg(b) bigint | system.collection_sum(x) float
-> 8 | 2 | -55 | 67 | 4.00 | 2.00 | -2 | 9223372036854775807 | NaN
-> null | null | 0 | 0 | null | null | null | null | null
SELECT collection_sum(map_values(m)), collection_max(map_keys(m)), sum(collection_count(l)), collection_count(max(s)) FROM t
-> system.collection_sum(system.map_values(m)) double | system.collection_max(system.map_keys(m)) text | system.sum(system.collection_count(l)) int | system.collection_count(system.max(s)) int
-> 3.5 | 'x' | 4 | 2
-> WARNING Aggregation query used without partition key
SELECT collection_count([1, 2]), collection_max({1, 5000000000}), collection_sum([1.5, 2.5]), collection_min(['b', 'é']), collection_count({1, 1}), collection_avg([k, i, 10]) FROM t WHERE k = 1
-> INVALID Cannot infer type of argument {1, 5000000000} in call to function system.collection_max(numeric_set_or_list): use type casts to disambiguate
SELECT map_keys((map<int, int>) {2: 1, 1: 2}), collection_count((list<int>) ?) FROM t WHERE k = 1
-- prepare
-> markers [selection] list<int>
-> result system.map_keys((map<int, int>){2: 1, 1: 2}) set<int> | system.collection_count((list<int>)?) int
SELECT map_keys((map<int, int>) {2: 1, 1: 2}), collection_count((list<int>) ?) FROM t WHERE k = 1
-- with [1]
-> system.map_keys((map<int, int>){2: 1, 1: 2}) set<int> | system.collection_count((list<int>)?) int
-> {1, 2} | 1
SELECT map_keys((map<int, int>) {2: 1, 1: 2}), collection_count((list<int>) ?) FROM t WHERE k = 1
-- with null
-> system.map_keys((map<int, int>){2: 1, 1: 2}) set<int> | system.collection_count((list<int>)?) int
-> {1, 2} | null
SELECT map_keys((map<int, int>) {2: 1, 1: 2}), collection_count((list<int>) ?) FROM t WHERE k = 1
-- with unset
-> INVALID Invalid unset value for argument in call to function collection_count
SELECT map_keys({1: 2}) FROM t
-> INVALID Cannot infer type of argument {1: 2} in call to function system.map_keys(map): use type casts to disambiguate
SELECT collection_count([]) FROM t
-> INVALID Cannot infer type of argument [] in call to function system.collection_count(collection): use type casts to disambiguate
SELECT collection_count(null) FROM t
-> INVALID Cannot infer type of argument NULL in call to function system.collection_count(collection): use type casts to disambiguate
SELECT collection_count(?) FROM t
-- prepare
-> INVALID Cannot infer type of argument ? in call to function system.collection_count(collection): use type casts to disambiguate
SELECT collection_sum([1, 1.5]) FROM t
-> INVALID Cannot infer type of argument [1, 1.5] in call to function system.collection_sum(numeric_set_or_list): use type casts to disambiguate
SELECT map_keys(l) FROM t
-> INVALID Function system.map_keys requires a map argument, but found argument l of type list<int>
SELECT map_values(i) FROM t
-> INVALID Function system.map_values requires a map argument, but found argument i of type int
SELECT collection_count(i) FROM t
-> INVALID Function system.collection_count requires a collection argument, but found argument i of type int
SELECT collection_count(p) FROM t
-> INVALID Function system.collection_count requires a collection argument, but found argument p of type point
SELECT collection_min(m) FROM t
-> INVALID Function system.collection_min requires a set or list argument, but found argument m of type map<text, double>
SELECT collection_max(i) FROM t
-> INVALID Function system.collection_max requires a set or list argument, but found argument i of type int
SELECT collection_sum(s) FROM t
-> INVALID Function system.collection_sum requires a numeric set/list argument, but found argument s of type set<text>
SELECT collection_avg(m) FROM t
-> INVALID Function system.collection_avg requires a numeric set/list argument, but found argument m of type map<text, double>
SELECT collection_count() FROM t
-> INVALID Invalid number of arguments for function system.collection_count(collection)
SELECT collection_min(l, l) FROM t
-> INVALID Invalid number of arguments for function system.collection_min(numeric_set_or_list)
SELECT map_keys() FROM t
-> INVALID Invalid number of arguments for function system.map_keys(map)
INSERT INTO t (k, i, fs) VALUES (collection_count({1, 2, 3}), collection_sum(map_values({'b': 1, 'a': 2})), map_keys({'z': 1, 'é': 2}))
SELECT i, fs FROM t WHERE k = collection_max({1, 3})
-> i int | fs set<text>
-> 3 | {'z', 'é'}
SELECT k FROM t WHERE k = collection_max((list<int>) [1, 2])
-> k int
-> 2
SELECT k FROM t WHERE k = collection_max([1, 2])
-> INVALID Cannot infer type of argument [1, 2] in call to function system.collection_max(numeric_set_or_list): use type casts to disambiguate
SELECT k FROM t WHERE k = collection_max({'a'})
-> INVALID Type error: cannot assign result of function system.collection_max (type ascii) to k (type int)
SELECT k FROM t WHERE k = collection_count((set<int>) ?)
-- prepare
-> markers arg0(system.collection_count) set<int>
-> result k int
SELECT k FROM t WHERE k = collection_count((set<int>) ?)
-- with {5, 5, 4}
-> k int
-> 2

// Aggregates.
CREATE TABLE a (k int, c int, t tinyint, i int, b bigint, f float, d double, v varint, e decimal, s text, u timeuuid, ip inet, day date, bo boolean, l list<int>, p frozen<point>, du duration, PRIMARY KEY (k, c)) WITH CLUSTERING ORDER BY (c DESC)
SELECT count(*), count(i), min(i), max(s), sum(i), avg(i), sum(f), avg(d), sum(v), avg(v), sum(e), avg(e), c FROM a
-> count bigint | system.count(i) bigint | system.min(i) int | system.max(s) text | system.sum(i) int | system.avg(i) int | system.sum(f) float | system.avg(d) double | system.sum(v) varint | system.avg(v) varint | system.sum(e) decimal | system.avg(e) decimal | c int
-> 0 | 0 | null | null | 0 | 0 | 0.0 | 0.0 | 0 | 0 | 0 | 0 | null
-> WARNING Aggregation query used without partition key
INSERT INTO a (k, c, t, i, b, f, d, v, e, s, u, ip, day, bo, l, p, du) VALUES (1, 1, 100, 2147483647, -5, 0.1, 0.1, 7, 1.10, 'b', 00000000-0000-1201-8080-808080808080, '10.0.0.1', '1969-01-01', true, [1, 2], {x: 1}, 1d)
INSERT INTO a (k, c, t, i, b, f, d, v, e, s, u, ip, day, bo, l, p, du) VALUES (1, 2, 100, 2147483647, -2, 0.2, 0.2, -20, 2.2, 'é', ffffffff-0000-1200-8080-808080808080, '9.0.0.1', '2020-01-01', false, [1], {x: -1, y: 1}, 2h)
INSERT INTO a (k, c) VALUES (1, 3)
SELECT sum(t), avg(t), sum(i), avg(i), sum(b), avg(b), sum(f), avg(f), sum(d), avg(d), sum(v), avg(v), sum(e), avg(e) FROM a
-> system.sum(t) tinyint | system.avg(t) tinyint | system.sum(i) int | system.avg(i) int | system.sum(b) bigint | system.avg(b) bigint | system.sum(f) float | system.avg(f) float | system.sum(d) double | system.avg(d) double | system.sum(v) varint | system.avg(v) varint | system.sum(e) decimal | system.avg(e) decimal
-> -56 | 100 | -2 | 2147483647 | -7 | -3 | 0.3 | 0.15 | 0.30000000000000004 | 0.15000000000000002 | -13 | -6 | 3.30 | 1.65
-> WARNING Aggregation query used without partition key
SELECT min(c), max(c), min(s), max(s), min(u), max(u), min(ip), max(ip), min(day), max(day), min(bo), max(bo) FROM a
-> system.min(c) int | system.max(c) int | system.min(s) text | system.max(s) text | system.min(u) timeuuid | system.max(u) timeuuid | system.min(ip) inet | system.max(ip) inet | system.min(day) date | system.max(day) date | system.min(bo) boolean | system.max(bo) boolean
-> 1 | 3 | 'b' | 'é' | ffffffff-0000-1200-8080-808080808080 | 00000000-0000-1201-8080-808080808080 | '9.0.0.1' | '10.0.0.1' | '1969-01-01' | '2020-01-01' | false | true
-> WARNING Aggregation query used without partition key
SELECT min(l), max(l), min(p), max(p), min(du), max(du), min(e), max(v) FROM a
-> system.min(l) list<int> | system.max(l) list<int> | system.min(p) point | system.max(p) point | system.min(du) duration | system.max(du) duration | system.min(e) decimal | system.max(v) varint
-> [1] | [1, 2] | {x: -1, y: 1} | {x: 1, y: null} | 2h | 1d | 1.10 | 7
-> WARNING Aggregation query used without partition key
SELECT max(1), min('a'), sum(1), avg(1.5), sum((bigint) 2), count((int) null) FROM a
-> system.max(1) int | system.min('a') ascii | system.sum(1) int | system.avg(1.5) double | system.sum((bigint)2) bigint | system.count((int)NULL) bigint
-> 1 | 'a' | 3 | 1.5 | 6 | 0
-> WARNING Aggregation query used without partition key
SELECT to_json(max(i)) AS j, int_as_blob(min(c)), max(to_timestamp(u)), to_unix_timestamp(max(day)), CAST(sum(c) AS text) FROM a
-> j text | system.int_as_blob(system.min(c)) blob | system.max(system.to_timestamp(u)) timestamp | system.to_unix_timestamp(system.max(day)) bigint | cast(system.sum(c) as text) text
-> '2147483647' | 0x00000001 | '2040-05-11 18:25:05.256Z' | 1577836800000 | '6'
-> WARNING Aggregation query used without partition key
SELECT count(*), max(c) FROM a LIMIT 1
-> count bigint | system.max(c) int
-> 3 | 3
-> WARNING Aggregation query used without partition key
SELECT sum(s) FROM a
-> INVALID Invalid call to function sum, none of its type signatures match (known type signatures: system.sum : (bigint) -> bigint, system.sum : (counter) -> counter, system.sum : (decimal) -> decimal, system.sum : (double) -> double, system.sum : (float) -> float, system.sum : (int) -> int, system.sum : (smallint) -> smallint, system.sum : (tinyint) -> tinyint, system.sum : (varint) -> varint)
SELECT avg(l) FROM a
-> INVALID Invalid call to function avg, none of its type signatures match (known type signatures: system.avg : (bigint) -> bigint, system.avg : (counter) -> counter, system.avg : (decimal) -> decimal, system.avg : (double) -> double, system.avg : (float) -> float, system.avg : (int) -> int, system.avg : (smallint) -> smallint, system.avg : (tinyint) -> tinyint, system.avg : (varint) -> varint)
SELECT sum(day) FROM a
-> INVALID Invalid call to function sum, none of its type signatures match (known type signatures: system.sum : (bigint) -> bigint, system.sum : (counter) -> counter, system.sum : (decimal) -> decimal, system.sum : (double) -> double, system.sum : (float) -> float, system.sum : (int) -> int, system.sum : (smallint) -> smallint, system.sum : (tinyint) -> tinyint, system.sum : (varint) -> varint)
SELECT max() FROM a
-> INVALID Invalid number of arguments for function system.max(any)
SELECT min(i, i) FROM a
-> INVALID Invalid number of arguments for function system.min(any)
SELECT sum(i, i) FROM a
-> INVALID Invalid call to function sum, none of its type signatures match (known type signatures: system.sum : (bigint) -> bigint, system.sum : (counter) -> counter, system.sum : (decimal) -> decimal, system.sum : (double) -> double, system.sum : (float) -> float, system.sum : (int) -> int, system.sum : (smallint) -> smallint, system.sum : (tinyint) -> tinyint, system.sum : (varint) -> varint)
SELECT max(?) FROM a
-- prepare
-> INVALID Cannot infer type of argument ? in call to function system.max(any): use type casts to disambiguate
SELECT max(null) FROM a
-> INVALID Cannot infer type of argument NULL in call to function system.max(any): use type casts to disambiguate
SELECT sum(?) FROM a
-- prepare
-> INVALID Ambiguous call to function sum (can be matched by following signatures: system.sum : (bigint) -> bigint, system.sum : (counter) -> counter, system.sum : (decimal) -> decimal, system.sum : (double) -> double, system.sum : (float) -> float, system.sum : (int) -> int, system.sum : (smallint) -> smallint, system.sum : (tinyint) -> tinyint, system.sum : (varint) -> varint): use type casts to disambiguate
SELECT max(min(i)) FROM a
-> INVALID aggregate functions cannot be used as arguments of aggregate functions
SELECT count(count(*)) FROM a
-> INVALID aggregate functions cannot be used as arguments of aggregate functions
SELECT max(nothing) FROM a
-> INVALID Undefined column name nothing in table answers.a
SELECT c FROM a WHERE k = max(1)
-> INVALID Aggregation function are not supported in the where clause
SELECT c FROM a WHERE k = sum(1)
-> INVALID Aggregation function are not supported in the where clause

// Cassandra rounds the average of decimals after each row.
SELECT collection_avg((list<decimal>) [0, 0, 0, 0, 2, 2, 2, 2]) AS a FROM t WHERE k = 1
-> a decimal
-> 0
=> a decimal
=> 1

// Masking functions.
CREATE TABLE m (k int PRIMARY KEY, s text, a ascii, i int, pad text, l list<int>, p point, tu tuple<int, text>, v vector<float, 2>, w vector<text, 2>, u timeuuid, d date, du duration, e decimal, ip inet)
INSERT INTO m (k, s, a, i, pad, l, p) VALUES (1, 'Alice', 'secret', 2, '#', [1], {x: 1})
INSERT INTO m (k) VALUES (2)
SELECT mask_null(s), mask_null(l), mask_default(s), mask_default(i), mask_default(l), mask_default(p), mask_default(tu) FROM m
-> system.mask_null(s) text | system.mask_null(l) list<int> | system.mask_default(s) text | system.mask_default(i) int | system.mask_default(l) list<int> | system.mask_default(p) point | system.mask_default(tu) tuple<int, text>
-> null | null | '****' | 0 | [] | {x: 0, y: 0} | (0, '****')
-> null | null | '****' | 0 | [] | {x: 0, y: 0} | (0, '****')
SELECT mask_default(v), mask_default(w), mask_default(u), mask_default(d), mask_default(du), mask_default(e), mask_default(ip) FROM m WHERE k = 1
-> system.mask_default(v) vector<float, 2> | system.mask_default(w) vector<text, 2> | system.mask_default(u) timeuuid | system.mask_default(d) date | system.mask_default(du) duration | system.mask_default(e) decimal | system.mask_default(ip) inet
-> [0.0, 0.0] | ['****', '****'] | 13814000-1dd2-11b2-8080-808080808080 | '1970-01-01' | 0s | 0 | '0.0.0.0'
SELECT mask_replace(s, 'x'), mask_replace(i, 0), mask_replace(i, k), mask_replace(l, [7]), mask_replace(p, {y: 5}), mask_replace(s, null), mask_replace(s, a) FROM m
-> system.mask_replace(s, 'x') text | system.mask_replace(i, 0) int | system.mask_replace(i, k) int | system.mask_replace(l, [7]) list<int> | system.mask_replace(p, {y: 5}) point | system.mask_replace(s, NULL) text | system.mask_replace(s, a) text
-> 'x' | 0 | 1 | [7] | {x: null, y: 5} | null | 'secret'
-> 'x' | 0 | 2 | [7] | {x: null, y: 5} | null | null
SELECT mask_inner(s, 1, 1), mask_outer(s, 1, 1), mask_inner(a, 0, 2, '-'), mask_outer(a, null, 2, null), mask_inner(s, -1, 9), mask_outer(s, 9, -1) FROM m
-> system.mask_inner(s, 1, 1) text | system.mask_outer(s, 1, 1) text | system.mask_inner(a, 0, 2, '-') ascii | system.mask_outer(a, NULL, 2, NULL) ascii | system.mask_inner(s, -1, 9) text | system.mask_outer(s, 9, -1) text
-> 'A***e' | '*lic*' | '----et' | 'secr**' | 'Alice' | '*****'
-> null | null | null | null | null | null
SELECT mask_inner(s, i, k, pad), mask_outer(s, i + 1, 0), mask_inner('literal', 1, 1), mask_inner(s + a, 2, 2) FROM m
-> system.mask_inner(s, i, k, pad) text | system.mask_outer(s, i + 1, 0) text | system.mask_inner('literal', 1, 1) ascii | system.mask_inner(s + a, 2, 2) text
-> 'Al##e' | '***ce' | 'l*****l' | 'Al*******et'
-> null | null | 'l*****l' | null
SELECT mask_hash(s), mask_hash(i, 'MD5'), mask_hash(l, 'SHA-1'), mask_hash(s, null) FROM m
-> system.mask_hash(s) blob | system.mask_hash(i, 'MD5') blob | system.mask_hash(l, 'SHA-1') blob | system.mask_hash(s, NULL) blob
-> 0x3bc51062973c458d5a6f2d8d64a023246354ad7e064b1e4e009ec8a0699a3043 | 0xf11177d2ec63d995fb4ac628e0d782df | 0xd9590b49b9187cc63b719b364eb3ad0dd8698001 | 0x3bc51062973c458d5a6f2d8d64a023246354ad7e064b1e4e009ec8a0699a3043
-> null | null | null | null
SELECT mask_inner(s, ?, ?, ?), mask_replace(i, ?), mask_hash(s, ?) FROM m WHERE k = 1
-- prepare
-> markers [selection] int | [selection] int | [selection] text | [selection] int | [selection] text
-> result system.mask_inner(s, ?, ?, ?) text | system.mask_replace(i, ?) int | system.mask_hash(s, ?) blob
SELECT mask_inner(s, ?, ?, ?), mask_replace(i, ?), mask_hash(s, ?) FROM m WHERE k = 1
-- with 1, 2, '?', 9, 'MD5'
-> system.mask_inner(s, ?, ?, ?) text | system.mask_replace(i, ?) int | system.mask_hash(s, ?) blob
-> 'A??ce' | 9 | 0x64489c85dc2fe0787b85cd87214b3810
SELECT mask_default(1), mask_default('a'), mask_null(1.5), mask_replace(1, 2), mask_default((bigint) 1), mask_default([1]) FROM m WHERE k = 1
-> system.mask_default(1) int | system.mask_default('a') ascii | system.mask_null(1.5) double | system.mask_replace(1, 2) int | system.mask_default((bigint)1) bigint | system.mask_default([1]) list<int>
-> 0 | '****' | null | 2 | 0 | []
SELECT max(mask_replace(i, 3)), mask_default(max(i)) FROM m
-> system.max(system.mask_replace(i, 3)) int | system.mask_default(system.max(i)) int
-> 3 | 0
-> WARNING Aggregation query used without partition key
SELECT mask_null() FROM m
-> INVALID Invalid number of arguments for function system.mask_null(any)
SELECT mask_null(null) FROM m
-> INVALID Cannot infer type of argument NULL in call to function system.mask_null(any): use type casts to disambiguate
SELECT mask_default(?) FROM m
-- prepare
-> INVALID Cannot infer type of argument ? in call to function system.mask_default(any): use type casts to disambiguate
SELECT mask_default(s, s) FROM m
-> INVALID Invalid number of arguments for function system.mask_default(any)
SELECT mask_replace(s) FROM m
-> INVALID Invalid number of arguments for function system.mask_replace(any, any)
SELECT mask_replace(s, 1) FROM m
-> INVALID Type error: 1 cannot be passed as argument 1 of function system.mask_replace of type text
SELECT mask_replace(i, s) FROM m
-> INVALID Type error: s cannot be passed as argument 1 of function system.mask_replace of type int
SELECT mask_inner(s, 1) FROM m
-> INVALID Invalid number of arguments for function system.mask_inner([text|varchar|ascii], int, int, [text])
SELECT mask_inner(i, 1, 1) FROM m
-> INVALID Function system.mask_inner requires an argument of type [text|varchar|ascii], but found argument i of type int
SELECT mask_inner(s, 'a', 1) FROM m
-> INVALID Function system.mask_inner requires an argument of type int, but found argument 'a' of type ascii
SELECT mask_outer(s, 1, 1, 1) FROM m
-> INVALID Function system.mask_outer requires an argument of type text, but found argument 1 of type int
SELECT mask_outer(s, 1, 1, 'ab') FROM m
-> INVALID The padding argument for function system.mask_outer should be single-character, but 'ab' has 2 characters.
SELECT mask_outer(s, 1, 1, '') FROM m
-> INVALID The padding argument for function system.mask_outer should be single-character, but '' has 0 characters.
SELECT mask_hash(s, 'nothing') FROM m
-> INVALID Hash algorithm not found: nothing
SELECT mask_hash(s, 1) FROM m
-> INVALID Function system.mask_hash requires an argument of type text, but found argument 1 of type int
SELECT mask_hash() FROM m
-> INVALID Invalid number of arguments for function system.mask_hash(any, [text])
INSERT INTO m (k, s, i, pad) VALUES (3, mask_inner('Alice', 1, 1), mask_default(5), mask_replace(?, ?))
-- prepare
-> markers arg0(system.mask_replace) text | arg1(system.mask_replace) text
-> result none
INSERT INTO m (k, s, i, pad) VALUES (3, mask_inner('Alice', 1, 1), mask_default(5), mask_replace(?, ?))
-- with 'a', 'b'
SELECT s, i, pad FROM m WHERE k = mask_replace(1, 3)
-> s text | i int | pad text
-> 'A***e' | 0 | 'b'

// JSON in all places.
INSERT INTO m (k, s, l) VALUES (from_json('4'), to_json({1, 2}), from_json('[1, 2]'))
UPDATE m SET l = l + from_json('[3]'), p.x = from_json('5'), tu = (from_json('1'), to_json(1.5)) WHERE k = fromJson('4')
UPDATE m SET l[from_json('0')] = from_json('9'), l = l - from_json('[2]') WHERE k = 4
SELECT s, l, p, tu FROM m WHERE k IN (from_json('4'))
-> s text | l list<int> | p point | tu tuple<int, text>
-> '[1, 2]' | [9, 3] | {x: 5, y: null} | (1, '1.5')
SELECT k FROM m WHERE l CONTAINS from_json('9') ALLOW FILTERING
-> k int
-> 4
SELECT k FROM m WHERE s = to_json((set<int>) {1, 2}) ALLOW FILTERING
-> k int
-> 4
SELECT to_json(1) AS a, to_json('a') AS b, to_json([k, 2]) AS c, to_json(to_json(l)) AS d, to_json(p.x) AS e, to_json(k + 1) AS f FROM m WHERE k = 4
-> a text | b text | c text | d text | e text | f text
-> '1' | '"a"' | '[4, 2]' | '"[9, 3]"' | '5' | '5'
SELECT to_json(?) FROM m
-- prepare
-> INVALID Cannot infer type of argument ? in call to function system.to_json(any): use type casts to disambiguate
SELECT to_json(null) FROM m
-> INVALID Cannot infer type of argument NULL in call to function system.to_json(any): use type casts to disambiguate
SELECT to_json(k, k) FROM m
-> INVALID Invalid number of arguments for function system.to_json(any)
SELECT tojson() FROM m
-> INVALID Invalid number of arguments for function system.tojson(any)
SELECT fromjson(s) FROM m
-> INVALID fromjson() cannot be used in the selection clause of a SELECT statement
INSERT INTO m (k) VALUES (from_json(1))
-> INVALID Function system.from_json requires an argument of type text, but found argument 1 of type int
INSERT INTO m (k, i) VALUES (5, from_json(?))
-- prepare
-> markers arg0(system.from_json) text
-> result none
INSERT INTO m (k, i) VALUES (5, from_json(?))
-- with null
INSERT INTO m (k, i) VALUES (5, from_json(?))
-- with unset
-> INVALID Invalid unset value for argument in call to function from_json
