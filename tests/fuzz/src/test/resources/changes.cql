CREATE KEYSPACE other WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1};
ALTER KEYSPACE other WITH durable_writes = false;
DROP KEYSPACE IF EXISTS other;
CREATE TABLE k.copy LIKE k.b WITH gc_grace_seconds = 60 AND speculative_retry = '10ms'
    AND compaction = {'class': 'UnifiedCompactionStrategy', 'scaling_parameters': 'T4, L8'};
ALTER TABLE k.copy ADD (x text, y map<int, frozen<u>>);
ALTER TABLE k.copy RENAME a TO z;
ALTER TABLE k.copy DROP y;
CREATE CUSTOM INDEX by_x ON k.copy (x) USING 'sai' WITH OPTIONS = {'case_sensitive': 'false'};
DROP INDEX k.by_x;
TRUNCATE k.copy;
DROP TABLE k.copy;
CREATE TYPE k.other (a int);
ALTER TYPE k.other ADD b text;
DROP TYPE k.other;
CREATE ROLE anna WITH LOGIN = true AND ACCESS FROM CIDRS {'10.0.0.0/8'};
GRANT SELECT, MODIFY ON TABLE k.t TO anna;
LIST ALL PERMISSIONS OF anna;
CREATE TABLE k.checked (k int CHECK k > 0 PRIMARY KEY,
    v text NOT NULL CHECK LENGTH() < 9 AND JSON() AND REGEXP() != '(?i)([a-c]{1,3}|\Q.\E)*');
INSERT INTO k.checked (k, v) VALUES (1, '{}');
COMMENT ON COLUMN k.checked.v IS 'a';
