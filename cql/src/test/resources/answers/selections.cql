// The order of partitions that IN names.
CREATE TABLE t (k int, c int, d int, s int static, v int, PRIMARY KEY (k, c, d))
INSERT INTO t (k, c, d, s, v) VALUES (-1, 1, 1, 1, 1)
INSERT INTO t (k, c, d, s, v) VALUES (1, 1, 1, 1, 1)
INSERT INTO t (k, c, d, s, v) VALUES (1, 2, 1, 1, 2)
INSERT INTO t (k, c, d, s, v) VALUES (2, 1, 1, 2, 3)
INSERT INTO t (k, c, d, s, v) VALUES (3, 1, 1, 3, 4)
INSERT INTO t (k, c, d, s, v) VALUES (4, 1, 1, 4, 5)
INSERT INTO t (k, c, d, s, v) VALUES (5, 1, 1, 5, 6)
SELECT k, c FROM t WHERE k IN (5, 1, 4, -1, 3, 2, 1)
-> k int | c int
-> -1 | 1
-> 1 | 1
-> 1 | 2
-> 2 | 1
-> 3 | 1
-> 4 | 1
-> 5 | 1
SELECT k, c FROM t WHERE k IN (5, 4, 3) LIMIT 2
-> k int | c int
-> 3 | 1
-> 4 | 1
SELECT k, c FROM t WHERE k IN ?
-- with [5, 3, 1, 3]
-> k int | c int
-> 1 | 1
-> 1 | 2
-> 3 | 1
-> 5 | 1
CREATE TABLE u (a text, b int, v int, PRIMARY KEY ((a, b)))
INSERT INTO u (a, b) VALUES ('b', 1)
INSERT INTO u (a, b) VALUES ('b', -1)
INSERT INTO u (a, b) VALUES ('aa', 1)
INSERT INTO u (a, b) VALUES ('aa', -1)
SELECT a, b FROM u WHERE a IN ('b', 'aa') AND b IN (1, -1)
-> a text | b int
-> 'aa' | -1
-> 'aa' | 1
-> 'b' | -1
-> 'b' | 1
// DISTINCT
SELECT DISTINCT s FROM t WHERE k = 1
-> s int
-> 1
SELECT DISTINCT s FROM t WHERE k IN (1, 2)
-> s int
-> 1
-> 2
SELECT DISTINCT s FROM t
-> INVALID SELECT DISTINCT queries must request all the partition key columns (missing k)
SELECT DISTINCT k FROM t PER PARTITION LIMIT 1
-> INVALID PER PARTITION LIMIT is not allowed with SELECT DISTINCT queries
// Markers for relations of one column in parentheses.
SELECT v FROM t WHERE k = 1 AND (c) = ?
-- prepare
-> markers (c) tuple<int>
-> result v int
SELECT v FROM t WHERE k = 1 AND (c) IN ?
-- prepare
-> markers in(c) list<tuple<int>>
-> result v int
SELECT v FROM t WHERE k = 1 AND (c) > ?
-- prepare
-> markers (c) tuple<int>
-> result v int
SELECT v FROM t WHERE k = 1 AND (c) = (?)
-- prepare
-> markers c int
-> result v int
SELECT v FROM t WHERE k = 1 AND (c) IN (?, ?)
-- prepare
-> markers (c) tuple<int> | (c) tuple<int>
-> result v int
SELECT v FROM t WHERE k = 1 AND (c, d) = ?
-- prepare
-> markers (c,d) tuple<int, int>
-> result v int
SELECT v FROM t WHERE k = 1 AND (c, d) IN ?
-- prepare
-> markers in(c,d) list<tuple<int, int>>
-> result v int
SELECT v FROM t WHERE k = 1 AND (c, d) = (?, ?)
-- prepare
-> markers c int | d int
-> result v int
SELECT v FROM t WHERE k = 1 AND (c) = ?
-- with (2)
-> v int
-> 2
SELECT v FROM t WHERE k = 1 AND (c) IN ?
-- with [(2), (1)]
-> v int
-> 1
-> 2
SELECT v FROM t WHERE k = 1 AND (c) > ?
-- with (1)
-> v int
-> 2
// Casts, JSON and averages of special values.
CREATE TABLE n (k int, c int, d double, f float, at timestamp, PRIMARY KEY (k, c))
INSERT INTO n (k, c, d, f, at) VALUES (1, 1, NaN, Infinity, '2024-01-02 03:04:05.678Z')
INSERT INTO n (k, c, d, f, at) VALUES (1, 2, -Infinity, 1, '2024-01-02 03:04:00Z')
SELECT JSON d, f, at FROM n
-> [json] text
-> '{"d": null, "f": null, "at": "2024-01-02 03:04:05.678Z"}'
-> '{"d": null, "f": 1.0, "at": "2024-01-02 03:04:00.000Z"}'
SELECT CAST(at AS text), CAST(d AS text), CAST(at AS date) FROM n
-> cast(at as text) text | cast(d as text) text | cast(at as date) date
-> '2024-01-02T03:04:05.678Z' | 'NaN' | '2024-01-02'
-> '2024-01-02T03:04:00.000Z' | '-Infinity' | '2024-01-02'
SELECT avg(d), sum(d), avg(f), sum(f) FROM n
-> system.avg(d) double | system.sum(d) double | system.avg(f) float | system.sum(f) float
-> NaN | NaN | Infinity | Infinity
-> WARNING Aggregation query used without partition key
SELECT avg(d), sum(d) FROM n WHERE k = 1 AND c = 2
-> system.avg(d) double | system.sum(d) double
-> -Infinity | -Infinity
INSERT INTO n (k, c, d, f) VALUES (2, 1, 1.7e308, 3e38)
INSERT INTO n (k, c, d, f) VALUES (2, 2, 1.7e308, 3e38)
SELECT avg(d), sum(d), avg(f), sum(f) FROM n WHERE k = 2
-> system.avg(d) double | system.sum(d) double | system.avg(f) float | system.sum(f) float
-> 1.7E308 | Infinity | 3.0E38 | Infinity
INSERT INTO n (k, c, d) VALUES (3, 1, 0.1)
INSERT INTO n (k, c, d) VALUES (3, 2, 0.2)
INSERT INTO n (k, c, d) VALUES (3, 3, 0.3)
SELECT avg(d), sum(d) FROM n WHERE k = 3
-> system.avg(d) double | system.sum(d) double
-> 0.19999999999999998 | 0.6
INSERT INTO n (k, c, d) VALUES (4, 1, 1e16)
INSERT INTO n (k, c, d) VALUES (4, 2, 1)
INSERT INTO n (k, c, d) VALUES (4, 3, 1)
SELECT avg(d), sum(d) FROM n WHERE k = 4
-> system.avg(d) double | system.sum(d) double
-> 3.333333333333334E15 | 1.0000000000000002E16
