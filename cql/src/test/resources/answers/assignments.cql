// Sets and maps.
CREATE TYPE point (x int, y int)
CREATE TABLE t (k int PRIMARY KEY, i int, s set<int>, m map<text, int>, l list<int>, fs frozen<set<int>>, fm frozen<map<text, int>>, p point, fp frozen<point>, tu tuple<int, text>)
UPDATE t SET s += {1, 2, 3}, m += {'a': 1, 'b': 2, 'c': 3} WHERE k = 1
UPDATE t SET s -= {2}, m -= {'b'} WHERE k = 1
UPDATE t SET s = s + {}, m = m + {}, l = l + [] WHERE k = 1
UPDATE t SET s = s - {}, m = m - {} WHERE k = 1
UPDATE t SET s = s + null, m = m - null WHERE k = 1
SELECT s, m, l FROM t
-> s set<int> | m map<text, int> | l list<int>
-> {1, 3} | {'a': 1, 'c': 3} | null
UPDATE t SET s = s + ?, m = m + ?, s = s - ?, m = m - ?, m[?] = ?, p.x = ? WHERE k = ?
-- prepare
-> markers s set<int> | m map<text, int> | s set<int> | m set<text> | key(m) text | value(m) int | p.x int | k int; key 7
-> result none
UPDATE t SET s = s + ?, m = m + ?, s = s - ?, m = m - ?, m[?] = ?, p.x = ? WHERE k = ?
-- with unset, unset, unset, unset, 'a', unset, unset, 1
UPDATE t SET s = s + ?, m = m + ?, s = s - ?, m = m - ?, m[?] = ?, p.x = ? WHERE k = ?
-- with null, null, null, null, 'a', null, null, 1
UPDATE t SET s = s + ?, m = m + ?, s = s - ?, m = m - ?, m[?] = ?, p.x = ? WHERE k = ?
-- with {7}, {'d': 4}, {1}, {'c'}, 'e', 5, 6, 1
SELECT s, m, p FROM t
-> s set<int> | m map<text, int> | p point
-> {3, 7} | {'d': 4, 'e': 5} | {x: 6, y: null}
UPDATE t SET m[?] = 1 WHERE k = 1
-- with null
-> INVALID Invalid null map key
UPDATE t SET m[?] = 1 WHERE k = 1
-- with unset
-> INVALID Invalid unset map key
UPDATE t SET m[?] = 1 WHERE k = 1
-- with empty
UPDATE t SET m[null] = 1 WHERE k = 1
-> INVALID Invalid null map key
DELETE m[?] FROM t WHERE k = 1
-- prepare
-> markers key(m) text
-> result none
DELETE m[?] FROM t WHERE k = 1
-- with null
-> INVALID Invalid null map key
DELETE m[?] FROM t WHERE k = 1
-- with unset
-> INVALID Invalid unset map key
DELETE m[?] FROM t WHERE k = 1
-- with 'd'
DELETE s[?] FROM t WHERE k = 1
-- prepare
-> markers value(s) int
-> result none
DELETE s[?] FROM t WHERE k = 1
-- with null
-> INVALID Invalid null set element
DELETE s[?] FROM t WHERE k = 1
-- with 3
SELECT s, m FROM t
-> s set<int> | m map<text, int>
-> {7} | {'': 1, 'e': 5}
UPDATE t SET m = m - {'a': 1} WHERE k = 1
-> INVALID Value for a map substraction has to be a set, but was: '{'a': 1}'
UPDATE t SET m = m - {1} WHERE k = 1
-> INVALID Value for a map substraction has to be a set, but was: '{1}'
UPDATE t SET m = m + {'a'} WHERE k = 1
-> INVALID Value for a map addition has to be a map, but was: '{'a'}'
UPDATE t SET m = m + {1: 1} WHERE k = 1
-> INVALID Value for a map addition has to be a map, but was: '{1: 1}'
UPDATE t SET m = m + ['a'] WHERE k = 1
-> INVALID Value for a map addition has to be a map, but was: '['a']'
UPDATE t SET s = s + [1] WHERE k = 1
-> INVALID Unexpected receiver type 'set<int>'; only list and vector are expected
UPDATE t SET s = s + 1 WHERE k = 1
-> INVALID Invalid INTEGER constant (1) for "s" of type set<int>
UPDATE t SET s = s - {'a'} WHERE k = 1
-> INVALID Invalid set literal for s: value 'a' is not of type int
UPDATE t SET s = {1} + s WHERE k = 1
-> INVALID Invalid operation (s = {1} - s) for non list column s
UPDATE t SET m = {'a': 1} + m WHERE k = 1
-> INVALID Invalid operation (m = {'a': 1} - m) for non list column m
UPDATE t SET s[1] = 1 WHERE k = 1
-> INVALID Invalid operation (s[1] = 1) for set column s
UPDATE t SET i[1] = 1 WHERE k = 1
-> INVALID Invalid operation (i[1] = 1) for non collection column i
UPDATE t SET fs = fs + {1} WHERE k = 1
-> INVALID Invalid operation (fs = fs + {1}) for frozen collection column fs
UPDATE t SET fs -= {1} WHERE k = 1
-> INVALID Invalid operation (fs = fs - {1}) for frozen collection column fs
UPDATE t SET fm['a'] = 1 WHERE k = 1
-> INVALID Invalid operation (fm['a'] = 1) for frozen collection column fm
UPDATE t SET tu = tu + (1, 'a') WHERE k = 1
-> INVALID Invalid operation (tu = tu + (1, 'a')) for tuple column tu
UPDATE t SET tu = tu - (1, 'a') WHERE k = 1
-> INVALID Invalid operation (tu = tu - (1, 'a')) for non counter column tu
UPDATE t SET tu[0] = 1 WHERE k = 1
-> INVALID Invalid operation (tu[0] = 1) for non collection column tu
UPDATE t SET p = p + {x: 1} WHERE k = 1
-> INVALID Invalid operation (p = p + {x: 1}) for tuple column p
UPDATE t SET k = 1 WHERE k = 1
-> INVALID PRIMARY KEY part k found in SET part
UPDATE t SET nothing = 1 WHERE k = 1
-> INVALID Undefined column name nothing in table answers.t
UPDATE t SET i = 1, i = 2 WHERE k = 1
-> SYNTAX_ERROR
DELETE i[1] FROM t WHERE k = 1
-> INVALID Invalid deletion operation for non collection column i
DELETE fm['a'] FROM t WHERE k = 1
-> INVALID Invalid deletion operation for frozen collection column fm
DELETE fs[1] FROM t WHERE k = 1
-> INVALID Invalid deletion operation for frozen collection column fs
DELETE m[1] FROM t WHERE k = 1
-> INVALID Invalid INTEGER constant (1) for "key(m)" of type text
DELETE k FROM t WHERE k = 1
-> INVALID Invalid identifier k for deletion (should not be a PRIMARY KEY part)
DELETE i, i FROM t WHERE k = 1

// Two changes of one element have the same timestamp.
UPDATE t SET s = s + {8}, s = s - {8}, m['x'] = 2, m['x'] = 1 WHERE k = 2
UPDATE t SET s = s - {9}, s = s + {9, 10}, m = m - {'y'}, m['y'] = 1, m['z'] = 1, m = m + {'z': 2} WHERE k = 2
SELECT s, m FROM t WHERE k = 2
-> s set<int> | m map<text, int>
-> {10} | {'x': 2, 'z': 2}

// Fields of user types.
UPDATE t SET p.x = 1, p.y = 2 WHERE k = 3
UPDATE t SET p.x = null WHERE k = 3
SELECT p, p.x, p.y FROM t WHERE k = 3
-> p point | p.x int | p.y int
-> {x: null, y: 2} | null | 2
DELETE p.y FROM t WHERE k = 3
SELECT p FROM t WHERE k = 3
-> p point
UPDATE t SET p.x = 1, p.x = 2 WHERE k = 3
-> SYNTAX_ERROR
UPDATE t SET p.x = 1, p = {y: 2} WHERE k = 3
-> SYNTAX_ERROR
UPDATE t SET p.z = 1 WHERE k = 3
-> INVALID UDT column p does not have a field named z
UPDATE t SET p.x = 'a' WHERE k = 3
-> INVALID Invalid STRING constant (a) for "p.x" of type int
UPDATE t SET fp.x = 1 WHERE k = 3
-> INVALID Invalid operation (fp.x = 1) for frozen UDT column fp
UPDATE t SET i.x = 1 WHERE k = 3
-> INVALID Invalid operation (i.x = 1) for non-UDT column i
DELETE p.z FROM t WHERE k = 3
-> INVALID UDT column p does not have a field named z
DELETE fp.x FROM t WHERE k = 3
-> INVALID Frozen UDT column fp does not support field deletions
DELETE i.x FROM t WHERE k = 3
-> INVALID Invalid field deletion operation for non-UDT column i
INSERT INTO t (k, p, fp) VALUES (3, {x: null}, {x: null})
SELECT p, fp FROM t WHERE k = 3
-> p point | fp point
-> null | {x: null, y: null}

// Literals of a wrong form.
INSERT INTO t (k, l) VALUES (4, ['a'])
-> INVALID Invalid list literal for l: value 'a' is not of type int
INSERT INTO t (k, l) VALUES (4, [1, null])
-> INVALID null is not supported inside collections
INSERT INTO t (k, l) VALUES (4, [[1]])
-> INVALID Unexpected receiver type 'int'; only list and vector are expected
INSERT INTO t (k, l) VALUES (4, [{1}])
-> INVALID Invalid list literal for l: value {1} is not of type int
INSERT INTO t (k, l) VALUES (4, {1})
-> INVALID Invalid set literal for l of type list<int>
INSERT INTO t (k, l) VALUES (4, {})
-> INVALID Invalid set literal for l of type list<int>
INSERT INTO t (k, l) VALUES (4, 1)
-> INVALID Invalid INTEGER constant (1) for "l" of type list<int>
INSERT INTO t (k, l) VALUES (4, (1, 2))
-> INVALID Invalid tuple type literal for l of type list<int>
INSERT INTO t (k, l) VALUES (4, [5000000000])
-> INVALID Unable to make int from '5000000000'
INSERT INTO t (k, l) VALUES (4, [now()])
-> INVALID Invalid list literal for l: value now() is not of type int
INSERT INTO t (k, s) VALUES (4, {'a'})
-> INVALID Invalid set literal for s: value 'a' is not of type int
INSERT INTO t (k, s) VALUES (4, {null})
-> INVALID null is not supported inside collections
INSERT INTO t (k, s) VALUES (4, [1])
-> INVALID Unexpected receiver type 'set<int>'; only list and vector are expected
INSERT INTO t (k, s) VALUES (4, {1: 1})
-> INVALID Invalid map literal for s of type set<int>
INSERT INTO t (k, fs) VALUES (4, {1.5})
-> INVALID Invalid set literal for fs: value 1.5 is not of type int
INSERT INTO t (k, m) VALUES (4, {1: 1})
-> INVALID Invalid map literal for m: key 1 is not of type text
INSERT INTO t (k, m) VALUES (4, {'a': 'a'})
-> INVALID Invalid map literal for m: value 'a' is not of type int
INSERT INTO t (k, m) VALUES (4, {'a': null})
-> INVALID null is not supported inside collections
INSERT INTO t (k, m) VALUES (4, {null: 1})
-> INVALID null is not supported inside collections
INSERT INTO t (k, m) VALUES (4, {'a'})
-> INVALID Invalid set literal for m of type map<text, int>
INSERT INTO t (k, m) VALUES (4, {a: 1})
-> INVALID Invalid user type literal for m of type map<text, int>
INSERT INTO t (k, i) VALUES (4, [1])
-> INVALID Unexpected receiver type 'int'; only list and vector are expected
INSERT INTO t (k, i) VALUES (4, {1})
-> INVALID Invalid set literal for i of type int
INSERT INTO t (k, i) VALUES (4, (1, 2))
-> INVALID Invalid tuple type literal for i of type int
INSERT INTO t (k, p) VALUES (4, {z: 1})
-> INVALID Unknown field 'z' in value of user defined type point
INSERT INTO t (k, p) VALUES (4, {x: 'a'})
-> INVALID Invalid user type literal for p: field x is not of type int
INSERT INTO t (k, p) VALUES (4, {'x': 1})
-> INVALID Invalid map literal for p of type point
INSERT INTO t (k, p) VALUES (4, {})
-> INVALID Invalid set literal for p of type point
INSERT INTO t (k, fp) VALUES (4, 1)
-> INVALID Invalid INTEGER constant (1) for "fp" of type frozen<point>
INSERT INTO t (k, tu) VALUES (4, (1, 2))
-> INVALID Invalid tuple literal for tu: component 1 is not of type text
INSERT INTO t (k, tu) VALUES (4, (1, 'a', 3))
-> INVALID Invalid tuple literal for tu: too many elements. Type frozen<tuple<int, text>> expects 2 but got 3
INSERT INTO t (k, tu) VALUES (4, ())
-> SYNTAX_ERROR
INSERT INTO t (k, tu) VALUES (4, [1])
-> INVALID Unexpected receiver type 'frozen<tuple<int, text>>'; only list and vector are expected

// Literals that are accepted.
INSERT INTO t (k, i, s, m, l, fs, fm, fp, tu) VALUES (4, (1), {2, 1, 2}, {}, [], {}, {'b': 1, 'a': 2}, {y: 1, x: 2, y: 3}, (1))
SELECT i, s, m, l, fs, fm, fp, tu FROM t WHERE k = 4
-> i int | s set<int> | m map<text, int> | l list<int> | fs set<int> | fm map<text, int> | fp point | tu tuple<int, text>
-> 1 | {1, 2} | null | null | {} | {'a': 2, 'b': 1} | {x: 2, y: 3} | (1, null)
INSERT INTO t (k, tu, l, s) VALUES (4, (null, null), [1 + 1, (int) 3, (4)], {blob_as_int(0x00000001)})
SELECT tu, l, s FROM t WHERE k = 4
-> tu tuple<int, text> | l list<int> | s set<int>
-> (null, null) | [2, 3, 4] | {1}

// Markers in tuples and user types.
INSERT INTO t (k, tu) VALUES (5, (?, ?))
-- prepare
-> markers tu[0] int | tu[1] text
-> result none
INSERT INTO t (k, tu) VALUES (5, (?, ?))
-- with 1, 'a'
INSERT INTO t (k, tu) VALUES (5, (?, ?))
-- with null, 'b'
INSERT INTO t (k, tu) VALUES (5, (?, ?))
-- with 1, unset
-> INVALID Invalid unset value for tuple field number 1
INSERT INTO t (k, fp) VALUES (5, {x: ?, y: ?})
-- prepare
-> markers fp.x int | fp.y int
-> result none
INSERT INTO t (k, fp) VALUES (5, {x: ?, y: ?})
-- with 1, null
INSERT INTO t (k, fp) VALUES (5, {x: ?, y: ?})
-- with 1, unset
-> INVALID Invalid unset value for field 'y' of user defined type point
SELECT tu, fp FROM t WHERE k = 5
-> tu tuple<int, text> | fp point
-> (null, 'b') | {x: 1, y: null}
INSERT INTO t (k, i, s, m, l, fs, p, fp, tu) VALUES (5, ?, ?, ?, ?, ?, ?, ?, ?)
-- with 1, {1}, {'a': 1}, [1], {1}, (1, 2), (3), (4)
INSERT INTO t (k, i, s, m, l, fs, p, fp, tu) VALUES (5, ?, ?, ?, ?, ?, ?, ?, ?)
-- with unset, unset, unset, unset, unset, unset, unset, unset
SELECT * FROM t WHERE k = 5
-> k int | fm map<text, int> | fp point | fs set<int> | i int | l list<int> | m map<text, int> | p point | s set<int> | tu tuple<int, text>
-> 5 | null | {x: 3, y: null} | {1} | 1 | [1] | {'a': 1} | {x: 1, y: 2} | {1} | (4, null)

// Cassandra 5.0 refuses markers in collections.
INSERT INTO t (k, l, s, m) VALUES (6, [?], {?}, {?: ?})
-- prepare
-> INVALID Invalid list literal for l: bind variables are not supported inside collection literals
=> markers value(l) int | value(s) int | key(m) text | value(m) int
=> result none

// Bound values that are malformed.
// Cassandra fails with a Java exception.
UPDATE t SET l = ? WHERE k = 7
-- with [null]
-> SERVER_ERROR java.lang.NullPointerException: Cannot invoke "java.nio.ByteBuffer.remaining()" because "value" is null
=> INVALID Null value read when not allowed
UPDATE t SET l = ? WHERE k = 7
-- with 0x00
-> INVALID Not enough bytes to read a list
UPDATE t SET l = ? WHERE k = 7
-- with 0x00000001
-> INVALID Not enough bytes to read a list
UPDATE t SET l = ? WHERE k = 7
-- with 0x000000010000000400
-> INVALID Not enough bytes to read a list
UPDATE t SET l = ? WHERE k = 7
-- with 0x0000000000
-> INVALID Unexpected extraneous bytes after list value
UPDATE t SET l = ? WHERE k = 7
-- with 0x000000010000000101
-> INVALID Expected 4 or 0 byte int (1)
UPDATE t SET l = ? WHERE k = 7
-- with empty
-> INVALID Not enough bytes to read a list
UPDATE t SET s = ? WHERE k = 7
-- with {null}
-> INVALID Null value read when not allowed
UPDATE t SET s = ? WHERE k = 7
-- with 0x00000001
-> INVALID Not enough bytes to read a set
UPDATE t SET s = ? WHERE k = 7
-- with 0x0000000000
-> INVALID Unexpected extraneous bytes after set value
UPDATE t SET s = ? WHERE k = 7
-- with empty
-> INVALID Not enough bytes to read a set
UPDATE t SET m = ? WHERE k = 7
-- with {'a': null}
-> INVALID Null value read when not allowed
UPDATE t SET m = ? WHERE k = 7
-- with 0x00000001
-> INVALID Not enough bytes to read a map
UPDATE t SET m = ? WHERE k = 7
-- with 0x0000000000
-> INVALID Unexpected extraneous bytes after map value
UPDATE t SET m = ? WHERE k = 7
-- with empty
-> INVALID Not enough bytes to read a map
UPDATE t SET fs = ? WHERE k = 7
-- with empty
-> INVALID Not enough bytes to read a set
UPDATE t SET tu = ? WHERE k = 7
-- with 0x00
-> INVALID Not enough bytes to read size of 0th component
UPDATE t SET tu = ? WHERE k = 7
-- with 0x0000000400
-> INVALID Not enough bytes to read 0th component
UPDATE t SET tu = ? WHERE k = 7
-- with 0x000000010f
-> INVALID Expected 4 or 0 byte int (1)
UPDATE t SET tu = ? WHERE k = 7
-- with 0xffffffffffffffffffffffff
-> INVALID Invalid remaining data after end of tuple value
UPDATE t SET tu = ? WHERE k = 7
-- with empty
// Cassandra fails with a Java exception.
UPDATE t SET fp = ? WHERE k = 7
-- with 0x00
-> SERVER_ERROR org.apache.cassandra.serializers.MarshalException: Not enough bytes to read size of 0th field x
=> INVALID Not enough bytes to read size of 0th component
UPDATE t SET fp = ? WHERE k = 7
-- with 0xffffffffffffffffffffffff
-> SERVER_ERROR org.apache.cassandra.serializers.MarshalException: Invalid remaining data after end of UDT value
=> INVALID Invalid remaining data after end of UDT value
UPDATE t SET fp = ? WHERE k = 7
-- with empty
SELECT l, s, m, fs FROM t WHERE k = 7
-> l list<int> | s set<int> | m map<text, int> | fs set<int>
-> null | null | null | null
