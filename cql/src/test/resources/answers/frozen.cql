// Frozen collections as values.
CREATE TABLE t (k int PRIMARY KEY, l frozen<list<int>>, s frozen<set<text>>, m frozen<map<int, text>>, n frozen<map<set<int>, list<map<int, int>>>>)
INSERT INTO t (k, l, s, m, n) VALUES (1, [2, 1, 2], {'b', 'a', ''}, {2: 'b', 1: 'a'}, {{2, 1}: [{2: 2, 1: 1}, {}], {}: []})
INSERT INTO t (k, l, s, m, n) VALUES (2, [], {}, {}, {})
INSERT INTO t (k, l, s, m, n) VALUES (3, null, null, null, null)
INSERT INTO t (k, l, s, m, n) VALUES (4, ?, ?, ?, ?)
-- prepare
-> markers l list<int> | s set<text> | m map<int, text> | n map<set<int>, list<map<int, int>>>
-> result none
INSERT INTO t (k, l, s, m, n) VALUES (4, ?, ?, ?, ?)
-- with [1], {'z', 'y', 'z'}, {2: 'b', 1: 'a'}, {{3, 1}: []}
SELECT * FROM t
-> k int | l list<int> | m map<int, text> | n map<set<int>, list<map<int, int>>> | s set<text>
-> 1 | [2, 1, 2] | {1: 'a', 2: 'b'} | {{}: [], {1, 2}: [{1: 1, 2: 2}, {}]} | {'', 'a', 'b'}
-> 2 | [] | {} | {} | {}
-> 4 | [1] | {1: 'a', 2: 'b'} | {{1, 3}: []} | {'y', 'z'}
-> 3 | null | null | null | null
SELECT JSON * FROM t
-> [json] text
-> '{"k": 1, "l": [2, 1, 2], "m": {"1": "a", "2": "b"}, "n": {"[]": [], "[1, 2]": [{"1": 1, "2": 2}, {}]}, "s": ["", "a", "b"]}'
-> '{"k": 2, "l": [], "m": {}, "n": {}, "s": []}'
-> '{"k": 4, "l": [1], "m": {"1": "a", "2": "b"}, "n": {"[1, 3]": []}, "s": ["y", "z"]}'
-> '{"k": 3, "l": null, "m": null, "n": null, "s": null}'
SELECT k FROM t WHERE l = [] ALLOW FILTERING
-> k int
-> 2
SELECT k FROM t WHERE s = {'a', 'b', ''} ALLOW FILTERING
-> k int
-> 1
SELECT k FROM t WHERE l > [1] ALLOW FILTERING
-> k int
-> 1
SELECT k FROM t WHERE m IN ({}, {1: 'a', 2: 'b'}) ALLOW FILTERING
-> k int
-> 1
-> 2
-> 4
SELECT k FROM t WHERE n CONTAINS KEY {1, 2} ALLOW FILTERING
-> k int
-> 1
SELECT k FROM t WHERE n CONTAINS [] ALLOW FILTERING
-> k int
-> 1
-> 4
UPDATE t SET l = [5] WHERE k = 2 IF l = []
-> [applied] boolean
-> true
UPDATE t SET l = [5] WHERE k = 3 IF l = []
-> [applied] boolean | l list<int>
-> false | null
DELETE l, s FROM t WHERE k = 1
SELECT k, l, s FROM t
-> k int | l list<int> | s set<text>
-> 1 | null | null
-> 2 | [5] | {}
-> 4 | [1] | {'y', 'z'}
-> 3 | null | null

// Frozen collections in keys are sorted by their elements.
CREATE TABLE k (p frozen<set<int>>, l frozen<list<int>>, m frozen<map<text, int>>, v int, PRIMARY KEY (p, l, m)) WITH CLUSTERING ORDER BY (l DESC, m ASC)
INSERT INTO k (p, l, m, v) VALUES ({1, 2}, [], {}, 1)
INSERT INTO k (p, l, m, v) VALUES ({2, 1}, [], {'a': 1}, 2)
INSERT INTO k (p, l, m, v) VALUES ({1, 2}, [], {'a': 1, 'b': 0}, 3)
INSERT INTO k (p, l, m, v) VALUES ({1, 2}, [], {'a': 2}, 4)
INSERT INTO k (p, l, m, v) VALUES ({1, 2}, [1, 2], {}, 5)
INSERT INTO k (p, l, m, v) VALUES ({1, 2}, [-1, 9, 9], {}, 6)
INSERT INTO k (p, l, m, v) VALUES ({1, 2}, [1], {}, 7)
INSERT INTO k (p, l, m, v) VALUES ({}, [1], {}, 8)
SELECT token(p), p, l, m, v FROM k
-> system.token(p) bigint | p set<int> | l list<int> | m map<text, int> | v int
-> -7321538233726735308 | {1, 2} | [1, 2] | {} | 5
-> -7321538233726735308 | {1, 2} | [1] | {} | 7
-> -7321538233726735308 | {1, 2} | [-1, 9, 9] | {} | 6
-> -7321538233726735308 | {1, 2} | [] | {} | 1
-> -7321538233726735308 | {1, 2} | [] | {'a': 1} | 2
-> -7321538233726735308 | {1, 2} | [] | {'a': 1, 'b': 0} | 3
-> -7321538233726735308 | {1, 2} | [] | {'a': 2} | 4
-> -3485513579396041028 | {} | [1] | {} | 8
SELECT v FROM k WHERE p = ? AND l = ? AND m > ?
-- prepare
-> markers p set<int> | l list<int> | m map<text, int>; key 0
-> result v int
SELECT v FROM k WHERE p = ? AND l = ? AND m > ?
-- with {2, 1, 1}, [], {'a': 1}
-> v int
-> 3
-> 4
SELECT v FROM k WHERE p IN ({}, {1, 2}) AND l >= [1]
-> v int
-> 8
-> 5
-> 7
SELECT v FROM k WHERE p = {1, 2} AND (l, m) > ([], {'a': 1})
-> v int
-> 5
-> 7
-> 6
-> 3
-> 4
SELECT v FROM k WHERE token(p) = token({1, 2}) LIMIT 2
-> v int
-> 5
-> 7
SELECT DISTINCT p FROM k
-> p set<int>
-> {1, 2}
-> {}
SELECT l, count(*) FROM k WHERE p = {1, 2} GROUP BY l
-> l list<int> | count bigint
-> [1, 2] | 1
-> [1] | 1
-> [-1, 9, 9] | 1
-> [] | 4
DELETE FROM k WHERE p = {1, 2} AND l > []
SELECT v FROM k
-> v int
-> 1
-> 2
-> 3
-> 4
-> 8
INSERT INTO k (p, l, m) VALUES (null, [], {})
-> INVALID Invalid null value in condition for column p
INSERT INTO k (p, l, m) VALUES ({1}, [null], {})
-> INVALID null is not supported inside collections

// Frozen collections inside collections that are not frozen.
CREATE TABLE n (k int PRIMARY KEY, l list<frozen<list<int>>>, s set<frozen<set<int>>>, m map<frozen<map<int, int>>, frozen<set<text>>>)
INSERT INTO n (k, l, s, m) VALUES (1, [[], [2, 1]], {{2, 1}, {}, {1}, {1, 2}}, {{2: 2, 1: 1}: {'b', 'a'}, {}: {}})
UPDATE n SET l[0] = [3], s = s - {{1}}, m[{1: 1, 2: 2}] = {'c'} WHERE k = 1
UPDATE n SET l = [[0]] + l, s = s + ?, m = m - {{}} WHERE k = 1
-- with {{9, 8}}
SELECT * FROM n
-> k int | l list<list<int>> | m map<map<int, int>, set<text>> | s set<set<int>>
-> 1 | [[0], [3], [2, 1]] | {{1: 1, 2: 2}: {'c'}} | {{}, {1, 2}, {8, 9}}
DELETE s[{8, 9}], m[?] FROM n WHERE k = 1
-- with {2: 2, 1: 1}
SELECT * FROM n
-> k int | l list<list<int>> | m map<map<int, int>, set<text>> | s set<set<int>>
-> 1 | [[0], [3], [2, 1]] | null | {{}, {1, 2}}
INSERT INTO n (k, l) VALUES (2, [{1}])
-> INVALID Invalid list literal for l: value {1} is not of type frozen<list<int>>
INSERT INTO n (k, l) VALUES (2, [['a']])
-> INVALID Invalid list literal for l: value ['a'] is not of type frozen<list<int>>
INSERT INTO n (k, s) VALUES (2, {{null}})
-> INVALID null is not supported inside collections
INSERT INTO n (k, m) VALUES (2, {{1}: {}})
-> INVALID Invalid map literal for m: key {1} is not of type frozen<map<int, int>>

// Types that cannot be frozen, or must be.
CREATE TABLE x (k int PRIMARY KEY, v frozen<int>)
-> SYNTAX_ERROR
CREATE TABLE x (k int PRIMARY KEY, v list<frozen<text>>)
-> SYNTAX_ERROR
CREATE TABLE x (k int PRIMARY KEY, v list<list<int>>)
-> INVALID Non-frozen collections are not allowed inside collections: list<list<int>>
CREATE TABLE x (k int PRIMARY KEY, v map<set<int>, int>)
-> INVALID Non-frozen collections are not allowed inside collections: map<set<int>, int>
CREATE TABLE x (k int PRIMARY KEY, v set<counter>)
-> INVALID Counters are not allowed inside collections: set<counter>
CREATE TABLE x (k int PRIMARY KEY, v frozen<map<int, counter>>)
-> INVALID Counters are not allowed inside collections: frozen<map<int, counter>>
CREATE TABLE x (k int PRIMARY KEY, v tuple<counter>)
-> INVALID Counters are not allowed inside tuples
CREATE TABLE x (k int PRIMARY KEY, v set<duration>)
-> INVALID Durations are not allowed inside sets: set<duration>
CREATE TABLE x (k int PRIMARY KEY, v frozen<map<duration, int>>)
-> INVALID Durations are not allowed as map keys: frozen<map<duration, int>>
CREATE TABLE x (k int PRIMARY KEY, v list<int, int>)
-> SYNTAX_ERROR
CREATE TABLE x (k int PRIMARY KEY, v map<int>)
-> SYNTAX_ERROR
CREATE TABLE x (k int PRIMARY KEY, v tuple<>)
-> SYNTAX_ERROR
CREATE TABLE x (k int PRIMARY KEY, v int<int>)
-> SYNTAX_ERROR
CREATE TABLE y (k int PRIMARY KEY, a frozen<frozen<list<int>>>, b set<frozen<list<duration>>>, c map<int, duration>, d 'org.apache.cassandra.db.marshal.Int32Type', e 'UTF8Type')
SELECT column_name, type FROM system_schema.columns WHERE keyspace_name = 'answers' AND table_name = 'y'
-> column_name text | type text
-> 'a' | 'frozen<list<int>>'
-> 'b' | 'set<frozen<list<duration>>>'
-> 'c' | 'map<int, duration>'
-> 'd' | 'int'
-> 'e' | 'text'
-> 'k' | 'int'
