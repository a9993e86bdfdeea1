// DESCRIBE, and system tables about the schema. The tests also read them in small pages.
CREATE TYPE point (x int, y int)
CREATE TABLE t (k int, c int, a int, p frozen<point>, l list<frozen<point>>, s text, PRIMARY KEY (k, c))
CREATE TABLE u (k int PRIMARY KEY, v text, w int)
CREATE TABLE "Other" (k int PRIMARY KEY)
DESCRIBE TABLES
-> keyspace_name text | type text | name text
-> 'answers' | 'table' | '"Other"'
-> 'answers' | 'table' | 't'
-> 'answers' | 'table' | 'u'
DESCRIBE COLUMNFAMILIES
-> keyspace_name text | type text | name text
-> 'answers' | 'table' | '"Other"'
-> 'answers' | 'table' | 't'
-> 'answers' | 'table' | 'u'
DESCRIBE TYPES
-> keyspace_name text | type text | name text
-> 'answers' | 'type' | 'point'
DESCRIBE TYPE point WITH INTERNALS
-> keyspace_name text | type text | name text | create_statement text
-> 'answers' | 'type' | 'point' | 'CREATE TYPE answers.point (\n    x int,\n    y int\n);'
DESCRIBE point
-> INVALID 'point' not found in keyspace 'answers'
DESCRIBE INDEX nowhere.i
-> INVALID 'nowhere' not found in keyspaces
DESCRIBE ONLY KEYSPACE system_virtual_schema
-> keyspace_name text | type text | name text | create_statement text
-> 'system_virtual_schema' | 'keyspace' | 'system_virtual_schema' | '/*\nWarning: Keyspace system_virtual_schema is a virtual keyspace and cannot be recreated with CQL.\nStructure, for reference:\nVIRTUAL KEYSPACE system_virtual_schema;\n*/'
SELECT table_name, column_name FROM system_schema.columns WHERE keyspace_name = 'answers'
-> table_name text | column_name text
-> 'Other' | 'k'
-> 't' | 'a'
-> 't' | 'c'
-> 't' | 'k'
-> 't' | 'l'
-> 't' | 'p'
-> 't' | 's'
-> 'u' | 'k'
-> 'u' | 'v'
-> 'u' | 'w'
SELECT table_name, column_name FROM system_schema.columns WHERE keyspace_name = 'answers' ORDER BY table_name DESC LIMIT 5
-> table_name text | column_name text
-> 'u' | 'w'
-> 'u' | 'v'
-> 'u' | 'k'
-> 't' | 's'
-> 't' | 'p'
SELECT table_name, count(*) FROM system_schema.columns WHERE keyspace_name = 'answers' GROUP BY table_name
-> table_name text | count bigint
-> 'Other' | 1
-> 't' | 6
-> 'u' | 3
SELECT keyspace_name, table_name FROM system_schema.tables WHERE keyspace_name IN ('system_traces', 'answers') PER PARTITION LIMIT 2
-> keyspace_name text | table_name text
-> 'answers' | 'Other'
-> 'answers' | 't'
-> 'system_traces' | 'events'
-> 'system_traces' | 'sessions'
SELECT DISTINCT keyspace_name FROM system_schema.tables WHERE keyspace_name IN ('system_traces', 'answers', 'system')
-> keyspace_name text
-> 'answers'
-> 'system'
-> 'system_traces'
SELECT keyspace_name, table_name FROM system_schema.tables WHERE table_name IN ('events', 'sessions', 'Other', 'local') AND keyspace_name >= 'system' ALLOW FILTERING
-> keyspace_name text | table_name text
-> 'system' | 'local'
-> 'system_traces' | 'events'
-> 'system_traces' | 'sessions'
SELECT * FROM system_virtual_schema.keyspaces WHERE keyspace_name = 'system_views'
-> keyspace_name text
-> 'system_views'

// A dropped column has tuples in place of its user types.
ALTER TABLE t DROP (p, l) USING TIMESTAMP 1000
SELECT * FROM system_schema.dropped_columns WHERE keyspace_name = 'answers'
-> keyspace_name text | table_name text | column_name text | dropped_time timestamp | kind text | type text
-> 'answers' | 't' | 'l' | '1970-01-01 00:00:00.001Z' | 'regular' | 'list<frozen<tuple<int, int>>>'
-> 'answers' | 't' | 'p' | '1970-01-01 00:00:00.001Z' | 'regular' | 'frozen<tuple<int, int>>'

// The state of storage-attached indexes
CREATE INDEX by_w ON u (w) USING 'sai'
CREATE INDEX by_v ON u (v) USING 'sai'
CREATE INDEX plain ON t (a)
SELECT * FROM system_views.sai_column_indexes WHERE keyspace_name = 'answers'
-> keyspace_name text | index_name text | analyzer text | column_name text | is_building boolean | is_queryable boolean | is_string boolean | table_name text
-> 'answers' | 'by_v' | 'NoOpAnalyzer' | 'v' | false | true | true | 'u'
-> 'answers' | 'by_w' | 'NoOpAnalyzer' | 'w' | false | true | false | 'u'

// Options for backups
ALTER TABLE u WITH allow_auto_snapshot = false
ALTER TABLE t WITH incremental_backups = false AND extensions = {'a': 0x01}
SELECT table_name, allow_auto_snapshot, incremental_backups, extensions FROM system_schema.tables WHERE keyspace_name = 'answers'
-> table_name text | allow_auto_snapshot boolean | incremental_backups boolean | extensions map<text, blob>
-> 'Other' | null | null | {}
-> 't' | null | false | {}
-> 'u' | false | null | {}
ALTER TABLE t WITH caching = {'keys': 'ALL', 'keys': 'NONE'}
-> SYNTAX_ERROR

// Scripts drop objects that may not exist.
DROP MATERIALIZED VIEW IF EXISTS v
DROP FUNCTION IF EXISTS f
DROP FUNCTION IF EXISTS answers.f (int, text)
DROP FUNCTION f (int, list<text>)
-> INVALID Function 'answers.f(int, list<text>)' doesn't exist
DROP FUNCTION f ()
-> INVALID Function 'answers.f()' doesn't exist
DROP AGGREGATE IF EXISTS a (int)
DROP TRIGGER IF EXISTS g ON t
