// GROUP BY: what may be grouped, and what a group returns.
CREATE TABLE t (k int, c int, d int, s int static, v int, w text, PRIMARY KEY (k, c, d))
SELECT k, count(*) FROM t GROUP BY k
-> k int | count bigint
-> WARNING Aggregation query used without partition key
SELECT count(*) FROM t WHERE k = 1 GROUP BY c
-> count bigint
SELECT count(*), max(v) FROM t WHERE k = 1
-> count bigint | system.max(v) int
-> 0 | null
INSERT INTO t (k, c, d, v, w) VALUES (1, 1, 1, 3, 'w111')
INSERT INTO t (k, c, d, v, w) VALUES (1, 1, 2, 6, 'w112')
INSERT INTO t (k, c, d, v, w) VALUES (1, 2, 1, 9, 'w121')
INSERT INTO t (k, c, d, v, w) VALUES (1, 2, 2, 12, 'w122')
INSERT INTO t (k, c, d, v, w) VALUES (1, 2, 3, null, 'w123')
INSERT INTO t (k, c, d, v, w) VALUES (1, 3, 1, 1, 'w131')
INSERT INTO t (k, c, d, v, w) VALUES (2, 1, 1, 4, 'w211')
INSERT INTO t (k, c, d, v, w) VALUES (2, 3, 1, 8, 'w231')
INSERT INTO t (k, c, d, v, w) VALUES (2, 3, 2, 2, 'w232')
INSERT INTO t (k, c, d, v, w) VALUES (4, 8, 1, 24, 'w481')
INSERT INTO t (k, c, d, v, w) VALUES (5, 1, 1, 5, 'w511')
INSERT INTO t (k, c, d, v, w) VALUES (5, 1, 2, 7, 'w512')
UPDATE t SET s = 10 WHERE k = 1
UPDATE t SET s = 30 WHERE k = 3
UPDATE t SET s = 50 WHERE k = 5
DELETE FROM t WHERE k = 5 AND c = 1 AND d = 1
INSERT INTO t (k, c, d) VALUES (6, 1, 1)
DELETE FROM t WHERE k = 6
SELECT k, c, s, count(*), count(v), max(v) FROM t GROUP BY k
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 5 | 1 | 50 | 1 | 1 | 7
-> 1 | 1 | 10 | 6 | 5 | 12
-> 2 | 1 | null | 3 | 3 | 8
-> 4 | 8 | null | 1 | 1 | 24
-> 3 | null | 30 | 1 | 0 | null
-> WARNING Aggregation query used without partition key
SELECT k, c, s, count(*), count(v), max(v) FROM t GROUP BY k LIMIT 2
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 5 | 1 | 50 | 1 | 1 | 7
-> 1 | 1 | 10 | 6 | 5 | 12
-> WARNING Aggregation query used without partition key
SELECT k, c, s, count(*), count(v), max(v) FROM t GROUP BY k PER PARTITION LIMIT 1
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 5 | 1 | 50 | 1 | 1 | 7
-> 1 | 1 | 10 | 6 | 5 | 12
-> 2 | 1 | null | 3 | 3 | 8
-> 4 | 8 | null | 1 | 1 | 24
-> 3 | null | 30 | 1 | 0 | null
-> WARNING Aggregation query used without partition key
SELECT k, c, s, count(*), count(v), max(v) FROM t GROUP BY k PER PARTITION LIMIT 2 LIMIT 4
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 5 | 1 | 50 | 1 | 1 | 7
-> 1 | 1 | 10 | 6 | 5 | 12
-> 2 | 1 | null | 3 | 3 | 8
-> 4 | 8 | null | 1 | 1 | 24
-> WARNING Aggregation query used without partition key
SELECT k, c, s, count(*), count(v), max(v) FROM t GROUP BY k, c
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 5 | 1 | 50 | 1 | 1 | 7
-> 1 | 1 | 10 | 2 | 2 | 6
-> 1 | 2 | 10 | 3 | 2 | 12
-> 1 | 3 | 10 | 1 | 1 | 1
-> 2 | 1 | null | 1 | 1 | 4
-> 2 | 3 | null | 2 | 2 | 8
-> 4 | 8 | null | 1 | 1 | 24
-> 3 | null | 30 | 1 | 0 | null
-> WARNING Aggregation query used without partition key
SELECT k, c, s, count(*), count(v), max(v) FROM t GROUP BY k, c LIMIT 2
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 5 | 1 | 50 | 1 | 1 | 7
-> 1 | 1 | 10 | 2 | 2 | 6
-> WARNING Aggregation query used without partition key
SELECT k, c, s, count(*), count(v), max(v) FROM t GROUP BY k, c PER PARTITION LIMIT 1
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 5 | 1 | 50 | 1 | 1 | 7
-> 1 | 1 | 10 | 2 | 2 | 6
-> 2 | 1 | null | 1 | 1 | 4
-> 4 | 8 | null | 1 | 1 | 24
-> 3 | null | 30 | 1 | 0 | null
-> WARNING Aggregation query used without partition key
SELECT k, c, s, count(*), count(v), max(v) FROM t GROUP BY k, c PER PARTITION LIMIT 2 LIMIT 4
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 5 | 1 | 50 | 1 | 1 | 7
-> 1 | 1 | 10 | 2 | 2 | 6
-> 1 | 2 | 10 | 3 | 2 | 12
-> 2 | 1 | null | 1 | 1 | 4
-> WARNING Aggregation query used without partition key
SELECT k, c, s, count(*), count(v), max(v) FROM t GROUP BY k, c, d
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 5 | 1 | 50 | 1 | 1 | 7
-> 1 | 1 | 10 | 1 | 1 | 3
-> 1 | 1 | 10 | 1 | 1 | 6
-> 1 | 2 | 10 | 1 | 1 | 9
-> 1 | 2 | 10 | 1 | 1 | 12
-> 1 | 2 | 10 | 1 | 0 | null
-> 1 | 3 | 10 | 1 | 1 | 1
-> 2 | 1 | null | 1 | 1 | 4
-> 2 | 3 | null | 1 | 1 | 8
-> 2 | 3 | null | 1 | 1 | 2
-> 4 | 8 | null | 1 | 1 | 24
-> 3 | null | 30 | 1 | 0 | null
-> WARNING Aggregation query used without partition key
SELECT k, c, s, count(*), count(v), max(v) FROM t GROUP BY k, c, d LIMIT 2
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 5 | 1 | 50 | 1 | 1 | 7
-> 1 | 1 | 10 | 1 | 1 | 3
-> WARNING Aggregation query used without partition key
SELECT k, c, s, count(*), count(v), max(v) FROM t GROUP BY k, c, d PER PARTITION LIMIT 1
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 5 | 1 | 50 | 1 | 1 | 7
-> 1 | 1 | 10 | 1 | 1 | 3
-> 2 | 1 | null | 1 | 1 | 4
-> 4 | 8 | null | 1 | 1 | 24
-> 3 | null | 30 | 1 | 0 | null
-> WARNING Aggregation query used without partition key
SELECT k, c, s, count(*), count(v), max(v) FROM t GROUP BY k, c, d PER PARTITION LIMIT 2 LIMIT 4
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 5 | 1 | 50 | 1 | 1 | 7
-> 1 | 1 | 10 | 1 | 1 | 3
-> 1 | 1 | 10 | 1 | 1 | 6
-> 2 | 1 | null | 1 | 1 | 4
-> WARNING Aggregation query used without partition key
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k = 1 GROUP BY k
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 1 | 1 | 10 | 6 | 5 | 12
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k = 1 GROUP BY k LIMIT 2
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 1 | 1 | 10 | 6 | 5 | 12
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k = 1 GROUP BY k PER PARTITION LIMIT 1
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 1 | 1 | 10 | 6 | 5 | 12
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k = 1 GROUP BY k PER PARTITION LIMIT 2 LIMIT 4
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 1 | 1 | 10 | 6 | 5 | 12
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k = 1 GROUP BY k, c
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 1 | 1 | 10 | 2 | 2 | 6
-> 1 | 2 | 10 | 3 | 2 | 12
-> 1 | 3 | 10 | 1 | 1 | 1
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k = 1 GROUP BY k, c LIMIT 2
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 1 | 1 | 10 | 2 | 2 | 6
-> 1 | 2 | 10 | 3 | 2 | 12
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k = 1 GROUP BY k, c PER PARTITION LIMIT 1
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 1 | 1 | 10 | 2 | 2 | 6
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k = 1 GROUP BY k, c PER PARTITION LIMIT 2 LIMIT 4
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 1 | 1 | 10 | 2 | 2 | 6
-> 1 | 2 | 10 | 3 | 2 | 12
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k = 1 GROUP BY k, c, d
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 1 | 1 | 10 | 1 | 1 | 3
-> 1 | 1 | 10 | 1 | 1 | 6
-> 1 | 2 | 10 | 1 | 1 | 9
-> 1 | 2 | 10 | 1 | 1 | 12
-> 1 | 2 | 10 | 1 | 0 | null
-> 1 | 3 | 10 | 1 | 1 | 1
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k = 1 GROUP BY k, c, d LIMIT 2
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 1 | 1 | 10 | 1 | 1 | 3
-> 1 | 1 | 10 | 1 | 1 | 6
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k = 1 GROUP BY k, c, d PER PARTITION LIMIT 1
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 1 | 1 | 10 | 1 | 1 | 3
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k = 1 GROUP BY k, c, d PER PARTITION LIMIT 2 LIMIT 4
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 1 | 1 | 10 | 1 | 1 | 3
-> 1 | 1 | 10 | 1 | 1 | 6
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k = 3 GROUP BY k
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 3 | null | 30 | 1 | 0 | null
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k = 3 GROUP BY k LIMIT 2
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 3 | null | 30 | 1 | 0 | null
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k = 3 GROUP BY k PER PARTITION LIMIT 1
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 3 | null | 30 | 1 | 0 | null
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k = 3 GROUP BY k PER PARTITION LIMIT 2 LIMIT 4
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 3 | null | 30 | 1 | 0 | null
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k = 3 GROUP BY k, c
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 3 | null | 30 | 1 | 0 | null
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k = 3 GROUP BY k, c LIMIT 2
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 3 | null | 30 | 1 | 0 | null
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k = 3 GROUP BY k, c PER PARTITION LIMIT 1
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 3 | null | 30 | 1 | 0 | null
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k = 3 GROUP BY k, c PER PARTITION LIMIT 2 LIMIT 4
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 3 | null | 30 | 1 | 0 | null
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k = 3 GROUP BY k, c, d
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 3 | null | 30 | 1 | 0 | null
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k = 3 GROUP BY k, c, d LIMIT 2
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 3 | null | 30 | 1 | 0 | null
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k = 3 GROUP BY k, c, d PER PARTITION LIMIT 1
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 3 | null | 30 | 1 | 0 | null
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k = 3 GROUP BY k, c, d PER PARTITION LIMIT 2 LIMIT 4
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 3 | null | 30 | 1 | 0 | null
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k IN (5, 3, 1, 2) GROUP BY k
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 1 | 1 | 10 | 6 | 5 | 12
-> 2 | 1 | null | 3 | 3 | 8
-> 3 | null | 30 | 1 | 0 | null
-> 5 | 1 | 50 | 1 | 1 | 7
-> WARNING Aggregation query used on multiple partition keys (IN restriction)
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k IN (5, 3, 1, 2) GROUP BY k LIMIT 2
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 1 | 1 | 10 | 6 | 5 | 12
-> 2 | 1 | null | 3 | 3 | 8
-> WARNING Aggregation query used on multiple partition keys (IN restriction)
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k IN (5, 3, 1, 2) GROUP BY k PER PARTITION LIMIT 1
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 1 | 1 | 10 | 6 | 5 | 12
-> 2 | 1 | null | 3 | 3 | 8
-> 3 | null | 30 | 1 | 0 | null
-> 5 | 1 | 50 | 1 | 1 | 7
-> WARNING Aggregation query used on multiple partition keys (IN restriction)
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k IN (5, 3, 1, 2) GROUP BY k PER PARTITION LIMIT 2 LIMIT 4
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 1 | 1 | 10 | 6 | 5 | 12
-> 2 | 1 | null | 3 | 3 | 8
-> 3 | null | 30 | 1 | 0 | null
-> 5 | 1 | 50 | 1 | 1 | 7
-> WARNING Aggregation query used on multiple partition keys (IN restriction)
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k IN (5, 3, 1, 2) GROUP BY k, c
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 1 | 1 | 10 | 2 | 2 | 6
-> 1 | 2 | 10 | 3 | 2 | 12
-> 1 | 3 | 10 | 1 | 1 | 1
-> 2 | 1 | null | 1 | 1 | 4
-> 2 | 3 | null | 2 | 2 | 8
-> 3 | null | 30 | 1 | 0 | null
-> 5 | 1 | 50 | 1 | 1 | 7
-> WARNING Aggregation query used on multiple partition keys (IN restriction)
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k IN (5, 3, 1, 2) GROUP BY k, c LIMIT 2
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 1 | 1 | 10 | 2 | 2 | 6
-> 1 | 2 | 10 | 3 | 2 | 12
-> WARNING Aggregation query used on multiple partition keys (IN restriction)
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k IN (5, 3, 1, 2) GROUP BY k, c PER PARTITION LIMIT 1
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 1 | 1 | 10 | 2 | 2 | 6
-> 2 | 1 | null | 1 | 1 | 4
-> 3 | null | 30 | 1 | 0 | null
-> 5 | 1 | 50 | 1 | 1 | 7
-> WARNING Aggregation query used on multiple partition keys (IN restriction)
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k IN (5, 3, 1, 2) GROUP BY k, c PER PARTITION LIMIT 2 LIMIT 4
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 1 | 1 | 10 | 2 | 2 | 6
-> 1 | 2 | 10 | 3 | 2 | 12
-> 2 | 1 | null | 1 | 1 | 4
-> 2 | 3 | null | 2 | 2 | 8
-> WARNING Aggregation query used on multiple partition keys (IN restriction)
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k IN (5, 3, 1, 2) GROUP BY k, c, d
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 1 | 1 | 10 | 1 | 1 | 3
-> 1 | 1 | 10 | 1 | 1 | 6
-> 1 | 2 | 10 | 1 | 1 | 9
-> 1 | 2 | 10 | 1 | 1 | 12
-> 1 | 2 | 10 | 1 | 0 | null
-> 1 | 3 | 10 | 1 | 1 | 1
-> 2 | 1 | null | 1 | 1 | 4
-> 2 | 3 | null | 1 | 1 | 8
-> 2 | 3 | null | 1 | 1 | 2
-> 3 | null | 30 | 1 | 0 | null
-> 5 | 1 | 50 | 1 | 1 | 7
-> WARNING Aggregation query used on multiple partition keys (IN restriction)
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k IN (5, 3, 1, 2) GROUP BY k, c, d LIMIT 2
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 1 | 1 | 10 | 1 | 1 | 3
-> 1 | 1 | 10 | 1 | 1 | 6
-> WARNING Aggregation query used on multiple partition keys (IN restriction)
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k IN (5, 3, 1, 2) GROUP BY k, c, d PER PARTITION LIMIT 1
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 1 | 1 | 10 | 1 | 1 | 3
-> 2 | 1 | null | 1 | 1 | 4
-> 3 | null | 30 | 1 | 0 | null
-> 5 | 1 | 50 | 1 | 1 | 7
-> WARNING Aggregation query used on multiple partition keys (IN restriction)
SELECT k, c, s, count(*), count(v), max(v) FROM t WHERE k IN (5, 3, 1, 2) GROUP BY k, c, d PER PARTITION LIMIT 2 LIMIT 4
-> k int | c int | s int | count bigint | system.count(v) bigint | system.max(v) int
-> 1 | 1 | 10 | 1 | 1 | 3
-> 1 | 1 | 10 | 1 | 1 | 6
-> 2 | 1 | null | 1 | 1 | 4
-> 2 | 3 | null | 1 | 1 | 8
-> WARNING Aggregation query used on multiple partition keys (IN restriction)
SELECT * FROM t GROUP BY k
-> k int | c int | d int | s int | v int | w text
-> 5 | 1 | 2 | 50 | 7 | 'w512'
-> 1 | 1 | 1 | 10 | 3 | 'w111'
-> 2 | 1 | 1 | null | 4 | 'w211'
-> 4 | 8 | 1 | null | 24 | 'w481'
-> 3 | null | null | 30 | null | null
-> WARNING Aggregation query used without partition key
SELECT * FROM t GROUP BY k, c
-> k int | c int | d int | s int | v int | w text
-> 5 | 1 | 2 | 50 | 7 | 'w512'
-> 1 | 1 | 1 | 10 | 3 | 'w111'
-> 1 | 2 | 1 | 10 | 9 | 'w121'
-> 1 | 3 | 1 | 10 | 1 | 'w131'
-> 2 | 1 | 1 | null | 4 | 'w211'
-> 2 | 3 | 1 | null | 8 | 'w231'
-> 4 | 8 | 1 | null | 24 | 'w481'
-> 3 | null | null | 30 | null | null
-> WARNING Aggregation query used without partition key
SELECT k, d, w FROM t GROUP BY k, c LIMIT 3
-> k int | d int | w text
-> 5 | 2 | 'w512'
-> 1 | 1 | 'w111'
-> 1 | 1 | 'w121'
-> WARNING Aggregation query used without partition key
SELECT c, sum(v), avg(v), min(w) FROM t WHERE k = 1 GROUP BY c
-> c int | system.sum(v) int | system.avg(v) int | system.min(w) text
-> 1 | 9 | 4 | 'w111'
-> 2 | 21 | 10 | 'w121'
-> 3 | 1 | 1 | 'w131'
SELECT c, d, sum(v) FROM t WHERE k = 1 AND c = 2 GROUP BY d
-> c int | d int | system.sum(v) int
-> 2 | 1 | 9
-> 2 | 2 | 12
-> 2 | 3 | 0
SELECT c, d, sum(v) FROM t WHERE k = 1 AND c IN (2) GROUP BY d
-> c int | d int | system.sum(v) int
-> 2 | 1 | 9
-> 2 | 2 | 12
-> 2 | 3 | 0
SELECT c, d, sum(v) FROM t WHERE k = 1 AND c IN (1, 2) GROUP BY d
-> INVALID Group by currently only support groups of columns following their declared order in the PRIMARY KEY
SELECT c, sum(v) FROM t WHERE k = 1 AND c IN (1, 3) GROUP BY c
-> c int | system.sum(v) int
-> 1 | 9
-> 3 | 1
SELECT c, sum(v) FROM t WHERE k = 1 AND c > 1 GROUP BY c
-> c int | system.sum(v) int
-> 2 | 21
-> 3 | 1
SELECT c, sum(v) FROM t WHERE k = 1 AND (c, d) > (1, 1) AND (c, d) <= (2, 2) GROUP BY c
-> c int | system.sum(v) int
-> 1 | 6
-> 2 | 21
SELECT c, d, sum(v) FROM t WHERE k = 1 GROUP BY c ORDER BY c DESC
-> c int | d int | system.sum(v) int
-> 3 | 1 | 1
-> 2 | 3 | 21
-> 1 | 2 | 9
SELECT c, d, sum(v) FROM t WHERE k = 1 GROUP BY c ORDER BY c DESC LIMIT 2
-> c int | d int | system.sum(v) int
-> 3 | 1 | 1
-> 2 | 3 | 21
SELECT k, c, sum(v) FROM t WHERE k IN (1, 4) GROUP BY k, c ORDER BY c DESC
-> k int | c int | system.sum(v) int
-> 4 | 8 | 24
-> 1 | 3 | 1
-> 1 | 2 | 21
-> 1 | 1 | 9
-> WARNING Aggregation query used on multiple partition keys (IN restriction)
SELECT k, c, sum(v) FROM t WHERE k IN (1, 4) GROUP BY k, c ORDER BY c DESC LIMIT 2
-> k int | c int | system.sum(v) int
-> 4 | 8 | 24
-> 1 | 3 | 1
-> WARNING Aggregation query used on multiple partition keys (IN restriction)
SELECT k, c, sum(v) FROM t WHERE k IN (1, 2) GROUP BY c
-> INVALID Group by currently only support groups of columns following their declared order in the PRIMARY KEY
SELECT k, c, sum(v) FROM t WHERE v > 5 GROUP BY k, c ALLOW FILTERING
-> k int | c int | system.sum(v) int
-> 5 | 1 | 7
-> 1 | 1 | 6
-> 1 | 2 | 21
-> 2 | 3 | 8
-> 4 | 8 | 24
-> WARNING Aggregation query used without partition key
SELECT k, sum(v) FROM t WHERE v > 5 GROUP BY k LIMIT 2 ALLOW FILTERING
-> k int | system.sum(v) int
-> 5 | 7
-> 1 | 27
-> WARNING Aggregation query used without partition key
SELECT k, c, sum(v) FROM t WHERE d = 1 GROUP BY k, c PER PARTITION LIMIT 2 ALLOW FILTERING
-> k int | c int | system.sum(v) int
-> 1 | 1 | 3
-> 1 | 2 | 9
-> 2 | 1 | 4
-> 2 | 3 | 8
-> 4 | 8 | 24
-> WARNING Aggregation query used without partition key
SELECT k, count(*) FROM t WHERE s = 30 GROUP BY k ALLOW FILTERING
-> k int | count bigint
-> 3 | 1
-> WARNING Aggregation query used without partition key
SELECT k, count(*) FROM t WHERE token(k) > token(1) GROUP BY k
-> k int | count bigint
-> 2 | 3
-> 4 | 1
-> 3 | 1
SELECT DISTINCT k, s, count(k) FROM t GROUP BY k
-> k int | s int | system.count(k) bigint
-> 5 | 50 | 1
-> 1 | 10 | 1
-> 2 | null | 1
-> 4 | null | 1
-> 3 | 30 | 1
-> WARNING Aggregation query used without partition key
SELECT DISTINCT k, s FROM t WHERE k IN (3, 1) GROUP BY k
-> k int | s int
-> 1 | 10
-> 3 | 30
-> WARNING Aggregation query used on multiple partition keys (IN restriction)
SELECT DISTINCT k FROM t GROUP BY k LIMIT 2
-> k int
-> 5
-> 1
-> WARNING Aggregation query used without partition key
SELECT DISTINCT k FROM t GROUP BY k, c
-> INVALID Grouping on clustering columns is not allowed for SELECT DISTINCT queries
SELECT JSON k, count(*), max(w) AS last FROM t GROUP BY k
-> [json] text
-> '{"k": 5, "count": 1, "last": "w512"}'
-> '{"k": 1, "count": 6, "last": "w131"}'
-> '{"k": 2, "count": 3, "last": "w232"}'
-> '{"k": 4, "count": 1, "last": "w481"}'
-> '{"k": 3, "count": 1, "last": null}'
-> WARNING Aggregation query used without partition key
SELECT JSON count(*), sum(v) FROM t
-> [json] text
-> '{"count": 12, "system.sum(v)": 76}'
-> WARNING Aggregation query used without partition key
SELECT k, CAST(sum(v) AS text), token(k) FROM t GROUP BY k
-> k int | cast(system.sum(v) as text) text | system.token(k) bigint
-> 5 | '7' | -7509452495886106294
-> 1 | '31' | -4069959284402364209
-> 2 | '14' | -3248873570005575792
-> 4 | '24' | -2729420104000364805
-> 3 | '0' | 9010454139840013625
-> WARNING Aggregation query used without partition key
SELECT count(*) FROM t PER PARTITION LIMIT 1
-> INVALID PER PARTITION LIMIT is not allowed with aggregate queries.
SELECT count(*) FROM t LIMIT 1
-> count bigint
-> 12
-> WARNING Aggregation query used without partition key
SELECT k, count(*) FROM t WHERE k = ? GROUP BY c LIMIT ?
-- with 1, 2
-> k int | count bigint
-> 1 | 2
-> 1 | 3
SELECT k, count(*) FROM t WHERE k = ? GROUP BY c PER PARTITION LIMIT ? LIMIT ?
-- prepare
-> markers k int | [per_partition_limit] int | [limit] int; key 0
-> result k int | count bigint
SELECT count(*) FROM t GROUP BY v
-> INVALID Group by is currently only supported on the columns of the PRIMARY KEY, got v
SELECT count(*) FROM t GROUP BY s
-> INVALID Group by is currently only supported on the columns of the PRIMARY KEY, got s
SELECT count(*) FROM t GROUP BY c
-> INVALID Group by currently only support groups of columns following their declared order in the PRIMARY KEY
SELECT count(*) FROM t GROUP BY k, d
-> INVALID Group by currently only support groups of columns following their declared order in the PRIMARY KEY
SELECT count(*) FROM t GROUP BY c, k
-> INVALID Group by currently only support groups of columns following their declared order in the PRIMARY KEY
SELECT count(*) FROM t GROUP BY k, k
-> INVALID Group by currently only support groups of columns following their declared order in the PRIMARY KEY
SELECT count(*) FROM t GROUP BY k, c, d, d
-> INVALID Group by currently only support groups of columns following their declared order in the PRIMARY KEY
SELECT count(*) FROM t GROUP BY nothing
-> INVALID Undefined column name nothing in table answers.t
SELECT count(*) FROM t WHERE k = 1 AND c > 1 GROUP BY d
-> INVALID Group by currently only support groups of columns following their declared order in the PRIMARY KEY
SELECT k AS key FROM t GROUP BY key
-> INVALID Undefined column name key in table answers.t
// A partition key of two columns, and a descending clustering column.
CREATE TABLE u (a int, b int, c text, v double, PRIMARY KEY ((a, b), c)) WITH CLUSTERING ORDER BY (c DESC)
INSERT INTO u (a, b, c, v) VALUES (1, 1, 'x', 1.5)
INSERT INTO u (a, b, c, v) VALUES (1, 1, 'y', 2.5)
INSERT INTO u (a, b, c, v) VALUES (1, 2, 'x', 4)
INSERT INTO u (a, b, c, v) VALUES (2, 1, '', 8)
SELECT a, b, c, avg(v) FROM u GROUP BY a, b
-> a int | b int | c text | system.avg(v) double
-> 2 | 1 | '' | 8.0
-> 1 | 2 | 'x' | 4.0
-> 1 | 1 | 'y' | 2.0
-> WARNING Aggregation query used without partition key
SELECT a, b, c, avg(v) FROM u GROUP BY a, b, c
-> a int | b int | c text | system.avg(v) double
-> 2 | 1 | '' | 8.0
-> 1 | 2 | 'x' | 4.0
-> 1 | 1 | 'y' | 2.5
-> 1 | 1 | 'x' | 1.5
-> WARNING Aggregation query used without partition key
SELECT a, b, c, avg(v) FROM u WHERE a = 1 AND b IN (2, 1) GROUP BY b
-> a int | b int | c text | system.avg(v) double
-> 1 | 1 | 'y' | 2.0
-> 1 | 2 | 'x' | 4.0
-> WARNING Aggregation query used on multiple partition keys (IN restriction)
SELECT a, b, c, avg(v) FROM u WHERE a = 1 AND b = 1 GROUP BY c ORDER BY c
-> a int | b int | c text | system.avg(v) double
-> 1 | 1 | 'x' | 1.5
-> 1 | 1 | 'y' | 2.5
SELECT a, count(*) FROM u GROUP BY a
-> INVALID Group by is not supported on only a part of the partition key
SELECT b, count(*) FROM u GROUP BY b
-> INVALID Group by currently only support groups of columns following their declared order in the PRIMARY KEY
SELECT a, count(*) FROM u WHERE a = 1 AND b = 1 GROUP BY a
-> INVALID Group by is not supported on only a part of the partition key
// One row in each partition.
CREATE TABLE one (k int PRIMARY KEY, n counter)
UPDATE one SET n = n + 2 WHERE k IN (1, 2, 3)
SELECT k, sum(n) FROM one GROUP BY k
-> k int | system.sum(n) counter
-> 1 | 2
-> 2 | 2
-> 3 | 2
-> WARNING Aggregation query used without partition key
SELECT k, sum(n) FROM one WHERE k IN (3, 2) GROUP BY k LIMIT 1
-> k int | system.sum(n) counter
-> 2 | 2
-> WARNING Aggregation query used on multiple partition keys (IN restriction)
SELECT keyspace_name, count(*) FROM system_schema.tables WHERE keyspace_name = 'answers' GROUP BY keyspace_name
-> keyspace_name text | count bigint
-> 'answers' | 3
SELECT table_name, count(*) FROM system_schema.columns WHERE keyspace_name = 'answers' GROUP BY table_name
-> table_name text | count bigint
-> 'one' | 2
-> 't' | 6
-> 'u' | 4
SELECT table_name, count(*) FROM system_schema.columns WHERE keyspace_name = 'answers' GROUP BY table_name LIMIT 2
-> table_name text | count bigint
-> 'one' | 2
-> 't' | 6
