CREATE TYPE address (street text, zip int)
CREATE TABLE t (k int PRIMARY KEY, v int, l list<int>, s set<text>, m map<text, int>, a address, fl frozen<list<int>>, fs frozen<set<text>>, fm frozen<map<text, int>>, fa frozen<address>, tu tuple<int, text>)
INSERT INTO t (k, v, l, s, m, a, fl, fs, fm, fa, tu) VALUES (1, 0, [1, 2, 3], {'a', 'b'}, {'x': 1, 'y': 2}, {street: 'Elm', zip: 9}, [1, 2, 3], {'a', 'b'}, {'x': 1, 'y': 2}, {street: 'Elm', zip: 9}, (1, 'a'))
// Whole collections
UPDATE t SET v = 1 WHERE k = 1 IF l = [1, 2, 3]
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF l = [1, 2]
-> [applied] boolean | l list<int>
-> false | [1, 2, 3]
UPDATE t SET v = 1 WHERE k = 1 IF l != [1, 2]
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF l > [1, 2]
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF l < [1, 2]
-> [applied] boolean | l list<int>
-> false | [1, 2, 3]
UPDATE t SET v = 1 WHERE k = 1 IF l >= [1, 2, 3]
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF l > [0, 9, 9, 9]
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF l IN ([1], [1, 2, 3])
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF l IN ([1], [1, 2])
-> [applied] boolean | l list<int>
-> false | [1, 2, 3]
UPDATE t SET v = 1 WHERE k = 1 IF l = null
-> [applied] boolean | l list<int>
-> false | [1, 2, 3]
UPDATE t SET v = 1 WHERE k = 1 IF l = []
-> [applied] boolean | l list<int>
-> false | [1, 2, 3]
UPDATE t SET v = 1 WHERE k = 1 IF l = ?
-- with [1, 2, 3]
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF l IN ?
-- with [[1, 2, 3], [4]]
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF s = {'b', 'a'}
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF s = {'a'}
-> [applied] boolean | s set<text>
-> false | {'a', 'b'}
UPDATE t SET v = 1 WHERE k = 1 IF s > {'a'}
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF s < {'a', 'c'}
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF s IN ({'a'}, {'a', 'b'})
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF s = ?
-- with {'b', 'a'}
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF m = {'y': 2, 'x': 1}
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF m = {'x': 1}
-> [applied] boolean | m map<text, int>
-> false | {'x': 1, 'y': 2}
UPDATE t SET v = 1 WHERE k = 1 IF m > {'x': 1}
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF m < {'x': 1}
-> [applied] boolean | m map<text, int>
-> false | {'x': 1, 'y': 2}
UPDATE t SET v = 1 WHERE k = 1 IF m IN ({'x': 1})
-> [applied] boolean | m map<text, int>
-> false | {'x': 1, 'y': 2}
UPDATE t SET v = 1 WHERE k = 1 IF m != {'x': 1}
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF fl = [1, 2, 3]
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF fl = [1, 2]
-> [applied] boolean | fl list<int>
-> false | [1, 2, 3]
UPDATE t SET v = 1 WHERE k = 1 IF fl > [1, 2]
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF fs = {'b', 'a'}
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF fs = {'a'}
-> [applied] boolean | fs set<text>
-> false | {'a', 'b'}
UPDATE t SET v = 1 WHERE k = 1 IF fm = {'y': 2, 'x': 1}
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF fm = {'x': 1}
-> [applied] boolean | fm map<text, int>
-> false | {'x': 1, 'y': 2}
UPDATE t SET v = 1 WHERE k = 1 IF tu = (1, 'a')
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF tu = (1, 'b')
-> [applied] boolean | tu tuple<int, text>
-> false | (1, 'a')
UPDATE t SET v = 1 WHERE k = 1 IF tu > (1, null)
-> [applied] boolean
-> true
// Elements
UPDATE t SET v = 1 WHERE k = 1 IF l[0] = 1
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF l[0] = 2
-> [applied] boolean | l list<int>
-> false | [1, 2, 3]
UPDATE t SET v = 1 WHERE k = 1 IF l[2] > 2
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF l[3] = null
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF l[3] = 1
-> [applied] boolean | l list<int>
-> false | [1, 2, 3]
UPDATE t SET v = 1 WHERE k = 1 IF l[3] != 1
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF l[3] < 1
-> [applied] boolean | l list<int>
-> false | [1, 2, 3]
UPDATE t SET v = 1 WHERE k = 1 IF l[-1] = 3
-> INVALID Invalid negative list index -1
UPDATE t SET v = 1 WHERE k = 1 IF l[null] = 3
-> INVALID Invalid null value for list element access
UPDATE t SET v = 1 WHERE k = 1 IF l[0] IN (1, 7)
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF l[0] IN (6, 7)
-> [applied] boolean | l list<int>
-> false | [1, 2, 3]
UPDATE t SET v = 1 WHERE k = 1 IF l[?] = ?
-- with 1, 2
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF l[?] = ?
-- with null, 2
-> INVALID Invalid null value for list element access
UPDATE t SET v = 1 WHERE k = 1 IF m['x'] = 1
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF m['x'] = 2
-> [applied] boolean | m map<text, int>
-> false | {'x': 1, 'y': 2}
UPDATE t SET v = 1 WHERE k = 1 IF m['z'] = null
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF m['z'] = 1
-> [applied] boolean | m map<text, int>
-> false | {'x': 1, 'y': 2}
UPDATE t SET v = 1 WHERE k = 1 IF m['z'] != 1
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF m['x'] != null
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF m['x'] >= 1 AND m['y'] < 2
-> [applied] boolean | m map<text, int>
-> false | {'x': 1, 'y': 2}
UPDATE t SET v = 1 WHERE k = 1 IF m['x'] IN (1, 2)
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF m[null] = 1
-> INVALID Invalid null value for map element access
UPDATE t SET v = 1 WHERE k = 1 IF m[?] IN ?
-- with 'x', [1, 2]
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF fl[0] = 1
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF fl[0] = 2
-> [applied] boolean | fl list<int>
-> false | [1, 2, 3]
UPDATE t SET v = 1 WHERE k = 1 IF fm['x'] = 1
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF fm['x'] = 2
-> [applied] boolean | fm map<text, int>
-> false | {'x': 1, 'y': 2}
UPDATE t SET v = 1 WHERE k = 1 IF s['a'] = 'a'
-> INVALID Invalid element access syntax for set column s
// CONTAINS
UPDATE t SET v = 1 WHERE k = 1 IF l CONTAINS 1
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF l CONTAINS 7
-> [applied] boolean | l list<int>
-> false | [1, 2, 3]
UPDATE t SET v = 1 WHERE k = 1 IF l CONTAINS KEY 1
-> INVALID Cannot use CONTAINS KEY on non-map column l
UPDATE t SET v = 1 WHERE k = 1 IF s CONTAINS 'a'
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF s CONTAINS 'z'
-> [applied] boolean | s set<text>
-> false | {'a', 'b'}
UPDATE t SET v = 1 WHERE k = 1 IF s CONTAINS KEY 'a'
-> INVALID Cannot use CONTAINS KEY on non-map column s
UPDATE t SET v = 1 WHERE k = 1 IF m CONTAINS 1
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF m CONTAINS 7
-> [applied] boolean | m map<text, int>
-> false | {'x': 1, 'y': 2}
UPDATE t SET v = 1 WHERE k = 1 IF m CONTAINS KEY 'x'
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF m CONTAINS KEY 'z'
-> [applied] boolean | m map<text, int>
-> false | {'x': 1, 'y': 2}
UPDATE t SET v = 1 WHERE k = 1 IF fl CONTAINS 1
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF fs CONTAINS 'z'
-> [applied] boolean | fs set<text>
-> false | {'a', 'b'}
UPDATE t SET v = 1 WHERE k = 1 IF fm CONTAINS KEY 'x' AND fm CONTAINS 2
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF l CONTAINS null
-> INVALID Invalid comparison with null for operator "CONTAINS"
UPDATE t SET v = 1 WHERE k = 1 IF m CONTAINS KEY null
-> INVALID Invalid comparison with null for operator "CONTAINS KEY"
UPDATE t SET v = 1 WHERE k = 1 IF l CONTAINS ?
-- with 1
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF m CONTAINS KEY ?
-- with 'z'
-> [applied] boolean | m map<text, int>
-> false | {'x': 1, 'y': 2}
UPDATE t SET v = 1 WHERE k = 1 IF l CONTAINS ?
-- with null
-> INVALID Invalid comparison with null for operator "CONTAINS"
UPDATE t SET v = 1 WHERE k = 1 IF v CONTAINS 1
-> INVALID Cannot use CONTAINS on non-collection column v
// User types
UPDATE t SET v = 1 WHERE k = 1 IF a = {street: 'Elm', zip: 9}
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF a = {street: 'Elm'}
-> [applied] boolean | a address
-> false | {street: 'Elm', zip: 9}
UPDATE t SET v = 1 WHERE k = 1 IF a != {street: 'Elm'}
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF a IN ({street: 'Elm'}, {street: 'Elm', zip: 9})
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF a = null
-> [applied] boolean | a address
-> false | {street: 'Elm', zip: 9}
UPDATE t SET v = 1 WHERE k = 1 IF a.zip = 9
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF a.zip = 8
-> [applied] boolean | a address
-> false | {street: 'Elm', zip: 9}
UPDATE t SET v = 1 WHERE k = 1 IF a.zip > 8 AND a.street = 'Elm'
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF a.zip IN (8, 9)
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF a.zip IN ?
-- with [1, 9]
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF a.zip = ?
-- with 9
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF a.zip = null
-> [applied] boolean | a address
-> false | {street: 'Elm', zip: 9}
UPDATE t SET v = 1 WHERE k = 1 IF a.nope = 1
-> INVALID Unknown field nope for column a
UPDATE t SET v = 1 WHERE k = 1 IF fa = {street: 'Elm', zip: 9}
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF fa = {street: 'Elm'}
-> [applied] boolean | fa address
-> false | {street: 'Elm', zip: 9}
UPDATE t SET v = 1 WHERE k = 1 IF fa.zip = 9
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF fa.zip = 8
-> [applied] boolean | fa address
-> false | {street: 'Elm', zip: 9}
// The statement is invalid. Cassandra reports an error of the server.
UPDATE t SET v = 1 WHERE k = 1 IF v.zip = 8
-> SERVER_ERROR java.lang.ClassCastException: class org.apache.cassandra.db.marshal.Int32Type cannot be cast to class org.apache.cassandra.db.marshal.UserType (org.apache.cassandra.db.marshal.Int32Type and org.apache.cassandra.db.marshal.UserType are in unnamed module of loader 'app')
=> INVALID Invalid field access syntax for non-UDT column v
// Missing and empty collections
INSERT INTO t (k, v, fl, fs) VALUES (2, 0, [], {})
UPDATE t SET v = 1 WHERE k = 2 IF l = null
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 2 IF l = []
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 2 IF l != []
-> [applied] boolean | l list<int>
-> false | null
UPDATE t SET v = 1 WHERE k = 2 IF l = [1]
-> [applied] boolean | l list<int>
-> false | null
UPDATE t SET v = 1 WHERE k = 2 IF l != [1]
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 2 IF l < [1]
-> [applied] boolean | l list<int>
-> false | null
UPDATE t SET v = 1 WHERE k = 2 IF l >= []
-> INVALID Invalid comparison with an empty list for operator ">="
UPDATE t SET v = 1 WHERE k = 2 IF l > null
-> INVALID Invalid comparison with null for operator ">"
UPDATE t SET v = 1 WHERE k = 2 IF l[0] = null
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 2 IF l CONTAINS 1
-> [applied] boolean | l list<int>
-> false | null
UPDATE t SET v = 1 WHERE k = 2 IF s = {}
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 2 IF m = {}
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 2 IF m['x'] = null
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 2 IF m CONTAINS KEY 'x'
-> [applied] boolean | m map<text, int>
-> false | null
UPDATE t SET v = 1 WHERE k = 2 IF fl = []
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 2 IF fl = null
-> [applied] boolean | fl list<int>
-> false | []
UPDATE t SET v = 1 WHERE k = 2 IF fs = {}
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 2 IF fm = {}
-> [applied] boolean | fm map<text, int>
-> false | null
UPDATE t SET v = 1 WHERE k = 2 IF fm = null
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 2 IF a.zip = null
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 2 IF a.zip = 1
-> [applied] boolean | a address
-> false | null
UPDATE t SET v = 1 WHERE k = 2 IF fa.zip = null
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 3 IF l = null
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 4 IF m['x'] = 1
-> [applied] boolean
-> false
UPDATE t SET v = 1 WHERE k = 1 IF l < []
-> INVALID Invalid comparison with an empty list for operator "<"
UPDATE t SET v = 1 WHERE k = 1 IF s >= {}
-> INVALID Invalid comparison with an empty set for operator ">="
UPDATE t SET v = 1 WHERE k = 2 IF m > {}
-> INVALID Invalid comparison with an empty map for operator ">"
UPDATE t SET v = 1 WHERE k = 1 IF fl > []
-> [applied] boolean
-> true
UPDATE t SET v = 1 WHERE k = 1 IF fl[-1] = 1
-> INVALID Invalid negative list index -1
UPDATE t SET v = 1 WHERE k = 2 IF l[-1] = 1
-> INVALID Invalid negative list index -1
// Changes of collections
UPDATE t SET l = l + [4] WHERE k = 1 IF l CONTAINS 3
-> [applied] boolean
-> true
UPDATE t SET s = s - {'a'}, m['z'] = 3 WHERE k = 1 IF s CONTAINS 'a'
-> [applied] boolean
-> true
UPDATE t SET a.zip = 10 WHERE k = 1 IF a.zip = 9
-> [applied] boolean
-> true
DELETE m['x'] FROM t WHERE k = 1 IF m['x'] = 1
-> [applied] boolean
-> true
SELECT l, s, m, a FROM t WHERE k = 1
-> l list<int> | s set<text> | m map<text, int> | a address
-> [1, 2, 3, 4] | {'b'} | {'y': 2, 'z': 3} | {street: 'Elm', zip: 10}
// Markers
UPDATE t SET v = ? WHERE k = ? IF l[?] = ? AND m[?] = ? AND m CONTAINS KEY ? AND l CONTAINS ? AND a.zip = ? AND s = ?
-- prepare
-> markers v int | k int | idx(l) int | value(l) int | key(m) text | value(m) int | key(m) text | value(l) int | a.zip int | s set<text>; key 1
-> result none
UPDATE t SET v = ? WHERE k = ? IF l[?] IN ? AND m[?] IN (?, ?) AND a.zip IN ? AND s IN ?
-- prepare
-> markers v int | k int | idx(l) int | in(value(l)) list<int> | key(m) text | value(m) int | value(m) int | in(a.zip) list<int> | in(s) list<set<text>>; key 1
-> result none

// IN ignores values that are unset. Only a whole column can be tested with CONTAINS.
CREATE TABLE last (k int PRIMARY KEY, v int, l list<frozen<list<int>>>)
UPDATE last SET v = 1 WHERE k = 1 IF v IN (?, ?)
-- with unset, 2
-> [applied] boolean
-> false
UPDATE last SET v = 1 WHERE k = 1 IF v IN (?, ?)
-- with unset, null
-> [applied] boolean
-> true
UPDATE last SET v = 1 WHERE k = 1 IF l[0] CONTAINS 1
-> SYNTAX_ERROR
