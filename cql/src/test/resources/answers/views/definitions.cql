CREATE TYPE point (x int, y int)
CREATE TABLE t (k int, c int, v int, w text, s set<int>, f frozen<list<int>>, d duration, p point, PRIMARY KEY (k, c))
CREATE TABLE st (k int, c int, v int, z int static, PRIMARY KEY (k, c))
CREATE TABLE counts (k int, c int, n counter, PRIMARY KEY (k, c))
CREATE TABLE graceless (k int, c int, v int, PRIMARY KEY (k, c)) WITH gc_grace_seconds = 0

// Refused definitions
CREATE MATERIALIZED VIEW m AS SELECT * FROM nothing WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k, c)
-> INVALID Base table 'nothing' doesn't exist
CREATE MATERIALIZED VIEW nowhere.m AS SELECT * FROM nowhere.t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k, c)
-> INVALID Keyspace 'nowhere' doesn't exist
CREATE MATERIALIZED VIEW answers.m AS SELECT * FROM other.t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k, c)
-> INVALID Cannot create a materialized view on a table in a different keyspace
CREATE MATERIALIZED VIEW system.m AS SELECT * FROM system.local WHERE key IS NOT NULL PRIMARY KEY (key)
-> UNAUTHORIZED system keyspace is not user-modifiable.
CREATE MATERIALIZED VIEW st AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k, c)
-> INVALID Cannot create materialized view 'st' - a table with the same name already exists
CREATE MATERIALIZED VIEW IF NOT EXISTS st AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k, c)
-> INVALID Cannot create materialized view 'st' - a table with the same name already exists
CREATE MATERIALIZED VIEW "a b" AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k, c)
-> CONFIG_ERROR answers.a b: Table name must not be empty or not contain non-alphanumeric-underscore characters (got "a b")
CREATE MATERIALIZED VIEW m AS SELECT * FROM counts WHERE k IS NOT NULL AND c IS NOT NULL PRIMARY KEY (c, k)
-> INVALID Materialized views are not supported on counter tables
CREATE MATERIALIZED VIEW m AS SELECT * FROM graceless WHERE k IS NOT NULL AND c IS NOT NULL PRIMARY KEY (c, k)
-> INVALID Cannot create materialized view 'm' for base table 'graceless' with gc_grace_seconds of 0, since this value is used to TTL undelivered updates. Setting gc_grace_seconds too low might cause undelivered updates to expire before being replayed.
CREATE MATERIALIZED VIEW m AS SELECT * FROM st WHERE k IS NOT NULL AND c IS NOT NULL PRIMARY KEY (c, k)
-> INVALID Cannot include static column 'z' in materialized view 'm'
CREATE MATERIALIZED VIEW m AS SELECT k, c, z FROM st WHERE k IS NOT NULL AND c IS NOT NULL PRIMARY KEY (c, k)
-> INVALID Cannot include static column 'z' in materialized view 'm'
CREATE MATERIALIZED VIEW m AS SELECT k, c FROM st WHERE k IS NOT NULL AND c IS NOT NULL AND z IS NOT NULL PRIMARY KEY (z, c, k)
-> INVALID Unknown column 'z' referenced in PRIMARY KEY for materialized view 'm'
// Cassandra names its Java classes in this error and in the next ones.
CREATE MATERIALIZED VIEW m AS SELECT k, c, v AS x FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k, c)
-> INVALID Cannot use aliases when defining a materialized view (got org.apache.cassandra.cql3.selection.RawSelector@2e1f536c)
=> INVALID Cannot use aliases when defining a materialized view
CREATE MATERIALIZED VIEW m AS SELECT k, c, v, writetime(w) FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k, c)
-> INVALID Can only select columns by name when defining a materialized view (got org.apache.cassandra.cql3.selection.Selectable$WritetimeOrTTL$Raw@3c70cec1)
=> INVALID Can only select columns by name when defining a materialized view
CREATE MATERIALIZED VIEW m AS SELECT k, c, v, token(k) FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k, c)
-> INVALID Can only select columns by name when defining a materialized view (got org.apache.cassandra.cql3.selection.Selectable$WithFunction$Raw@13e8ce4d)
=> INVALID Can only select columns by name when defining a materialized view
CREATE MATERIALIZED VIEW m AS SELECT k, c, v, p.x FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k, c)
-> INVALID Can only select columns by name when defining a materialized view (got org.apache.cassandra.cql3.selection.Selectable$WithFieldSelection$Raw@5adaaa7e)
=> INVALID Can only select columns by name when defining a materialized view
CREATE MATERIALIZED VIEW m AS SELECT k, c, v, 1 FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k, c)
-> INVALID Can only select columns by name when defining a materialized view (got org.apache.cassandra.cql3.selection.Selectable$WithTerm$Raw@280f4c4c)
=> INVALID Can only select columns by name when defining a materialized view
CREATE MATERIALIZED VIEW m AS SELECT k, c, v, nothing FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k, c)
-> INVALID Undefined column name nothing in table answers.t
CREATE MATERIALIZED VIEW m AS SELECT w FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k, c)
-> INVALID Unknown column 'v' referenced in PRIMARY KEY for materialized view 'm'
CREATE MATERIALIZED VIEW m AS SELECT k, c FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k, c)
-> INVALID Unknown column 'v' referenced in PRIMARY KEY for materialized view 'm'
CREATE MATERIALIZED VIEW m AS SELECT DISTINCT k FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k, c)
-> SYNTAX_ERROR
CREATE MATERIALIZED VIEW m AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (nothing, k, c)
-> INVALID Unknown column 'nothing' referenced in PRIMARY KEY for materialized view 'm'
CREATE MATERIALIZED VIEW m AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k, c, k)
-> INVALID Duplicate column 'k' in PRIMARY KEY clause for materialized view 'm'
CREATE MATERIALIZED VIEW m AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k)
-> INVALID Cannot create materialized view 'm' without primary key columns c from base table 't'
CREATE MATERIALIZED VIEW m AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v)
-> INVALID Cannot create materialized view 'm' without primary key columns k, c from base table 't'
CREATE MATERIALIZED VIEW m AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL AND w IS NOT NULL PRIMARY KEY (v, w, k, c)
-> INVALID Cannot include more than one non-primary key column in materialized view primary key (got v, w)
CREATE MATERIALIZED VIEW m AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND s IS NOT NULL PRIMARY KEY (s, k, c)
-> INVALID Invalid non-frozen collection type 'org.apache.cassandra.db.marshal.SetType(org.apache.cassandra.db.marshal.Int32Type)' for PRIMARY KEY column 's'
=> INVALID Invalid non-frozen collection type 'set<int>' for PRIMARY KEY column 's'
CREATE MATERIALIZED VIEW m AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND p IS NOT NULL PRIMARY KEY (p, k, c)
-> INVALID Invalid non-frozen user-defined type 'org.apache.cassandra.db.marshal.UserType(answers,706f696e74,78:org.apache.cassandra.db.marshal.Int32Type,79:org.apache.cassandra.db.marshal.Int32Type)' for PRIMARY KEY column 'p'
=> INVALID Invalid non-frozen user-defined type 'point' for PRIMARY KEY column 'p'
CREATE MATERIALIZED VIEW m AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND d IS NOT NULL PRIMARY KEY (d, k, c)
-> INVALID duration type is not supported for PRIMARY KEY column 'd'
CREATE MATERIALIZED VIEW m AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL PRIMARY KEY (v, k, c)
-> INVALID Primary key columns v must be restricted with 'IS NOT NULL' or otherwise
CREATE MATERIALIZED VIEW m AS SELECT * FROM t WHERE v IS NOT NULL AND c IS NOT NULL PRIMARY KEY (v, k, c)
-> INVALID Primary key columns k must be restricted with 'IS NOT NULL' or otherwise
// This error has other words.
CREATE MATERIALIZED VIEW m AS SELECT * FROM t PRIMARY KEY (k, c)
-> INVALID Primary key columns c, k must be restricted with 'IS NOT NULL' or otherwise
=> INVALID Primary key columns k, c must be restricted with 'IS NOT NULL' or otherwise
CREATE MATERIALIZED VIEW m AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL
-> SYNTAX_ERROR
CREATE MATERIALIZED VIEW m AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v = 1 PRIMARY KEY (v, k, c)
-> INVALID Non-primary key columns can only be restricted with 'IS NOT NULL' (got: v restricted illegally)
CREATE MATERIALIZED VIEW m AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL AND w > 'a' PRIMARY KEY (v, k, c)
-> INVALID Non-primary key columns can only be restricted with 'IS NOT NULL' (got: w restricted illegally)
CREATE MATERIALIZED VIEW m AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL AND s CONTAINS 1 PRIMARY KEY (v, k, c)
-> INVALID Non-primary key columns can only be restricted with 'IS NOT NULL' (got: s restricted illegally)
CREATE MATERIALIZED VIEW m AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL AND nothing IS NOT NULL PRIMARY KEY (v, k, c)
-> INVALID Undefined column name nothing in table answers.t
CREATE MATERIALIZED VIEW m AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL AND c = 'a' PRIMARY KEY (v, k, c)
-> INVALID Invalid STRING constant (a) for "c" of type int
CREATE MATERIALIZED VIEW m AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL AND c = 1 AND c = 2 PRIMARY KEY (v, k, c)
-> INVALID c cannot be restricted by more than one relation if it includes an Equal
CREATE MATERIALIZED VIEW m AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL AND c > 1 AND c > 2 PRIMARY KEY (v, k, c)
-> INVALID More than one restriction was found for the start bound on c
// This error has other words.
CREATE MATERIALIZED VIEW m AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL AND c = ? PRIMARY KEY (v, k, c)
-> INVALID Bind variables are not allowed in CREATE MATERIALIZED VIEW statements
=> INVALID A change of the schema cannot have bind markers
CREATE MATERIALIZED VIEW m AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k, c) WITH CLUSTERING ORDER BY (k DESC)
-> INVALID Clustering key columns must exactly match columns in CLUSTERING ORDER BY directive
CREATE MATERIALIZED VIEW m AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k, c) WITH CLUSTERING ORDER BY (c DESC, k ASC)
-> INVALID Clustering key columns must exactly match columns in CLUSTERING ORDER BY directive
CREATE MATERIALIZED VIEW m AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k, c) WITH CLUSTERING ORDER BY (v DESC, k ASC, c ASC)
-> INVALID Clustering key columns must exactly match columns in CLUSTERING ORDER BY directive
CREATE MATERIALIZED VIEW m AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k, c) WITH default_time_to_live = 5
-> INVALID Cannot set default_time_to_live for a materialized view. Data in a materialized view always expire at the same time than the corresponding data in the parent table.
CREATE MATERIALIZED VIEW m AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k, c) WITH nothing = 5
-> SYNTAX_ERROR
CREATE MATERIALIZED VIEW m AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k, c) WITH COMPACT STORAGE
-> SYNTAX_ERROR
SELECT view_name FROM system_schema.views WHERE keyspace_name = 'answers'
-> view_name text

// The schema of views
CREATE MATERIALIZED VIEW built_m AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k, c) WITH CLUSTERING ORDER BY (k DESC, c ASC) AND comment = 'it''s' AND compaction = {'class': 'UnifiedCompactionStrategy'} AND compression = {'class': 'LZ4Compressor', 'chunk_length_in_kb': 16}
SELECT * FROM system.built_views WHERE keyspace_name = 'answers'
-> keyspace_name text | view_name text | status_replicated boolean
-> 'answers' | 'built_m' | true
CREATE MATERIALIZED VIEW built_m AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL PRIMARY KEY (c, k)
-> ALREADY_EXISTS Cannot add already existing table "built_m" to keyspace "answers"
CREATE MATERIALIZED VIEW IF NOT EXISTS built_m AS SELECT * FROM t WHERE k IS NOT NULL AND c IS NOT NULL PRIMARY KEY (c, k)
CREATE MATERIALIZED VIEW "Some" AS SELECT w, s, c, f, k FROM t WHERE k IN (1, 2) AND c > 3 AND c <= 9 AND w IS NOT NULL PRIMARY KEY ((c, k)) WITH default_time_to_live = 0 AND compaction = {'class': 'UnifiedCompactionStrategy'} AND compression = {'class': 'LZ4Compressor', 'chunk_length_in_kb': 16}
CREATE MATERIALIZED VIEW of_static AS SELECT k, c, v FROM st WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (k, v, c)
CREATE MATERIALIZED VIEW of_view AS SELECT * FROM built_m WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (c, v, k)
-> INVALID Base table 'built_m' doesn't exist
DESCRIBE MATERIALIZED VIEW built_m
-> keyspace_name text | type text | name text | create_statement text
-> 'answers' | 'materialized_view' | 'built_m' | 'CREATE MATERIALIZED VIEW answers.built_m AS\n    SELECT *\n    FROM answers.t\n    WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL\n    PRIMARY KEY (v, k, c)\n WITH CLUSTERING ORDER BY (k DESC, c ASC)\n    AND additional_write_policy = ''99p''\n    AND allow_auto_snapshot = true\n    AND bloom_filter_fp_chance = 0.01\n    AND caching = {''keys'': ''ALL'', ''rows_per_partition'': ''NONE''}\n    AND cdc = false\n    AND comment = ''it''''s''\n    AND compaction = {''class'': ''org.apache.cassandra.db.compaction.UnifiedCompactionStrategy''}\n    AND compression = {''chunk_length_in_kb'': ''16'', ''class'': ''org.apache.cassandra.io.compress.LZ4Compressor''}\n    AND memtable = ''default''\n    AND crc_check_chance = 1.0\n    AND extensions = {}\n    AND gc_grace_seconds = 864000\n    AND incremental_backups = true\n    AND max_index_interval = 2048\n    AND memtable_flush_period_in_ms = 0\n    AND min_index_interval = 128\n    AND read_repair = ''BLOCKING''\n    AND speculative_retry = ''99p'';'
DESCRIBE MATERIALIZED VIEW answers."Some"
-> keyspace_name text | type text | name text | create_statement text
-> 'answers' | 'materialized_view' | '"Some"' | 'CREATE MATERIALIZED VIEW answers."Some" AS\n    SELECT c, k, f, s, w\n    FROM answers.t\n    WHERE k IN (1, 2) AND c > 3 AND c <= 9 AND w IS NOT NULL\n    PRIMARY KEY ((c, k))\n WITH additional_write_policy = ''99p''\n    AND allow_auto_snapshot = true\n    AND bloom_filter_fp_chance = 0.01\n    AND caching = {''keys'': ''ALL'', ''rows_per_partition'': ''NONE''}\n    AND cdc = false\n    AND comment = ''''\n    AND compaction = {''class'': ''org.apache.cassandra.db.compaction.UnifiedCompactionStrategy''}\n    AND compression = {''chunk_length_in_kb'': ''16'', ''class'': ''org.apache.cassandra.io.compress.LZ4Compressor''}\n    AND memtable = ''default''\n    AND crc_check_chance = 1.0\n    AND extensions = {}\n    AND gc_grace_seconds = 864000\n    AND incremental_backups = true\n    AND max_index_interval = 2048\n    AND memtable_flush_period_in_ms = 0\n    AND min_index_interval = 128\n    AND read_repair = ''BLOCKING''\n    AND speculative_retry = ''99p'';'
DESCRIBE built_m
-> keyspace_name text | type text | name text | create_statement text
-> 'answers' | 'materialized_view' | 'built_m' | 'CREATE MATERIALIZED VIEW answers.built_m AS\n    SELECT *\n    FROM answers.t\n    WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL\n    PRIMARY KEY (v, k, c)\n WITH CLUSTERING ORDER BY (k DESC, c ASC)\n    AND additional_write_policy = ''99p''\n    AND allow_auto_snapshot = true\n    AND bloom_filter_fp_chance = 0.01\n    AND caching = {''keys'': ''ALL'', ''rows_per_partition'': ''NONE''}\n    AND cdc = false\n    AND comment = ''it''''s''\n    AND compaction = {''class'': ''org.apache.cassandra.db.compaction.UnifiedCompactionStrategy''}\n    AND compression = {''chunk_length_in_kb'': ''16'', ''class'': ''org.apache.cassandra.io.compress.LZ4Compressor''}\n    AND memtable = ''default''\n    AND crc_check_chance = 1.0\n    AND extensions = {}\n    AND gc_grace_seconds = 864000\n    AND incremental_backups = true\n    AND max_index_interval = 2048\n    AND memtable_flush_period_in_ms = 0\n    AND min_index_interval = 128\n    AND read_repair = ''BLOCKING''\n    AND speculative_retry = ''99p'';'
DESCRIBE MATERIALIZED VIEW t
-> INVALID Materialized view 't' not found in 'answers'
DESCRIBE TABLE built_m
-> INVALID Table 'built_m' not found in keyspace 'answers'
DESCRIBE TABLES
-> keyspace_name text | type text | name text
-> 'answers' | 'table' | 'counts'
-> 'answers' | 'table' | 'graceless'
-> 'answers' | 'table' | 'st'
-> 'answers' | 'table' | 't'
SELECT view_name, base_table_name, include_all_columns, where_clause, comment, gc_grace_seconds, default_time_to_live FROM system_schema.views WHERE keyspace_name = 'answers'
-> view_name text | base_table_name text | include_all_columns boolean | where_clause text | comment text | gc_grace_seconds int | default_time_to_live int
-> 'Some' | 't' | false | 'k IN (1, 2) AND c > 3 AND c <= 9 AND w IS NOT NULL' | '' | 864000 | 0
-> 'built_m' | 't' | true | 'k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL' | 'it''s' | 864000 | 0
-> 'of_static' | 'st' | false | 'k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL' | '' | 864000 | 0
SELECT where_clause FROM system_schema.views WHERE keyspace_name = 'answers' AND view_name = 'Some'
-> where_clause text
-> 'k IN (1, 2) AND c > 3 AND c <= 9 AND w IS NOT NULL'
SELECT table_name FROM system_schema.tables WHERE keyspace_name = 'answers'
-> table_name text
-> 'counts'
-> 'graceless'
-> 'st'
-> 't'
SELECT * FROM system_schema.columns WHERE keyspace_name = 'answers' AND table_name = 'built_m'
-> keyspace_name text | table_name text | column_name text | clustering_order text | column_name_bytes blob | kind text | position int | type text
-> 'answers' | 'built_m' | 'c' | 'asc' | 0x63 | 'clustering' | 1 | 'int'
-> 'answers' | 'built_m' | 'd' | 'none' | 0x64 | 'regular' | -1 | 'duration'
-> 'answers' | 'built_m' | 'f' | 'none' | 0x66 | 'regular' | -1 | 'frozen<list<int>>'
-> 'answers' | 'built_m' | 'k' | 'desc' | 0x6b | 'clustering' | 0 | 'int'
-> 'answers' | 'built_m' | 'p' | 'none' | 0x70 | 'regular' | -1 | 'point'
-> 'answers' | 'built_m' | 's' | 'none' | 0x73 | 'regular' | -1 | 'set<int>'
-> 'answers' | 'built_m' | 'v' | 'none' | 0x76 | 'partition_key' | 0 | 'int'
-> 'answers' | 'built_m' | 'w' | 'none' | 0x77 | 'regular' | -1 | 'text'
SELECT * FROM system_schema.columns WHERE keyspace_name = 'answers' AND table_name = 'Some'
-> keyspace_name text | table_name text | column_name text | clustering_order text | column_name_bytes blob | kind text | position int | type text
-> 'answers' | 'Some' | 'c' | 'none' | 0x63 | 'partition_key' | 0 | 'int'
-> 'answers' | 'Some' | 'f' | 'none' | 0x66 | 'regular' | -1 | 'frozen<list<int>>'
-> 'answers' | 'Some' | 'k' | 'none' | 0x6b | 'partition_key' | 1 | 'int'
-> 'answers' | 'Some' | 's' | 'none' | 0x73 | 'regular' | -1 | 'set<int>'
-> 'answers' | 'Some' | 'w' | 'none' | 0x77 | 'regular' | -1 | 'text'
SELECT * FROM built_m WHERE v = ? AND k > ?
-- prepare
-> markers v int | k int; key 0
-> result v int | k int | c int | d duration | f list<int> | p point | s set<int> | w text
SELECT * FROM "Some" WHERE k = ? AND c = ?
-- prepare
-> markers k int | c int; key 1, 0
-> result c int | k int | f list<int> | s set<int> | w text

// Statements for tables
INSERT INTO built_m (k, c, v) VALUES (1, 1, 1)
-> INVALID Cannot directly modify a materialized view
INSERT INTO built_m JSON '{"k": 1, "c": 1, "v": 1}'
-> INVALID Cannot directly modify a materialized view
UPDATE built_m SET w = 'a' WHERE k = 1 AND c = 1 AND v = 1
-> INVALID Cannot directly modify a materialized view
DELETE FROM built_m WHERE v = 1
-> INVALID Cannot directly modify a materialized view
BEGIN BATCH INSERT INTO built_m (k, c, v) VALUES (1, 1, 1) APPLY BATCH
-> INVALID Cannot directly modify a materialized view
TRUNCATE built_m
-> INVALID Cannot TRUNCATE materialized view directly; must truncate base table instead
ALTER TABLE built_m ADD x int
-> INVALID Cannot use ALTER TABLE on a materialized view; use ALTER MATERIALIZED VIEW instead
ALTER TABLE IF EXISTS built_m WITH comment = ''
-> INVALID Cannot use ALTER TABLE on a materialized view; use ALTER MATERIALIZED VIEW instead
DROP TABLE built_m
-> INVALID Cannot use DROP TABLE on a materialized view. Please use DROP MATERIALIZED VIEW instead.
DROP TABLE IF EXISTS built_m
-> INVALID Cannot use DROP TABLE on a materialized view. Please use DROP MATERIALIZED VIEW instead.
CREATE INDEX ON built_m (w)
-> INVALID Secondary indexes on materialized views aren't supported
// Cassandra fails, and leaves a broken table behind.
CREATE TABLE built_m (k int PRIMARY KEY)
-> SERVER_ERROR java.lang.RuntimeException: javax.management.InstanceAlreadyExistsException: org.apache.cassandra.db:type=Tables,keyspace=answers,table=built_m
=> ALREADY_EXISTS Cannot add already existing table "built_m" to keyspace "answers"
CREATE TABLE IF NOT EXISTS built_m (k int PRIMARY KEY)
DROP MATERIALIZED VIEW t
-> INVALID Materialized view 'answers.t' doesn't exist
DROP MATERIALIZED VIEW IF EXISTS t
ALTER MATERIALIZED VIEW t WITH comment = ''
-> INVALID Materialized view 'answers.t' doesn't exist

// ALTER MATERIALIZED VIEW
ALTER MATERIALIZED VIEW built_m WITH comment = 'other' AND gc_grace_seconds = 5
ALTER MATERIALIZED VIEW built_m WITH gc_grace_seconds = 0
-> INVALID Cannot alter gc_grace_seconds of a materialized view to 0, since this value is used to TTL undelivered updates. Setting gc_grace_seconds too low might cause undelivered updates to expire before being replayed.
ALTER MATERIALIZED VIEW built_m WITH default_time_to_live = 1
-> INVALID Forbidden default_time_to_live detected for a materialized view. Data in a materialized view always expire at the same time than the corresponding data in the parent table. default_time_to_live must be set to zero, see CASSANDRA-12868 for more information
ALTER MATERIALIZED VIEW built_m WITH default_time_to_live = 0
ALTER MATERIALIZED VIEW built_m WITH nothing = 1
-> SYNTAX_ERROR
ALTER MATERIALIZED VIEW built_m ADD x int
-> SYNTAX_ERROR
ALTER MATERIALIZED VIEW nothing WITH comment = ''
-> INVALID Materialized view 'answers.nothing' doesn't exist
ALTER MATERIALIZED VIEW IF EXISTS nothing WITH comment = ''
SELECT comment, gc_grace_seconds FROM system_schema.views WHERE keyspace_name = 'answers' AND view_name = 'built_m'
-> comment text | gc_grace_seconds int
-> 'other' | 5

// Changes of the table
INSERT INTO t (k, c, v, w) VALUES (1, 5, 7, 'a')
// Cassandra names the keyspace instead of the view.
DROP TABLE st
-> INVALID Cannot drop a table when materialized views still depend on it (answers)
=> INVALID Cannot drop a table when materialized views still depend on it (of_static)
ALTER TABLE t DROP d
-> INVALID Cannot drop column d on base table t with materialized views
ALTER TABLE t DROP v
-> INVALID Cannot drop column v on base table t with materialized views
ALTER TABLE st DROP z
-> INVALID Cannot drop column z on base table st with materialized views
ALTER TABLE t WITH gc_grace_seconds = 0
-> INVALID Cannot alter gc_grace_seconds of the base table of a materialized view to 0, since this value is used to TTL undelivered updates. Setting gc_grace_seconds too low might cause undelivered updates to expire before being replayed.
ALTER TABLE t ADD added int
ALTER TABLE t ADD shared int static
UPDATE t SET added = 3, shared = 4 WHERE k = 1 AND c = 5
SELECT * FROM built_m
-> v int | k int | c int | added int | d duration | f list<int> | p point | s set<int> | w text
-> 7 | 1 | 5 | 3 | null | null | null | null | 'a'
SELECT * FROM "Some"
-> c int | k int | f list<int> | s set<int> | w text
-> 5 | 1 | null | null | 'a'
ALTER TABLE t RENAME c TO "C2"
SELECT * FROM built_m WHERE v = 7 AND k = 1 AND "C2" = 5
-> v int | k int | C2 int | added int | d duration | f list<int> | p point | s set<int> | w text
-> 7 | 1 | 5 | 3 | null | null | null | null | 'a'
SELECT where_clause FROM system_schema.views WHERE keyspace_name = 'answers'
-> where_clause text
-> 'k IN (1, 2) AND "C2" > 3 AND "C2" <= 9 AND w IS NOT NULL'
-> 'k IS NOT NULL AND "C2" IS NOT NULL AND v IS NOT NULL'
-> 'k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL'
TRUNCATE t
SELECT * FROM built_m
-> v int | k int | C2 int | added int | d duration | f list<int> | p point | s set<int> | w text
DROP MATERIALIZED VIEW built_m
DROP MATERIALIZED VIEW built_m
-> INVALID Materialized view 'answers.built_m' doesn't exist
DROP MATERIALIZED VIEW IF EXISTS built_m
// Cassandra finds that broken table.
SELECT * FROM built_m
-> SERVER_ERROR java.lang.IllegalArgumentException: Unknown CF edeaff50-01eb-11f2-bd27-6365c471f6c7
=> INVALID table built_m does not exist
DROP MATERIALIZED VIEW of_static
DROP TABLE st
SELECT view_name FROM system_schema.views WHERE keyspace_name = 'answers'
-> view_name text
-> 'Some'
SELECT * FROM system_schema.columns WHERE keyspace_name = 'answers' AND table_name = 'built_m'
-> keyspace_name text | table_name text | column_name text | clustering_order text | column_name_bytes blob | kind text | position int | type text

// A table is described with its views
CREATE TABLE small (k int, c int, v int, PRIMARY KEY (k, c)) WITH CLUSTERING ORDER BY (c DESC) AND compaction = {'class': 'UnifiedCompactionStrategy'} AND compression = {'class': 'LZ4Compressor', 'chunk_length_in_kb': 16}
CREATE INDEX ON small (v)
CREATE MATERIALIZED VIEW inherits AS SELECT * FROM small WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, c, k) WITH compaction = {'class': 'UnifiedCompactionStrategy'} AND compression = {'class': 'LZ4Compressor', 'chunk_length_in_kb': 16}
DESCRIBE TABLE small
-> keyspace_name text | type text | name text | create_statement text
-> 'answers' | 'table' | 'small' | 'CREATE TABLE answers.small (\n    k int,\n    c int,\n    v int,\n    PRIMARY KEY (k, c)\n) WITH CLUSTERING ORDER BY (c DESC)\n    AND additional_write_policy = ''99p''\n    AND allow_auto_snapshot = true\n    AND bloom_filter_fp_chance = 0.01\n    AND caching = {''keys'': ''ALL'', ''rows_per_partition'': ''NONE''}\n    AND cdc = false\n    AND comment = ''''\n    AND compaction = {''class'': ''org.apache.cassandra.db.compaction.UnifiedCompactionStrategy''}\n    AND compression = {''chunk_length_in_kb'': ''16'', ''class'': ''org.apache.cassandra.io.compress.LZ4Compressor''}\n    AND memtable = ''default''\n    AND crc_check_chance = 1.0\n    AND default_time_to_live = 0\n    AND extensions = {}\n    AND gc_grace_seconds = 864000\n    AND incremental_backups = true\n    AND max_index_interval = 2048\n    AND memtable_flush_period_in_ms = 0\n    AND min_index_interval = 128\n    AND read_repair = ''BLOCKING''\n    AND speculative_retry = ''99p'';'
-> 'answers' | 'index' | 'small_v_idx' | 'CREATE INDEX small_v_idx ON answers.small (v);'
-> 'answers' | 'materialized_view' | 'inherits' | 'CREATE MATERIALIZED VIEW answers.inherits AS\n    SELECT *\n    FROM answers.small\n    WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL\n    PRIMARY KEY (v, c, k)\n WITH CLUSTERING ORDER BY (c DESC, k ASC)\n    AND additional_write_policy = ''99p''\n    AND allow_auto_snapshot = true\n    AND bloom_filter_fp_chance = 0.01\n    AND caching = {''keys'': ''ALL'', ''rows_per_partition'': ''NONE''}\n    AND cdc = false\n    AND comment = ''''\n    AND compaction = {''class'': ''org.apache.cassandra.db.compaction.UnifiedCompactionStrategy''}\n    AND compression = {''chunk_length_in_kb'': ''16'', ''class'': ''org.apache.cassandra.io.compress.LZ4Compressor''}\n    AND memtable = ''default''\n    AND crc_check_chance = 1.0\n    AND extensions = {}\n    AND gc_grace_seconds = 864000\n    AND incremental_backups = true\n    AND max_index_interval = 2048\n    AND memtable_flush_period_in_ms = 0\n    AND min_index_interval = 128\n    AND read_repair = ''BLOCKING''\n    AND speculative_retry = ''99p'';'
DESCRIBE small
-> keyspace_name text | type text | name text | create_statement text
-> 'answers' | 'table' | 'small' | 'CREATE TABLE answers.small (\n    k int,\n    c int,\n    v int,\n    PRIMARY KEY (k, c)\n) WITH CLUSTERING ORDER BY (c DESC)\n    AND additional_write_policy = ''99p''\n    AND allow_auto_snapshot = true\n    AND bloom_filter_fp_chance = 0.01\n    AND caching = {''keys'': ''ALL'', ''rows_per_partition'': ''NONE''}\n    AND cdc = false\n    AND comment = ''''\n    AND compaction = {''class'': ''org.apache.cassandra.db.compaction.UnifiedCompactionStrategy''}\n    AND compression = {''chunk_length_in_kb'': ''16'', ''class'': ''org.apache.cassandra.io.compress.LZ4Compressor''}\n    AND memtable = ''default''\n    AND crc_check_chance = 1.0\n    AND default_time_to_live = 0\n    AND extensions = {}\n    AND gc_grace_seconds = 864000\n    AND incremental_backups = true\n    AND max_index_interval = 2048\n    AND memtable_flush_period_in_ms = 0\n    AND min_index_interval = 128\n    AND read_repair = ''BLOCKING''\n    AND speculative_retry = ''99p'';'
-> 'answers' | 'index' | 'small_v_idx' | 'CREATE INDEX small_v_idx ON answers.small (v);'
-> 'answers' | 'materialized_view' | 'inherits' | 'CREATE MATERIALIZED VIEW answers.inherits AS\n    SELECT *\n    FROM answers.small\n    WHERE k IS NOT NULL AND c IS NOT NULL AND v IS NOT NULL\n    PRIMARY KEY (v, c, k)\n WITH CLUSTERING ORDER BY (c DESC, k ASC)\n    AND additional_write_policy = ''99p''\n    AND allow_auto_snapshot = true\n    AND bloom_filter_fp_chance = 0.01\n    AND caching = {''keys'': ''ALL'', ''rows_per_partition'': ''NONE''}\n    AND cdc = false\n    AND comment = ''''\n    AND compaction = {''class'': ''org.apache.cassandra.db.compaction.UnifiedCompactionStrategy''}\n    AND compression = {''chunk_length_in_kb'': ''16'', ''class'': ''org.apache.cassandra.io.compress.LZ4Compressor''}\n    AND memtable = ''default''\n    AND crc_check_chance = 1.0\n    AND extensions = {}\n    AND gc_grace_seconds = 864000\n    AND incremental_backups = true\n    AND max_index_interval = 2048\n    AND memtable_flush_period_in_ms = 0\n    AND min_index_interval = 128\n    AND read_repair = ''BLOCKING''\n    AND speculative_retry = ''99p'';'
SELECT * FROM inherits WHERE c = 1
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING

// User types
CREATE TYPE inner_key (a int)
CREATE TYPE inner_order (a int)
CREATE TABLE typed (k int PRIMARY KEY, a frozen<inner_key>, b frozen<inner_order>)
CREATE MATERIALIZED VIEW by_a AS SELECT * FROM typed WHERE k IS NOT NULL AND a IS NOT NULL PRIMARY KEY (a, k)
CREATE MATERIALIZED VIEW by_b AS SELECT * FROM typed WHERE k IS NOT NULL AND b IS NOT NULL PRIMARY KEY (k, b)
INSERT INTO typed (k, a, b) VALUES (1, {a: 1}, {a: 2})
ALTER TYPE inner_order ADD more int
ALTER TYPE inner_key RENAME a TO z
SELECT * FROM by_a WHERE a = {z: 1}
-> a inner_key | k int | b inner_order
-> {z: 1} | 1 | {a: 2, more: null}
SELECT * FROM by_b WHERE k = 1 AND b = {a: 2}
-> k int | b inner_order | a inner_key
-> 1 | {a: 2, more: null} | {z: 1}
DROP TYPE inner_key
-> INVALID Cannot drop user type 'answers.inner_key' as it is still used by tables typed
ALTER TYPE inner_key ADD more int
-> INVALID Cannot add new field more of type int to user type answers.inner_key as the type is being used in partition key by the following tables: answers.by_a
