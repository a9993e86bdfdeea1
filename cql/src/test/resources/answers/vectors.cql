// Vectors of floats.
CREATE TABLE t (k int PRIMARY KEY, v vector<float, 2>, w vector<float, 2>, x vector<float, 3>, i vector<int, 2>, l list<float>, f float)
INSERT INTO t (k, v, w, x, i, l) VALUES (1, [1, 2], [3.5, -4], [1, 2, 3], [1, 2], [1, 2])
INSERT INTO t (k, v) VALUES (2, ?)
-- prepare
-> markers v vector<float, 2>
-> result none
INSERT INTO t (k, v) VALUES (2, ?)
-- with [0, 0]
INSERT INTO t (k, v) VALUES (2, ?)
-- with 0x3f800000
-> INVALID Not enough bytes to read a vector<float, 2>
INSERT INTO t (k, v) VALUES (2, ?)
-- with 0x3f8000003f80000000
-> INVALID Unexpected 1 extraneous bytes after vector<float, 2> value
INSERT INTO t (k, v) VALUES (2, ?)
-- with empty
-> INVALID Invalid empty vector value
INSERT INTO t (k, v) VALUES (3, [?, ?])
-- prepare
-> markers value(v) float | value(v) float
-> result none
INSERT INTO t (k, v) VALUES (3, [?, ?])
-- with 1, 2
INSERT INTO t (k, v) VALUES (3, [?, ?])
-- with 1, null
-> INVALID null is not supported inside vectors
INSERT INTO t (k, v) VALUES (3, [?, ?])
-- with 1, unset
-> INVALID null is not supported inside vectors
INSERT INTO t (k, i) VALUES (3, [1 + 1, (int) 3])
INSERT INTO t (k, i) VALUES (3, (vector<int, 2>) [5, 6])
SELECT k, v, i FROM t
-> k int | v vector<float, 2> | i vector<int, 2>
-> 1 | [1.0, 2.0] | [1, 2]
-> 2 | [0.0, 0.0] | null
-> 3 | [1.0, 2.0] | [5, 6]
INSERT INTO t (k, v) VALUES (4, [1])
-> INVALID Invalid vector literal for v of type vector<float, 2>; expected 2 elements, but given 1
INSERT INTO t (k, v) VALUES (4, [])
-> INVALID Invalid vector literal for v of type vector<float, 2>; expected 2 elements, but given 0
INSERT INTO t (k, v) VALUES (4, [1, 2, 3])
-> INVALID Invalid vector literal for v of type vector<float, 2>; expected 2 elements, but given 3
INSERT INTO t (k, v) VALUES (4, [1, null])
-> INVALID null is not supported inside vectors
INSERT INTO t (k, v) VALUES (4, [1, 'a'])
-> INVALID Invalid vector literal for v: value 'a' is not of type float
INSERT INTO t (k, v) VALUES (4, {1, 2})
-> INVALID Invalid set literal for v of type vector<float, 2>
INSERT INTO t (k, v) VALUES (4, 1)
-> INVALID Invalid INTEGER constant (1) for "v" of type vector<float, 2>
INSERT INTO t (k, i) VALUES (4, [1, blob_as_int(0x)])
-> INVALID null is not supported inside vectors
INSERT INTO t (k, i) VALUES (4, (vector<int, 3>) [1, 2, 3])
-> INVALID Cannot assign value (vector<int, 3>)[1, 2, 3] to i of type vector<int, 2>
UPDATE t SET v = v + [1, 2] WHERE k = 1
-> INVALID Invalid operation (v = v + [1, 2]) for non counter column v
UPDATE t SET v[0] = 1 WHERE k = 1
-> INVALID Invalid operation (v[0] = 1) for non collection column v
DELETE v[0] FROM t WHERE k = 1
-> INVALID Invalid deletion operation for non collection column v
SELECT v[0] FROM t
-> INVALID Invalid element selection: v is of type vector<float, 2> is not a collection
SELECT collection_count(v) FROM t
-> INVALID Function system.collection_count requires a collection argument, but found argument v of type vector<float, 2>
SELECT k FROM t WHERE v = [1, 2] ALLOW FILTERING
-> k int
-> 1
-> 3
SELECT k FROM t WHERE i > [1, 2] ALLOW FILTERING
-> k int
-> 3
SELECT k FROM t WHERE v CONTAINS 1 ALLOW FILTERING
-> INVALID Cannot use CONTAINS on non-collection column v
UPDATE t SET f = 1 WHERE k = 1 IF v = [1, 2]
-> [applied] boolean
-> true
SELECT min(v), max(i), count(v) FROM t
-> system.min(v) vector<float, 2> | system.max(i) vector<int, 2> | system.count(v) bigint
-> [0.0, 0.0] | [5, 6] | 3
-> WARNING Aggregation query used without partition key
SELECT (vector<int, 2>) [k, 7], (vector<text, 1>) ['a'], ttl(v) FROM t WHERE k = 1
-> (vector<int, 2>)[k, 7] vector<int, 2> | (vector<text, 1>)['a'] vector<text, 1> | ttl(v) int
-> [1, 7] | ['a'] | null

// Similarity.
SELECT similarity_cosine(v, w), similarity_euclidean(v, w), similarity_dot_product(v, w) FROM t WHERE k IN (1, 3)
-> system.similarity_cosine(v, w) float | system.similarity_euclidean(v, w) float | system.similarity_dot_product(v, w) float
-> 0.31068358 | 0.023121387 | -1.75
-> null | null | null
SELECT similarity_cosine(v, [1, 2]), similarity_euclidean([0.5, 1], v), similarity_dot_product([1, 0], [0, 1]), similarity_cosine(v, null), similarity_cosine(null, v) FROM t WHERE k = 1
-> system.similarity_cosine(v, [1, 2]) float | system.similarity_euclidean([0.5, 1], v) float | system.similarity_dot_product([1, 0], [0, 1]) float | system.similarity_cosine(v, NULL) float | system.similarity_cosine(NULL, v) float
-> 1.0 | 0.44444445 | 0.5 | null | null
SELECT similarity_cosine(x, [0.1, 0.7, -0.3]), similarity_euclidean(x, [f, f, f]), similarity_cosine(v, (vector<float, 2>) [2, 1]) FROM t WHERE k = 1
-> system.similarity_cosine(x, [0.1, 0.7, -0.3]) float | system.similarity_euclidean(x, [f, f, f]) float | system.similarity_cosine(v, (vector<float, 2>)[2, 1]) float
-> 0.60438335 | 0.16666667 | 0.9
SELECT similarity_cosine(v, ?), similarity_euclidean(?, w) FROM t WHERE k = 1
-- prepare
-> markers [selection] vector<float, 2> | [selection] vector<float, 2>
-> result system.similarity_cosine(v, ?) float | system.similarity_euclidean(?, w) float
SELECT similarity_cosine(v, ?), similarity_euclidean(?, w) FROM t WHERE k = 1
-- with [2, 4], [1, 1]
-> system.similarity_cosine(v, ?) float | system.similarity_euclidean(?, w) float
-> 1.0 | 0.031007752
SELECT similarity_cosine(v, ?), similarity_euclidean(?, w) FROM t WHERE k = 1
-- with null, null
-> system.similarity_cosine(v, ?) float | system.similarity_euclidean(?, w) float
-> null | null
SELECT similarity_euclidean(v, v), similarity_dot_product(v, [1, 1]) FROM t WHERE k = 2
-> system.similarity_euclidean(v, v) float | system.similarity_dot_product(v, [1, 1]) float
-> 1.0 | 0.5
SELECT similarity_cosine(v, [1, 1]) FROM t WHERE k = 2
-> INVALID Function system.similarity_cosine doesn't support all-zero vectors.
SELECT similarity_cosine(v, x) FROM t
-> INVALID All arguments must have the same vector dimensions
SELECT similarity_cosine(v, [1, 2, 3]) FROM t
-> INVALID All arguments must have the same vector dimensions
SELECT similarity_cosine(v, i) FROM t
-> INVALID Function system.similarity_cosine requires a float vector argument, but found argument i of type vector<int, 2>
SELECT similarity_cosine(l, v) FROM t
-> INVALID Function system.similarity_cosine requires a float vector argument, but found argument l of type list<float>
SELECT similarity_cosine(v, f) FROM t
-> INVALID Function system.similarity_cosine requires a float vector argument, but found argument f of type float
SELECT similarity_cosine(v, ['a', 'b']) FROM t
-> INVALID Type error: ['a', 'b'] cannot be passed as argument 1 of function system.similarity_cosine of type vector<float, 2>
SELECT similarity_cosine(?, ?) FROM t
-- prepare
-> INVALID Cannot infer type of argument ? in call to function system.similarity_cosine(vector<float, n>, vector<float, n>): use type casts to disambiguate
SELECT similarity_cosine(null, null) FROM t
-> INVALID Cannot infer type of argument NULL in call to function system.similarity_cosine(vector<float, n>, vector<float, n>): use type casts to disambiguate
SELECT similarity_cosine(v) FROM t
-> INVALID Invalid number of arguments for function system.similarity_cosine(vector<float, n>, vector<float, n>)
UPDATE t SET f = similarity_cosine((vector<float, 2>) [1, 0], (vector<float, 2>) [1, 1]) WHERE k = 1
SELECT f FROM t WHERE k = 1
-> f float
-> 0.8535534

// Vector search needs an index.
SELECT k FROM t ORDER BY v ANN OF [1, 2] LIMIT 1
-> INVALID ANN ordering by vector requires the column to be indexed

// Elements of other types.
CREATE TYPE point (x int, y text)
CREATE TABLE a (k int PRIMARY KEY, t vector<text, 2>, a vector<ascii, 1>, b vector<blob, 2>, y vector<tinyint, 2>, s vector<smallint, 2>, d vector<date, 1>, ti vector<time, 1>, v vector<varint, 2>, e vector<decimal, 1>, ip vector<inet, 2>, du vector<duration, 1>, bo vector<boolean, 2>, u vector<uuid, 1>, at vector<timestamp, 1>)
INSERT INTO a (k, t, a, b, y, s, d, ti, v, e, ip, du, bo, u, at) VALUES (1, ['é', ''], ['a'], [0x, 0x01], [1, -1], [2, 3], ['2020-01-01'], ['10:00:00'], [1, 99999999999999999999], [1.50], ['::1', '1.2.3.4'], [1h], [true, false], [123e4567-e89b-42d3-a456-426614174000], [0])
SELECT * FROM a
-> k int | a vector<ascii, 1> | at vector<timestamp, 1> | b vector<blob, 2> | bo vector<boolean, 2> | d vector<date, 1> | du vector<duration, 1> | e vector<decimal, 1> | ip vector<inet, 2> | s vector<smallint, 2> | t vector<text, 2> | ti vector<time, 1> | u vector<uuid, 1> | v vector<varint, 2> | y vector<tinyint, 2>
-> 1 | ['a'] | ['1970-01-01 00:00:00.000Z'] | [0x, 0x01] | [true, false] | ['2020-01-01'] | [1h] | [1.50] | ['0:0:0:0:0:0:0:1', '1.2.3.4'] | [2, 3] | ['é', ''] | ['10:00:00.000000000'] | [123e4567-e89b-42d3-a456-426614174000] | [1, 99999999999999999999] | [1, -1]
SELECT JSON * FROM a
-> [json] text
-> '{"k": 1, "a": ["a"], "at": ["1970-01-01 00:00:00.000Z"], "b": ["0x", "0x01"], "bo": [true, false], "d": ["2020-01-01"], "du": ["1h"], "e": [1.50], "ip": ["0:0:0:0:0:0:0:1", "1.2.3.4"], "s": [2, 3], "t": ["é", ""], "ti": ["10:00:00.000000000"], "u": ["123e4567-e89b-42d3-a456-426614174000"], "v": [1, 99999999999999999999], "y": [1, -1]}'
SELECT (blob) t, (blob) y, (blob) d, (blob) ti, (blob) bo FROM a
-> (blob)t blob | (blob)y blob | (blob)d blob | (blob)ti blob | (blob)bo blob
-> 0x02c3a900 | 0x010101ff | 0x0480004756 | 0x08000020bde7364000 | 0x0100
INSERT INTO a JSON '{"k": 2, "t": ["a", "b"], "v": [1, "2"], "ip": ["1.1.1.1", "2.2.2.2"]}'
INSERT INTO a JSON '{"k": 2, "t": ["a"]}'
-> INVALID Error decoding JSON value for t: List had incorrect size: expected 2 but given 1; [a]
INSERT INTO a JSON '{"k": 2, "t": ["a", null]}'
-> INVALID Error decoding JSON value for t: Invalid null element in list
SELECT t, v, ip FROM a WHERE k = 2
-> t vector<text, 2> | v vector<varint, 2> | ip vector<inet, 2>
-> ['a', 'b'] | [1, 2] | ['1.1.1.1', '2.2.2.2']
UPDATE a SET t = ? WHERE k = 3
-- prepare
-> markers t vector<text, 2>
-> result none
UPDATE a SET t = ? WHERE k = 3
-- with ['x', 'y']
UPDATE a SET t = ? WHERE k = 3
-- with 0x0161
-> INVALID Not enough bytes to read a vector<text, 2>
UPDATE a SET t = ? WHERE k = 3
-- with 0x0161016200
-> INVALID Unexpected 1 extraneous bytes after vector<text, 2> value
UPDATE a SET t = ? WHERE k = 3
-- with 0x016101ff
-> INVALID String didn't validate.
CREATE TABLE n (k int PRIMARY KEY, l vector<frozen<list<int>>, 2>, s vector<frozen<set<text>>, 1>, m vector<frozen<map<int, text>>, 1>, t vector<tuple<int, text>, 2>, p vector<frozen<point>, 1>, v vector<vector<int, 2>, 2>, w vector<vector<text, 1>, 2>)
INSERT INTO n (k, l, s, m, t, p, v, w) VALUES (1, [[1], []], [{'b', 'a'}], [{2: 'b', 1: 'a'}], [(1, 'a'), (2, null)], [{y: 'a'}], [[1, 2], [3, 4]], [['a'], ['b']])
SELECT * FROM n
-> k int | l vector<list<int>, 2> | m vector<map<int, text>, 1> | p vector<point, 1> | s vector<set<text>, 1> | t vector<tuple<int, text>, 2> | v vector<vector<int, 2>, 2> | w vector<vector<text, 1>, 2>
-> 1 | [[1], []] | [{1: 'a', 2: 'b'}] | [{x: null, y: 'a'}] | [{'a', 'b'}] | [(1, 'a'), (2, null)] | [[1, 2], [3, 4]] | [['a'], ['b']]
SELECT JSON * FROM n
-> [json] text
-> '{"k": 1, "l": [[1], []], "m": [{"1": "a", "2": "b"}], "p": [{"x": null, "y": "a"}], "s": [["a", "b"]], "t": [[1, "a"], [2, null]], "v": [[1, 2], [3, 4]], "w": [["a"], ["b"]]}'
SELECT (blob) v, (blob) w FROM n
-> (blob)v blob | (blob)w blob
-> 0x00000001000000020000000300000004 | 0x020161020162
INSERT INTO n (k, l, p) VALUES (2, from_json('[[1, 2], [3]]'), ?)
-- prepare
-> markers p vector<point, 1>
-> result none
INSERT INTO n (k, l, p) VALUES (2, from_json('[[1, 2], [3]]'), ?)
-- with [(1, 'a')]
SELECT l, p FROM n WHERE k = 2
-> l vector<list<int>, 2> | p vector<point, 1>
-> [[1, 2], [3]] | [{x: 1, y: 'a'}]
SELECT column_name, type FROM system_schema.columns WHERE keyspace_name = 'answers' AND table_name = 'n' AND column_name = 'p'
-> column_name text | type text
-> 'p' | 'vector<frozen<point>, 1>'
CREATE TABLE o (k int PRIMARY KEY, l vector<list<int>, 2>, p vector<point, 1>)
INSERT INTO o (k, l, p) VALUES (1, [[1], [2, 3]], [{x: 1}])
SELECT * FROM o
-> k int | l vector<list<int>, 2> | p vector<point, 1>
-> 1 | [[1], [2, 3]] | [{x: 1, y: null}]

// Vectors in keys, collections and user types.
CREATE TYPE holder (v vector<text, 2>)
CREATE TABLE c (k vector<text, 2>, c vector<text, 2>, d vector<int, 2>, s set<vector<text, 1>>, m map<vector<varint, 1>, vector<float, 1>>, l list<vector<int, 1>>, h holder, PRIMARY KEY (k, c, d)) WITH CLUSTERING ORDER BY (c ASC, d DESC)
INSERT INTO c (k, c, d, s, m, l, h) VALUES (['a', 'b'], ['b', ''], [1, 1], {['b'], ['aa'], ['']}, {[300]: [1], [-1]: [2]}, [[1], [2]], {v: ['x', 'y']})
INSERT INTO c (k, c, d) VALUES (['a', 'b'], ['aa', 'z'], [-1, 1])
INSERT INTO c (k, c, d) VALUES (['a', 'b'], ['aa', 'z'], [1, -1])
INSERT INTO c (k, c, d) VALUES (['a', 'b'], ['', 'z'], [0, 0])
SELECT token(k), c, d, s, m, l, h FROM c
-> system.token(k) bigint | c vector<text, 2> | d vector<int, 2> | s set<vector<text, 1>> | m map<vector<varint, 1>, vector<float, 1>> | l list<vector<int, 1>> | h holder
-> 4350849765901833723 | ['', 'z'] | [0, 0] | null | null | null | null
-> 4350849765901833723 | ['aa', 'z'] | [1, -1] | null | null | null | null
-> 4350849765901833723 | ['aa', 'z'] | [-1, 1] | null | null | null | null
-> 4350849765901833723 | ['b', ''] | [1, 1] | {[''], ['aa'], ['b']} | {[-1]: [2.0], [300]: [1.0]} | [[1], [2]] | {v: ['x', 'y']}
SELECT c, d FROM c WHERE k = ['a', 'b'] AND c > ['a', 'a']
-> c vector<text, 2> | d vector<int, 2>
-> ['aa', 'z'] | [1, -1]
-> ['aa', 'z'] | [-1, 1]
-> ['b', ''] | [1, 1]
SELECT s[['aa']..], m[[300]], h.v FROM c WHERE k = ['a', 'b'] AND c = ['b', '']
-> s[['aa']..] set<vector<text, 1>> | m[[300]] vector<float, 1> | h.v vector<text, 2>
-> {['aa'], ['b']} | [1.0] | ['x', 'y']

// Types that are refused.
CREATE TABLE x (k int PRIMARY KEY, v vector<float, 0>)
-> INVALID vectors may only have positive dimensions; given 0
CREATE TABLE x (k int PRIMARY KEY, v vector<float, -1>)
-> INVALID vectors may only have positive dimensions; given -1
CREATE TABLE x (k int PRIMARY KEY, v vector<float>)
-> SYNTAX_ERROR
CREATE TABLE x (k int PRIMARY KEY, v vector<nothing, 2>)
-> INVALID Unknown type answers.nothing
CREATE TABLE y (k int PRIMARY KEY, v vector<float, 16000>, f frozen<vector<int, 2>>)

// Cassandra overlooks a user type in a vector when the type is changed or dropped.
ALTER TYPE point ADD z int
SELECT p FROM n
-> p vector<point, 1>
-> [{x: null, y: 'a'}]
-> [{x: 1, y: 'a'}]
=> p vector<point, 1>
=> [{x: null, y: 'a', z: null}]
=> [{x: 1, y: 'a', z: null}]
DROP TYPE point
=> INVALID Cannot drop user type 'answers.point' as it is still used by tables n, o
