// Indexes on regular and static columns.
CREATE TABLE t (k int, c int, v int, w text, n int, s int static, PRIMARY KEY (k, c))
INSERT INTO t (k, c, v, w, n, s) VALUES (0, 0, 0, 'a', 0, 0)
INSERT INTO t (k, c, v, w, n, s) VALUES (0, 1, 1, 'b', 1, 0)
INSERT INTO t (k, c, v, w, n, s) VALUES (0, 2, 2, 'c', 0, 0)
INSERT INTO t (k, c, v, w, n, s) VALUES (1, 0, 1, 'a', 0, 1)
INSERT INTO t (k, c, v, w, n, s) VALUES (1, 1, 2, 'b', 1, 1)
INSERT INTO t (k, c, v, w, n, s) VALUES (1, 2, 0, 'c', 0, 1)
INSERT INTO t (k, c, v, w, n, s) VALUES (2, 0, 2, 'a', 0, 0)
INSERT INTO t (k, c, v, w, n, s) VALUES (2, 1, 0, 'b', 1, 0)
INSERT INTO t (k, c, v, w, n, s) VALUES (2, 2, 1, 'c', 0, 0)
CREATE INDEX ON t (v) USING 'sai'
CREATE INDEX ON t (w) USING 'sai'
CREATE INDEX ON t (s) USING 'sai'
INSERT INTO t (k, s) VALUES (7, 1)
INSERT INTO t (k, c, v, w) VALUES (8, 0, 1, '')
SELECT k, c FROM t WHERE v = 1
-> k int | c int
-> 1 | 0
-> 8 | 0
-> 0 | 1
-> 2 | 2
SELECT k, c FROM t WHERE v = 9
-> k int | c int
SELECT k, c FROM t WHERE w = 'a'
-> k int | c int
-> 1 | 0
-> 0 | 0
-> 2 | 0
SELECT k, c FROM t WHERE w = ''
-> k int | c int
-> 8 | 0
SELECT k, c FROM t WHERE s = 1
-> k int | c int
-> 1 | 0
-> 1 | 1
-> 1 | 2
-> 7 | null
SELECT k, c FROM t WHERE v = 1 LIMIT 2
-> k int | c int
-> 1 | 0
-> 8 | 0
SELECT k, c FROM t WHERE v = 1 PER PARTITION LIMIT 1
-> k int | c int
-> 1 | 0
-> 8 | 0
-> 0 | 1
-> 2 | 2
SELECT k, c FROM t WHERE s = 1 PER PARTITION LIMIT 2
-> k int | c int
-> 1 | 0
-> 1 | 1
-> 7 | null
SELECT k, c FROM t WHERE v = null
-> INVALID Unsupported null value for column v
SELECT k, c FROM t WHERE v = 1 AND v = 2
-> INVALID v cannot be restricted by more than one relation if it includes an Equal
SELECT k, c FROM t WHERE v = 1 AND v > 0
-> INVALID v cannot be restricted by more than one relation if it includes an Equal
SELECT k, c FROM t WHERE v > 1
-> k int | c int
-> 1 | 1
-> 0 | 2
-> 2 | 0
SELECT k, c FROM t WHERE v > 1 ALLOW FILTERING
-> k int | c int
-> 1 | 1
-> 0 | 2
-> 2 | 0
SELECT k, c FROM t WHERE v >= 1 AND v < 2
-> k int | c int
-> 1 | 0
-> 8 | 0
-> 0 | 1
-> 2 | 2
SELECT k, c FROM t WHERE v >= 1 AND v < 2 ALLOW FILTERING
-> k int | c int
-> 1 | 0
-> 8 | 0
-> 0 | 1
-> 2 | 2
SELECT k, c FROM t WHERE v IN (1)
-> k int | c int
-> 1 | 0
-> 8 | 0
-> 0 | 1
-> 2 | 2
SELECT k, c FROM t WHERE v IN (1) ALLOW FILTERING
-> k int | c int
-> 1 | 0
-> 8 | 0
-> 0 | 1
-> 2 | 2
SELECT k, c FROM t WHERE v IN (1, 2)
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM t WHERE v IN (1, 2) ALLOW FILTERING
-> k int | c int
-> 1 | 0
-> 1 | 1
-> 8 | 0
-> 0 | 1
-> 0 | 2
-> 2 | 0
-> 2 | 2
SELECT k, c FROM t WHERE w > 'a'
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM t WHERE w > 'a' ALLOW FILTERING
-> k int | c int
-> 1 | 1
-> 1 | 2
-> 0 | 1
-> 0 | 2
-> 2 | 1
-> 2 | 2
SELECT k, c FROM t WHERE v = 1 AND w = 'b'
-> k int | c int
-> 0 | 1
SELECT k, c FROM t WHERE v = 1 AND w = 'b' ALLOW FILTERING
-> k int | c int
-> 0 | 1
SELECT k, c FROM t WHERE v = 1 AND n = 1
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM t WHERE v = 1 AND n = 1 ALLOW FILTERING
-> k int | c int
-> 0 | 1
SELECT k, c FROM t WHERE v = 1 AND s = 1
-> k int | c int
-> 1 | 0
SELECT k, c FROM t WHERE v = 1 AND s = 1 ALLOW FILTERING
-> k int | c int
-> 1 | 0
SELECT k, c FROM t WHERE s = 1 AND n = 0
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM t WHERE s = 1 AND n = 0 ALLOW FILTERING
-> k int | c int
-> 1 | 0
-> 1 | 2
SELECT k, c FROM t WHERE s > 0
-> k int | c int
-> 1 | 0
-> 1 | 1
-> 1 | 2
-> 7 | null
SELECT k, c FROM t WHERE s > 0 ALLOW FILTERING
-> k int | c int
-> 1 | 0
-> 1 | 1
-> 1 | 2
-> 7 | null
SELECT k, c FROM t WHERE v > 0 AND w = 'a'
-> k int | c int
-> 1 | 0
-> 2 | 0
SELECT k, c FROM t WHERE v > 0 AND w = 'a' ALLOW FILTERING
-> k int | c int
-> 1 | 0
-> 2 | 0
// LIKE without an index is a filter, as in Cassandra 6.
SELECT k, c FROM t WHERE w LIKE 'a%'
-> INVALID LIKE restriction is only supported on properly indexed columns. w LIKE 'a%' is not valid.
=> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
// LIKE without an index is a filter, as in Cassandra 6.
SELECT k, c FROM t WHERE w LIKE 'a%' ALLOW FILTERING
-> INVALID LIKE restriction is only supported on properly indexed columns. w LIKE 'a%' is not valid.
=> k int | c int
=> 1 | 0
=> 0 | 0
=> 2 | 0
// Together with the primary key.
SELECT k, c FROM t WHERE k = 1 AND v = 1
-> k int | c int
-> 1 | 0
SELECT k, c FROM t WHERE k = 1 AND v = 1 ALLOW FILTERING
-> k int | c int
-> 1 | 0
SELECT k, c FROM t WHERE k = 1 AND s = 1
-> k int | c int
-> 1 | 0
-> 1 | 1
-> 1 | 2
SELECT k, c FROM t WHERE k = 1 AND s = 1 ALLOW FILTERING
-> k int | c int
-> 1 | 0
-> 1 | 1
-> 1 | 2
SELECT k, c FROM t WHERE k = 7 AND s = 1
-> k int | c int
-> 7 | null
SELECT k, c FROM t WHERE k = 7 AND s = 1 ALLOW FILTERING
-> k int | c int
-> 7 | null
SELECT k, c FROM t WHERE k IN (0, 1) AND v = 1
-> INVALID Select on indexed columns and with IN clause for the PRIMARY KEY are not supported
SELECT k, c FROM t WHERE k IN (0, 1) AND v = 1 ALLOW FILTERING
-> INVALID Select on indexed columns and with IN clause for the PRIMARY KEY are not supported
SELECT k, c FROM t WHERE k IN (1) AND v = 1
-> k int | c int
-> 1 | 0
SELECT k, c FROM t WHERE k IN (1) AND v = 1 ALLOW FILTERING
-> k int | c int
-> 1 | 0
SELECT k, c FROM t WHERE k > 0 AND v = 1
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM t WHERE k > 0 AND v = 1 ALLOW FILTERING
-> k int | c int
-> 1 | 0
-> 8 | 0
-> 2 | 2
SELECT k, c FROM t WHERE c = 1 AND v = 1
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM t WHERE c = 1 AND v = 1 ALLOW FILTERING
-> k int | c int
-> 0 | 1
SELECT k, c FROM t WHERE c > 0 AND v = 1
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM t WHERE c > 0 AND v = 1 ALLOW FILTERING
-> k int | c int
-> 0 | 1
-> 2 | 2
SELECT k, c FROM t WHERE c IN (0, 1) AND v = 1
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM t WHERE c IN (0, 1) AND v = 1 ALLOW FILTERING
-> k int | c int
-> 1 | 0
-> 8 | 0
-> 0 | 1
SELECT k, c FROM t WHERE k = 1 AND c = 0 AND v = 1
-> k int | c int
-> 1 | 0
SELECT k, c FROM t WHERE k = 1 AND c = 0 AND v = 1 ALLOW FILTERING
-> k int | c int
-> 1 | 0
SELECT k, c FROM t WHERE k = 1 AND c > 0 AND v = 2
-> k int | c int
-> 1 | 1
SELECT k, c FROM t WHERE k = 1 AND c > 0 AND v = 2 ALLOW FILTERING
-> k int | c int
-> 1 | 1
SELECT k, c FROM t WHERE k = 1 AND c IN (0, 1) AND v = 1
-> k int | c int
-> 1 | 0
SELECT k, c FROM t WHERE k = 1 AND c IN (0, 1) AND v = 1 ALLOW FILTERING
-> k int | c int
-> 1 | 0
SELECT k, c FROM t WHERE token(k) > token(1) AND v = 1
-> k int | c int
-> 8 | 0
-> 0 | 1
-> 2 | 2
SELECT k, c FROM t WHERE token(k) > token(1) AND v = 1 ALLOW FILTERING
-> k int | c int
-> 8 | 0
-> 0 | 1
-> 2 | 2
SELECT k, c FROM t WHERE token(k) <= token(0) AND s = 1
-> k int | c int
-> 1 | 0
-> 1 | 1
-> 1 | 2
SELECT k, c FROM t WHERE token(k) <= token(0) AND s = 1 ALLOW FILTERING
-> k int | c int
-> 1 | 0
-> 1 | 1
-> 1 | 2
SELECT k, c FROM t WHERE c > 0 AND s = 1
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM t WHERE c > 0 AND s = 1 ALLOW FILTERING
-> k int | c int
-> 1 | 1
-> 1 | 2
SELECT k, c FROM t WHERE k = 1 AND v = 1 ORDER BY c DESC
-> INVALID ORDER BY with 2ndary indexes is not supported, except for ANN queries.
SELECT k, c FROM t WHERE k = 1 AND v = 1 ORDER BY c DESC ALLOW FILTERING
-> INVALID ORDER BY with 2ndary indexes is not supported, except for ANN queries.
SELECT k, c FROM t WHERE v = 1 ORDER BY c
-> INVALID ORDER BY with 2ndary indexes is not supported, except for ANN queries.
SELECT k, c FROM t WHERE v = 1 ORDER BY c ALLOW FILTERING
-> INVALID ORDER BY with 2ndary indexes is not supported, except for ANN queries.
SELECT k, c FROM t WHERE k = 1 AND n = 1 ORDER BY c DESC
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM t WHERE k = 1 AND n = 1 ORDER BY c DESC ALLOW FILTERING
-> k int | c int
-> 1 | 1
SELECT k, c FROM t WHERE k = 1 AND v = 1 AND w = 'a'
-> k int | c int
-> 1 | 0
SELECT k, c FROM t WHERE k = 1 AND v = 1 AND w = 'a' ALLOW FILTERING
-> k int | c int
-> 1 | 0
// Selections.
SELECT count(*) FROM t WHERE v = 1
-> count bigint
-> 4
-> WARNING Aggregation query used without partition key
SELECT k, count(*), max(c) FROM t WHERE w = 'a' GROUP BY k
-> k int | count bigint | system.max(c) int
-> 1 | 1 | 0
-> 0 | 1 | 0
-> 2 | 1 | 0
-> WARNING Aggregation query used without partition key
SELECT k, count(*) FROM t WHERE s = 1 GROUP BY k
-> k int | count bigint
-> 1 | 3
-> 7 | 1
-> WARNING Aggregation query used without partition key
SELECT JSON * FROM t WHERE v = 2
-> [json] text
-> '{"k": 1, "c": 1, "s": 1, "n": 1, "v": 2, "w": "b"}'
-> '{"k": 0, "c": 2, "s": 0, "n": 0, "v": 2, "w": "c"}'
-> '{"k": 2, "c": 0, "s": 0, "n": 0, "v": 2, "w": "a"}'
SELECT DISTINCT k FROM t WHERE s = 1
-> k int
-> 1
-> 7
SELECT DISTINCT k, s FROM t WHERE s = 0
-> k int | s int
-> 0 | 0
-> 2 | 0
SELECT DISTINCT k FROM t WHERE v = 1
-> INVALID SELECT DISTINCT with WHERE clause only supports restriction by partition key and/or static columns.
SELECT s FROM t WHERE v = 1
-> s int
-> 1
-> null
-> 0
-> 0
SELECT k, s FROM t WHERE s = 1
-> k int | s int
-> 1 | 1
-> 1 | 1
-> 1 | 1
-> 7 | 1
SELECT k, c FROM t WHERE v = ? LIMIT ?
-- prepare
-> markers v int | [limit] int
-> result k int | c int
SELECT k, c FROM t WHERE v = ?
-- with 2
-> k int | c int
-> 1 | 1
-> 0 | 2
-> 2 | 0
SELECT k, c FROM t WHERE v = 1
-- at SERIAL
-> k int | c int
-> 1 | 0
-> 8 | 0
-> 0 | 1
-> 2 | 2
=> INVALID SERIAL/LOCAL_SERIAL consistency may only be requested for one partition at a time
UPDATE t SET n = 1 WHERE v = 1
-> INVALID Some partition key parts are missing: k
DELETE FROM t WHERE k = 1 AND c = 0 AND v = 1
-> INVALID Non PRIMARY KEY columns found in where clause: v 
// An index follows updates and deletions.
UPDATE t SET v = 2 WHERE k = 0 AND c = 1
SELECT k, c FROM t WHERE v = 1
-> k int | c int
-> 1 | 0
-> 8 | 0
-> 2 | 2
UPDATE t SET v = 1 WHERE k = 0 AND c = 1
SELECT k, c FROM t WHERE v = 1
-> k int | c int
-> 1 | 0
-> 8 | 0
-> 0 | 1
-> 2 | 2
UPDATE t USING TIMESTAMP 1 SET v = 1 WHERE k = 0 AND c = 0
SELECT k, c FROM t WHERE v = 1
-> k int | c int
-> 1 | 0
-> 8 | 0
-> 0 | 1
-> 2 | 2
DELETE v FROM t WHERE k = 1 AND c = 0
SELECT k, c FROM t WHERE v = 1
-> k int | c int
-> 8 | 0
-> 0 | 1
-> 2 | 2
DELETE FROM t WHERE k = 2 AND c >= 2
SELECT k, c FROM t WHERE v = 1
-> k int | c int
-> 8 | 0
-> 0 | 1
DELETE FROM t WHERE k = 8
SELECT k, c FROM t WHERE v = 1
-> k int | c int
-> 0 | 1
UPDATE t SET v = 1 WHERE k = 2 AND c = 0 IF v = 2
-> [applied] boolean
-> true
SELECT k, c FROM t WHERE v = 1
-> k int | c int
-> 0 | 1
-> 2 | 0
DELETE FROM t WHERE k = 0 AND c = 1
SELECT k, c FROM t WHERE v = 1
-> k int | c int
-> 2 | 0
UPDATE t SET s = 0 WHERE k = 1
DELETE FROM t WHERE k = 2 AND c >= 0
SELECT k, c FROM t WHERE s = 1
-> k int | c int
-> 7 | null
SELECT k, c FROM t WHERE s = 0
-> k int | c int
-> 1 | 0
-> 1 | 1
-> 1 | 2
-> 0 | 0
-> 0 | 2
-> 2 | null
DROP INDEX t_v_idx
SELECT k, c FROM t WHERE v = 2
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM t WHERE v = 2 ALLOW FILTERING
-> k int | c int
-> 1 | 1
-> 0 | 2
TRUNCATE t
SELECT k, c FROM t WHERE s = 0
-> k int | c int
// Indexes on parts of the primary key.
CREATE TABLE p (k int, k2 int, c int, c2 int, c3 text, v int, s int static, PRIMARY KEY ((k, k2), c, c2, c3)) WITH CLUSTERING ORDER BY (c ASC, c2 DESC)
INSERT INTO p (k, k2, c, c2, c3, v) VALUES (0, 0, 0, 0, 'a', 0)
INSERT INTO p (k, k2, c, c2, c3, v) VALUES (1, 0, 0, 1, 'b', 1)
INSERT INTO p (k, k2, c, c2, c3, v) VALUES (0, 1, 0, 2, 'a', 2)
INSERT INTO p (k, k2, c, c2, c3, v) VALUES (1, 1, 0, 0, 'b', 3)
INSERT INTO p (k, k2, c, c2, c3, v) VALUES (0, 0, 1, 1, 'a', 0)
INSERT INTO p (k, k2, c, c2, c3, v) VALUES (1, 0, 1, 2, 'a', 1)
INSERT INTO p (k, k2, c, c2, c3, v) VALUES (0, 1, 1, 0, 'b', 2)
INSERT INTO p (k, k2, c, c2, c3, v) VALUES (1, 1, 1, 1, 'a', 3)
INSERT INTO p (k, k2, c, c2, c3, v) VALUES (0, 0, 0, 2, 'b', 0)
INSERT INTO p (k, k2, c, c2, c3, v) VALUES (1, 0, 0, 0, 'a', 1)
INSERT INTO p (k, k2, s) VALUES (5, 1, 1)
CREATE INDEX ON p (k2) USING 'sai'
CREATE INDEX ON p (c2) USING 'sai'
CREATE INDEX ON p (c3) USING 'sai'
SELECT k, k2, c, c2 FROM p WHERE k2 = 1
-> k int | k2 int | c int | c2 int
-> 0 | 1 | 0 | 2
-> 0 | 1 | 1 | 0
-> 5 | 1 | null | null
-> 1 | 1 | 0 | 0
-> 1 | 1 | 1 | 1
SELECT k, k2, c, c2 FROM p WHERE k2 = 1 ALLOW FILTERING
-> k int | k2 int | c int | c2 int
-> 0 | 1 | 0 | 2
-> 0 | 1 | 1 | 0
-> 5 | 1 | null | null
-> 1 | 1 | 0 | 0
-> 1 | 1 | 1 | 1
SELECT k, k2, c, c2 FROM p WHERE k2 > 0
-> k int | k2 int | c int | c2 int
-> 0 | 1 | 0 | 2
-> 0 | 1 | 1 | 0
-> 5 | 1 | null | null
-> 1 | 1 | 0 | 0
-> 1 | 1 | 1 | 1
SELECT k, k2, c, c2 FROM p WHERE k2 > 0 ALLOW FILTERING
-> k int | k2 int | c int | c2 int
-> 0 | 1 | 0 | 2
-> 0 | 1 | 1 | 0
-> 5 | 1 | null | null
-> 1 | 1 | 0 | 0
-> 1 | 1 | 1 | 1
SELECT k, k2, c, c2 FROM p WHERE k = 1
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, k2, c, c2 FROM p WHERE k = 1 ALLOW FILTERING
-> k int | k2 int | c int | c2 int
-> 1 | 0 | 0 | 1
-> 1 | 0 | 0 | 0
-> 1 | 0 | 1 | 2
-> 1 | 1 | 0 | 0
-> 1 | 1 | 1 | 1
SELECT k, k2, c, c2 FROM p WHERE k2 IN (0, 1)
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, k2, c, c2 FROM p WHERE k2 IN (0, 1) ALLOW FILTERING
-> k int | k2 int | c int | c2 int
-> 0 | 0 | 0 | 2
-> 0 | 0 | 0 | 0
-> 0 | 0 | 1 | 1
-> 0 | 1 | 0 | 2
-> 0 | 1 | 1 | 0
-> 5 | 1 | null | null
-> 1 | 0 | 0 | 1
-> 1 | 0 | 0 | 0
-> 1 | 0 | 1 | 2
-> 1 | 1 | 0 | 0
-> 1 | 1 | 1 | 1
SELECT k, k2, c, c2 FROM p WHERE c2 = 1
-> k int | k2 int | c int | c2 int
-> 0 | 0 | 1 | 1
-> 1 | 0 | 0 | 1
-> 1 | 1 | 1 | 1
SELECT k, k2, c, c2 FROM p WHERE c2 = 1 ALLOW FILTERING
-> k int | k2 int | c int | c2 int
-> 0 | 0 | 1 | 1
-> 1 | 0 | 0 | 1
-> 1 | 1 | 1 | 1
SELECT k, k2, c, c2 FROM p WHERE c2 > 0
-> k int | k2 int | c int | c2 int
-> 0 | 0 | 0 | 2
-> 0 | 0 | 1 | 1
-> 0 | 1 | 0 | 2
-> 1 | 0 | 0 | 1
-> 1 | 0 | 1 | 2
-> 1 | 1 | 1 | 1
SELECT k, k2, c, c2 FROM p WHERE c2 > 0 ALLOW FILTERING
-> k int | k2 int | c int | c2 int
-> 0 | 0 | 0 | 2
-> 0 | 0 | 1 | 1
-> 0 | 1 | 0 | 2
-> 1 | 0 | 0 | 1
-> 1 | 0 | 1 | 2
-> 1 | 1 | 1 | 1
SELECT k, k2, c, c2 FROM p WHERE c2 IN (0, 1)
-> INVALID PRIMARY KEY column "c2" cannot be restricted as preceding column "c" is not restricted
SELECT k, k2, c, c2 FROM p WHERE c2 IN (0, 1) ALLOW FILTERING
-> k int | k2 int | c int | c2 int
-> 0 | 0 | 0 | 0
-> 0 | 0 | 1 | 1
-> 0 | 1 | 1 | 0
-> 1 | 0 | 0 | 1
-> 1 | 0 | 0 | 0
-> 1 | 1 | 0 | 0
-> 1 | 1 | 1 | 1
SELECT k, k2, c, c2 FROM p WHERE c3 = 'b'
-> k int | k2 int | c int | c2 int
-> 0 | 0 | 0 | 2
-> 0 | 1 | 1 | 0
-> 1 | 0 | 0 | 1
-> 1 | 1 | 0 | 0
SELECT k, k2, c, c2 FROM p WHERE c3 = 'b' ALLOW FILTERING
-> k int | k2 int | c int | c2 int
-> 0 | 0 | 0 | 2
-> 0 | 1 | 1 | 0
-> 1 | 0 | 0 | 1
-> 1 | 1 | 0 | 0
SELECT k, k2, c, c2 FROM p WHERE c = 1 AND c2 = 1
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, k2, c, c2 FROM p WHERE c = 1 AND c2 = 1 ALLOW FILTERING
-> k int | k2 int | c int | c2 int
-> 0 | 0 | 1 | 1
-> 1 | 1 | 1 | 1
SELECT k, k2, c, c2 FROM p WHERE c > 0 AND c2 = 1
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, k2, c, c2 FROM p WHERE c > 0 AND c2 = 1 ALLOW FILTERING
-> k int | k2 int | c int | c2 int
-> 0 | 0 | 1 | 1
-> 1 | 1 | 1 | 1
SELECT k, k2, c, c2 FROM p WHERE c2 = 1 AND c > 0
-> INVALID PRIMARY KEY column "c2" cannot be restricted (preceding column "c" is restricted by a non-EQ relation)
SELECT k, k2, c, c2 FROM p WHERE c2 = 1 AND c > 0 ALLOW FILTERING
-> k int | k2 int | c int | c2 int
-> 0 | 0 | 1 | 1
-> 1 | 1 | 1 | 1
SELECT k, k2, c, c2 FROM p WHERE k2 = 1 AND c2 = 0
-> k int | k2 int | c int | c2 int
-> 0 | 1 | 1 | 0
-> 1 | 1 | 0 | 0
SELECT k, k2, c, c2 FROM p WHERE k2 = 1 AND c2 = 0 ALLOW FILTERING
-> k int | k2 int | c int | c2 int
-> 0 | 1 | 1 | 0
-> 1 | 1 | 0 | 0
SELECT k, k2, c, c2 FROM p WHERE k2 = 1 AND c = 0
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, k2, c, c2 FROM p WHERE k2 = 1 AND c = 0 ALLOW FILTERING
-> k int | k2 int | c int | c2 int
-> 0 | 1 | 0 | 2
-> 1 | 1 | 0 | 0
SELECT k, k2, c, c2 FROM p WHERE k = 1 AND c2 = 0
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, k2, c, c2 FROM p WHERE k = 1 AND c2 = 0 ALLOW FILTERING
-> k int | k2 int | c int | c2 int
-> 1 | 0 | 0 | 0
-> 1 | 1 | 0 | 0
SELECT k, k2, c, c2 FROM p WHERE k = 1 AND k2 = 0 AND c2 = 1
-> k int | k2 int | c int | c2 int
-> 1 | 0 | 0 | 1
SELECT k, k2, c, c2 FROM p WHERE k = 1 AND k2 = 0 AND c2 = 1 ALLOW FILTERING
-> k int | k2 int | c int | c2 int
-> 1 | 0 | 0 | 1
SELECT k, k2, c, c2 FROM p WHERE k = 1 AND k2 = 0 AND c = 0 AND c2 = 1
-> k int | k2 int | c int | c2 int
-> 1 | 0 | 0 | 1
SELECT k, k2, c, c2 FROM p WHERE k = 1 AND k2 = 0 AND c = 0 AND c2 = 1 ALLOW FILTERING
-> k int | k2 int | c int | c2 int
-> 1 | 0 | 0 | 1
SELECT k, k2, c, c2 FROM p WHERE k = 1 AND k2 = 0 AND c = 0 AND c3 = 'b'
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, k2, c, c2 FROM p WHERE k = 1 AND k2 = 0 AND c = 0 AND c3 = 'b' ALLOW FILTERING
-> k int | k2 int | c int | c2 int
-> 1 | 0 | 0 | 1
SELECT k, k2, c, c2 FROM p WHERE k = 1 AND k2 = 0 AND c > 0 AND c3 = 'a'
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, k2, c, c2 FROM p WHERE k = 1 AND k2 = 0 AND c > 0 AND c3 = 'a' ALLOW FILTERING
-> k int | k2 int | c int | c2 int
-> 1 | 0 | 1 | 2
SELECT k, k2, c, c2 FROM p WHERE k = 1 AND k2 = 0 AND c = 0 AND c2 > 0 AND c3 = 'b'
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, k2, c, c2 FROM p WHERE k = 1 AND k2 = 0 AND c = 0 AND c2 > 0 AND c3 = 'b' ALLOW FILTERING
-> k int | k2 int | c int | c2 int
-> 1 | 0 | 0 | 1
SELECT k, k2, c, c2 FROM p WHERE k = 1 AND k2 = 0 AND c = 0 AND c2 = 1 ORDER BY c DESC
-> k int | k2 int | c int | c2 int
-> 1 | 0 | 0 | 1
SELECT k, k2, c, c2 FROM p WHERE k = 1 AND k2 = 0 AND c = 0 AND c2 = 1 ORDER BY c DESC ALLOW FILTERING
-> k int | k2 int | c int | c2 int
-> 1 | 0 | 0 | 1
SELECT k, k2, c, c2 FROM p WHERE k = 1 AND k2 = 0 AND c2 = 1 ORDER BY c DESC
-> INVALID ORDER BY with 2ndary indexes is not supported, except for ANN queries.
SELECT k, k2, c, c2 FROM p WHERE k = 1 AND k2 = 0 AND c2 = 1 ORDER BY c DESC ALLOW FILTERING
-> INVALID ORDER BY with 2ndary indexes is not supported, except for ANN queries.
SELECT k, k2, c, c2 FROM p WHERE k = 1 AND k2 IN (0, 1) AND c2 = 1
-> INVALID Select on indexed columns and with IN clause for the PRIMARY KEY are not supported
SELECT k, k2, c, c2 FROM p WHERE k = 1 AND k2 IN (0, 1) AND c2 = 1 ALLOW FILTERING
-> INVALID Select on indexed columns and with IN clause for the PRIMARY KEY are not supported
SELECT k, k2, c, c2 FROM p WHERE k > 0 AND k2 = 1
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, k2, c, c2 FROM p WHERE k > 0 AND k2 = 1 ALLOW FILTERING
-> k int | k2 int | c int | c2 int
-> 5 | 1 | null | null
-> 1 | 1 | 0 | 0
-> 1 | 1 | 1 | 1
SELECT k, k2, c, c2 FROM p WHERE c2 = 1 AND c3 = 'b'
-> k int | k2 int | c int | c2 int
-> 1 | 0 | 0 | 1
SELECT k, k2, c, c2 FROM p WHERE c2 = 1 AND c3 = 'b' ALLOW FILTERING
-> k int | k2 int | c int | c2 int
-> 1 | 0 | 0 | 1
SELECT k, k2, c, c2 FROM p WHERE c2 = 1 AND v = 1
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, k2, c, c2 FROM p WHERE c2 = 1 AND v = 1 ALLOW FILTERING
-> k int | k2 int | c int | c2 int
-> 1 | 0 | 0 | 1
SELECT k, k2, c, c2 FROM p WHERE (c, c2) = (0, 1)
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, k2, c, c2 FROM p WHERE (c, c2) = (0, 1) ALLOW FILTERING
-> k int | k2 int | c int | c2 int
-> 1 | 0 | 0 | 1
SELECT k, k2, c, c2 FROM p WHERE (c2, c3) = (1, 'b')
-> k int | k2 int | c int | c2 int
-> 1 | 0 | 0 | 1
SELECT k, k2, c, c2 FROM p WHERE (c2, c3) = (1, 'b') ALLOW FILTERING
-> k int | k2 int | c int | c2 int
-> 1 | 0 | 0 | 1
SELECT k, k2, c, c2 FROM p WHERE (c, c2) > (0, 1)
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, k2, c, c2 FROM p WHERE (c, c2) > (0, 1) ALLOW FILTERING
-> INVALID Multi-column slice restrictions cannot be used for filtering.
=> k int | k2 int | c int | c2 int
=> 0 | 0 | 0 | 2
=> 0 | 0 | 1 | 1
=> 0 | 1 | 0 | 2
=> 0 | 1 | 1 | 0
=> 1 | 0 | 1 | 2
=> 1 | 1 | 1 | 1
SELECT k, k2, c, c2 FROM p WHERE token(k, k2) > 0 AND k2 = 1
-> k int | k2 int | c int | c2 int
-> 1 | 1 | 0 | 0
-> 1 | 1 | 1 | 1
SELECT k, k2, c, c2 FROM p WHERE token(k, k2) > 0 AND k2 = 1 ALLOW FILTERING
-> k int | k2 int | c int | c2 int
-> 1 | 1 | 0 | 0
-> 1 | 1 | 1 | 1
SELECT DISTINCT k, k2 FROM p WHERE k2 = 1
-> k int | k2 int
-> 0 | 1
-> 5 | 1
-> 1 | 1
DELETE FROM p WHERE k = 1 AND k2 = 0 AND c2 = 1
-> INVALID PRIMARY KEY column "c2" cannot be restricted as preceding column "c" is not restricted
DELETE FROM p WHERE k = 1 AND k2 = 0 AND c = 0
SELECT k, k2, c, c2 FROM p WHERE c2 = 1
-> k int | k2 int | c int | c2 int
-> 0 | 0 | 1 | 1
-> 1 | 1 | 1 | 1
// Collections.
CREATE TYPE address (street text, nr int)
CREATE TABLE m (k int, c frozen<set<int>>, l list<int>, st set<text>, m map<text, int>, e map<int, text>, fl frozen<list<int>>, a frozen<address>, sa set<frozen<address>>, PRIMARY KEY (k, c))
CREATE INDEX ON m (l) USING 'sai'
CREATE INDEX ON m (st) USING 'sai'
CREATE INDEX ON m (keys(m)) USING 'sai'
CREATE INDEX ON m (m) USING 'sai'
CREATE INDEX ON m (entries(e)) USING 'sai'
CREATE INDEX ON m (full(fl)) USING 'sai'
CREATE INDEX ON m (a) USING 'sai'
CREATE INDEX ON m (sa) USING 'sai'
CREATE INDEX ON m (full(c)) USING 'sai'
INSERT INTO m (k, c, l, st, m, e, fl, a, sa) VALUES (1, {1}, [1, 2, 1], {'a', 'b'}, {'a': 1, 'b': 2}, {1: 'x'}, [1, 2], {street: 'Elm'}, {{street: 'Elm', nr: 1}})
INSERT INTO m (k, c, l, st, m, e, fl, a, sa) VALUES (2, {1, 2}, [2], {'b', ''}, {'b': 1}, {1: 'y', 2: 'x'}, [], {street: 'Oak', nr: 2}, {{street: 'Oak'}})
SELECT k, c FROM m WHERE l CONTAINS 1
-> k int | c set<int>
-> 1 | {1}
SELECT k, c FROM m WHERE l CONTAINS 2
-> k int | c set<int>
-> 1 | {1}
-> 2 | {1, 2}
SELECT k, c FROM m WHERE l CONTAINS null
-> INVALID Unsupported null value for column l
SELECT k, c FROM m WHERE st CONTAINS 'b'
-> k int | c set<int>
-> 1 | {1}
-> 2 | {1, 2}
SELECT k, c FROM m WHERE st CONTAINS ''
-> k int | c set<int>
-> 2 | {1, 2}
SELECT k, c FROM m WHERE m CONTAINS KEY 'a'
-> k int | c set<int>
-> 1 | {1}
SELECT k, c FROM m WHERE m CONTAINS 1
-> k int | c set<int>
-> 1 | {1}
-> 2 | {1, 2}
SELECT k, c FROM m WHERE e[1] = 'x'
-> k int | c set<int>
-> 1 | {1}
SELECT k, c FROM m WHERE e[2] = 'x'
-> k int | c set<int>
-> 2 | {1, 2}
SELECT k, c FROM m WHERE e[3] = 'x'
-> k int | c set<int>
SELECT k, c FROM m WHERE fl = [1, 2]
-> k int | c set<int>
-> 1 | {1}
SELECT k, c FROM m WHERE fl = []
-> k int | c set<int>
-> 2 | {1, 2}
SELECT k, c FROM m WHERE a = {street: 'Elm'}
-> k int | c set<int>
-> 1 | {1}
SELECT k, c FROM m WHERE a = {street: 'Elm', nr: null}
-> k int | c set<int>
-> 1 | {1}
SELECT k, c FROM m WHERE sa CONTAINS {street: 'Oak'}
-> k int | c set<int>
-> 2 | {1, 2}
SELECT k, c FROM m WHERE c = {1}
-> k int | c set<int>
-> 1 | {1}
SELECT k, c FROM m WHERE l = [2]
-> INVALID Collection column 'l' (list<int>) cannot be restricted by a '=' relation
SELECT k, c FROM m WHERE l CONTAINS 1 AND l CONTAINS 2
-> k int | c set<int>
-> 1 | {1}
SELECT k, c FROM m WHERE l CONTAINS 1 AND l CONTAINS 2 ALLOW FILTERING
-> k int | c set<int>
-> 1 | {1}
SELECT k, c FROM m WHERE m CONTAINS KEY 'b' AND m CONTAINS 2
-> k int | c set<int>
-> 1 | {1}
SELECT k, c FROM m WHERE m CONTAINS KEY 'b' AND m CONTAINS 2 ALLOW FILTERING
-> k int | c set<int>
-> 1 | {1}
SELECT k, c FROM m WHERE m['a'] = 1
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM m WHERE m['a'] = 1 ALLOW FILTERING
-> k int | c set<int>
-> 1 | {1}
SELECT k, c FROM m WHERE e CONTAINS 'x'
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM m WHERE e CONTAINS 'x' ALLOW FILTERING
-> k int | c set<int>
-> 1 | {1}
-> 2 | {1, 2}
SELECT k, c FROM m WHERE e CONTAINS KEY 1
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM m WHERE e CONTAINS KEY 1 ALLOW FILTERING
-> k int | c set<int>
-> 1 | {1}
-> 2 | {1, 2}
SELECT k, c FROM m WHERE e[1] = 'y' AND e[2] = 'x'
-> k int | c set<int>
-> 2 | {1, 2}
SELECT k, c FROM m WHERE e[1] = 'y' AND e[2] = 'x' ALLOW FILTERING
-> k int | c set<int>
-> 2 | {1, 2}
SELECT k, c FROM m WHERE fl CONTAINS 1
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM m WHERE fl CONTAINS 1 ALLOW FILTERING
-> k int | c set<int>
-> 1 | {1}
SELECT k, c FROM m WHERE fl > [1]
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM m WHERE fl > [1] ALLOW FILTERING
-> k int | c set<int>
-> 1 | {1}
SELECT k, c FROM m WHERE c CONTAINS 2
-> INVALID Clustering columns can only be restricted with CONTAINS with a secondary index or filtering
SELECT k, c FROM m WHERE c CONTAINS 2 ALLOW FILTERING
-> k int | c set<int>
-> 2 | {1, 2}
SELECT k, c FROM m WHERE k = 1 AND st CONTAINS 'a'
-> k int | c set<int>
-> 1 | {1}
SELECT k, c FROM m WHERE k = 1 AND st CONTAINS 'a' ALLOW FILTERING
-> k int | c set<int>
-> 1 | {1}
SELECT k, c FROM m WHERE k = 2 AND c CONTAINS 2
-> INVALID Clustering columns can only be restricted with CONTAINS with a secondary index or filtering
SELECT k, c FROM m WHERE k = 2 AND c CONTAINS 2 ALLOW FILTERING
-> k int | c set<int>
-> 2 | {1, 2}
SELECT k, c FROM m WHERE l CONTAINS 2 AND st CONTAINS 'a'
-> k int | c set<int>
-> 1 | {1}
SELECT k, c FROM m WHERE l CONTAINS 2 AND st CONTAINS 'a' ALLOW FILTERING
-> k int | c set<int>
-> 1 | {1}
UPDATE m SET l = [3], st = st - {'b'}, m['a'] = 5, e[1] = 'y' WHERE k = 1 AND c = {1}
SELECT k, c FROM m WHERE l CONTAINS 1
-> k int | c set<int>
SELECT k, c FROM m WHERE l CONTAINS 3
-> k int | c set<int>
-> 1 | {1}
SELECT k, c FROM m WHERE st CONTAINS 'b'
-> k int | c set<int>
-> 2 | {1, 2}
SELECT k, c FROM m WHERE m CONTAINS 1
-> k int | c set<int>
-> 2 | {1, 2}
SELECT k, c FROM m WHERE m CONTAINS KEY 'a'
-> k int | c set<int>
-> 1 | {1}
SELECT k, c FROM m WHERE e[1] = 'x'
-> k int | c set<int>
SELECT k, c FROM m WHERE e[1] = 'y'
-> k int | c set<int>
-> 1 | {1}
-> 2 | {1, 2}
ALTER TYPE address ADD zip int
SELECT k, c FROM m WHERE a = {street: 'Oak', nr: 2}
-> k int | c set<int>
=> k int | c set<int>
=> 2 | {1, 2}
SELECT k, c FROM m WHERE sa CONTAINS {street: 'Oak'}
-> k int | c set<int>
=> k int | c set<int>
=> 2 | {1, 2}
// All types.
CREATE TABLE y (k int PRIMARY KEY, a_bigint bigint, a_smallint smallint, a_tinyint tinyint, a_varint varint, a_decimal decimal, a_double double, a_float float, a_boolean boolean, a_ascii ascii, a_date date, a_time time, a_timestamp timestamp, a_inet inet, a_uuid uuid, a_timeuuid timeuuid)
INSERT INTO y (k, a_bigint, a_smallint, a_tinyint, a_varint, a_decimal, a_double, a_float, a_boolean, a_ascii, a_date, a_time, a_timestamp, a_inet, a_uuid, a_timeuuid) VALUES (0, -5, -1, -1, -100000000000000000000, 1.50, -1.5, -0.5, false, 'a', '1960-01-01', '01:00:00', -1000, '10.0.0.1', 00000000-0000-4000-8000-000000000001, ffffffff-0000-1000-8000-000000000001)
INSERT INTO y (k, a_bigint, a_smallint, a_tinyint, a_varint, a_decimal, a_double, a_float, a_boolean, a_ascii, a_date, a_time, a_timestamp, a_inet, a_uuid, a_timeuuid) VALUES (1, 7, 300, 1, 3, 20, 2.5, 0.5, true, 'b', '2026-12-25', '23:00:00', 1000, '10.0.0.2', 10000000-0000-4000-8000-000000000001, 00000000-0001-1000-8000-000000000001)
CREATE INDEX ON y (a_bigint) USING 'sai'
SELECT k FROM y WHERE a_bigint = -5
-> k int
-> 0
SELECT k FROM y WHERE a_bigint > -5
-> k int
-> 1
CREATE INDEX ON y (a_smallint) USING 'sai'
SELECT k FROM y WHERE a_smallint = -1
-> k int
-> 0
SELECT k FROM y WHERE a_smallint > -1
-> k int
-> 1
CREATE INDEX ON y (a_tinyint) USING 'sai'
SELECT k FROM y WHERE a_tinyint = -1
-> k int
-> 0
SELECT k FROM y WHERE a_tinyint > -1
-> k int
-> 1
CREATE INDEX ON y (a_varint) USING 'sai'
SELECT k FROM y WHERE a_varint = -100000000000000000000
-> k int
-> 0
SELECT k FROM y WHERE a_varint > -100000000000000000000
-> k int
-> 1
CREATE INDEX ON y (a_decimal) USING 'sai'
SELECT k FROM y WHERE a_decimal = 1.50
-> k int
-> 0
SELECT k FROM y WHERE a_decimal > 1.50
-> k int
-> 1
CREATE INDEX ON y (a_double) USING 'sai'
SELECT k FROM y WHERE a_double = -1.5
-> k int
-> 0
SELECT k FROM y WHERE a_double > -1.5
-> k int
-> 1
CREATE INDEX ON y (a_float) USING 'sai'
SELECT k FROM y WHERE a_float = -0.5
-> k int
-> 0
SELECT k FROM y WHERE a_float > -0.5
-> k int
-> 1
CREATE INDEX ON y (a_boolean) USING 'sai'
SELECT k FROM y WHERE a_boolean = false
-> k int
-> 0
SELECT k FROM y WHERE a_boolean > false
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
CREATE INDEX ON y (a_ascii) USING 'sai'
SELECT k FROM y WHERE a_ascii = 'a'
-> k int
-> 0
SELECT k FROM y WHERE a_ascii > 'a'
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
CREATE INDEX ON y (a_date) USING 'sai'
SELECT k FROM y WHERE a_date = '1960-01-01'
-> k int
-> 0
SELECT k FROM y WHERE a_date > '1960-01-01'
-> k int
-> 1
CREATE INDEX ON y (a_time) USING 'sai'
SELECT k FROM y WHERE a_time = '01:00:00'
-> k int
-> 0
SELECT k FROM y WHERE a_time > '01:00:00'
-> k int
-> 1
CREATE INDEX ON y (a_timestamp) USING 'sai'
SELECT k FROM y WHERE a_timestamp = -1000
-> k int
-> 0
SELECT k FROM y WHERE a_timestamp > -1000
-> k int
-> 1
CREATE INDEX ON y (a_inet) USING 'sai'
SELECT k FROM y WHERE a_inet = '10.0.0.1'
-> k int
-> 0
SELECT k FROM y WHERE a_inet > '10.0.0.1'
-> k int
-> 1
CREATE INDEX ON y (a_uuid) USING 'sai'
SELECT k FROM y WHERE a_uuid = 00000000-0000-4000-8000-000000000001
-> k int
-> 0
SELECT k FROM y WHERE a_uuid > 00000000-0000-4000-8000-000000000001
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
CREATE INDEX ON y (a_timeuuid) USING 'sai'
SELECT k FROM y WHERE a_timeuuid = ffffffff-0000-1000-8000-000000000001
-> k int
-> 0
SELECT k FROM y WHERE a_timeuuid > ffffffff-0000-1000-8000-000000000001
-> k int
-> 1
SELECT k FROM y WHERE a_decimal = 1.5
-> k int
-> 0
INSERT INTO y (k, a_bigint) VALUES (2, blob_as_bigint(0x))
SELECT k FROM y WHERE a_bigint = blob_as_bigint(0x)
-> k int
=> k int
=> 2
SELECT k FROM y WHERE a_bigint = -5
-> k int
-> 0
