// INSERT and UPDATE statements that are refused.
CREATE TABLE t (k text, c int, v text, s int static, l list<int>, PRIMARY KEY (k, c))
INSERT INTO t (k, c) VALUES ('a')
-> INVALID Unmatched column names/values
INSERT INTO t (k, c, c) VALUES ('a', 1, 1)
-> INVALID The column names contains duplicates
INSERT INTO t (k, c, v, v) VALUES ('a', 1, '', '')
-> INVALID The column names contains duplicates
INSERT INTO t (k, c, x) VALUES ('a', 1, 1)
-> INVALID Undefined column name x in table answers.t
INSERT INTO t (c, v) VALUES (1, '')
-> INVALID Some partition key parts are missing: k
INSERT INTO t (k, v) VALUES ('a', '')
-> INVALID Some clustering keys are missing: c
INSERT INTO t (k) VALUES ('a')
-> INVALID Some clustering keys are missing: c
INSERT INTO t (k, c) VALUES (null, 1)
-> INVALID Invalid null value in condition for column k
INSERT INTO t (k, c) VALUES ('a', null)
-> INVALID Invalid null value in condition for column c
INSERT INTO t (k, c) VALUES ('', 1)
-> INVALID Key may not be empty
INSERT INTO t (k, c) VALUES ('a', 'b')
-> INVALID Invalid STRING constant (b) for "c" of type int
INSERT INTO t (k, c) VALUES ('a', 2147483648)
-> INVALID Unable to make int from '2147483648'
INSERT INTO t (k, c) VALUES ('a', 1) USING TTL -1
-> INVALID A TTL must be greater or equal to 0, but was -1
INSERT INTO t (k, c) VALUES ('a', 1) USING TTL 630720001
-> INVALID ttl is too large. requested (630720001) maximum (630720000)
INSERT INTO t (k, c) VALUES ('a', 1) USING TTL 2147483648
-> INVALID Unable to make int from '2147483648'
INSERT INTO t (k, c) VALUES ('a', 1) USING TTL null
-> SYNTAX_ERROR
INSERT INTO t (k, c) VALUES ('a', 1) USING TIMESTAMP -9223372036854775808
-> INVALID Out of bound timestamp, must be in [-9223372036854775807, 9223372036854775807]
INSERT INTO t (k, c) VALUES ('a', 1) USING TIMESTAMP 9223372036854775808
-> INVALID Unable to make long from '9223372036854775808'
INSERT INTO t (k, c) VALUES ('a', 1) USING TIMESTAMP 1.5
-> SYNTAX_ERROR
INSERT INTO t (k, c) VALUES ('a', ?)
-> INVALID Invalid amount of bind variables
=> INVALID there were 1 markers(?) in CQL but 0 bound variables
UPDATE t SET k = 'b' WHERE k = 'a' AND c = 1
-> INVALID PRIMARY KEY part k found in SET part
UPDATE t SET v = 'a', v = 'b' WHERE k = 'a' AND c = 1
-> SYNTAX_ERROR
UPDATE t SET l = [1], l = l + [2] WHERE k = 'a' AND c = 1
-> SYNTAX_ERROR
UPDATE t SET x = 1 WHERE k = 'a' AND c = 1
-> INVALID Undefined column name x in table answers.t
UPDATE t SET v = 'a'
-> SYNTAX_ERROR
UPDATE t SET v = 'a' WHERE k = '' AND c = 1
-> INVALID Key may not be empty
UPDATE t SET s = 1 WHERE k = 'a' AND c = 1
-> INVALID Invalid restrictions on clustering columns since the UPDATE statement modifies only static columns
UPDATE t SET s = 1, v = '' WHERE k = 'a'
-> INVALID Some clustering keys are missing: c
DELETE c FROM t WHERE k = 'a' AND c = 1
-> INVALID Invalid identifier c for deletion (should not be a PRIMARY KEY part)
DELETE x FROM t WHERE k = 'a' AND c = 1
-> INVALID Undefined column name x in table answers.t
DELETE v, v FROM t WHERE k = 'a' AND c = 1
DELETE FROM t USING TTL 1 WHERE k = 'a'
-> SYNTAX_ERROR
DELETE FROM t
-> SYNTAX_ERROR
DELETE FROM t WHERE k = ''
-> INVALID Key may not be empty
DELETE FROM t WHERE k = null
-> INVALID Invalid null value in condition for column k
DELETE FROM t WHERE k = 'a' AND c = null
-> INVALID Invalid null value in condition for column c
SELECT * FROM t
-> k text | c int | s int | l list<int> | v text
SELECT * FROM t WHERE k = ''
-> INVALID Key may not be empty
SELECT * FROM t WHERE k IN ('', 'a')
-> INVALID Key may not be empty

// Values that are null, unset or empty.
INSERT INTO t (k, c, v) VALUES (?, ?, ?)
-- with unset, 1, 'v'
-> INVALID Invalid unset value for column k
INSERT INTO t (k, c, v) VALUES (?, ?, ?)
-- with 'a', unset, 'v'
-> INVALID Invalid unset value for column c
INSERT INTO t (k, c, v) VALUES (?, ?, ?)
-- with 'a', 1, 'v'
INSERT INTO t (k, c, v) VALUES (?, ?, ?)
-- with 'a', 1, unset
INSERT INTO t (k, c, v) VALUES (?, ?, ?)
-- with 'a', 2, unset
INSERT INTO t (k, c, v) VALUES (?, ?, ?)
-- with 'a', 3, empty
INSERT INTO t (k, s) VALUES ('b', ?)
-- with unset
INSERT INTO t (k, s) VALUES ('c', ?)
-- with empty
UPDATE t SET v = ?, l = ? WHERE k = 'a' AND c = 4
-- with unset, unset
UPDATE t USING TTL ? AND TIMESTAMP ? SET v = 'w' WHERE k = 'd' AND c = 1
-- with unset, unset
UPDATE t USING TTL ? AND TIMESTAMP ? SET v = 'w' WHERE k = 'd' AND c = 1
-- with null, 5
UPDATE t USING TTL ? AND TIMESTAMP ? SET v = 'w' WHERE k = 'd' AND c = 1
-- with 0, null
-> INVALID Invalid null value of timestamp
UPDATE t USING TTL ? AND TIMESTAMP ? SET v = 'w' WHERE k = 'd' AND c = 1
-- with empty, 5
UPDATE t USING TTL ? AND TIMESTAMP ? SET v = 'w' WHERE k = 'd' AND c = 1
-- with 0, empty
-> SERVER_ERROR java.lang.NullPointerException: Cannot invoke "java.lang.Long.longValue()" because the return value of "org.apache.cassandra.db.marshal.LongType.compose(java.nio.ByteBuffer)" is null
=> INVALID Invalid null value of timestamp
UPDATE t USING TTL ? AND TIMESTAMP ? SET v = 'w' WHERE k = 'd' AND c = 1
-- with -5, 5
-> INVALID A TTL must be greater or equal to 0, but was -5
SELECT * FROM t WHERE k = ? AND c = ?
-- with unset, 1
-> INVALID Invalid unset value for column k
SELECT * FROM t WHERE k = ? AND c = ?
-- with 'a', unset
-> INVALID Invalid unset value for column c
SELECT * FROM t WHERE k = 'a' AND c > ?
-- with unset
-> INVALID Invalid unset value for column c
SELECT * FROM t WHERE k IN ? AND c IN (?, ?)
-- with unset, 1, 2
-> INVALID Invalid unset value for column k
SELECT * FROM t WHERE k IN ? AND c IN (?, ?)
-- with ['a'], unset, 2
-> INVALID Invalid unset value for column c
SELECT * FROM t WHERE v = ? ALLOW FILTERING
-- with unset
-> INVALID Unsupported unset value for column v
SELECT * FROM t WHERE v = ? ALLOW FILTERING
-- with empty
-> k text | c int | s int | l list<int> | v text
-> 'a' | 3 | null | null | ''
SELECT * FROM t WHERE s < ? ALLOW FILTERING
-- with 0
-> k text | c int | s int | l list<int> | v text
-> 'c' | null | null | null | null
SELECT * FROM t WHERE l CONTAINS ? ALLOW FILTERING
-- with unset
-> INVALID Unsupported unset value for column l
SELECT c FROM t WHERE k = 'a' LIMIT ?
-- with unset
-> c int
-> 1
-> 2
-> 3
SELECT c FROM t WHERE k = 'a' LIMIT ?
-- with null
-> INVALID Invalid null value of limit
SELECT c FROM t WHERE k = 'a' LIMIT ?
-- with 0
-> INVALID LIMIT must be strictly positive
SELECT c FROM t WHERE k = 'a' LIMIT ?
-- with 2
-> c int
-> 1
-> 2
SELECT c FROM t WHERE k = 'a' LIMIT ?
-- with empty
-> SERVER_ERROR java.lang.NullPointerException: Cannot invoke "java.lang.Integer.intValue()" because the return value of "org.apache.cassandra.db.marshal.Int32Type.compose(java.nio.ByteBuffer)" is null
=> INVALID Invalid null value of limit
SELECT c FROM t WHERE k = 'a' PER PARTITION LIMIT ?
-- with unset
-> c int
-> 1
-> 2
-> 3
SELECT c FROM t WHERE k = 'a' PER PARTITION LIMIT ?
-- with null
-> INVALID Invalid null value of limit
SELECT c FROM t WHERE k = 'a' PER PARTITION LIMIT ?
-- with -1
-> INVALID LIMIT must be strictly positive
DELETE FROM t WHERE k = 'a' AND c = ?
-- with unset
-> INVALID Invalid unset value for column c
SELECT * FROM t
-> k text | c int | s int | l list<int> | v text
-> 'a' | 1 | null | null | 'v'
-> 'a' | 2 | null | null | null
-> 'a' | 3 | null | null | ''
-> 'c' | null | null | null | null
-> 'd' | 1 | null | null | 'w'
SELECT * FROM t LIMIT 0
-> INVALID LIMIT must be strictly positive
SELECT * FROM t LIMIT -1
-> INVALID LIMIT must be strictly positive
SELECT * FROM t LIMIT 2147483648
-> INVALID Unable to make int from '2147483648'
SELECT * FROM t PER PARTITION LIMIT 0
-> INVALID LIMIT must be strictly positive
SELECT * FROM t LIMIT 1 PER PARTITION LIMIT 1
-> SYNTAX_ERROR
CREATE TABLE e (a text, b blob, c text, d int, PRIMARY KEY ((a, b), c, d)) WITH CLUSTERING ORDER BY (c DESC, d ASC)
INSERT INTO e (a, b, c, d) VALUES ('', 0x, '', 1)
INSERT INTO e (a, b, c, d) VALUES ('', 0x, 'a', 1)
SELECT * FROM e
-> a text | b blob | c text | d int
-> '' | 0x | 'a' | 1
-> '' | 0x | '' | 1
SELECT * FROM e WHERE a = '' AND b = 0x AND c > ''
-> a text | b blob | c text | d int
-> '' | 0x | 'a' | 1
SELECT * FROM e WHERE a = '' AND b = 0x AND c <= ''
-> a text | b blob | c text | d int
-> '' | 0x | '' | 1
SELECT * FROM e WHERE a = '' AND b = 0x AND (c, d) < ('', 2)
-> a text | b blob | c text | d int
-> '' | 0x | '' | 1
DELETE FROM e WHERE a = '' AND b = 0x AND c < ''
DELETE FROM e WHERE a = '' AND b = 0x AND c > ''
SELECT * FROM e
-> a text | b blob | c text | d int
-> '' | 0x | '' | 1

// Keys of about 64 KiB.
CREATE TABLE big (a text, b text, c text, d text, s set<text>, PRIMARY KEY ((a, b), c, d))
INSERT INTO t (k, c) VALUES (?, 1)
-- with 'x' * 65535
INSERT INTO t (k, c) VALUES (?, 1)
-- with 'x' * 65536
-> INVALID Key length of 65536 is longer than maximum of 65535
SELECT c FROM t WHERE k = ?
-- with 'x' * 65535
-> c int
-> 1
SELECT c FROM t WHERE k = ?
-- with 'x' * 65536
-> INVALID Key length of 65536 is longer than maximum of 65535
INSERT INTO big (a, b, c, d) VALUES (?, ?, ?, ?)
-- with 'x' * 65536, '', '', ''
-> INVALID Key length of 65536 is longer than maximum of 65535
INSERT INTO big (a, b, c, d) VALUES (?, ?, ?, ?)
-- with 'x' * 40000, 'x' * 40000, '', ''
-> INVALID Key length of 80000 is longer than maximum of 65535
INSERT INTO big (a, b, c, d) VALUES (?, ?, ?, ?)
-- with '', '', 'x' * 65536, ''
-> INVALID Key length of 65536 is longer than maximum of 65535
INSERT INTO big (a, b, c, d) VALUES (?, ?, ?, ?)
-- with '', '', 'x' * 40000, 'x' * 40000
-> INVALID Key length of 80000 is longer than maximum of 65535
INSERT INTO big (a, b, c, d) VALUES (?, ?, ?, ?)
-- with '', '', 'x' * 65000, ''
SELECT count(*) FROM big WHERE a = '' AND b = '' AND c = ?
-- with 'x' * 65536
-> count bigint
-> 0
SELECT count(*) FROM big WHERE a = '' AND b = '' AND c < ?
-- with 'x' * 65536
-> count bigint
-> 1
DELETE FROM big WHERE a = '' AND b = '' AND c > ?
-- with 'x' * 65536

// Equal timestamps: a deletion wins, then the value that expires later, then the greater value.
CREATE TABLE w (k int PRIMARY KEY, v int)
UPDATE w USING TIMESTAMP 5 SET v = 2 WHERE k = 0
UPDATE w USING TIMESTAMP 5 SET v = 1 WHERE k = 0
UPDATE w USING TIMESTAMP 5 SET v = -1 WHERE k = 1
UPDATE w USING TIMESTAMP 5 SET v = 1 WHERE k = 1
UPDATE w USING TIMESTAMP 5 SET v = null WHERE k = 2
UPDATE w USING TIMESTAMP 5 SET v = 1 WHERE k = 2
UPDATE w USING TIMESTAMP 5 AND TTL 1000 SET v = 1 WHERE k = 3
UPDATE w USING TIMESTAMP 5 SET v = 2 WHERE k = 3
UPDATE w USING TIMESTAMP 5 SET v = 2 WHERE k = 4
UPDATE w USING TIMESTAMP 5 AND TTL 1000 SET v = 1 WHERE k = 4
UPDATE w USING TIMESTAMP 5 AND TTL 9000 SET v = 1 WHERE k = 5
UPDATE w USING TIMESTAMP 5 AND TTL 1000 SET v = 2 WHERE k = 5
UPDATE w USING TIMESTAMP 5 AND TTL 1000 SET v = 1 WHERE k = 6
UPDATE w USING TIMESTAMP 5 SET v = null WHERE k = 6
INSERT INTO w (k, v) VALUES (7, 1) USING TIMESTAMP -5
INSERT INTO w (k, v) VALUES (8, 1) USING TIMESTAMP 9223372036854775807
DELETE FROM w WHERE k = 8
INSERT INTO w (k, v) VALUES (9, 1) USING TIMESTAMP 1 AND TIMESTAMP 2
INSERT INTO w (k, v) VALUES (10, 1) USING TTL 0 AND TIMESTAMP 3
SELECT k, v, writetime(v) FROM w
-> k int | v int | writetime(v) bigint
-> 5 | 1 | 5
-> 10 | 1 | 3
-> 1 | -1 | 5
-> 8 | 1 | 9223372036854775807
-> 0 | 2 | 5
-> 4 | 1 | 5
-> 7 | 1 | -5
-> 9 | 1 | 2
-> 3 | 1 | 5
SELECT ttl(v) FROM w WHERE k = 10
-> ttl(v) int
-> null

// Batches.
TRUNCATE TABLE w
BEGIN BATCH APPLY BATCH
BEGIN BATCH USING TIMESTAMP 7 INSERT INTO w (k, v) VALUES (1, 1) INSERT INTO w (k, v) VALUES (1, 2); DELETE FROM w WHERE k = 2; INSERT INTO w (k, v) VALUES (2, 2) APPLY BATCH
BEGIN UNLOGGED BATCH INSERT INTO w (k, v) VALUES (3, 1) USING TIMESTAMP 9; UPDATE w USING TIMESTAMP 8 SET v = 2 WHERE k = 3; APPLY BATCH
BEGIN BATCH USING TTL 5 INSERT INTO w (k) VALUES (4) APPLY BATCH
-> INVALID Global TTL on the BATCH statement is not supported.
BEGIN BATCH USING TIMESTAMP 5 INSERT INTO w (k) VALUES (4) USING TIMESTAMP 6 APPLY BATCH
-> INVALID Timestamp must be set either on BATCH or individual statements
BEGIN BATCH SELECT * FROM w APPLY BATCH
-> SYNTAX_ERROR
BEGIN BATCH TRUNCATE w APPLY BATCH
-> SYNTAX_ERROR
BEGIN COUNTER BATCH INSERT INTO w (k) VALUES (4) APPLY BATCH
-> INVALID Cannot include non-counter statement in a counter batch
BEGIN BATCH INSERT INTO w (k) VALUES (4); INSERT INTO w (k) VALUES (null) APPLY BATCH
-> INVALID Invalid null value in condition for column k
BEGIN BATCH INSERT INTO w (k) VALUES (4); INSERT INTO nothing (k) VALUES (1) APPLY BATCH
-> INVALID table nothing does not exist
BEGIN LOGGED BATCH APPLY BATCH
-> SYNTAX_ERROR
BEGIN BATCH USING TIMESTAMP ? INSERT INTO w (k, v) VALUES (?, :v) USING TTL ?; DELETE FROM t WHERE k = ? APPLY BATCH
-- prepare
-> markers [timestamp] bigint | k int | v int | [ttl] int | k text
-> result none
BEGIN BATCH USING TIMESTAMP ? APPLY BATCH
-- prepare
-> markers [timestamp] bigint
-> result none
SELECT k, v, writetime(v) FROM w
-> k int | v int | writetime(v) bigint
-> 1 | 2 | 7
-> 3 | 1 | 9

// A key that is named twice is written once.
CREATE TABLE n (k int, c int, n counter, PRIMARY KEY (k, c))
UPDATE n SET n = n + 1 WHERE k IN (1, 1, 2) AND c IN (1, 1)
SELECT * FROM n
-> k int | c int | n counter
-> 1 | 1 | 1
-> 2 | 1 | 1
UPDATE t SET l = l + [1] WHERE k IN ('l', 'l') AND c IN (1, 1)
SELECT l FROM t WHERE k = 'l'
-> l list<int>
-> [1]

// Static columns.
CREATE TABLE s (k int, c int, s int static, v int, PRIMARY KEY (k, c))
INSERT INTO s (k, s) VALUES (1, 1)
INSERT INTO s (k, c, s) VALUES (2, 1, 2)
INSERT INTO s (k, c, v) VALUES (2, 2, 2)
INSERT INTO s (k, c, v) VALUES (3, 1, 3)
INSERT INTO s (k, s) VALUES (4, null)
SELECT * FROM s
-> k int | c int | s int | v int
-> 1 | null | 1 | null
-> 2 | 1 | 2 | null
-> 2 | 2 | 2 | 2
-> 3 | 1 | null | 3
SELECT s FROM s
-> s int
-> 1
-> 2
-> 2
-> null
SELECT v FROM s WHERE k = 1
-> v int
-> null
SELECT * FROM s WHERE k = 1 AND c = 1
-> k int | c int | s int | v int
SELECT * FROM s WHERE k = 1 AND c > 0
-> k int | c int | s int | v int
SELECT * FROM s WHERE k = 2 AND c IN ()
-> k int | c int | s int | v int
SELECT * FROM s WHERE k = 2 AND c > 5 AND c < 1
-> k int | c int | s int | v int
SELECT DISTINCT k, s FROM s
-> k int | s int
-> 1 | 1
-> 2 | 2
-> 3 | null
SELECT DISTINCT s FROM s WHERE k IN (1, 2, 3, 4)
-> s int
-> 1
-> 2
-> null
SELECT DISTINCT s FROM s
-> INVALID SELECT DISTINCT queries must request all the partition key columns (missing k)
SELECT DISTINCT k FROM s WHERE s = 2 ALLOW FILTERING
-> k int
-> 2
SELECT DISTINCT count(k) FROM s
-> system.count(k) bigint
-> 3
-> WARNING Aggregation query used without partition key
SELECT DISTINCT token(k), k FROM s
-> system.token(k) bigint | k int
-> -4069959284402364209 | 1
-> -3248873570005575792 | 2
-> 9010454139840013625 | 3
SELECT count(*), count(s), count(c) FROM s
-> count bigint | system.count(s) bigint | system.count(c) bigint
-> 4 | 3 | 3
-> WARNING Aggregation query used without partition key
SELECT * FROM s WHERE k IN (1, 2, 3) ORDER BY c DESC
-> k int | c int | s int | v int
-> 2 | 2 | 2 | 2
-> 2 | 1 | 2 | null
-> 3 | 1 | null | 3
-> 1 | null | 1 | null
SELECT * FROM s WHERE k IN (3, 2, 1) ORDER BY c LIMIT 3
-> k int | c int | s int | v int
-> 1 | null | 1 | null
-> 2 | 1 | 2 | null
-> 3 | 1 | null | 3
SELECT * FROM s PER PARTITION LIMIT 1 LIMIT 2
-> k int | c int | s int | v int
-> 1 | null | 1 | null
-> 2 | 1 | 2 | null
SELECT * FROM s WHERE k = 2 ORDER BY v
-> INVALID Order by is currently only supported on the clustered columns of the PRIMARY KEY, got v
SELECT * FROM s WHERE k = 2 ORDER BY k
-> INVALID Order by is currently only supported on the clustered columns of the PRIMARY KEY, got k
SELECT * FROM s WHERE k = 2 ORDER BY x
-> INVALID Undefined column name x in table answers.s
SELECT c AS a FROM s WHERE k = 2 ORDER BY a
-> INVALID Undefined column name a in table answers.s
SELECT c AS a FROM s WHERE k = 2 AND a = 1
-> INVALID Undefined column name a in table answers.s
SELECT DISTINCT k FROM s WHERE k IN (1, 2) ORDER BY c
-> INVALID SELECT DISTINCT queries must only request partition key columns and/or static columns (not c)
SELECT max(c), c FROM s WHERE k IN (2, 3) ORDER BY c DESC
-> system.max(c) int | c int
-> 2 | 2
-> WARNING Aggregation query used on multiple partition keys (IN restriction)
DELETE FROM s WHERE k = 2 AND c >= 0
SELECT * FROM s WHERE k = 2
-> k int | c int | s int | v int
-> 2 | null | 2 | null
DELETE s FROM s WHERE k IN (1, 2)
SELECT * FROM s
-> k int | c int | s int | v int
-> 3 | 1 | null | 3

// Consistency levels.
SELECT * FROM s WHERE k = 3
-- at ANY
-> INVALID ANY ConsistencyLevel is only supported for writes
SELECT * FROM s WHERE k = 3
-- at EACH_QUORUM
-> k int | c int | s int | v int
-> 3 | 1 | null | 3
SELECT * FROM s WHERE k = 3
-- at TWO
-> UNAVAILABLE Cannot achieve consistency level TWO
SELECT * FROM s WHERE k = 3
-- at LOCAL_SERIAL
-> k int | c int | s int | v int
-> 3 | 1 | null | 3
DELETE FROM s WHERE k = 9
-- at ANY
DELETE FROM s WHERE k = 9
-- at SERIAL
-> INVALID You must use conditional updates for serializable writes
DELETE FROM s WHERE k = 9
-- at THREE
-> UNAVAILABLE Cannot achieve consistency level THREE
DELETE FROM s WHERE k = 9
-- at EACH_QUORUM
