// Of two faults in a statement, the error names the same one as in Cassandra.
CREATE TABLE t (k int, c int, v int, b blob, l list<int>, PRIMARY KEY (k, c))
CREATE TABLE n (k int PRIMARY KEY, n counter)
SELECT * FROM t WHERE k IN (1, 2) ORDER BY c LIMIT 0
-- pages of 10
-> INVALID LIMIT must be strictly positive
SELECT * FROM t WHERE k IN (1, 2) ORDER BY c PER PARTITION LIMIT 0
-- pages of 10
-> INVALID LIMIT must be strictly positive
SELECT * FROM t WHERE k IN (1, 2) ORDER BY c LIMIT 1
-- pages of 10
-> INVALID Cannot page queries with both ORDER BY and a IN restriction on the partition key; you must either remove the ORDER BY or the IN and sort client side, or disable paging for this query
SELECT * FROM t WHERE k IN (1, 2) AND c = null ORDER BY c
-- pages of 10
-> INVALID Invalid null value in condition for column c
SELECT * FROM t WHERE k IN (1, 2) AND v = null ORDER BY c ALLOW FILTERING
-- pages of 10
-> INVALID Unsupported null value for column v
SELECT * FROM t WHERE k = null LIMIT 0
-> INVALID LIMIT must be strictly positive
SELECT * FROM t WHERE k = 1 AND c = null LIMIT 0
-> INVALID LIMIT must be strictly positive
SELECT * FROM t WHERE k IN () LIMIT 0
-> INVALID LIMIT must be strictly positive
SELECT * FROM t WHERE v = null LIMIT 0 ALLOW FILTERING
-> INVALID LIMIT must be strictly positive
SELECT * FROM t WHERE token(k) > null LIMIT 0
-> INVALID LIMIT must be strictly positive
SELECT * FROM t PER PARTITION LIMIT ? LIMIT ?
-- with 0, null
-> INVALID Invalid null value of limit
SELECT * FROM t PER PARTITION LIMIT ? LIMIT ?
-- with null, 0
-> INVALID LIMIT must be strictly positive
SELECT count(*) FROM t LIMIT 0
-> INVALID LIMIT must be strictly positive
SELECT * FROM t LIMIT 0
-- at ANY
-> INVALID ANY ConsistencyLevel is only supported for writes
SELECT * FROM t WHERE k IN (1, 2) LIMIT 0
-- at SERIAL
-> INVALID LIMIT must be strictly positive
SELECT * FROM t WHERE k = null AND c = null
-> INVALID Invalid null value in condition for column k
// Of several values that are null, Quorate names the key first.
SELECT * FROM t WHERE k = null AND v = null ALLOW FILTERING
-> INVALID Unsupported null value for column v
=> INVALID Invalid null value in condition for column k
SELECT * FROM t WHERE k = 1 AND c = null AND v = null ALLOW FILTERING
-> INVALID Unsupported null value for column v
=> INVALID Invalid null value in condition for column c
SELECT * FROM system.local WHERE key = null LIMIT 0
-> INVALID LIMIT must be strictly positive
SELECT x FROM t WHERE y = 1
-> INVALID Undefined column name y in table answers.t
SELECT * FROM t WHERE v = 1 LIMIT 99999999999
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT * FROM t WHERE k = 1 ORDER BY v LIMIT 99999999999
-> INVALID Order by is currently only supported on the clustered columns of the PRIMARY KEY, got v
INSERT INTO t (k, c) VALUES (null, 1) USING TTL -1
-> INVALID Invalid null value in condition for column k
// Quorate evaluates a clustering key when it writes the row.
INSERT INTO t (k, c) VALUES (1, null) USING TTL -1
-> INVALID Invalid null value in condition for column c
=> INVALID A TTL must be greater or equal to 0, but was -1
INSERT INTO t (k, c, v) VALUES (?, 1, ?)
-- with null, 0x01
-> INVALID Invalid null value in condition for column k
INSERT INTO t (k, c) VALUES (?, 1) USING TIMESTAMP ?
-- with null, null
-> INVALID Invalid null value of timestamp
INSERT INTO t (k, c) VALUES (null, 1)
-- at SERIAL
-> INVALID You must use conditional updates for serializable writes
INSERT INTO t (k, c) VALUES (1, 1) USING TTL -1
-- at SERIAL
-> INVALID You must use conditional updates for serializable writes
UPDATE n SET n = n + 1 WHERE k = null
-- at ANY
-> INVALID Consistency level ANY is not yet supported for counter table n
=> INVALID Consistency level ANY is not supported for counter table n
INSERT INTO t (k, c, v) VALUES ('a', 1, 'b')
-> INVALID Invalid STRING constant (b) for "v" of type int
INSERT INTO t (k, c, v) VALUES (1, 1, 'b') USING TTL 99999999999
-> INVALID Unable to make int from '99999999999'
UPDATE t SET v = 'a' WHERE k = 'b' AND c = 1 IF v = 'c'
-> INVALID Invalid STRING constant (c) for "v" of type int
UPDATE t SET v = 1 WHERE k = 'b' AND c = 1 IF v = 'c'
-> INVALID Invalid STRING constant (c) for "v" of type int
UPDATE t SET v = 1 WHERE k = 1 IF x = 1
-> INVALID Undefined column name x in table answers.t
UPDATE t USING TIMESTAMP 1 SET v = 'a' WHERE k = 1 AND c = 1 IF v = 1
-> INVALID Cannot provide custom timestamp for conditional updates
UPDATE n USING TTL 1 SET n = n + 1 WHERE x = 1
-> INVALID Undefined column name x in table answers.n
DELETE x FROM t WHERE y = 1 IF z = 1
-> INVALID Undefined column name z in table answers.t
BEGIN BATCH INSERT INTO t (k, c, b) VALUES (1, 1, text_as_blob(?)) INSERT INTO t (k, c) VALUES (2, 1) APPLY BATCH
-- with 'x' * 60000
-> INVALID Batch too large
BEGIN BATCH INSERT INTO t (k, c, b) VALUES (1, 1, text_as_blob(?)) INSERT INTO t (k, c) VALUES (2, 1) APPLY BATCH
-- with 'x' * 60000
-- at SERIAL
-> INVALID Batch too large
BEGIN BATCH INSERT INTO t (k, c, b) VALUES (1, 1, text_as_blob(?)) INSERT INTO t (k, c) VALUES (null, 1) APPLY BATCH
-- with 'x' * 60000
-> INVALID Invalid null value in condition for column k
// Quorate runs a conditional batch over several partitions as a transaction.
BEGIN BATCH INSERT INTO t (k, c, b) VALUES (1, 1, text_as_blob(?)) INSERT INTO t (k, c) VALUES (2, 1) IF NOT EXISTS APPLY BATCH
-- with 'x' * 60000
-> INVALID Batch with conditions cannot span multiple partitions
=> INVALID Batch too large
BEGIN UNLOGGED BATCH INSERT INTO t (k, c, b) VALUES (1, 1, text_as_blob(?)) INSERT INTO t (k, c) VALUES (2, 1) APPLY BATCH
-- with 'x' * 9000000
-> INVALID Batch too large
// Quorate stops before it has computed the whole batch.
BEGIN BATCH UPDATE t SET b = text_as_blob(?) WHERE k IN (1, 2, 3, 4, 5, 6, 7, 8, 9) AND c = 1 APPLY BATCH
-- with 'x' * 8000000
-> INVALID Batch too large
=> INVALID The statement computes more than 134217728 bytes for one row or one write. Use fewer functions and filters on large values
SELECT x FROM t WHERE k = 'a'
-> INVALID Invalid STRING constant (a) for "k" of type int
SELECT x FROM t WHERE v = 1
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT foo(v) FROM t WHERE y = 1
-> INVALID Undefined column name y in table answers.t
SELECT x FROM t WHERE k = 1 ORDER BY y
-> INVALID Undefined column name y in table answers.t
SELECT v FROM t WHERE y = 1 ORDER BY z
-> INVALID Undefined column name z in table answers.t
INSERT INTO t (k, c, v) VALUES (1, 1) USING TTL 99999999999
-> INVALID Unable to make int from '99999999999'
