// Elements and slices of maps and sets.
CREATE TYPE box (m frozen<map<text, int>>, s frozen<set<int>>, n int)
CREATE TABLE t (k int, c int, m map<text, int>, s set<int>, l list<int>, fm frozen<map<text, int>>, fs frozen<set<int>>, sm map<int, text> static, n map<int, frozen<map<int, text>>>, b box, mb map<int, frozen<box>>, i int, tu tuple<int, int>, PRIMARY KEY (k, c))
INSERT INTO t (k, c, m, s, l, fm, fs, sm, n, b, mb) VALUES (1, 1, {'a': 1, 'b': 2, 'd': 4}, {1, 3, 5}, [1], {'a': 1, 'b': 2, 'd': 4}, {1, 3, 5}, {1: 'x', 2: 'y'}, {1: {1: 'a', 2: 'b'}, 2: {}}, {m: {'a': 1}, s: {1, 2}}, {1: {n: 7, s: {9}}})
INSERT INTO t (k, c, m, s, fm, fs) VALUES (1, 2, {'c': 3}, {-2}, {}, {})
INSERT INTO t (k, c) VALUES (1, 3)
SELECT m['a'], m['c'], m['z'], m[''], fm['a'], fm['c'], sm[1] FROM t
-> m['a'] int | m['c'] int | m['z'] int | m[''] int | fm['a'] int | fm['c'] int | sm[1] text
-> 1 | null | null | null | 1 | null | 'x'
-> null | 3 | null | null | null | null | 'x'
-> null | null | null | null | null | null | 'x'
SELECT s[1], s[2], s[-2], fs[5], fs[6] FROM t
-> s[1] int | s[2] int | s[-2] int | fs[5] int | fs[6] int
-> 1 | null | null | 5 | null
-> null | null | -2 | null | null
-> null | null | null | null | null
SELECT m['a'..'b'], m['b'..], m[..'b'], m['aa'..'cc'], m['x'..], m['d'..'a'], m['b'..'b'] FROM t
-> m['a'..'b'] map<text, int> | m['b'..] map<text, int> | m[..'b'] map<text, int> | m['aa'..'cc'] map<text, int> | m['x'..] map<text, int> | m['d'..'a'] map<text, int> | m['b'..'b'] map<text, int>
-> {'a': 1, 'b': 2} | {'b': 2, 'd': 4} | {'a': 1, 'b': 2} | {'b': 2} | null | null | {'b': 2}
-> null | {'c': 3} | null | {'c': 3} | null | null | null
-> null | null | null | null | null | null | null
SELECT fm['a'..'b'], fm['b'..], fm[..'b'], fm['x'..], fm['d'..'a'] FROM t
-> fm['a'..'b'] map<text, int> | fm['b'..] map<text, int> | fm[..'b'] map<text, int> | fm['x'..] map<text, int> | fm['d'..'a'] map<text, int>
-> {'a': 1, 'b': 2} | {'b': 2, 'd': 4} | {'a': 1, 'b': 2} | {} | {}
-> {} | {} | {} | {} | {}
-> null | null | null | null | null
SELECT s[1..3], s[2..], s[..2], s[-5..-1], s[6..9], s[1 .. 1] FROM t
-> s[1..3] set<int> | s[2..] set<int> | s[..2] set<int> | s[-5..-1] set<int> | s[6..9] set<int> | s[1..1] set<int>
-> {1, 3} | {3, 5} | {1} | null | null | {1}
-> null | null | {-2} | {-2} | null | null
-> null | null | null | null | null | null
SELECT fs[1..3], fs[2..], fs[..0], sm[2..] FROM t
-> fs[1..3] set<int> | fs[2..] set<int> | fs[..0] set<int> | sm[2..] map<int, text>
-> {1, 3} | {3, 5} | {} | {2: 'y'}
-> {} | {} | {} | {2: 'y'}
-> null | null | null | {2: 'y'}
SELECT m, m['a'], m['b'..] AS rest, s[1 + 2], s[(int) 5], m[blob_as_text(0x61)] FROM t WHERE k = 1 AND c = 1
-> m map<text, int> | m['a'] int | rest map<text, int> | s[system."_add"(1, 2)] int | s[(int)5] int | m[blob_as_text(0x61)] int
-> {'a': 1, 'b': 2, 'd': 4} | 1 | {'b': 2, 'd': 4} | 3 | 5 | 1
SELECT m['a'..'d']['b'], m['a'..'b']['d'], m['a'..]['b'..][..'c'], s[..3][3] FROM t
-> m['a'..'d']['b'] int | m['a'..'b']['d'] int | m['a'..]['b'..][..'c'] map<text, int> | s[..3][3] int
-> 2 | null | {'b': 2} | 3
-> null | null | {'c': 3} | null
-> null | null | null | null
SELECT n[1], n[1][2], n[1][2..], n[2][1..], n[1..][1][1], n[3][1] FROM t WHERE k = 1 AND c = 1
-> n[1] map<int, text> | n[1][2] text | n[1][2..] map<int, text> | n[2][1..] map<int, text> | n[1..][1][1] text | n[3][1] text
-> {1: 'a', 2: 'b'} | 'b' | {2: 'b'} | {} | 'a' | null
SELECT b.m['a'], b.s[2..], b.n, mb[1].n, mb[1].s[9], mb[2].n, (b).s FROM t
-> b.m['a'] int | b.s[2..] set<int> | b.n int | mb[1].n int | mb[1].s[9] int | mb[2].n int | (b).s set<int>
-> 1 | {2} | null | 7 | 9 | null | {1, 2}
-> null | null | null | null | null | null | null
-> null | null | null | null | null | null | null
SELECT DISTINCT k, sm[2] FROM t
-> k int | sm[2] text
-> 1 | 'y'
SELECT JSON m['a'], s[1..3], b.s FROM t WHERE k = 1 AND c = 1
-> [json] text
-> '{"m[''a'']": 1, "s[1..3]": [1, 3], "b.s": [1, 2]}'
SELECT max(m['a']), count(s[1]), min(m)['a'], max(fs)[3..], max(b).s, m['a'] + 1, collection_count(s[2..]) FROM t
-> system.max(m['a']) int | system.count(s[1]) bigint | system.min(m)['a'] int | system.max(fs)[3..] set<int> | system.max(b).s set<int> | m['a'] + 1 int | system.collection_count(s[2..]) int
-> 1 | 1 | 1 | {3, 5} | {1, 2} | 2 | 2
-> WARNING Aggregation query used without partition key
SELECT map_keys(m)['a'], map_keys(m)['b'..] FROM t
-> system.map_keys(m)['a'] text | system.map_keys(m)['b'..] set<text>
-> 'a' | {'b', 'd'}
-> null | {'c'}
-> null | null
SELECT c, m['a'] FROM t WHERE k = 1 AND m['c'] = 3 ALLOW FILTERING
-> c int | m['a'] int
-> 2 | null
SELECT c, m['a'] FROM t WHERE k = 1 ORDER BY c DESC
-> c int | m['a'] int
-> 3 | null
-> 2 | null
-> 1 | 1

// Markers.
SELECT m[?], s[?], m[?..?], s[:from_..], n[?][?] FROM t WHERE k = ?
-- prepare
-> markers key(m) text | value(s) int | key(m) text | key(m) text | from_ int | key(n) int | key(n[?]) int | k int; key 7
-> result m[?] int | s[?] int | m[?..?] map<text, int> | s[?..] set<int> | n[?][?] text
SELECT m[?] FROM t
-- with 'a'
-> m[?] int
-> 1
-> null
-> null
SELECT m[?] FROM t
-- with null
-> INVALID Invalid null value for element selection on m
SELECT m[?] FROM t
-- with unset
-> INVALID Invalid unset value for element selection on m
SELECT m[?] FROM t
-- with empty
-> m[?] int
-> null
-> null
-> null
SELECT m[?] FROM t WHERE k = 9
-- with null
-> INVALID Invalid null value for element selection on m
SELECT s[?..?] FROM t
-- with 1, 3
-> s[?..?] set<int>
-> {1, 3}
-> null
-> null
SELECT s[?..?] FROM t
-- with unset, 3
-> s[?..?] set<int>
-> {1, 3}
-> {-2}
-> null
SELECT s[?..?] FROM t
-- with 3, unset
-> s[?..?] set<int>
-> {3, 5}
-> null
-> null
SELECT s[?..?] FROM t
-- with unset, unset
-> s[?..?] set<int>
-> {1, 3, 5}
-> {-2}
-> null
SELECT s[?..?] FROM t
-- with null, 3
-> INVALID Invalid null value for slice selection on s
SELECT s[?..?] FROM t
-- with 1, null
-> INVALID Invalid null value for slice selection on s

// Errors.
// Cassandra fails with a Java exception.
SELECT m[null] FROM t
-> SERVER_ERROR java.lang.AssertionError
=> INVALID Invalid null value for element selection on m
SELECT m[null..] FROM t
-> SERVER_ERROR java.lang.AssertionError
=> INVALID Invalid null value for slice selection on m
SELECT m[..] FROM t
-> SYNTAX_ERROR
SELECT m[1] FROM t
-> INVALID Invalid INTEGER constant (1) for "key(m)" of type text
SELECT s['a'..] FROM t
-> INVALID Invalid STRING constant (a) for "value(s)" of type int
SELECT m[i] FROM t
-> SYNTAX_ERROR
SELECT l[0] FROM t
-> INVALID Element selection is only allowed on sets and maps, but l is a list
SELECT l[0..1] FROM t
-> INVALID Slice selection is only allowed on sets and maps, but l is a list
SELECT i[0] FROM t
-> INVALID Invalid element selection: i is of type int is not a collection
SELECT i[0..1] FROM t
-> INVALID Invalid slice selection: i of type int is not a collection
SELECT tu[0] FROM t
-> INVALID Invalid element selection: tu is of type frozen<tuple<int, int>> is not a collection
SELECT b['n'] FROM t
-> INVALID Invalid element selection: b is of type box is not a collection
SELECT m['a']['b'] FROM t
-> INVALID Invalid element selection: m['a'] is of type int is not a collection
SELECT m.a FROM t
-> INVALID Invalid field selection: m of type map<text, int> is not a user type
SELECT tu.a FROM t
-> INVALID Invalid field selection: tu of type frozen<tuple<int, int>> is not a user type
SELECT b.nothing FROM t
-> INVALID b of type box has no field nothing
SELECT mb[1].nothing FROM t
-> INVALID mb[1] of type frozen<box> has no field nothing
SELECT nothing[1] FROM t
-> INVALID Undefined column name nothing in table answers.t

// Keys of other types, and collections in the primary key.
CREATE TABLE u (k frozen<set<text>>, c frozen<map<int, int>>, d set<double>, f map<frozen<list<int>>, int>, t set<timeuuid>, PRIMARY KEY (k, c)) WITH CLUSTERING ORDER BY (c DESC)
INSERT INTO u (k, c, d, f) VALUES ({'a', 'b'}, {1: 2, 3: 4}, {-1.5, 1, 2.5}, {[1]: 1, [1, 2]: 2, [2]: 3})
SELECT k['a'], k['b'..], c[3], c[..2], d[1.0..2.5], d[-2..1.5], d[1...3], f[[1, 2]], f[[1, 0]..] FROM u
-> k['a'] text | k['b'..] set<text> | c[3] int | c[..2] map<int, int> | d[1.0..2.5] set<double> | d[-2..1.5] set<double> | d[1...3] set<double> | f[[1, 2]] int | f[[1, 0]..] map<list<int>, int>
-> 'a' | {'b'} | 4 | {1: 2} | {1.0, 2.5} | {-1.5, 1.0} | {1.0, 2.5} | 2 | {[1, 2]: 2, [2]: 3}

// Write times and times to live.
CREATE TYPE pair (a int, b int, c frozen<set<int>>)
CREATE TABLE w (k int, c int, i int, l list<int>, s set<int>, m map<int, int>, fm frozen<map<int, int>>, p pair, fp frozen<pair>, n map<int, frozen<pair>>, st set<int> static, PRIMARY KEY (k, c))
INSERT INTO w (k, c, i, l, s, m, fm, p, fp, n, st) VALUES (1, 1, 1, [1], {1, 5}, {1: 1, 5: 5}, {1: 1, 5: 5}, {b: 1}, {a: 1}, {1: {a: 1}}, {1}) USING TIMESTAMP 10
UPDATE w USING TIMESTAMP 20 SET l = l + [2], s = s + {3}, m[3] = 3, p.c = {1, 2}, n[2] = {b: 2}, st = st + {0} WHERE k = 1 AND c = 1
INSERT INTO w (k, c) VALUES (1, 2)
SELECT writetime(i), writetime(l), writetime(s), writetime(m), writetime(fm), writetime(p), writetime(fp), writetime(st) FROM w
-> writetime(i) bigint | writetime(l) list<bigint> | writetime(s) list<bigint> | writetime(m) list<bigint> | writetime(fm) bigint | writetime(p) list<bigint> | writetime(fp) bigint | writetime(st) list<bigint>
-> 10 | [10, 20] | [10, 20, 10] | [10, 20, 10] | 10 | [null, 10, 20] | 10 | [20, 10]
-> null | null | null | null | null | null | null | [20, 10]
SELECT maxwritetime(i), maxwritetime(l), maxwritetime(s), maxwritetime(m), maxwritetime(fm), maxwritetime(p), maxwritetime(fp) FROM w
-> maxwritetime(i) bigint | maxwritetime(l) bigint | maxwritetime(s) bigint | maxwritetime(m) bigint | maxwritetime(fm) bigint | maxwritetime(p) bigint | maxwritetime(fp) bigint
-> 10 | 20 | 20 | 20 | 10 | 20 | 10
-> null | null | null | null | null | null | null
SELECT ttl(i), ttl(l), ttl(s), ttl(m), ttl(fm), ttl(p), ttl(fp) FROM w
-> ttl(i) int | ttl(l) list<int> | ttl(s) list<int> | ttl(m) list<int> | ttl(fm) int | ttl(p) list<int> | ttl(fp) int
-> null | [null, null] | [null, null, null] | [null, null, null] | null | [null, null, null] | null
-> null | null | null | null | null | null | null
SELECT writetime(m[1]), writetime(m[3]), writetime(m[4]), writetime(s[3]), writetime(fm[1]), writetime(fm[2]), ttl(m[1]), maxwritetime(m[3]) FROM w
-> writetime(m[1]) bigint | writetime(m[3]) bigint | writetime(m[4]) bigint | writetime(s[3]) bigint | writetime(fm[1]) bigint | writetime(fm[2]) bigint | ttl(m[1]) int | maxwritetime(m[3]) bigint
-> 10 | 20 | null | 20 | 10 | null | null | 20
-> null | null | null | null | null | null | null | null
SELECT writetime(m[1..3]), writetime(m[2..]), writetime(m[..0]), writetime(s[3..5]), writetime(fm[1..]), writetime(fm[6..]), maxwritetime(m[4..]), ttl(s[2..]) FROM w
-> writetime(m[1..3]) list<bigint> | writetime(m[2..]) list<bigint> | writetime(m[..0]) list<bigint> | writetime(s[3..5]) list<bigint> | writetime(fm[1..]) bigint | writetime(fm[6..]) bigint | maxwritetime(m[4..]) bigint | ttl(s[2..]) list<int>
-> [10, 20] | [20, 10] | null | [20, 10] | 10 | null | 10 | [null, null]
-> null | null | null | null | null | null | null | null
SELECT writetime(p.a), writetime(p.b), writetime(p.c), writetime(fp.a), writetime(fp.b), ttl(p.b), maxwritetime(p.c) FROM w
-> writetime(p.a) bigint | writetime(p.b) bigint | writetime(p.c) bigint | writetime(fp.a) bigint | writetime(fp.b) bigint | ttl(p.b) int | maxwritetime(p.c) bigint
-> null | 10 | 20 | 10 | null | null | 20
-> null | null | null | null | null | null | null
SELECT writetime(n[2].b), writetime(n[2].a), writetime(p.c[1]), writetime(p.c[7]), writetime(p.c[2..]), writetime(m[2..][5]), writetime(m[2..][..4]) FROM w
-> writetime(n[2].b) bigint | writetime(n[2].a) bigint | writetime(p.c[1]) bigint | writetime(p.c[7]) bigint | writetime(p.c[2..]) bigint | writetime(m[2..][5]) bigint | writetime(m[2..][..4]) list<bigint>
-> 20 | null | 20 | null | 20 | 10 | [20]
-> null | null | null | null | null | null | null
SELECT m, writetime(m), WRITETIME(m[3]) AS w, collection_max(writetime(m)), collection_min(writetime(p)), collection_count(ttl(m)) FROM w
-> m map<int, int> | writetime(m) list<bigint> | w bigint | system.collection_max(writetime(m)) bigint | system.collection_min(writetime(p)) bigint | system.collection_count(ttl(m)) int
-> {1: 1, 3: 3, 5: 5} | [10, 20, 10] | 20 | 20 | 10 | 3
-> null | null | null | null | null | null
SELECT max(writetime(i)), min(maxwritetime(m)), count(ttl(i)), writetime(i) + 1, max(writetime(m)) FROM w
-> system.max(writetime(i)) bigint | system.min(maxwritetime(m)) bigint | system.count(ttl(i)) bigint | writetime(i) + 1 bigint | system.max(writetime(m)) list<bigint>
-> 10 | 20 | 0 | 11 | [10, 20, 10]
-> WARNING Aggregation query used without partition key
// Cassandra fails with a Java exception.
SELECT writetime(m[?]) FROM w
-- prepare
-> SERVER_ERROR java.lang.ClassCastException: class org.apache.cassandra.cql3.Constants$Marker cannot be cast to class org.apache.cassandra.cql3.Term$Terminal (org.apache.cassandra.cql3.Constants$Marker and org.apache.cassandra.cql3.Term$Terminal are in unnamed module of loader 'app')
=> markers key(m) int
=> result writetime(m[?]) bigint
SELECT writetime(m[?]) FROM w
-- with 3
-> SERVER_ERROR java.lang.ClassCastException: class org.apache.cassandra.cql3.Constants$Marker cannot be cast to class org.apache.cassandra.cql3.Term$Terminal (org.apache.cassandra.cql3.Constants$Marker and org.apache.cassandra.cql3.Term$Terminal are in unnamed module of loader 'app')
=> writetime(m[?]) bigint
=> 20
=> null
SELECT JSON writetime(m), ttl(i) FROM w
-> [json] text
-> '{"writetime(m)": [10, 20, 10], "ttl(i)": null}'
-> '{"writetime(m)": null, "ttl(i)": null}'
SELECT DISTINCT k, writetime(st) FROM w
-> k int | writetime(st) list<bigint>
-> 1 | [20, 10]
SELECT DISTINCT k, writetime(i) FROM w
-> INVALID SELECT DISTINCT queries must only request partition key columns and/or static columns (not i)
UPDATE w USING TTL 100000 AND TIMESTAMP 30 SET m[4] = 4, p.a = 1 WHERE k = 1 AND c = 1
SELECT (collection_max(ttl(p)) + 500) / 1000 AS p, (collection_max(ttl(m)) + 500) / 1000 AS m, ttl(m[5]) FROM w
-> p int | m int | ttl(m[5]) int
-> 100 | 100 | null
-> null | null | null
DELETE m[1], p.b FROM w USING TIMESTAMP 40 WHERE k = 1 AND c = 1
SELECT writetime(m), writetime(p), maxwritetime(m) FROM w
-> writetime(m) list<bigint> | writetime(p) list<bigint> | maxwritetime(m) bigint
-> [20, 30, 10] | [30, null, 20] | 30
-> null | null | null
SELECT writetime(k) FROM w
-> INVALID Cannot use selection function writetime on PRIMARY KEY part k
SELECT maxwritetime(c) FROM w
-> INVALID Cannot use selection function maxwritetime on PRIMARY KEY part c
SELECT ttl(c) FROM w
-> INVALID Cannot use selection function ttl on PRIMARY KEY part c
SELECT writetime(l[0]) FROM w
-> INVALID Element selection is only allowed on sets and maps, but l is a list
SELECT writetime(nothing) FROM w
-> INVALID Undefined column name nothing in table answers.w
SELECT writetime(i + 1) FROM w
-> SYNTAX_ERROR
SELECT writetime(i, i) FROM w
-> SYNTAX_ERROR
SELECT ttl() FROM w
-> SYNTAX_ERROR
