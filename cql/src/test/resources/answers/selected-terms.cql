// Literals and markers need a type.
CREATE TYPE point (x int, y int)
CREATE TYPE shape (name text, at frozen<point>, tags frozen<set<text>>)
CREATE TABLE t (k int, c int, i int, s text, b bigint, l list<int>, p frozen<point>, d duration, PRIMARY KEY (k, c))
INSERT INTO t (k, c, i, s, b, l, p, d) VALUES (1, 1, 10, 'one', 100, [1], {x: 1, y: 2}, 1h)
INSERT INTO t (k, c, i, s, b) VALUES (1, 2, 2, 'two', 200)
SELECT 1 FROM t
-> INVALID Cannot infer type for term 1 in selection clause (try using a cast to force a type)
SELECT 'a' FROM t
-> INVALID Cannot infer type for term 'a' in selection clause (try using a cast to force a type)
SELECT null FROM t
-> INVALID Cannot infer type for term NULL in selection clause (try using a cast to force a type)
SELECT ? FROM t
-- prepare
-> INVALID Cannot infer type for term ? in selection clause (try using a cast to force a type)
SELECT :x FROM t
-- prepare
-> INVALID Cannot infer type for term ? in selection clause (try using a cast to force a type)
SELECT (1) FROM t
-> INVALID Cannot infer type for term (1) in selection clause (try using a cast to force a type)
SELECT (k) FROM t
-> INVALID Cannot infer type for term (k) in selection clause (try using a cast to force a type)
SELECT [1, 2] FROM t
-> INVALID Cannot infer type for term [1, 2] in selection clause (try using a cast to force a type)
SELECT {1, 2} FROM t
-> INVALID Cannot infer type for term {1, 2} in selection clause (try using a cast to force a type)
SELECT {1: 2} FROM t
-> INVALID Cannot infer type for term {1: 2} in selection clause (try using a cast to force a type)
SELECT (1, 2) FROM t
-> INVALID Cannot infer type for term (1, 2) in selection clause (try using a cast to force a type)
SELECT [] FROM t
-> INVALID Cannot infer type for term [] in selection clause (try using a cast to force a type)
SELECT {} FROM t
-> INVALID Cannot infer type for term {} in selection clause (try using a cast to force a type)
SELECT (k, 1) FROM t
-> INVALID Cannot infer type for term (k, 1) in selection clause (try using a cast to force a type)
SELECT {k: c} FROM t
-> INVALID Cannot infer type for term {k: c} in selection clause (try using a cast to force a type)
SELECT {x: 1} FROM t
-> INVALID Cannot infer type for term {x: 1} in selection clause (try using a cast to force a type)

// Type hints.
SELECT (int) 1, (bigint) 1, (text) 'a''b', (ascii) $$x$$, (double) 1, (float) -1.5, (boolean) TRUE, (blob) 0xAB, (int) null FROM t LIMIT 1
-> (int)1 int | (bigint)1 bigint | (text)'a'b' text | (ascii)'x' ascii | (double)1 double | (float)-1.5 float | (boolean)TRUE boolean | (blob)0xAB blob | (int)NULL int
-> 1 | 1 | 'a''b' | 'x' | 1.0 | -1.5 | true | 0xab | null
SELECT (timestamp) '2020-01-01', (date) '2020-01-01', (time) 5, (inet) '1.2.3.4', (duration) 1h30m, (uuid) 123e4567-e89b-42d3-a456-426614174000 FROM t LIMIT 1
-> (timestamp)'2020-01-01' timestamp | (date)'2020-01-01' date | (time)5 time | (inet)'1.2.3.4' inet | (duration)1h30m duration | (uuid)123e4567-e89b-42d3-a456-426614174000 uuid
-> '2020-01-01 00:00:00.000Z' | '2020-01-01' | '00:00:00.000000005' | '1.2.3.4' | 1h30m | 123e4567-e89b-42d3-a456-426614174000
SELECT (double) nan, (double) -NaN, (float) infinity, (double) -INFINITY, (INT) 3, (int) (int) 4, (int) (5), (int) ((6)) FROM t LIMIT 1
-> (double)NaN double | (double)NaN double | (float)Infinity float | (double)-Infinity double | (int)3 int | (int)(int)4 int | (int)(5) int | (int)((6)) int
-> NaN | NaN | Infinity | -Infinity | 3 | 4 | 5 | 6
SELECT k, (int) 1 AS one, (int) i, (varint) i, (blob) s, (timestamp) b FROM t
-> k int | one int | (int)i int | (varint)i varint | (blob)s blob | (timestamp)b timestamp
-> 1 | 1 | 10 | 10 | 0x6f6e65 | '1970-01-01 00:00:00.100Z'
-> 1 | 1 | 2 | 2 | 0x74776f | '1970-01-01 00:00:00.200Z'
SELECT (int) 'a' FROM t
-> INVALID Cannot assign value (int)'a' to (int)'a' of type int
SELECT (bigint) i FROM t
-> INVALID Cannot assign value (bigint)i to (bigint)i of type bigint
SELECT (text) i FROM t
-> INVALID Cannot assign value (text)i to (text)i of type text
SELECT (tinyint) 300 FROM t
-> INVALID Unable to make byte from '300'
SELECT (nothing) 1 FROM t
-> INVALID Unknown type answers.nothing
SELECT (int) 1, count(*) FROM t
-> (int)1 int | count bigint
-> 1 | 2
-> WARNING Aggregation query used without partition key
SELECT (int) 1, count(*), k FROM t WHERE k = 9
-> (int)1 int | count bigint | k int
-> 1 | 0 | null
SELECT (int) 1 FROM t WHERE k = 9
-> (int)1 int
SELECT DISTINCT k, (int) 1 FROM t
-> k int | (int)1 int
-> 1 | 1
SELECT JSON (int) 1, (text) 'A', (list<int>) [1] FROM t LIMIT 1
-> [json] text
-> '{"(int)1": 1, "\"(text)''A''\"": "A", "(list<int>)[1]": [1]}'

// Markers.
SELECT (int) ?, (text) :name, k FROM t WHERE k = ? LIMIT ?
-- prepare
-> markers [selection] int | name text | k int | [limit] int; key 2
-> result (int)? int | (text)? text | k int
SELECT (int) ?, (text) :name, k FROM t WHERE k = ? LIMIT ?
-- with 5, 'x', 1, 1
-> (int)? int | (text)? text | k int
-> 5 | 'x' | 1
SELECT (int) ?, (text) :name, k FROM t WHERE k = ? LIMIT ?
-- with null, null, 1, 1
-> (int)? int | (text)? text | k int
-> null | null | 1
SELECT (list<int>) ?, (set<text>) ?, (map<int, int>) ?, (tuple<int, text>) ?, (point) ? FROM t LIMIT 1
-- prepare
-> markers [selection] list<int> | [selection] set<text> | [selection] map<int, int> | [selection] tuple<int, text> | [selection] point
-> result (list<int>)? list<int> | (set<text>)? set<text> | (map<int, int>)? map<int, int> | (tuple<int, text>)? tuple<int, text> | (answers.point)? point
SELECT (list<int>) ?, (set<text>) ?, (map<int, int>) ?, (tuple<int, text>) ?, (point) ? FROM t LIMIT 1
-- with [2, 1], {'a', 'b'}, {1: 2}, (1, 'a'), (1, 2)
-> (list<int>)? list<int> | (set<text>)? set<text> | (map<int, int>)? map<int, int> | (tuple<int, text>)? tuple<int, text> | (answers.point)? point
-> [2, 1] | {'a', 'b'} | {1: 2} | (1, 'a') | {x: 1, y: 2}
SELECT (list<int>) [?, ?], (tuple<int, text>) (?, ?), (point) {x: ?}, (map<text, int>) {?: ?}, [k, ?] FROM t LIMIT 1
-- prepare
-> markers [selection] int | [selection] int | [selection] int | [selection] text | [selection] int | [selection] text | [selection] int | [selection] int
-> result (list<int>)[?, ?] list<int> | (tuple<int, text>)(?, ?) tuple<int, text> | (answers.point){x: ?} point | (map<text, int>){?: ?} map<text, int> | [k, ?] list<int>
SELECT (list<int>) [?, ?], (tuple<int, text>) (?, ?), (point) {x: ?}, (map<text, int>) {?: ?}, [k, ?] FROM t LIMIT 1
-- with 1, 2, 3, 'a', 4, 'b', 5, 6
-> (list<int>)[?, ?] list<int> | (tuple<int, text>)(?, ?) tuple<int, text> | (answers.point){x: ?} point | (map<text, int>){?: ?} map<text, int> | [k, ?] list<int>
-> [1, 2] | (3, 'a') | {x: 4, y: null} | {'b': 5} | [1, 6]
SELECT (int) ? FROM t WHERE k = 9
-- with 0x01
-> INVALID Expected 4 or 0 byte int (1)

// Lists, sets and tuples take their type from their elements.
SELECT [k, c, i], {i, c, k}, (k, s, b) FROM t
-> [k, c, i] list<int> | {i, c, k} set<int> | (k, s, b) tuple<int, text, bigint>
-> [1, 1, 10] | {1, 10} | (1, 'one', 100)
-> [1, 2, 2] | {1, 2} | (1, 'two', 200)
SELECT [k, 5], [5, k], {s, 'a'}, [(int) 1, 2], ((int) 1, (text) 'a') FROM t
-> [k, 5] list<int> | [5, k] list<int> | {s, 'a'} set<text> | [(int)1, 2] list<int> | ((int)1, (text)'a') tuple<int, text>
-> [1, 5] | [5, 1] | {'a', 'one'} | [1, 2] | (1, 'a')
-> [1, 5] | [5, 1] | {'a', 'two'} | [1, 2] | (1, 'a')
SELECT [[k], [c, i]], {{k}, {c}}, [(k, s)], ((k, c), s), ([k], {s}), [{k, c}] FROM t
-> [[k], [c, i]] list<list<int>> | {{k}, {c}} set<set<int>> | [(k, s)] list<tuple<int, text>> | ((k, c), s) tuple<tuple<int, int>, text> | ([k], {s}) tuple<list<int>, set<text>> | [{k, c}] list<set<int>>
-> [[1], [1, 10]] | {{1}} | [(1, 'one')] | ((1, 1), 'one') | ([1], {'one'}) | [{1}]
-> [[1], [2, 2]] | {{1}, {2}} | [(1, 'two')] | ((1, 2), 'two') | ([1], {'two'}) | [{1, 2}]
SELECT [l], [p], (l, p), {p} FROM t WHERE k = 1 AND c = 1
-> [l] list<list<int>> | [p] list<point> | (l, p) tuple<list<int>, point> | {p} set<point>
-> [[1]] | [{x: 1, y: 2}] | ([1], {x: 1, y: 2}) | {{x: 1, y: 2}}
SELECT (l, p, d) FROM t
-> (l, p, d) tuple<list<int>, point, duration>
-> ([1], {x: 1, y: 2}, 1h)
-> (null, null, null)
SELECT [i + 1, -c], {int_as_blob(k)}, (CAST(i AS text), i * 2) FROM t
-> [i + 1, -c] list<int> | {system.int_as_blob(k)} set<blob> | (cast(i as text), i * 2) tuple<text, int>
-> [11, -1] | {0x00000001} | ('10', 20)
-> [3, -2] | {0x00000001} | ('2', 4)
SELECT [min(i), max(i)], {min(i), max(i)}, (count(*), sum(b)), (map<text, int>) {'min': min(i), 'max': max(i)} FROM t
-> [system.min(i), system.max(i)] list<int> | {system.min(i), system.max(i)} set<int> | (count, system.sum(b)) tuple<bigint, bigint> | (map<text, int>){'min': system.min(i), 'max': system.max(i)} map<text, int>
-> [2, 10] | {2, 10} | (2, 300) | {'max': 10, 'min': 2}
-> WARNING Aggregation query used without partition key
SELECT [k, max(i)], (s, count(*)) FROM t
-> [k, system.max(i)] list<int> | (s, count) tuple<text, bigint>
-> [1, 10] | ('one', 2)
-> WARNING Aggregation query used without partition key
SELECT min([c, i]), max({s}), max((c, s)) FROM t
-> system.min([c, i]) list<int> | system.max({s}) set<text> | system.max((c, s)) tuple<int, text>
-> [1, 10] | {'two'} | (2, 'two')
-> WARNING Aggregation query used without partition key
SELECT [ttl(i)], (ttl(s), k) FROM t
-> [ttl(i)] list<int> | (ttl(s), k) tuple<int, int>
-> [null] | (null, 1)
-> [null] | (null, 1)
SELECT [k, 'a'] FROM t
-> INVALID Invalid STRING constant (a) for "[selection]" of type int
SELECT {d} FROM t
-> INVALID Durations are not allowed inside sets: frozen<set<duration>>

// Hints for collections and user types.
SELECT (list<int>) [1, 2], (set<int>) {2, 1, 2}, (map<text, int>) {'b': 1, 'a': 2}, (tuple<int, text>) (1, 'a') FROM t LIMIT 1
-> (list<int>)[1, 2] list<int> | (set<int>){2, 1, 2} set<int> | (map<text, int>){'b': 1, 'a': 2} map<text, int> | (tuple<int, text>)(1, 'a') tuple<int, text>
-> [1, 2] | {1, 2} | {'a': 2, 'b': 1} | (1, 'a')
SELECT (list<int>) [], (set<int>) {}, (map<int, int>) {}, (list<int>) null, (tuple<int>) (1), (tuple<int, int>) (k) FROM t LIMIT 1
-> (list<int>)[] list<int> | (set<int>){} set<int> | (map<int, int>){} map<int, int> | (list<int>)NULL list<int> | (tuple<int>)(1) tuple<int> | (tuple<int, int>)(k) tuple<int, int>
-> [] | {} | {} | null | (1) | (1, null)
SELECT (frozen<list<bigint>>) [1], (list<frozen<set<int>>>) [{1}, {}], (map<int, frozen<list<text>>>) {k: [s]} FROM t LIMIT 1
-> (frozen<list<bigint>>)[1] list<bigint> | (list<frozen<set<int>>>)[{1}, {}] list<set<int>> | (map<int, frozen<list<text>>>){k: [s]} map<int, list<text>>
-> [1] | [{1}, {}] | {1: ['one']}
SELECT (map<int, text>) {k: s, 7: 'x'}, (map<text, frozen<tuple<int, int>>>) {s: (k, c)} AS m FROM t
-> (map<int, text>){k: s, 7: 'x'} map<int, text> | m map<text, tuple<int, int>>
-> {1: 'one', 7: 'x'} | {'one': (1, 1)}
-> {1: 'two', 7: 'x'} | {'two': (1, 2)}
SELECT (point) {x: 1, y: 2}, (point) {y: i}, (frozen<point>) {x: k + 1}, (answers.point) {x: c} FROM t
-> (answers.point){x: 1, y: 2} point | (answers.point){y: i} point | (frozen<answers.point>){x: k + 1} point | (answers.point){x: c} point
-> {x: 1, y: 2} | {x: null, y: 10} | {x: 2, y: null} | {x: 1, y: null}
-> {x: 1, y: 2} | {x: null, y: 2} | {x: 2, y: null} | {x: 2, y: null}
SELECT (shape) {name: s, at: {x: k, y: c}, tags: {'b', 'a'}} AS a, (list<frozen<point>>) [{x: 1}, p] AS b FROM t WHERE k = 1 AND c = 1
-> a shape | b list<point>
-> {name: 'one', at: {x: 1, y: 1}, tags: {'a', 'b'}} | [{x: 1, y: null}, {x: 1, y: 2}]
SELECT (point) {x: min(i), y: max(i)} FROM t
-> (answers.point){x: system.min(i), y: system.max(i)} point
-> {x: 2, y: 10}
-> WARNING Aggregation query used without partition key
SELECT ((point) {x: 1, y: i}).y, (point) {x: 5}.x FROM t
-> ((answers.point){x: 1, y: i}).y int | (answers.point){x: 5}.x int
-> 10 | 5
-> 2 | 5
SELECT (point) {z: 1} FROM t
-> INVALID Unknown field 'z' in value of user defined type point
SELECT (point) {} FROM t
-> INVALID Cannot assign value (answers.point){} to (answers.point){} of type frozen<point>
SELECT (point) {x: 'a'} FROM t
-> INVALID Cannot assign value (answers.point){x: 'a'} to (answers.point){x: 'a'} of type frozen<point>
SELECT (map<int, int>) {x: 1} FROM t
-> INVALID Undefined column name x in table answers.t
SELECT (list<int>) ['a'] FROM t
-> INVALID Cannot assign value (list<int>)['a'] to (list<int>)['a'] of type frozen<list<int>>
SELECT (set<int>) {s} FROM t
-> INVALID Cannot assign value (set<int>){s} to (set<int>){s} of type frozen<set<int>>
SELECT (list<int>) {1} FROM t
-> INVALID Cannot assign value (list<int>){1} to (list<int>){1} of type frozen<list<int>>
SELECT (tuple<int, int>) (1, 2, 3) FROM t
-> INVALID Cannot assign value (tuple<int, int>)(1, 2, 3) to (tuple<int, int>)(1, 2, 3) of type frozen<tuple<int, int>>
SELECT (map<duration, int>) {1h: 1} FROM t
-> INVALID Durations are not allowed as map keys: map<duration, int>
SELECT (set<duration>) {1h} FROM t
-> INVALID Durations are not allowed inside sets: set<duration>
SELECT (list<duration>) [1h, d] FROM t WHERE k = 1 AND c = 1
-> (list<duration>)[1h, d] list<duration>
-> [1h, 1h]
SELECT {k, c}[1], {k, c}[2..], (map<int, text>) {k: s}[1] FROM t
-> {k, c}[1] int | {k, c}[2..] set<int> | (map<int, text>){k: s}[1] text
-> 1 | {} | 'one'
-> 1 | {2} | 'two'

// Counting.
SELECT count(*), count(1), count(2), count('a'), count(i), count(l), count(p), COUNT(*) AS n, system.count(s), count_rows() FROM t
-> count bigint | count bigint | count bigint | count bigint | system.count(i) bigint | system.count(l) bigint | system.count(p) bigint | n bigint | system.count(s) bigint | count bigint
-> 2 | 2 | 2 | 2 | 2 | 1 | 1 | 2 | 2 | 2
-> WARNING Aggregation query used without partition key
SELECT count(null) FROM t
-> system.count(NULL) bigint
-> 0
-> WARNING Aggregation query used without partition key
SELECT count() FROM t
-> INVALID Invalid number of arguments in call to function system.count: 1 required but 0 provided
SELECT count(k, c) FROM t
-> INVALID Invalid number of arguments in call to function system.count: 1 required but 2 provided
SELECT count(?) FROM t
-- prepare
-> markers [selection] blob
-> result system.count(?) bigint
SELECT max(*) FROM t
-> SYNTAX_ERROR

// Tokens.
SELECT token(k), token(c), token(1), token(i + 1), system.token(k) FROM t
-> system.token(k) bigint | system.token(c) bigint | system.token(1) bigint | system.token(i + 1) bigint | system.token(k) bigint
-> -4069959284402364209 | -4069959284402364209 | -4069959284402364209 | -4156302194539278891 | -4069959284402364209
-> -4069959284402364209 | -3248873570005575792 | -4069959284402364209 | 9010454139840013625 | -4069959284402364209
SELECT token(?) FROM t LIMIT 1
-- prepare
-> markers [selection] int
-> result system.token(?) bigint
SELECT token(?) FROM t LIMIT 1
-- with 1
-> system.token(?) bigint
-> -4069959284402364209
SELECT token(?) FROM t LIMIT 1
-- with null
-> system.token(?) bigint
-> null
SELECT token(s) FROM t
-> INVALID Type error: s cannot be passed as argument 0 of function system.token of type int
SELECT token(k, c) FROM t
-> INVALID Invalid number of arguments in call to function system.token: 1 required but 2 provided
SELECT token() FROM t
-> INVALID Invalid number of arguments in call to function system.token: 1 required but 0 provided
SELECT DISTINCT token(k) FROM t
-> system.token(k) bigint
-> -4069959284402364209
SELECT max(token(k)), token(max(k)) FROM t
-> system.max(system.token(k)) bigint | system.token(system.max(k)) bigint
-> -4069959284402364209 | -4069959284402364209
-> WARNING Aggregation query used without partition key
CREATE TABLE u (a text, b int, t bigint, PRIMARY KEY ((a, b)))
INSERT INTO u (a, b, t) VALUES ('x', 1, token('x', 1))
SELECT t, token(a, b), token('x', b), token(a, null), token('', 1) FROM u
-> t bigint | system.token(a, b) bigint | system.token('x', b) bigint | system.token(a, NULL) bigint | system.token('', 1) bigint
-> 6941770900066266162 | 6941770900066266162 | 6941770900066266162 | null | -1133987334835491201
SELECT token(b, a) FROM u
-> INVALID Type error: b cannot be passed as argument 0 of function system.token of type text
SELECT token(a) FROM u
-> INVALID Invalid number of arguments in call to function system.token: 2 required but 1 provided
