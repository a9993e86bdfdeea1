// Aggregates over more than one partition.
CREATE TABLE t (k int, c int, v text, PRIMARY KEY (k, c))
CREATE TABLE p (a int, b int, n counter, PRIMARY KEY ((a, b)))
SELECT count(*) FROM t
-> count bigint
-> 0
-> WARNING Aggregation query used without partition key
SELECT count(*) FROM t WHERE k = 1
-> count bigint
-> 0
SELECT count(*) FROM t WHERE k IN (1)
-> count bigint
-> 0
SELECT count(*) FROM t WHERE k IN (1, 2)
-> count bigint
-> 0
-> WARNING Aggregation query used on multiple partition keys (IN restriction)
SELECT count(*) FROM t WHERE k IN ()
-> count bigint
-> 0
-> WARNING Aggregation query used on multiple partition keys (IN restriction)
SELECT count(*) FROM t WHERE token(k) > 0
-> count bigint
-> 0
SELECT count(*) FROM t WHERE c = 1 ALLOW FILTERING
-> count bigint
-> 0
-> WARNING Aggregation query used without partition key
SELECT count(*) FROM t WHERE k > 1 ALLOW FILTERING
-> count bigint
-> 0
SELECT count(*) FROM p WHERE a IN (1, 2) ALLOW FILTERING
-> count bigint
-> 0
-> WARNING Aggregation query used on multiple partition keys (IN restriction)
SELECT count(*) FROM p WHERE a = 1 ALLOW FILTERING
-> count bigint
-> 0
SELECT k FROM t GROUP BY k
-> k int
-> WARNING Aggregation query used without partition key
SELECT DISTINCT k FROM t
-> k int

// Unlogged batches with more than ten partitions.
BEGIN UNLOGGED BATCH INSERT INTO t (k, c, v) VALUES (0, 0, ''); INSERT INTO t (k, c, v) VALUES (1, 1, ''); INSERT INTO t (k, c, v) VALUES (2, 2, ''); INSERT INTO t (k, c, v) VALUES (3, 3, ''); INSERT INTO t (k, c, v) VALUES (4, 4, ''); INSERT INTO t (k, c, v) VALUES (5, 5, ''); INSERT INTO t (k, c, v) VALUES (6, 6, ''); INSERT INTO t (k, c, v) VALUES (7, 7, ''); INSERT INTO t (k, c, v) VALUES (8, 8, ''); INSERT INTO t (k, c, v) VALUES (9, 9, ''); APPLY BATCH
BEGIN UNLOGGED BATCH INSERT INTO t (k, c, v) VALUES (0, 0, ''); INSERT INTO t (k, c, v) VALUES (1, 1, ''); INSERT INTO t (k, c, v) VALUES (2, 2, ''); INSERT INTO t (k, c, v) VALUES (3, 3, ''); INSERT INTO t (k, c, v) VALUES (4, 4, ''); INSERT INTO t (k, c, v) VALUES (5, 5, ''); INSERT INTO t (k, c, v) VALUES (6, 6, ''); INSERT INTO t (k, c, v) VALUES (7, 7, ''); INSERT INTO t (k, c, v) VALUES (8, 8, ''); INSERT INTO t (k, c, v) VALUES (9, 9, ''); INSERT INTO t (k, c, v) VALUES (10, 10, ''); APPLY BATCH
-> WARNING Unlogged batch covering 11 partitions detected against table [answers.t]. You should use a logged batch for atomicity, or asynchronous writes for performance.
BEGIN BATCH UPDATE t SET v = '' WHERE k IN (1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11) AND c = 1 APPLY BATCH
UPDATE t SET v = '' WHERE k IN (1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11) AND c = 1
BEGIN COUNTER BATCH UPDATE p SET n = n + 1 WHERE a IN (1, 2, 3, 4) AND b IN (1, 2, 3) APPLY BATCH
-> WARNING Unlogged batch covering 12 partitions detected against table [answers.p]. You should use a logged batch for atomicity, or asynchronous writes for performance.

// Large batches.
BEGIN BATCH UPDATE t SET v = 'xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx' WHERE k IN (1, 2) AND c IN (0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27, 28, 29, 30, 31, 32, 33, 34, 35, 36, 37, 38, 39, 40, 41, 42, 43, 44, 45, 46, 47, 48, 49) APPLY BATCH
-> WARNING Batch for [answers.t] is of size N, exceeding specified threshold of 5120 by N.
BEGIN BATCH UPDATE t SET v = 'xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx' WHERE k IN (0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27, 28, 29) AND c IN (0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27, 28, 29) APPLY BATCH
-> INVALID Batch too large
BEGIN BATCH UPDATE t SET v = 'xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx' WHERE k = 1 AND c IN (0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27, 28, 29, 30, 31, 32, 33, 34, 35, 36, 37, 38, 39, 40, 41, 42, 43, 44, 45, 46, 47, 48, 49) APPLY BATCH
