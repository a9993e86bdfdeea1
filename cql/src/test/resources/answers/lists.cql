// Elements of lists by index.
CREATE TABLE t (k int, c int, l list<int>, s list<text> static, f frozen<list<int>>, n list<frozen<set<int>>>, PRIMARY KEY (k, c))
INSERT INTO t (k, c, l, s) VALUES (1, 1, [10, 20, 30], ['a', 'b'])
UPDATE t SET l[1] = 21 WHERE k = 1 AND c = 1
SELECT l FROM t
-> l list<int>
-> [10, 21, 30]
UPDATE t SET l[0] = 11, l[2] = 31 WHERE k = 1 AND c = 1
SELECT l FROM t
-> l list<int>
-> [11, 21, 31]
UPDATE t SET l[?] = ? WHERE k = ? AND c = ?
-- prepare
-> markers idx(l) int | value(l) int | k int | c int; key 2
-> result none
UPDATE t SET l[?] = ? WHERE k = ? AND c = ?
-- with 0, 12, 1, 1
UPDATE t SET l[?] = ? WHERE k = ? AND c = ?
-- with 1, unset, 1, 1
UPDATE t SET l[?] = ? WHERE k = ? AND c = ?
-- with null, 1, 1, 1
-> INVALID Invalid null value for list index
UPDATE t SET l[?] = ? WHERE k = ? AND c = ?
-- with unset, 1, 1, 1
-> INVALID Invalid unset value for list index
UPDATE t SET l[?] = ? WHERE k = ? AND c = ?
-- with 9, unset, 1, 1
-> INVALID List index 9 out of bound, list has size 3
SELECT l FROM t
-> l list<int>
-> [12, 21, 31]
UPDATE t SET l[3] = 1 WHERE k = 1 AND c = 1
-> INVALID List index 3 out of bound, list has size 3
UPDATE t SET l[-1] = 1 WHERE k = 1 AND c = 1
-> INVALID List index -1 out of bound, list has size 3
UPDATE t SET l[0] = 1 WHERE k = 1 AND c = 2
-> INVALID Attempted to set an element on a list which is null
UPDATE t SET l[0] = 1 WHERE k = 2 AND c = 1
-> INVALID Attempted to set an element on a list which is null
UPDATE t SET l['a'] = 1 WHERE k = 1 AND c = 1
-> INVALID Invalid STRING constant (a) for "idx(l)" of type int
UPDATE t SET l[0] = 'a' WHERE k = 1 AND c = 1
-> INVALID Invalid STRING constant (a) for "value(l)" of type int
UPDATE t SET l[null] = 1 WHERE k = 1 AND c = 1
-> INVALID Invalid null value for list index
UPDATE t SET f[0] = 1 WHERE k = 1 AND c = 1
-> INVALID Invalid operation (f[0] = 1) for frozen collection column f
UPDATE t SET l[1 + 1] = 3 * 11 WHERE k = 1 AND c = 1
UPDATE t SET l[0] = null WHERE k = 1 AND c = 1
SELECT l FROM t
-> l list<int>
-> [21, 33]
UPDATE t SET s[1] = 'B' WHERE k = 1
UPDATE t SET s[0] = 'A', l[0] = 22 WHERE k = 1 AND c = 1
SELECT s, l FROM t
-> s list<text> | l list<int>
-> ['A', 'B'] | [22, 33]

// Deletion by index.
UPDATE t SET l = [1, 2, 3, 4, 5, 6] WHERE k = 1 AND c = 1
DELETE l[1] FROM t WHERE k = 1 AND c = 1
SELECT l FROM t
-> l list<int>
-> [1, 3, 4, 5, 6]
DELETE l[?] FROM t WHERE k = 1 AND c = 1
-- prepare
-> markers idx(l) int
-> result none
DELETE l[?] FROM t WHERE k = 1 AND c = 1
-- with 0
DELETE l[?] FROM t WHERE k = 1 AND c = 1
-- with unset
DELETE l[?] FROM t WHERE k = 1 AND c = 1
-- with null
-> INVALID Invalid null value for list index
DELETE l[?] FROM t WHERE k = 1 AND c = 1
-- with 4
-> INVALID List index 4 out of bound, list has size 4
DELETE l[?] FROM t WHERE k = 1 AND c = 1
-- with -1
-> INVALID List index -1 out of bound, list has size 4
SELECT l FROM t
-> l list<int>
-> [3, 4, 5, 6]
DELETE l[0], l[1] FROM t WHERE k = 1 AND c = 1
SELECT l FROM t
-> l list<int>
-> [4, 6]
DELETE l[0] FROM t WHERE k = 1 AND c = 2
-> INVALID Attempted to delete an element from a list which is null
DELETE l['a'] FROM t WHERE k = 1 AND c = 1
-> INVALID Invalid STRING constant (a) for "idx(l)" of type int
DELETE f[0] FROM t WHERE k = 1 AND c = 1
-> INVALID Invalid deletion operation for frozen collection column f
DELETE l[0] FROM t WHERE k = 1
-> INVALID Range deletions are not supported for specific columns
DELETE s[0] FROM t WHERE k = 1
SELECT s, l FROM t
-> s list<text> | l list<int>
-> ['B'] | [4, 6]

// Removal by value.
UPDATE t SET l = [1, 2, 1, 3, 2, 4], n = [{1, 2}, {3}] WHERE k = 1 AND c = 1
UPDATE t SET l = l - [1, 9], n = n - [{2, 1}] WHERE k = 1 AND c = 1
SELECT l, n FROM t
-> l list<int> | n list<set<int>>
-> [2, 3, 2, 4] | [{3}]
UPDATE t SET l -= [2] WHERE k = 1 AND c = 1
UPDATE t SET l = l - ? WHERE k = 1 AND c = 1
-- prepare
-> markers l list<int>
-> result none
UPDATE t SET l = l - ? WHERE k = 1 AND c = 1
-- with null
UPDATE t SET l = l - ? WHERE k = 1 AND c = 1
-- with unset
UPDATE t SET l = l - ? WHERE k = 1 AND c = 1
-- with []
UPDATE t SET l = l - ? WHERE k = 1 AND c = 1
-- with [4]
UPDATE t SET l = l - [] WHERE k = 1 AND c = 1
UPDATE t SET l = l - null WHERE k = 1 AND c = 1
UPDATE t SET l = l - [1] WHERE k = 5 AND c = 5
UPDATE t SET l = l - {3} WHERE k = 1 AND c = 1
-> INVALID Invalid set literal for l of type list<int>
UPDATE t SET l = l - 3 WHERE k = 1 AND c = 1
-> INVALID Invalid INTEGER constant (3) for "l" of type list<int>
UPDATE t SET l = l - [null] WHERE k = 1 AND c = 1
-> INVALID null is not supported inside collections
UPDATE t SET f = f - [1] WHERE k = 1 AND c = 1
-> INVALID Invalid operation (f = f - [1]) for frozen collection column f
UPDATE t SET s = s - ['B'] WHERE k = 1
SELECT k, c, s, l FROM t
-> k int | c int | s list<text> | l list<int>
-> 1 | 1 | null | [3]

// Additions at both ends.
UPDATE t SET l = [1, 2] + l WHERE k = 1 AND c = 1
UPDATE t SET l = ? + l WHERE k = 1 AND c = 1
-- prepare
-> markers l list<int>
-> result none
UPDATE t SET l = ? + l WHERE k = 1 AND c = 1
-- with [0]
UPDATE t SET l = ? + l WHERE k = 1 AND c = 1
-- with null
UPDATE t SET l = ? + l WHERE k = 1 AND c = 1
-- with unset
UPDATE t SET l += [4, 5] WHERE k = 1 AND c = 1
UPDATE t SET l = l + ? WHERE k = 1 AND c = 1
-- with null
UPDATE t SET l = l + ? WHERE k = 1 AND c = 1
-- with []
// Cassandra fails with a Java exception.
UPDATE t SET l = l + ? WHERE k = 1 AND c = 1
-- with [6, null]
-> SERVER_ERROR java.lang.NullPointerException: Cannot invoke "java.nio.ByteBuffer.remaining()" because "value" is null
=> INVALID Null value read when not allowed
UPDATE t SET l[0] = -1, l[5] = 50 WHERE k = 1 AND c = 1
SELECT l FROM t
-> l list<int>
-> [-1, 1, 2, 3, 4, 50]
UPDATE t SET f = [1] + f WHERE k = 1 AND c = 1
-> INVALID Invalid operation (f = [1] - f) for frozen list column f
UPDATE t SET f = f + [1] WHERE k = 1 AND c = 1
-> INVALID Invalid operation (f = f + [1]) for frozen collection column f
UPDATE t SET l = [1] + f WHERE k = 1 AND c = 1
-> SYNTAX_ERROR
UPDATE t SET l = f + [1] WHERE k = 1 AND c = 1
-> SYNTAX_ERROR
UPDATE t SET l = [1] - l WHERE k = 1 AND c = 1
-> SYNTAX_ERROR

// Several operations on one list in a statement.
UPDATE t SET l = [1, 2] WHERE k = 1 AND c = 1
UPDATE t SET l = l + [3], l = l + [4], l = [0] + l WHERE k = 1 AND c = 1
SELECT l FROM t
-> l list<int>
-> [0, 1, 2, 3, 4]
UPDATE t SET l = l + [5], l = l - [5, 0] WHERE k = 1 AND c = 1
SELECT l FROM t
-> l list<int>
-> [1, 2, 3, 4]
UPDATE t SET l = l - [1], l = l + [1] WHERE k = 1 AND c = 1
SELECT l FROM t
-> l list<int>
-> [2, 3, 4, 1]
UPDATE t SET l[0] = 8, l[0] = 7 WHERE k = 1 AND c = 1
SELECT l FROM t
-> l list<int>
-> [8, 3, 4, 1]
UPDATE t SET l = l - [8], l[0] = 9 WHERE k = 1 AND c = 1
SELECT l FROM t
-> l list<int>
-> [9, 4, 1]
UPDATE t SET l = [1], l[0] = 2 WHERE k = 1 AND c = 1
-> SYNTAX_ERROR
UPDATE t SET l = l + [1], l = [2] WHERE k = 1 AND c = 1
-> SYNTAX_ERROR
DELETE l[0], l, l FROM t WHERE k = 1 AND c = 1
SELECT l FROM t
-> l list<int>
-> null

// Several rows and partitions.
BEGIN BATCH INSERT INTO t (k, c, l) VALUES (1, 1, [1, 2]); INSERT INTO t (k, c, l) VALUES (1, 2, [2, 3]); INSERT INTO t (k, c, l) VALUES (2, 1, [3, 2]); INSERT INTO t (k, c, l) VALUES (2, 2, [2]) APPLY BATCH
UPDATE t SET l[1] = 0 WHERE k IN (1, 2) AND c IN (1, 2)
-> INVALID List index 1 out of bound, list has size 1
UPDATE t SET l[0] = 5 WHERE k IN (1, 2) AND c = 1
UPDATE t SET l = l - [2] WHERE k IN (1, 2, 3) AND c IN (1, 2, 3)
UPDATE t SET l = l + [1] WHERE k IN () AND c = 1
UPDATE t SET l[0] = 1 WHERE k = 1 AND c IN ()
SELECT k, c, l FROM t
-> k int | c int | l list<int>
-> 1 | 1 | [5]
-> 1 | 2 | [3]
-> 2 | 1 | [5]
-> 2 | 2 | null

// The statements of a batch read before any of them writes.
BEGIN BATCH UPDATE t SET l = l + [6] WHERE k = 1 AND c = 1; UPDATE t SET l[0] = 7 WHERE k = 1 AND c = 1; DELETE l[0] FROM t WHERE k = 2 AND c = 1; UPDATE t SET l = l - [6] WHERE k = 1 AND c = 1 APPLY BATCH
SELECT k, c, l FROM t
-> k int | c int | l list<int>
-> 1 | 1 | [7, 6]
-> 1 | 2 | [3]
-> 2 | 1 | null
-> 2 | 2 | null
BEGIN UNLOGGED BATCH INSERT INTO t (k, c, l) VALUES (3, 1, [1]); UPDATE t SET l[0] = 2 WHERE k = 3 AND c = 1 APPLY BATCH
-> INVALID Attempted to set an element on a list which is null
SELECT l FROM t WHERE k = 3
-> l list<int>

// Conditional updates.
UPDATE t SET l[1] = 60 WHERE k = 1 AND c = 1 IF l[0] = 7
-> [applied] boolean
-> true
UPDATE t SET l[9] = 1 WHERE k = 1 AND c = 1 IF l[0] = 0
-> [applied] boolean | l list<int>
-> false | [7, 60]
UPDATE t SET l[9] = 1 WHERE k = 1 AND c = 1 IF EXISTS
-> INVALID List index 9 out of bound, list has size 2
UPDATE t SET l = l - [7] WHERE k = 1 AND c = 1 IF EXISTS
-> [applied] boolean
-> true
UPDATE t SET s = ['x', 'y'] WHERE k = 1
BEGIN BATCH DELETE l[0] FROM t WHERE k = 1 AND c = 2 IF l[0] = 3; UPDATE t SET l[0] = 4 WHERE k = 1 AND c = 1 IF l[0] = 60 APPLY BATCH
-> [applied] boolean
-> true
UPDATE t SET s[1] = 'z' WHERE k = 1 IF s[0] = 'x'
-> [applied] boolean
-> true
SELECT c, s, l FROM t WHERE k = 1
-> c int | s list<text> | l list<int>
-> 1 | ['x', 'z'] | [4]
-> 2 | ['x', 'z'] | null

// Consistency levels, timestamps and times to live.
UPDATE t SET l[0] = 61 WHERE k = 1 AND c = 1
-- at ANY
-> INVALID Write operation require a read but consistency ANY is not supported on reads
UPDATE t SET l[0] = 61 WHERE k = 1 AND c = 1
-- at QUORUM
UPDATE t SET l[0] = 61 WHERE k = 1 AND c = 1
-- at TWO
-> UNAVAILABLE Cannot achieve consistency level TWO
UPDATE t SET l[0] = 61 WHERE k = 1 AND c = 1
-- at SERIAL
-> INVALID You must use conditional updates for serializable writes
UPDATE t USING TIMESTAMP 1 SET l[0] = 62 WHERE k = 1 AND c = 1
SELECT l FROM t WHERE k = 1 AND c = 1
-> l list<int>
-> [61]
UPDATE t USING TTL 100000 SET l[0] = 63 WHERE k = 1 AND c = 1
SELECT l, (collection_max(ttl(l)) + 500) / 1000 AS ttl FROM t WHERE k = 1 AND c = 1
-> l list<int> | ttl int
-> [63] | 100

// Deleted rows and dropped columns have no elements.
CREATE TABLE u (k int PRIMARY KEY, l list<int>)
INSERT INTO u (k, l) VALUES (1, [1, 2])
UPDATE u SET l[1] = 3 WHERE k = 1
SELECT l FROM u
-> l list<int>
-> [1, 3]
DELETE FROM u WHERE k = 1
UPDATE u SET l[0] = 1 WHERE k = 1
-> INVALID Attempted to set an element on a list which is null
INSERT INTO u (k, l) VALUES (2, [1, 2])
ALTER TABLE u DROP l
ALTER TABLE u ADD l list<int>
DELETE l[0] FROM u WHERE k = 2
-> INVALID Attempted to delete an element from a list which is null
