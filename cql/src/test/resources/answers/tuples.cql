// Tuples as values.
CREATE TABLE t (k int PRIMARY KEY, t tuple<int, text, double>, f frozen<tuple<int, tuple<text, double>>>, o tuple<int>, c tuple<list<int>, set<text>, map<int, int>>)
INSERT INTO t (k, t, f, o, c) VALUES (1, (3, 'foo', 3.4), (1, ('a', 2)), (7), ([2, 1], {'b', 'a'}, {2: 1, 1: 2}))
INSERT INTO t (k, t, f, o, c) VALUES (2, (null, 'bar'), (null, (null, null)), (null), ([], {}, {}))
INSERT INTO t (k, t, f) VALUES (3, (1), (1, null))
SELECT * FROM t
-> k int | c tuple<list<int>, set<text>, map<int, int>> | f tuple<int, tuple<text, double>> | o tuple<int> | t tuple<int, text, double>
-> 1 | ([2, 1], {'a', 'b'}, {1: 2, 2: 1}) | (1, ('a', 2.0)) | (7) | (3, 'foo', 3.4)
-> 2 | ([], {}, {}) | (null, (null, null)) | (null) | (null, 'bar', null)
-> 3 | null | (1, null) | null | (1, null, null)
SELECT JSON k, f, o, c FROM t
-> [json] text
-> '{"k": 1, "f": [1, ["a", 2.0]], "o": [7], "c": [[2, 1], ["a", "b"], {"1": 2, "2": 1}]}'
-> '{"k": 2, "f": [null, [null, null]], "o": [null], "c": [[], [], {}]}'
-> '{"k": 3, "f": [1, null], "o": null, "c": null}'
UPDATE t SET t = null WHERE k = 3
DELETE f FROM t WHERE k = 3
SELECT t, f FROM t WHERE k = 3
-> t tuple<int, text, double> | f tuple<int, tuple<text, double>>
-> null | null
INSERT INTO t (k, f) VALUES (4, (1, ('a', 2, 3)))
-> INVALID Invalid tuple literal for f: component 1 is not of type frozen<tuple<text, double>>
INSERT INTO t (k, f) VALUES (4, (?, (?, ?)))
-- prepare
-> markers f[0] int | f[1][0] text | f[1][1] double
-> result none
INSERT INTO t (k, f) VALUES (4, (?, (?, ?)))
-- with 1, 'a', 2
INSERT INTO t (k, f) VALUES (4, (?, (?, ?)))
-- with 1, 'a', unset
-> INVALID Invalid unset value for tuple field number 1
INSERT INTO t (k, c) VALUES (4, (?, ?, ?))
-- prepare
-> markers c[0] list<int> | c[1] set<text> | c[2] map<int, int>
-> result none
INSERT INTO t (k, c) VALUES (4, (?, ?, ?))
-- with [1], {'b', 'a'}, null
INSERT INTO t (k, t) VALUES (4, (tuple<int, text, double>) (1, 'a', 2))
INSERT INTO t (k, o) VALUES (4, ((1)))
INSERT INTO t (k, o) VALUES (4, (1 + 1))
SELECT * FROM t WHERE k = 4
-> k int | c tuple<list<int>, set<text>, map<int, int>> | f tuple<int, tuple<text, double>> | o tuple<int> | t tuple<int, text, double>
-> 4 | ([1], {'a', 'b'}, null) | (1, ('a', 2.0)) | (2) | (1, 'a', 2.0)
SELECT k FROM t WHERE t = (3, 'foo', 3.4) ALLOW FILTERING
-> k int
-> 1
SELECT k FROM t WHERE t > (2) ALLOW FILTERING
-> k int
-> 1
SELECT k FROM t WHERE t = (null, 'bar') ALLOW FILTERING
-> k int
-> 2
SELECT k FROM t WHERE t IN ((1, 'a', 2), (3, 'foo', 3.4)) ALLOW FILTERING
-> k int
-> 1
-> 4
SELECT k FROM t WHERE t CONTAINS 1 ALLOW FILTERING
-> INVALID Cannot use CONTAINS on non-collection column t
SELECT min(t), max(f), count(o) FROM t
-> system.min(t) tuple<int, text, double> | system.max(f) tuple<int, tuple<text, double>> | system.count(o) bigint
-> (null, 'bar', null) | (1, ('a', 2.0)) | 3
-> WARNING Aggregation query used without partition key

// Tuples in keys.
CREATE TABLE k (p tuple<int, text>, c tuple<int, text>, v int, PRIMARY KEY (p, c))
INSERT INTO k (p, c, v) VALUES ((1, 'a'), (1, 'b'), 1)
INSERT INTO k (p, c, v) VALUES ((1, 'a'), (1, 'a'), 2)
INSERT INTO k (p, c, v) VALUES ((1, 'a'), (-1, 'z'), 3)
INSERT INTO k (p, c, v) VALUES ((1, 'a'), (null, 'a'), 4)
INSERT INTO k (p, c, v) VALUES ((1, 'a'), (1, null), 5)
INSERT INTO k (p, c, v) VALUES ((1, 'a'), (1, ''), 6)
INSERT INTO k (p, c, v) VALUES ((null, null), (2, 'a'), 7)
SELECT token(p), p, c, v FROM k
-> system.token(p) bigint | p tuple<int, text> | c tuple<int, text> | v int
-> 4683857440215150441 | (1, 'a') | (null, 'a') | 4
-> 4683857440215150441 | (1, 'a') | (-1, 'z') | 3
-> 4683857440215150441 | (1, 'a') | (1, null) | 5
-> 4683857440215150441 | (1, 'a') | (1, '') | 6
-> 4683857440215150441 | (1, 'a') | (1, 'a') | 2
-> 4683857440215150441 | (1, 'a') | (1, 'b') | 1
-> 7071048584287372947 | (null, null) | (2, 'a') | 7
SELECT v FROM k WHERE p = (1, 'a') AND c > (1, '')
-> v int
-> 2
-> 1
SELECT v FROM k WHERE p = (1, 'a') AND c <= (1, null) ORDER BY c DESC
-> v int
-> 5
-> 3
-> 4
SELECT v FROM k WHERE p = (1, 'a') AND c IN ((1, 'b'), (null, 'a'))
-> v int
-> 4
-> 1
SELECT v FROM k WHERE p = (1, 'a') AND (c) >= ((1, 'a'))
-> v int
-> 2
-> 1
SELECT v FROM k WHERE p = (?, ?) AND c = ?
-- prepare
-> markers p[0] int | p[1] text | c tuple<int, text>
-> result v int
SELECT v FROM k WHERE p = (?, ?) AND c = ?
-- with 1, 'a', (1, 'b')
-> v int
-> 1

// A tuple can be written as a string.
INSERT INTO k (p, c, v) VALUES ('2:a', '0:x\:y', 8)
INSERT INTO k (p, c, v) VALUES ('2:a', '@:\@', 9)
INSERT INTO k (p, c, v) VALUES ('2:a', '1', 10)
SELECT c, v FROM k WHERE p = '2:a'
-> c tuple<int, text> | v int
-> (null, '@') | 9
-> (0, 'x:y') | 8
-> (1, null) | 10
SELECT c, v FROM k WHERE p = (2, 'a') AND c > '0:x'
-> c tuple<int, text> | v int
-> (0, 'x:y') | 8
-> (1, null) | 10
INSERT INTO k (p, c) VALUES ('2:a', '1:2:3')
-> INVALID Invalid tuple literal: too many elements. Type frozen<tuple<int, text>> expects 2 but got 3
INSERT INTO k (p, c) VALUES ('2:a', 'a:b')
-> INVALID Unable to make int from 'a'

// Tuples in collections.
CREATE TABLE c (k int PRIMARY KEY, l list<tuple<int, text>>, s set<tuple<int, text>>, m map<tuple<int, int>, tuple<text>>)
INSERT INTO c (k, l, s, m) VALUES (1, [(2, 'b'), (1, null)], {(2, 'b'), (1, 'a'), (null, 'c')}, {(2, 1): ('x'), (1, 2): (null)})
UPDATE c SET l = l - [(1, null)], s = s - {(2, 'b')}, m[(0, 0)] = ('y') WHERE k = 1
SELECT l, s, m, m[(2, 1)], s[(1, 'a')..] FROM c
-> l list<tuple<int, text>> | s set<tuple<int, text>> | m map<tuple<int, int>, tuple<text>> | m[(2, 1)] tuple<text> | s[(1, 'a')..] set<tuple<int, text>>
-> [(2, 'b')] | {(null, 'c'), (1, 'a')} | {(0, 0): ('y'), (1, 2): (null), (2, 1): ('x')} | ('x') | {(1, 'a')}
SELECT JSON * FROM c
-> [json] text
-> '{"k": 1, "l": [[2, "b"]], "m": {"[0, 0]": ["y"], "[1, 2]": [null], "[2, 1]": ["x"]}, "s": [[null, "c"], [1, "a"]]}'
INSERT INTO c (k, l) VALUES (2, [(1, 2)])
-> INVALID Invalid list literal for l: value (1, 2) is not of type frozen<tuple<int, text>>
INSERT INTO c (k, s) VALUES (2, {(1, 'a', 3)})
-> INVALID Invalid set literal for s: value (1, 'a', 3) is not of type frozen<tuple<int, text>>
INSERT INTO c (k, m) VALUES (2, {(1, 'a'): ('x')})
-> INVALID Invalid map literal for m: key (1, 'a') is not of type frozen<tuple<int, int>>
