CREATE TABLE t (k int, c int, v int, w text, PRIMARY KEY (k, c))
CREATE MATERIALIZED VIEW by_v AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, c, k)
CREATE MATERIALIZED VIEW local AS SELECT k, c, w FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND w IS NOT NULL PRIMARY KEY (k, w, c) WITH CLUSTERING ORDER BY (w DESC, c ASC)
CREATE MATERIALIZED VIEW swapped AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL PRIMARY KEY (c, k)
CREATE MATERIALIZED VIEW flat AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND w IS NOT NULL PRIMARY KEY ((w, c, k))
CREATE MATERIALIZED VIEW of_one AS SELECT * FROM t WHERE k = 2 AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k, c)
CREATE MATERIALIZED VIEW of_some AS SELECT * FROM t WHERE k IN (1, 4) AND c > 1 AND c <= 3 AND v IS NOT NULL PRIMARY KEY (v, k, c)
CREATE MATERIALIZED VIEW of_tuple AS SELECT * FROM t WHERE k > 4 AND (c) >= (3) PRIMARY KEY (c, k)
CREATE MATERIALIZED VIEW of_call AS SELECT * FROM t WHERE k = blobAsInt(intAsBlob(3)) AND c = (int) 2 PRIMARY KEY (c, k)
CREATE MATERIALIZED VIEW of_token AS SELECT * FROM t WHERE token(k) > 0 AND k IS NOT NULL AND c = 1 PRIMARY KEY (c, k)
-> INVALID Cannot use token relation when defining a materialized view
INSERT INTO t (k, c, v, w) VALUES (1, 1, 2, 'c') USING TIMESTAMP 101
INSERT INTO t (k, c, v, w) VALUES (1, 2, 3, 'd') USING TIMESTAMP 102
INSERT INTO t (k, c, v, w) VALUES (1, 3, 0, 'e') USING TIMESTAMP 103
INSERT INTO t (k, c, v, w) VALUES (1, 4, 1, 'a') USING TIMESTAMP 104
INSERT INTO t (k, c, v, w) VALUES (2, 1, 0, 'd') USING TIMESTAMP 201
INSERT INTO t (k, c, v, w) VALUES (2, 2, 2, 'e') USING TIMESTAMP 202
INSERT INTO t (k, c, v, w) VALUES (2, 3, 0, 'a') USING TIMESTAMP 203
INSERT INTO t (k, c, v, w) VALUES (2, 4, 2, 'b') USING TIMESTAMP 204
INSERT INTO t (k, c, v, w) VALUES (3, 1, 2, 'e') USING TIMESTAMP 301
INSERT INTO t (k, c, v, w) VALUES (3, 2, 1, 'a') USING TIMESTAMP 302
INSERT INTO t (k, c, v, w) VALUES (3, 3, 0, 'b') USING TIMESTAMP 303
INSERT INTO t (k, c, v, w) VALUES (3, 4, 3, 'c') USING TIMESTAMP 304
INSERT INTO t (k, c, v, w) VALUES (4, 1, 0, 'a') USING TIMESTAMP 401
INSERT INTO t (k, c, v, w) VALUES (4, 2, 0, 'b') USING TIMESTAMP 402
INSERT INTO t (k, c, v, w) VALUES (4, 3, 0, 'c') USING TIMESTAMP 403
INSERT INTO t (k, c, v, w) VALUES (4, 4, 0, 'd') USING TIMESTAMP 404
INSERT INTO t (k, c, v, w) VALUES (5, 1, 2, 'b') USING TIMESTAMP 501
INSERT INTO t (k, c, v, w) VALUES (5, 2, 3, 'c') USING TIMESTAMP 502
INSERT INTO t (k, c, v, w) VALUES (5, 3, 0, 'd') USING TIMESTAMP 503
INSERT INTO t (k, c, v, w) VALUES (5, 4, 1, 'e') USING TIMESTAMP 504
INSERT INTO t (k, c, v, w) VALUES (6, 1, 0, 'c') USING TIMESTAMP 601
INSERT INTO t (k, c, v, w) VALUES (6, 2, 2, 'd') USING TIMESTAMP 602
INSERT INTO t (k, c, v, w) VALUES (6, 3, 0, 'e') USING TIMESTAMP 603
INSERT INTO t (k, c, v, w) VALUES (6, 4, 2, 'a') USING TIMESTAMP 604

SELECT * FROM by_v WHERE v = 0
-> v int | c int | k int | w text
-> 0 | 1 | 2 | 'd'
-> 0 | 1 | 4 | 'a'
-> 0 | 1 | 6 | 'c'
-> 0 | 2 | 4 | 'b'
-> 0 | 3 | 1 | 'e'
-> 0 | 3 | 2 | 'a'
-> 0 | 3 | 3 | 'b'
-> 0 | 3 | 4 | 'c'
-> 0 | 3 | 5 | 'd'
-> 0 | 3 | 6 | 'e'
-> 0 | 4 | 4 | 'd'
SELECT * FROM by_v WHERE v = 9
-> v int | c int | k int | w text
SELECT * FROM by_v WHERE v = 2 ORDER BY c DESC
-> v int | c int | k int | w text
-> 2 | 4 | 6 | 'a'
-> 2 | 4 | 2 | 'b'
-> 2 | 2 | 6 | 'd'
-> 2 | 2 | 2 | 'e'
-> 2 | 1 | 5 | 'b'
-> 2 | 1 | 3 | 'e'
-> 2 | 1 | 1 | 'c'
SELECT * FROM by_v WHERE v = 0 ORDER BY c DESC, k DESC LIMIT 5
-> v int | c int | k int | w text
-> 0 | 4 | 4 | 'd'
-> 0 | 3 | 6 | 'e'
-> 0 | 3 | 5 | 'd'
-> 0 | 3 | 4 | 'c'
-> 0 | 3 | 3 | 'b'
SELECT * FROM by_v WHERE v = 0 AND c = 1
-> v int | c int | k int | w text
-> 0 | 1 | 2 | 'd'
-> 0 | 1 | 4 | 'a'
-> 0 | 1 | 6 | 'c'
SELECT * FROM by_v WHERE v = 0 AND c = 3 AND k = 4
-> v int | c int | k int | w text
-> 0 | 3 | 4 | 'c'
SELECT * FROM by_v WHERE v = 0 AND c = 3 AND k = 4 ORDER BY c DESC
-> v int | c int | k int | w text
-> 0 | 3 | 4 | 'c'
SELECT * FROM by_v WHERE v = 0 AND c = 3 AND k IN (6, 1, 9) ORDER BY c DESC
-> v int | c int | k int | w text
-> 0 | 3 | 6 | 'e'
-> 0 | 3 | 1 | 'e'
SELECT * FROM by_v WHERE v = 0 AND c IN (1, 4)
-> v int | c int | k int | w text
-> 0 | 1 | 2 | 'd'
-> 0 | 1 | 4 | 'a'
-> 0 | 1 | 6 | 'c'
-> 0 | 4 | 4 | 'd'
SELECT * FROM by_v WHERE v = 0 AND c IN (1, 4) ORDER BY c DESC
-> v int | c int | k int | w text
-> 0 | 4 | 4 | 'd'
-> 0 | 1 | 6 | 'c'
-> 0 | 1 | 4 | 'a'
-> 0 | 1 | 2 | 'd'
SELECT * FROM by_v WHERE v = 0 AND c IN (1, 3) AND k > 3
-> v int | c int | k int | w text
-> 0 | 1 | 4 | 'a'
-> 0 | 1 | 6 | 'c'
-> 0 | 3 | 4 | 'c'
-> 0 | 3 | 5 | 'd'
-> 0 | 3 | 6 | 'e'
SELECT * FROM by_v WHERE v = 0 AND c IN ()
-> v int | c int | k int | w text
SELECT * FROM by_v WHERE v = 0 AND c > 1 AND c <= 3
-> v int | c int | k int | w text
-> 0 | 2 | 4 | 'b'
-> 0 | 3 | 1 | 'e'
-> 0 | 3 | 2 | 'a'
-> 0 | 3 | 3 | 'b'
-> 0 | 3 | 4 | 'c'
-> 0 | 3 | 5 | 'd'
-> 0 | 3 | 6 | 'e'
SELECT * FROM by_v WHERE v = 0 AND c >= 2 AND c < 4 ORDER BY c DESC
-> v int | c int | k int | w text
-> 0 | 3 | 6 | 'e'
-> 0 | 3 | 5 | 'd'
-> 0 | 3 | 4 | 'c'
-> 0 | 3 | 3 | 'b'
-> 0 | 3 | 2 | 'a'
-> 0 | 3 | 1 | 'e'
-> 0 | 2 | 4 | 'b'
SELECT * FROM by_v WHERE v = 0 AND c > 3 AND c < 2
-> v int | c int | k int | w text
SELECT * FROM by_v WHERE v = 0 AND (c, k) > (3, 2)
-> v int | c int | k int | w text
-> 0 | 3 | 3 | 'b'
-> 0 | 3 | 4 | 'c'
-> 0 | 3 | 5 | 'd'
-> 0 | 3 | 6 | 'e'
-> 0 | 4 | 4 | 'd'
SELECT * FROM by_v WHERE v = 0 AND (c, k) <= (3, 2) ORDER BY c DESC
-> v int | c int | k int | w text
-> 0 | 3 | 2 | 'a'
-> 0 | 3 | 1 | 'e'
-> 0 | 2 | 4 | 'b'
-> 0 | 1 | 6 | 'c'
-> 0 | 1 | 4 | 'a'
-> 0 | 1 | 2 | 'd'
SELECT * FROM by_v WHERE v = 0 AND (c, k) IN ((1, 2), (3, 5), (4, 1))
-> v int | c int | k int | w text
-> 0 | 1 | 2 | 'd'
-> 0 | 3 | 5 | 'd'
SELECT * FROM by_v WHERE v IN (3, 1)
-> v int | c int | k int | w text
-> 1 | 2 | 3 | 'a'
-> 1 | 4 | 1 | 'a'
-> 1 | 4 | 5 | 'e'
-> 3 | 2 | 1 | 'd'
-> 3 | 2 | 5 | 'c'
-> 3 | 4 | 3 | 'c'
SELECT * FROM by_v WHERE v IN (3, 1) ORDER BY c DESC LIMIT 3
-> v int | c int | k int | w text
-> 1 | 4 | 5 | 'e'
-> 1 | 4 | 1 | 'a'
-> 3 | 4 | 3 | 'c'
SELECT * FROM by_v WHERE v IN (2, 0) PER PARTITION LIMIT 2
-> v int | c int | k int | w text
-> 0 | 1 | 2 | 'd'
-> 0 | 1 | 4 | 'a'
-> 2 | 1 | 1 | 'c'
-> 2 | 1 | 3 | 'e'
SELECT * FROM by_v WHERE v IN ()
-> v int | c int | k int | w text
SELECT * FROM by_v WHERE v = 0 AND k = 4
-> INVALID PRIMARY KEY column "k" cannot be restricted as preceding column "c" is not restricted
SELECT * FROM by_v WHERE v = 0 AND k = 4 ALLOW FILTERING
-> v int | c int | k int | w text
-> 0 | 1 | 4 | 'a'
-> 0 | 2 | 4 | 'b'
-> 0 | 3 | 4 | 'c'
-> 0 | 4 | 4 | 'd'
SELECT * FROM by_v WHERE v = 0 AND w = 'a'
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT * FROM by_v WHERE v = 0 AND w > 'b' ALLOW FILTERING
-> v int | c int | k int | w text
-> 0 | 1 | 2 | 'd'
-> 0 | 1 | 6 | 'c'
-> 0 | 3 | 1 | 'e'
-> 0 | 3 | 4 | 'c'
-> 0 | 3 | 5 | 'd'
-> 0 | 3 | 6 | 'e'
-> 0 | 4 | 4 | 'd'
SELECT * FROM by_v WHERE v = 0 ORDER BY k
-> INVALID Order by currently only supports the ordering of columns following their declared order in the PRIMARY KEY
SELECT * FROM by_v WHERE v = 0 AND c IS NOT NULL
-> INVALID Unsupported restriction: c IS NOT NULL
SELECT * FROM by_v WHERE v = null
-> INVALID Invalid null value in condition for column v
SELECT * FROM by_v WHERE v > 1
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT * FROM by_v WHERE v > 2 ALLOW FILTERING
-> v int | c int | k int | w text
-> 3 | 2 | 1 | 'd'
-> 3 | 2 | 5 | 'c'
-> 3 | 4 | 3 | 'c'
SELECT * FROM by_v WHERE k = 1
-> INVALID PRIMARY KEY column "k" cannot be restricted as preceding column "c" is not restricted
SELECT * FROM by_v WHERE c = 2
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT * FROM by_v WHERE c = 2 ALLOW FILTERING
-> v int | c int | k int | w text
-> 1 | 2 | 3 | 'a'
-> 0 | 2 | 4 | 'b'
-> 2 | 2 | 2 | 'e'
-> 2 | 2 | 6 | 'd'
-> 3 | 2 | 1 | 'd'
-> 3 | 2 | 5 | 'c'
SELECT * FROM by_v WHERE c IN (1, 4) AND k > 4 ALLOW FILTERING
-> v int | c int | k int | w text
-> 1 | 4 | 5 | 'e'
-> 0 | 1 | 6 | 'c'
-> 2 | 1 | 5 | 'b'
-> 2 | 4 | 6 | 'a'
SELECT * FROM by_v ORDER BY c
-> INVALID ORDER BY is only supported when the partition key is restricted by an EQ or an IN.
SELECT * FROM by_v
-> v int | c int | k int | w text
-> 1 | 2 | 3 | 'a'
-> 1 | 4 | 1 | 'a'
-> 1 | 4 | 5 | 'e'
-> 0 | 1 | 2 | 'd'
-> 0 | 1 | 4 | 'a'
-> 0 | 1 | 6 | 'c'
-> 0 | 2 | 4 | 'b'
-> 0 | 3 | 1 | 'e'
-> 0 | 3 | 2 | 'a'
-> 0 | 3 | 3 | 'b'
-> 0 | 3 | 4 | 'c'
-> 0 | 3 | 5 | 'd'
-> 0 | 3 | 6 | 'e'
-> 0 | 4 | 4 | 'd'
-> 2 | 1 | 1 | 'c'
-> 2 | 1 | 3 | 'e'
-> 2 | 1 | 5 | 'b'
-> 2 | 2 | 2 | 'e'
-> 2 | 2 | 6 | 'd'
-> 2 | 4 | 2 | 'b'
-> 2 | 4 | 6 | 'a'
-> 3 | 2 | 1 | 'd'
-> 3 | 2 | 5 | 'c'
-> 3 | 4 | 3 | 'c'
SELECT * FROM by_v LIMIT 3
-> v int | c int | k int | w text
-> 1 | 2 | 3 | 'a'
-> 1 | 4 | 1 | 'a'
-> 1 | 4 | 5 | 'e'
SELECT * FROM by_v PER PARTITION LIMIT 2
-> v int | c int | k int | w text
-> 1 | 2 | 3 | 'a'
-> 1 | 4 | 1 | 'a'
-> 0 | 1 | 2 | 'd'
-> 0 | 1 | 4 | 'a'
-> 2 | 1 | 1 | 'c'
-> 2 | 1 | 3 | 'e'
-> 3 | 2 | 1 | 'd'
-> 3 | 2 | 5 | 'c'
SELECT * FROM by_v PER PARTITION LIMIT 2 LIMIT 5
-> v int | c int | k int | w text
-> 1 | 2 | 3 | 'a'
-> 1 | 4 | 1 | 'a'
-> 0 | 1 | 2 | 'd'
-> 0 | 1 | 4 | 'a'
-> 2 | 1 | 1 | 'c'
SELECT token(v), v, c, k FROM by_v WHERE token(v) > token(0)
-> system.token(v) bigint | v int | c int | k int
-> -3248873570005575792 | 2 | 1 | 1
-> -3248873570005575792 | 2 | 1 | 3
-> -3248873570005575792 | 2 | 1 | 5
-> -3248873570005575792 | 2 | 2 | 2
-> -3248873570005575792 | 2 | 2 | 6
-> -3248873570005575792 | 2 | 4 | 2
-> -3248873570005575792 | 2 | 4 | 6
-> 9010454139840013625 | 3 | 2 | 1
-> 9010454139840013625 | 3 | 2 | 5
-> 9010454139840013625 | 3 | 4 | 3
SELECT v, c, k FROM by_v WHERE token(v) <= token(1)
-> v int | c int | k int
-> 1 | 2 | 3
-> 1 | 4 | 1
-> 1 | 4 | 5
SELECT v, c, k FROM by_v WHERE token(v) = token(3)
-> v int | c int | k int
-> 3 | 2 | 1
-> 3 | 2 | 5
-> 3 | 4 | 3
SELECT v, c, k FROM by_v WHERE token(v) > token(1) AND token(v) < token(2) LIMIT 4
-> v int | c int | k int
-> 0 | 1 | 2
-> 0 | 1 | 4
-> 0 | 1 | 6
-> 0 | 2 | 4
SELECT v FROM by_v WHERE token(k) > 0
-> INVALID The token() function must be applied to all partition key components or none of them
SELECT DISTINCT v FROM by_v
-> v int
-> 1
-> 0
-> 2
-> 3
SELECT DISTINCT v FROM by_v LIMIT 2
-> v int
-> 1
-> 0
SELECT DISTINCT v FROM by_v WHERE v IN (1, 2, 9)
-> v int
-> 1
-> 2
SELECT DISTINCT v, c FROM by_v
-> INVALID SELECT DISTINCT queries must only request partition key columns and/or static columns (not c)
SELECT count(*), min(k), max(w), sum(c), avg(k) FROM by_v WHERE v = 0
-> count bigint | system.min(k) int | system.max(w) text | system.sum(c) int | system.avg(k) int
-> 11 | 1 | 'e' | 27 | 3
SELECT count(*) FROM by_v WHERE v = 9
-> count bigint
-> 0
SELECT count(*), max(c) FROM by_v
-> count bigint | system.max(c) int
-> 24 | 4
-> WARNING Aggregation query used without partition key
SELECT count(*) FROM by_v WHERE v IN (1, 2)
-> count bigint
-> 10
-> WARNING Aggregation query used on multiple partition keys (IN restriction)
SELECT v, count(*) FROM by_v GROUP BY v
-> v int | count bigint
-> 1 | 3
-> 0 | 11
-> 2 | 7
-> 3 | 3
-> WARNING Aggregation query used without partition key
SELECT v, c, count(*), max(k) FROM by_v GROUP BY v, c
-> v int | c int | count bigint | system.max(k) int
-> 1 | 2 | 1 | 3
-> 1 | 4 | 2 | 5
-> 0 | 1 | 3 | 6
-> 0 | 2 | 1 | 4
-> 0 | 3 | 6 | 6
-> 0 | 4 | 1 | 4
-> 2 | 1 | 3 | 5
-> 2 | 2 | 2 | 6
-> 2 | 4 | 2 | 6
-> 3 | 2 | 2 | 5
-> 3 | 4 | 1 | 3
-> WARNING Aggregation query used without partition key
SELECT c, count(*) FROM by_v WHERE v = 0 GROUP BY c ORDER BY c DESC LIMIT 2
-> c int | count bigint
-> 4 | 1
-> 3 | 6
SELECT v, c, count(*) FROM by_v GROUP BY v, c PER PARTITION LIMIT 1
-> v int | c int | count bigint
-> 1 | 2 | 1
-> 0 | 1 | 3
-> 2 | 1 | 3
-> 3 | 2 | 2
-> WARNING Aggregation query used without partition key
SELECT k, count(*) FROM by_v GROUP BY k
-> INVALID Group by currently only support groups of columns following their declared order in the PRIMARY KEY
SELECT JSON * FROM by_v WHERE v = 1
-> [json] text
-> '{"v": 1, "c": 2, "k": 3, "w": "a"}'
-> '{"v": 1, "c": 4, "k": 1, "w": "a"}'
-> '{"v": 1, "c": 4, "k": 5, "w": "e"}'
SELECT JSON k, w AS text FROM by_v WHERE v = 3
-> [json] text
-> '{"k": 1, "text": "d"}'
-> '{"k": 5, "text": "c"}'
-> '{"k": 3, "text": "c"}'
SELECT k, c, writetime(w), ttl(w), maxwritetime(w) FROM by_v WHERE v = 1
-> k int | c int | writetime(w) bigint | ttl(w) int | maxwritetime(w) bigint
-> 3 | 2 | 302 | null | 302
-> 1 | 4 | 104 | null | 104
-> 5 | 4 | 504 | null | 504
SELECT writetime(v) FROM by_v WHERE v = 1
-> INVALID Cannot use selection function writetime on PRIMARY KEY part v
SELECT ttl(v) FROM by_v WHERE v = 1
-> INVALID Cannot use selection function ttl on PRIMARY KEY part v
SELECT k + c, CAST(v AS text) FROM by_v WHERE v = 3
-> k + c int | cast(v as text) text
-> 3 | '3'
-> 7 | '3'
-> 7 | '3'
SELECT nothing FROM by_v
-> INVALID Undefined column name nothing in table answers.by_v
SELECT * FROM by_v WHERE v = ? AND c > ? LIMIT ?
-- with 0, 2, 3
-> v int | c int | k int | w text
-> 0 | 3 | 1 | 'e'
-> 0 | 3 | 2 | 'a'
-> 0 | 3 | 3 | 'b'
SELECT * FROM by_v WHERE v IN ?
-- with [1, 3]
-> v int | c int | k int | w text
-> 1 | 2 | 3 | 'a'
-> 1 | 4 | 1 | 'a'
-> 1 | 4 | 5 | 'e'
-> 3 | 2 | 1 | 'd'
-> 3 | 2 | 5 | 'c'
-> 3 | 4 | 3 | 'c'
SELECT * FROM by_v WHERE v = 0
-- pages of 5
-> pages 5, 5, 1
SELECT * FROM by_v WHERE v = 0
-- pages of 4
-> pages 4, 4, 3
SELECT * FROM by_v
-- pages of 7
-> pages 7, 7, 7, 3
SELECT * FROM by_v WHERE v = 1
-- at ALL
-> v int | c int | k int | w text
-> 1 | 2 | 3 | 'a'
-> 1 | 4 | 1 | 'a'
-> 1 | 4 | 5 | 'e'
SELECT * FROM by_v WHERE v = 1
-- at ANY
-> INVALID ANY ConsistencyLevel is only supported for writes
// Cassandra answers, although the read is not linearizable.
SELECT * FROM by_v WHERE v = 1
-- at SERIAL
-> v int | c int | k int | w text
-> 1 | 2 | 3 | 'a'
-> 1 | 4 | 1 | 'a'
-> 1 | 4 | 5 | 'e'
=> INVALID A materialized view cannot be read at SERIAL. Read its table, or use QUORUM, which finds all applied conditional updates

// The partition key of the table, in another order
SELECT * FROM local WHERE k = 3
-> k int | w text | c int
-> 3 | 'e' | 1
-> 3 | 'c' | 4
-> 3 | 'b' | 3
-> 3 | 'a' | 2
SELECT * FROM local WHERE k = 3 ORDER BY w ASC
-> k int | w text | c int
-> 3 | 'a' | 2
-> 3 | 'b' | 3
-> 3 | 'c' | 4
-> 3 | 'e' | 1
SELECT * FROM local WHERE k = 3 AND w >= 'b'
-> k int | w text | c int
-> 3 | 'e' | 1
-> 3 | 'c' | 4
-> 3 | 'b' | 3
SELECT * FROM local WHERE k = 3 AND w < 'e' ORDER BY w ASC LIMIT 1
-> k int | w text | c int
-> 3 | 'a' | 2
SELECT * FROM local WHERE k = 3 AND (w, c) > ('a', 2)
-> k int | w text | c int
-> 3 | 'e' | 1
-> 3 | 'c' | 4
-> 3 | 'b' | 3
SELECT * FROM local WHERE k IN (1, 2) AND w = 'd'
-> k int | w text | c int
-> 1 | 'd' | 2
-> 2 | 'd' | 1
SELECT * FROM local PER PARTITION LIMIT 1
-> k int | w text | c int
-> 5 | 'e' | 4
-> 1 | 'e' | 3
-> 2 | 'e' | 2
-> 4 | 'd' | 4
-> 6 | 'e' | 3
-> 3 | 'e' | 1
SELECT DISTINCT k FROM local
-> k int
-> 5
-> 1
-> 2
-> 4
-> 6
-> 3
SELECT v FROM local WHERE k = 3
-> INVALID Undefined column name v in table answers.local

// Only key columns in the key
SELECT * FROM swapped WHERE c = 2
-> c int | k int | v int | w text
-> 2 | 1 | 3 | 'd'
-> 2 | 2 | 2 | 'e'
-> 2 | 3 | 1 | 'a'
-> 2 | 4 | 0 | 'b'
-> 2 | 5 | 3 | 'c'
-> 2 | 6 | 2 | 'd'
SELECT * FROM swapped WHERE c = 2 AND k >= 5
-> c int | k int | v int | w text
-> 2 | 5 | 3 | 'c'
-> 2 | 6 | 2 | 'd'
SELECT c, count(*), sum(v) FROM swapped GROUP BY c
-> c int | count bigint | system.sum(v) int
-> 1 | 6 | 6
-> 2 | 6 | 11
-> 4 | 6 | 9
-> 3 | 6 | 0
-> WARNING Aggregation query used without partition key
SELECT k, writetime(v) FROM swapped WHERE c = 4 ORDER BY k DESC LIMIT 2
-> k int | writetime(v) bigint
-> 6 | 604
-> 5 | 504
SELECT * FROM flat WHERE k = 2 AND c = 3 AND w = 'a'
-> w text | c int | k int | v int
-> 'a' | 3 | 2 | 0
SELECT * FROM flat WHERE k IN (1, 2) AND c IN (3, 4) AND w = 'a'
-> w text | c int | k int | v int
-> 'a' | 3 | 2 | 0
-> 'a' | 4 | 1 | 1
SELECT * FROM flat WHERE k = 2 AND c = 3
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT * FROM flat LIMIT 6
-> w text | c int | k int | v int
-> 'e' | 1 | 3 | 2
-> 'd' | 4 | 4 | 0
-> 'c' | 4 | 3 | 3
-> 'e' | 2 | 2 | 2
-> 'e' | 3 | 6 | 0
-> 'd' | 2 | 6 | 2
SELECT * FROM flat WHERE w = 'a' ALLOW FILTERING
-> w text | c int | k int | v int
-> 'a' | 4 | 1 | 1
-> 'a' | 1 | 4 | 0
-> 'a' | 4 | 6 | 2
-> 'a' | 2 | 3 | 1
-> 'a' | 3 | 2 | 0

// Views with restrictions
SELECT * FROM of_one
-> v int | k int | c int | w text
-> 0 | 2 | 1 | 'd'
-> 0 | 2 | 3 | 'a'
-> 2 | 2 | 2 | 'e'
-> 2 | 2 | 4 | 'b'
SELECT * FROM of_some
-> v int | k int | c int | w text
-> 0 | 1 | 3 | 'e'
-> 0 | 4 | 2 | 'b'
-> 0 | 4 | 3 | 'c'
-> 3 | 1 | 2 | 'd'
SELECT * FROM of_some WHERE v = 0
-> v int | k int | c int | w text
-> 0 | 1 | 3 | 'e'
-> 0 | 4 | 2 | 'b'
-> 0 | 4 | 3 | 'c'
SELECT * FROM of_tuple
-> c int | k int | v int | w text
-> 4 | 5 | 1 | 'e'
-> 4 | 6 | 2 | 'a'
-> 3 | 5 | 0 | 'd'
-> 3 | 6 | 0 | 'e'
SELECT * FROM of_call
-> c int | k int | v int | w text
-> 2 | 3 | 1 | 'a'
SELECT * FROM of_token
-> INVALID table of_token does not exist
SELECT view_name, where_clause FROM system_schema.views WHERE keyspace_name = 'answers'
-> view_name text | where_clause text
-> 'by_v' | 'k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL'
-> 'flat' | 'k IS NOT NULL AND c IS NOT NULL AND w IS NOT NULL'
-> 'local' | 'k IS NOT NULL AND c IS NOT NULL AND w IS NOT NULL'
-> 'of_call' | 'k = blobasint(intasblob(3)) AND c = (int)2'
-> 'of_one' | 'k = 2 AND c IS NOT NULL AND v IS NOT NULL'
-> 'of_some' | 'k IN (1, 4) AND c > 1 AND c <= 3 AND v IS NOT NULL'
-> 'of_tuple' | 'k > 4 AND (c) >= (3)'
-> 'swapped' | 'k IS NOT NULL AND c IS NOT NULL'
