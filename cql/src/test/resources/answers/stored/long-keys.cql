// The limits of keys count the bytes of the client's values.
CREATE TABLE t (k int, a blob, b blob, v int, s set<blob>, PRIMARY KEY (k, a, b))
CREATE INDEX ON t (v) USING 'sai'
INSERT INTO t (k, a, b, v) VALUES (1, ?, ?, 0)
-- with 0x00 * 65535, empty
INSERT INTO t (k, a, b, v) VALUES (1, ?, ?, 1)
-- with 0x0001 * 25000, 0x00 * 15535
INSERT INTO t (k, a, b, v) VALUES (1, ?, ?, 2)
-- with 0x00 * 65536, empty
-> INVALID Key length of 65536 is longer than maximum of 65535
INSERT INTO t (k, a, b, v) VALUES (1, ?, ?, 3)
-- with 0x00 * 40000, 0x00 * 25536
-> INVALID Key length of 65536 is longer than maximum of 65535
SELECT v FROM t
-> v int
-> 0
-> 1
SELECT v FROM t WHERE k = 1 ORDER BY a DESC
-> v int
-> 1
-> 0
SELECT v FROM t WHERE v = 1
-> v int
-> 1
SELECT v FROM t WHERE k = 1 AND a = ?
-- with 0x00 * 70000
-> v int
SELECT v FROM t WHERE k = 1 AND a > ?
-- with 0x00 * 70000
-> v int
-> 1
SELECT v FROM t WHERE k = 1 AND a < ?
-- with 0x00 * 70000
-> v int
-> 0
SELECT v FROM t WHERE k = 1 AND a IN (?)
-- with 0x00 * 70000
-> v int
SELECT v FROM t WHERE k = 1 AND (a) > (?)
-- with 0x00 * 70000
-> v int
-> 1
SELECT v FROM t WHERE k = 1 AND a = ? AND b = ?
-- with 0x00 * 70000, 0x00
-> v int
SELECT v FROM t WHERE k = 1 AND a = ? AND b = ?
-- with 0x00 * 40000, 0x00 * 40000
-> v int
SELECT v FROM t WHERE k = 1 AND (a, b) > (?, ?)
-- with 0x00 * 40000, 0x00 * 40000
-> v int
-> 0
-> 1
SELECT v FROM t WHERE k = 1 AND b < ? ALLOW FILTERING
-- with 0x00 * 70000
-> v int
-> 0
-> 1
UPDATE t SET v = 5 WHERE k = 2 AND a = ? AND b = ?
-- with 0x00 * 40000, 0x00 * 40000
-> INVALID Key length of 80000 is longer than maximum of 65535
UPDATE t SET v = 5 WHERE k = 2 AND a = ? AND b = ? IF EXISTS
-- with 0x00 * 40000, 0x00 * 40000
-> [applied] boolean
-> false
DELETE v FROM t WHERE k = 2 AND a = ? AND b = ?
-- with 0x00 * 40000, 0x00 * 40000
-> INVALID Key length of 80000 is longer than maximum of 65535
DELETE FROM t WHERE k = 2 AND a = ? AND b = ?
-- with 0x00 * 40000, 0x00 * 40000
-> INVALID Key length of 80000 is longer than maximum of 65535
DELETE FROM t WHERE k = 2 AND a = ? AND b > ?
-- with 0x00 * 40000, 0x00 * 40000
DELETE FROM t WHERE k = 2 AND a = ?
-- with 0x00 * 70000
DELETE FROM t WHERE k = 2 AND a > ?
-- with 0x00 * 70000
UPDATE t SET v = 7 WHERE k = 1 AND a = ? AND b = ? IF v = 0
-- with 0x00 * 65535, empty
-> [applied] boolean
-> true
DELETE FROM t WHERE k = 1 AND a > ?
-- with 0x00 * 65535
SELECT v FROM t
-> v int
-> 7
// An element has no such limit.
UPDATE t SET s = s + ? WHERE k = 3 AND a = 0x AND b = 0x
-- with {0x00 * 100000}
SELECT k FROM t WHERE s CONTAINS ? ALLOW FILTERING
-- with 0x00 * 100000
-> k int
-> 3
// Numbers with 150,000 digits.
CREATE TABLE n (k int, d decimal, i varint, v int, x decimal, PRIMARY KEY (k, d, i))
INSERT INTO n (k, d, i, v, x) VALUES (1, ?, 0, 1, ?)
-- with 0x01 * 62000, 0x01 * 62000
INSERT INTO n (k, d, i, v) VALUES (1, 1, ?, 2)
-- with 0x01 * 62000
SELECT v FROM n WHERE k = 1 AND d > 0
-> v int
-> 1
-> 2
SELECT v FROM n WHERE k = 1 AND x > 0 ALLOW FILTERING
-> v int
-> 1
// Partition keys.
CREATE TABLE p (k blob PRIMARY KEY, v int)
CREATE TABLE c (a blob, b blob, v int, PRIMARY KEY ((a, b)))
INSERT INTO p (k, v) VALUES (?, 1)
-- with 0x00 * 65535
SELECT v FROM p WHERE k = ?
-- with 0x00 * 65535
-> v int
-> 1
INSERT INTO p (k, v) VALUES (?, 1)
-- with 0x00 * 65536
-> INVALID Key length of 65536 is longer than maximum of 65535
SELECT v FROM p WHERE k = ?
-- with 0x00 * 65536
-> INVALID Key length of 65536 is longer than maximum of 65535
INSERT INTO c (a, b, v) VALUES (?, 0x00, 1)
-- with 0x00 * 65528
SELECT v FROM c WHERE a = ? AND b = 0x00
-- with 0x00 * 65528
-> v int
-> 1
INSERT INTO c (a, b, v) VALUES (?, 0x00, 1)
-- with 0x00 * 65529
-> INVALID Key length of 65536 is longer than maximum of 65535
SELECT v FROM c WHERE a = ? AND b = 0x00
-- with 0x00 * 65529
-> INVALID Key length of 65536 is longer than maximum of 65535
