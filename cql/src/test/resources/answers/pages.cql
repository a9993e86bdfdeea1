// A full page has a paging state, also if no row is left. Only a LIMIT ends the pages before.
// Cassandra has some exceptions for reads by key. Quorate has none.
CREATE TABLE t (k int, c int, s int static, v int, w int, PRIMARY KEY (k, c))
CREATE INDEX ON t (v)
CREATE INDEX ON t (w) USING 'sai'
UPDATE t SET v = 1, w = 1 WHERE k IN (1, 2) AND c IN (1, 2)
UPDATE t SET v = 2, w = 2 WHERE k IN (1, 2) AND c IN (3, 4)
CREATE TABLE u (k int PRIMARY KEY, v int)
CREATE INDEX ON u (v)
UPDATE u SET v = 1 WHERE k IN (1, 2)
CREATE TABLE statics (k int, c int, s int static, PRIMARY KEY (k, c))
UPDATE statics SET s = 1 WHERE k IN (1, 2)
SELECT * FROM u
-- pages of 2
-> pages 2, 0
SELECT * FROM u
-- pages of 3
-> pages 2
SELECT * FROM u WHERE v = 1
-- pages of 2
-> pages 2, 0
SELECT * FROM u WHERE k = 1
-- pages of 1
-> pages 1
=> pages 1, 0
SELECT * FROM u WHERE k IN (1, 2)
-- pages of 2
-> pages 2
=> pages 2, 0
SELECT * FROM u WHERE k IN (1, 2, 3)
-- pages of 2
-> pages 2, 0
SELECT * FROM u WHERE k = 3
-- pages of 1
-> pages 0
SELECT * FROM t
-- pages of 4
-> pages 4, 4, 0
SELECT * FROM t WHERE k = 1
-- pages of 2
-> pages 2, 2, 0
SELECT * FROM t WHERE k = 1 ORDER BY c DESC
-- pages of 4
-> pages 4, 0
SELECT * FROM t WHERE k = 1 AND c = 1
-- pages of 1
-> pages 1, 0
SELECT * FROM t WHERE k = 1 AND c IN (1, 2)
-- pages of 2
-> pages 2, 0
SELECT * FROM t WHERE k = 1 AND c <= 2
-- pages of 2
-> pages 2, 0
SELECT * FROM t WHERE k IN (1, 2)
-- pages of 4
-> pages 4, 4, 0
SELECT * FROM t WHERE v = 1
-- pages of 2
-> pages 2, 2, 0
SELECT * FROM t WHERE w = 1
-- pages of 4
-> pages 4, 0
SELECT * FROM t WHERE k = 1 AND v = 1
-- pages of 2
-> pages 2, 0
SELECT * FROM t WHERE k = 1 AND w = 2
-- pages of 2
-> pages 2, 0
SELECT * FROM t WHERE c = 4 ALLOW FILTERING
-- pages of 2
-> pages 2, 0
SELECT * FROM t LIMIT 2
-- pages of 2
-> pages 2
SELECT * FROM t LIMIT 4
-- pages of 2
-> pages 2, 2
SELECT * FROM t WHERE k = 1 LIMIT 4
-- pages of 2
-> pages 2, 2
SELECT * FROM t WHERE k = 1 LIMIT 5
-- pages of 2
-> pages 2, 2, 0
SELECT * FROM t PER PARTITION LIMIT 1
-- pages of 2
-> pages 2, 0
SELECT * FROM t WHERE k = 1 PER PARTITION LIMIT 2
-- pages of 2
-> pages 2
=> pages 2, 0
SELECT DISTINCT k FROM t
-- pages of 2
-> pages 2, 0
SELECT DISTINCT k FROM t WHERE k = 1
-- pages of 1
-> pages 1
=> pages 1, 0
SELECT DISTINCT k FROM t WHERE k IN (1, 2)
-- pages of 2
-> pages 2
=> pages 2, 0
SELECT * FROM statics
-- pages of 2
-> pages 2, 0
SELECT * FROM statics WHERE k = 1
-- pages of 1
-> pages 1
=> pages 1, 0
SELECT count(*) FROM t WHERE k = 1
-- pages of 1
-> pages 1
SELECT count(*) FROM t WHERE k = 1 GROUP BY k
-- pages of 1
-> pages 1, 0
SELECT c FROM t WHERE k = 1 GROUP BY k, c
-- pages of 2
-> pages 2, 2, 0
SELECT k FROM t GROUP BY k
-- pages of 2
-> pages 2, 0
-> WARNING Aggregation query used without partition key
-> WARNING Aggregation query used without partition key
SELECT k FROM t GROUP BY k, c
-- pages of 4
-> pages 4, 4, 0
-> WARNING Aggregation query used without partition key
-> WARNING Aggregation query used without partition key
-> WARNING Aggregation query used without partition key
SELECT key FROM system.local
-- pages of 1
-> pages 1, 0
SELECT table_name FROM system_schema.tables WHERE keyspace_name = 'answers'
-- pages of 3
-> pages 3, 0
SELECT table_name FROM system_schema.tables WHERE keyspace_name = 'answers' LIMIT 3
-- pages of 3
-> pages 3
DESCRIBE TABLES
-- pages of 3
-> pages 3, 0
DESCRIBE TABLE u
-- pages of 1
-> pages 1, 1, 0
