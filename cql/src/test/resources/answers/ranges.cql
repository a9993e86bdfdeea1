// Orders and limits over several partitions. The first clustering column is descending.
CREATE TABLE o (k int, a int, b int, v int, PRIMARY KEY (k, a, b)) WITH CLUSTERING ORDER BY (a DESC, b ASC)
BEGIN BATCH USING TIMESTAMP 10 INSERT INTO o (k, a, b, v) VALUES (1, 1, 1, 111); INSERT INTO o (k, a, b, v) VALUES (1, 1, 2, 112); INSERT INTO o (k, a, b, v) VALUES (1, 2, 1, 121); INSERT INTO o (k, a, b, v) VALUES (1, 2, 2, 122); INSERT INTO o (k, a, b, v) VALUES (1, 3, 1, 131); INSERT INTO o (k, a, b, v) VALUES (1, 3, 2, 132); INSERT INTO o (k, a, b, v) VALUES (2, 1, 1, 211); INSERT INTO o (k, a, b, v) VALUES (2, 1, 2, 212); INSERT INTO o (k, a, b, v) VALUES (2, 2, 1, 221); INSERT INTO o (k, a, b, v) VALUES (2, 2, 2, 222); INSERT INTO o (k, a, b, v) VALUES (2, 3, 1, 231); INSERT INTO o (k, a, b, v) VALUES (2, 3, 2, 232); APPLY BATCH
SELECT v FROM o WHERE k = 1 ORDER BY a ASC, b ASC
-> INVALID Unsupported order by relation
SELECT v FROM o WHERE k = 1 ORDER BY b
-> INVALID Order by currently only supports the ordering of columns following their declared order in the PRIMARY KEY
SELECT v FROM o WHERE k = 1 ORDER BY b, a
-> INVALID Order by currently only supports the ordering of columns following their declared order in the PRIMARY KEY
SELECT v FROM o WHERE k = 1 AND a = 2 ORDER BY b DESC
-> v int
-> 122
-> 121
SELECT v FROM o WHERE k = 1 AND a IN (1, 2) ORDER BY b DESC
-> INVALID Order by currently only supports the ordering of columns following their declared order in the PRIMARY KEY
SELECT v FROM o WHERE k = 1 AND a = 2 AND b = 1 ORDER BY a ASC, b ASC
-> INVALID Unsupported order by relation
SELECT v FROM o WHERE k IN (2, 1) ORDER BY a LIMIT 5
-> v int
-> 112
-> 111
-> 212
-> 211
-> 122
SELECT v FROM o WHERE k IN (2, 1) ORDER BY a DESC, b ASC LIMIT 5
-> v int
-> 131
-> 231
-> 132
-> 232
-> 121
SELECT v FROM o WHERE k IN (2, 1) AND a = 1 ORDER BY b DESC
-> v int
-> 112
-> 212
-> 111
-> 211
SELECT v FROM o WHERE k IN (2, 1) ORDER BY a PER PARTITION LIMIT 1
-> v int
-> 112
-> 212
SELECT v FROM o WHERE k IN (2, 1) AND b = 2 ORDER BY a LIMIT 3 ALLOW FILTERING
-> v int
-> 112
-> 212
-> 122
SELECT v FROM o WHERE k IN (1, 1) ORDER BY a LIMIT 1
-> v int
-> 112
SELECT v FROM o WHERE k IN () ORDER BY a
-> v int
SELECT v FROM o WHERE token(k) = token(1) ORDER BY a
-> INVALID ORDER BY is only supported when the partition key is restricted by an EQ or an IN.
SELECT v FROM o WHERE k > 0 ORDER BY a ALLOW FILTERING
-> INVALID ORDER BY is only supported when the partition key is restricted by an EQ or an IN.
SELECT v FROM o WHERE b = 2 PER PARTITION LIMIT 2 LIMIT 3 ALLOW FILTERING
-> v int
-> 132
-> 122
-> 232
SELECT v FROM o WHERE a < 3 PER PARTITION LIMIT 1 ALLOW FILTERING
-> v int
-> 121
-> 221
SELECT v FROM o WHERE token(k) >= -9223372036854775808 AND token(k) <= -9223372036854775808 LIMIT 1
-> v int
-> 131
SELECT v FROM o WHERE token(k) < -9223372036854775808 LIMIT 1
-> v int
-> 131
SELECT v FROM o WHERE token(k) = -9223372036854775808 LIMIT 1
-> v int
-> 131
SELECT v FROM o WHERE token(k) > 9223372036854775807
-> v int
SELECT v FROM o WHERE token(k) > token(1) AND token(k) <= token(1)
-> v int
SELECT v FROM o WHERE token(k) > 9223372036854775808
-> INVALID Unable to make long from '9223372036854775808'
SELECT count(*) FROM o WHERE k = 1 LIMIT 1
-> count bigint
-> 6
SELECT count(*), v FROM o WHERE k = 1 ORDER BY a
-> count bigint | v int
-> 6 | 112
SELECT count(*) FROM o WHERE k = 1 PER PARTITION LIMIT 1
-> INVALID PER PARTITION LIMIT is not allowed with aggregate queries.

// Ranges of rows are deleted up to their timestamps.
DELETE FROM o USING TIMESTAMP 9 WHERE k = 1 AND a > 0
SELECT v FROM o WHERE k = 1
-> v int
-> 131
-> 132
-> 121
-> 122
-> 111
-> 112
DELETE FROM o USING TIMESTAMP 10 WHERE k = 1 AND a > 2 AND a < 2
SELECT v FROM o WHERE k = 1
-> v int
-> 131
-> 132
-> 121
-> 122
-> 111
-> 112
DELETE FROM o USING TIMESTAMP 10 WHERE k = 1 AND (a, b) > (1, 1) AND (a, b) <= (2, 1)
SELECT v FROM o WHERE k = 1
-> v int
-> 131
-> 132
-> 122
-> 111
INSERT INTO o (k, a, b, v) VALUES (1, 2, 1, 0) USING TIMESTAMP 10
SELECT v FROM o WHERE k = 1
-> v int
-> 131
-> 132
-> 122
-> 111
INSERT INTO o (k, a, b, v) VALUES (1, 2, 1, 1) USING TIMESTAMP 11
SELECT v FROM o WHERE k = 1
-> v int
-> 131
-> 132
-> 1
-> 122
-> 111
DELETE FROM o USING TIMESTAMP 10 WHERE k = 1 AND a IN (2, 3) AND b >= 1
SELECT v FROM o WHERE k = 1
-> v int
-> 1
-> 111
DELETE FROM o USING TIMESTAMP 20 WHERE k = 1 AND a IN ()
SELECT v FROM o WHERE k = 1
-> v int
-> 1
-> 111
DELETE FROM o USING TIMESTAMP 10 WHERE k = 1
SELECT v FROM o WHERE k = 1
-> v int
-> 1

// An INSERT keeps its row without values; an UPDATE does not.
CREATE TABLE m (k int, c int, v int, s set<int>, t int static, PRIMARY KEY (k, c)) WITH default_time_to_live = 100000
INSERT INTO m (k, c, v) VALUES (1, 1, 1)
UPDATE m SET v = 2 WHERE k = 1 AND c = 2
UPDATE m SET s = {} WHERE k = 1 AND c = 3
UPDATE m SET s = s + {1} WHERE k = 1 AND c = 4
DELETE v FROM m WHERE k = 1 AND c IN (1, 2)
UPDATE m SET s = s - {1} WHERE k = 1 AND c = 4
SELECT * FROM m
-> k int | c int | t int | s set<int> | v int
-> 1 | 1 | null | null | null
UPDATE m SET t = 1, v = 1 WHERE k = 2 AND c IN ()
DELETE t, v FROM m WHERE k = 1 AND c IN ()
SELECT * FROM m WHERE k = 2
-> k int | c int | t int | s set<int> | v int

// TTL 0 and null override the default of the table.
INSERT INTO m (k, c, v) VALUES (3, 1, 1) USING TTL 0
INSERT INTO m (k, c, v) VALUES (3, 2, 1) USING TTL ?
-- with null
SELECT c, ttl(v) FROM m WHERE k = 3
-> c int | ttl(v) int
-> 1 | null
-> 2 | null
ALTER TABLE m WITH default_time_to_live = 0
UPDATE m SET v = 1 WHERE k = 3 AND c = 3
SELECT ttl(v) FROM m WHERE k = 3 AND c = 3
-> ttl(v) int
-> null

// Empty values of types with a fixed length come before all others.
CREATE TABLE e (k int, j int, v int, PRIMARY KEY ((k, j)))
INSERT INTO e (k, j, v) VALUES (?, ?, ?)
-- with empty, 1, 1
INSERT INTO e (k, j, v) VALUES (?, ?, ?)
-- with 1, 1, empty
INSERT INTO e (k, j, v) VALUES (?, ?, ?)
-- with 2, 1, -5
SELECT k FROM e WHERE k = ? AND j = 1
-- with empty
-> k int
-> null
SELECT k FROM e WHERE v <= ? ALLOW FILTERING
-- with empty
-> k int
-> 1
SELECT k FROM e WHERE v <= ? ALLOW FILTERING
-- with -9
-> k int
-> 1
SELECT k FROM e WHERE v IN ? ALLOW FILTERING
-- with [empty, 7]
-> k int
=> k int
=> 1
SELECT v FROM e WHERE k IN (2, ?) AND j = 1
-- with empty
-> v int
-> 1
-> -5
SELECT v FROM o WHERE k = 2 AND a > ? LIMIT 1
-- with empty
-> v int
-> 231
INSERT INTO o (k, a, b) VALUES (3, ?, 1)
-- with empty

// Filters on counters.
CREATE TABLE n (k int, c int, n counter, s counter static, PRIMARY KEY (k, c))
UPDATE n SET s = s + 1 WHERE k = 1
UPDATE n SET n = n + 5 WHERE k = 1 AND c IN (1, 2)
UPDATE n SET n = n - 9 WHERE k = 1 AND c = 2
SELECT * FROM n WHERE n = 5
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT * FROM n WHERE n = 5 ALLOW FILTERING
-> k int | c int | s counter | n counter
-> 1 | 1 | 1 | 5
SELECT * FROM n WHERE n < 0 AND s = 1 ALLOW FILTERING
-> k int | c int | s counter | n counter
-> 1 | 2 | 1 | -4
SELECT * FROM n WHERE n IN (-4, 7) ALLOW FILTERING
-> k int | c int | s counter | n counter
-> 1 | 2 | 1 | -4

// A static counter is changed once for each row of an IN.
UPDATE n SET n = n + 1, s = s + 1 WHERE k = 2 AND c IN (1, 2)
SELECT DISTINCT s FROM n WHERE k = 2
-> s counter
-> 2

// Cassandra 5.0 does not know the relations of Cassandra 6.
SELECT v FROM o WHERE k = 2 AND a BETWEEN 2 AND 3
-> SYNTAX_ERROR
=> v int
=> 231
=> 232
=> 221
=> 222
SELECT v FROM o WHERE k = 2 AND a BETWEEN 3 AND 2
-> SYNTAX_ERROR
=> v int
SELECT v FROM o WHERE k = 2 AND (a, b) BETWEEN (1, 2) AND (2, 1)
-> SYNTAX_ERROR
=> v int
=> 221
=> 212
SELECT v FROM o WHERE k = 2 AND a NOT IN (1, 3)
-> SYNTAX_ERROR
=> v int
=> 221
=> 222
SELECT v FROM o WHERE k = 2 AND a = 1 AND b != 1
-> INVALID Unsupported "!=" relation: b != 1
=> v int
=> 212
SELECT v FROM o WHERE k = 2 AND a != 1 AND b = 1
-> INVALID Unsupported "!=" relation: a != 1
=> INVALID Clustering column "b" cannot be restricted (preceding column "a" is restricted by a non-EQ relation)
SELECT v FROM o WHERE k = 2 AND a BETWEEN 1 AND 2 AND a > 1
-> SYNTAX_ERROR
=> INVALID More than one restriction was found for the start bound on a
SELECT v FROM o WHERE k = 2 AND a NOT IN (1, null)
-> SYNTAX_ERROR
=> INVALID Invalid null value in condition for column a
SELECT v FROM o WHERE k != 1 AND v NOT IN (211, 212) LIMIT 1 ALLOW FILTERING
-> SYNTAX_ERROR
=> v int
=> 231
SELECT v FROM o WHERE k = 2 AND a NOT IN ? AND a BETWEEN ? AND ?
-- prepare
-> SYNTAX_ERROR
=> markers in(a) list<int> | a int | a int
=> result v int
