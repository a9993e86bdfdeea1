// Texts at the edge of the grammar. docs/cql lists those that only Quorate accepts.
CREATE TABLE t (k int, c int, v int, PRIMARY KEY (k, c))
CREATE TYPE u (a int)
ALTER TABLE t WITH caching = {'keys': ALL}
-> SYNTAX_ERROR
ALTER TABLE t WITH caching = {keys: 'ALL'}
-> SYNTAX_ERROR
ALTER TABLE t WITH caching = {'keys': "ALL"}
-> SYNTAX_ERROR
ALTER TABLE t WITH caching = {'rows_per_partition': NONE}
-> SYNTAX_ERROR
ALTER TABLE t WITH caching = {'keys': null}
-> SYNTAX_ERROR
ALTER TABLE t WITH read_repair = blocking
-> SYNTAX_ERROR
ALTER TABLE t WITH comment = "x"
-> SYNTAX_ERROR
ALTER TABLE t WITH comment = cache
-> SYNTAX_ERROR
ALTER TABLE t WITH comment = KEY
SELECT comment FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 't'
-> comment text
-> 'KEY'
ALTER TABLE t WITH comment = 1h
SELECT comment FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 't'
-> comment text
-> '1h'
ALTER TABLE t WITH memtable = default
ALTER KEYSPACE answers WITH replication = {class: 'SimpleStrategy'}
-> SYNTAX_ERROR
ALTER KEYSPACE answers WITH durable_writes = yes
-> SYNTAX_ERROR
CREATE INDEX ON t (v) USING 'sai' WITH OPTIONS = {ascii: true}
-> SYNTAX_ERROR
CREATE ROLE r WITH OPTIONS = {a: 1}
-> SYNTAX_ERROR
CREATE USER "Anna"
-> SYNTAX_ERROR
DROP USER key
-> SYNTAX_ERROR
ADD IDENTITY 'x' TO ROLE "Anna"
-> SYNTAX_ERROR
ALTER TABLE t ADD s set
-> SYNTAX_ERROR
ALTER TABLE t ADD s set.u
-> SYNTAX_ERROR
ALTER TABLE t ADD s answers.list<int>
-> SYNTAX_ERROR
ALTER TABLE t ADD s list.u<int>
-> SYNTAX_ERROR
ALTER TABLE t ALTER v TYPE set<1>
-> SYNTAX_ERROR
ALTER TYPE u ALTER a TYPE frozen<int>
-> SYNTAX_ERROR
SELECT v FROM t WHERE k = - - 1
-> SYNTAX_ERROR
SELECT v FROM t WHERE k = - -1
-> v int
SELECT v FROM t WHERE k = -(-(1))
-> v int
SELECT v FROM t WHERE k = (int) - 1
-> SYNTAX_ERROR
SELECT v FROM t WHERE k = - (int) 1
-> v int
SELECT v FROM t WHERE k = CAST(1 + 1 AS int)
-> SYNTAX_ERROR
SELECT v FROM t WHERE k = CAST(- 1 AS int)
-> SYNTAX_ERROR
DELETE FROM t USING TIMESTAMP 1 AND TIMESTAMP 2 WHERE k = 1
-> SYNTAX_ERROR
UPDATE t USING TTL 1 AND TTL 0 SET v = 1 WHERE k = 1 AND c = 1
SELECT ttl(v) FROM t WHERE k = 1
-> ttl(v) int
-> null
// An old spelling of KEYSPACE.
DROP SCHEMA IF EXISTS nothing
-> SYNTAX_ERROR
=> done
// DESCRIBE writes such names without quotes, and its output must be valid.
CREATE TYPE json (a int)
-> SYNTAX_ERROR
=> done
SELECT v AS set FROM t
-> SYNTAX_ERROR
