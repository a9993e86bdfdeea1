// CREATE KEYSPACE.
DROP KEYSPACE IF EXISTS answers2
CREATE KEYSPACE answers2 WITH durable_writes = true
-> INVALID Missing mandatory option 'replication'
CREATE KEYSPACE answers2 WITH replication = {}
-> SERVER_ERROR java.lang.NullPointerException: Cannot invoke "String.contains(java.lang.CharSequence)" because "cls" is null
=> CONFIG_ERROR Missing replication strategy class
CREATE KEYSPACE answers2 WITH replication = 'x'
-> SYNTAX_ERROR
CREATE KEYSPACE answers2 WITH replication = {'replication_factor': 1}
-> CONFIG_ERROR Missing replication strategy class
CREATE KEYSPACE answers2 WITH replication = {'class': 'Nothing'}
-> CONFIG_ERROR Unable to find replication strategy class 'org.apache.cassandra.locator.Nothing'
CREATE KEYSPACE answers2 WITH replication = {'class': 'LocalStrategy'}
-> INVALID Unable to use given strategy class: LocalStrategy is reserved for internal use.
CREATE KEYSPACE answers2 WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 'x'}
-> CONFIG_ERROR For input string: "x"
=> CONFIG_ERROR Replication factor must be numeric; found x
CREATE KEYSPACE answers2 WITH replication = {'class': 'SimpleStrategy', 'replication_factor': -1}
-> CONFIG_ERROR Replication factor must be non-negative, found -1
CREATE KEYSPACE answers2 WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1, 'x': 1}
-> CONFIG_ERROR Unrecognized strategy option {x} passed to SimpleStrategy for keyspace answers2
// Quorate adds the names that would work.
CREATE KEYSPACE answers2 WITH replication = {'class': 'NetworkTopologyStrategy', 'nowhere': 1}
-> CONFIG_ERROR Unrecognized strategy option {nowhere} passed to NetworkTopologyStrategy for keyspace answers2
=> CONFIG_ERROR Unrecognized strategy option {nowhere} passed to NetworkTopologyStrategy for keyspace answers2. The cluster has the data centre 'datacenter1'
CREATE KEYSPACE answers2 WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 'x'}
-> CONFIG_ERROR For input string: "x"
=> CONFIG_ERROR Replication factor must be numeric; found x
CREATE KEYSPACE answers2 WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1, 'replication_factor': 1} AND x = 1
-> SYNTAX_ERROR
CREATE KEYSPACE answers2 WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1} AND durable_writes = 'x'
-> SYNTAX_ERROR
CREATE KEYSPACE answers2 WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1} AND replication = {'class': 'SimpleStrategy', 'replication_factor': 1}
-> SYNTAX_ERROR
CREATE KEYSPACE answers2 WITH replication = {'class': 'SimpleStrategy'}
SELECT durable_writes, replication FROM system_schema.keyspaces WHERE keyspace_name = 'answers2'
-> durable_writes boolean | replication map<text, text>
-> true | {'class': 'org.apache.cassandra.locator.SimpleStrategy', 'replication_factor': '1'}
DROP KEYSPACE IF EXISTS answers2
CREATE KEYSPACE answers2 WITH replication = {'class': 'NetworkTopologyStrategy'}
SELECT durable_writes, replication FROM system_schema.keyspaces WHERE keyspace_name = 'answers2'
-> durable_writes boolean | replication map<text, text>
-> true | {'class': 'org.apache.cassandra.locator.NetworkTopologyStrategy', 'datacenter1': '1'}
DROP KEYSPACE IF EXISTS answers2
CREATE KEYSPACE answers2 WITH replication = {'class': 'NetworkTopologyStrategy', 'replication_factor': 1}
SELECT durable_writes, replication FROM system_schema.keyspaces WHERE keyspace_name = 'answers2'
-> durable_writes boolean | replication map<text, text>
-> true | {'class': 'org.apache.cassandra.locator.NetworkTopologyStrategy', 'datacenter1': '1'}
DROP KEYSPACE IF EXISTS answers2
CREATE KEYSPACE answers2 WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}
-> WARNING Your replication factor 3 for keyspace answers2 is higher than the number of nodes 1
SELECT durable_writes, replication FROM system_schema.keyspaces WHERE keyspace_name = 'answers2'
-> durable_writes boolean | replication map<text, text>
-> true | {'class': 'org.apache.cassandra.locator.SimpleStrategy', 'replication_factor': '3'}
DROP KEYSPACE IF EXISTS answers2
CREATE KEYSPACE answers2 WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 2}
-> WARNING Your replication factor 2 for keyspace answers2 is higher than the number of nodes 1 for datacenter datacenter1
SELECT durable_writes, replication FROM system_schema.keyspaces WHERE keyspace_name = 'answers2'
-> durable_writes boolean | replication map<text, text>
-> true | {'class': 'org.apache.cassandra.locator.NetworkTopologyStrategy', 'datacenter1': '2'}
DROP KEYSPACE IF EXISTS answers2
CREATE KEYSPACE answers2 WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 0}
-> CONFIG_ERROR Configuration for at least one datacenter must be present
SELECT durable_writes, replication FROM system_schema.keyspaces WHERE keyspace_name = 'answers2'
-> durable_writes boolean | replication map<text, text>
DROP KEYSPACE IF EXISTS answers2
CREATE KEYSPACE answers2 WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 0}
SELECT durable_writes, replication FROM system_schema.keyspaces WHERE keyspace_name = 'answers2'
-> durable_writes boolean | replication map<text, text>
-> true | {'class': 'org.apache.cassandra.locator.SimpleStrategy', 'replication_factor': '0'}
DROP KEYSPACE IF EXISTS answers2
CREATE KEYSPACE answers WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}
-> ALREADY_EXISTS Cannot add existing keyspace "answers"
CREATE KEYSPACE IF NOT EXISTS answers WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}
CREATE KEYSPACE "a-b" WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}
-> INVALID Keyspace name must not be empty and must contain alphanumeric or underscore characters only (got "a-b")
CREATE KEYSPACE kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}
-> INVALID Keyspace name must not be more than 48 characters long (got 49 characters for "kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk")
CREATE KEYSPACE system WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}
-> INVALID System keyspace 'system' is not user-modifiable

// ALTER and DROP KEYSPACE.
CREATE KEYSPACE answers2 WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1} AND durable_writes = false
DESCRIBE KEYSPACE answers2
-> keyspace_name text | type text | name text | create_statement text
-> 'answers2' | 'keyspace' | 'answers2' | 'CREATE KEYSPACE answers2 WITH replication = {''class'': ''SimpleStrategy'', ''replication_factor'': ''1''}  AND durable_writes = false;'
ALTER KEYSPACE answers2 WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 1}
DESCRIBE ONLY KEYSPACE answers2
-> keyspace_name text | type text | name text | create_statement text
-> 'answers2' | 'keyspace' | 'answers2' | 'CREATE KEYSPACE answers2 WITH replication = {''class'': ''NetworkTopologyStrategy'', ''datacenter1'': ''1''}  AND durable_writes = false;'
ALTER KEYSPACE answers2 WITH replication = {'class': 'NetworkTopologyStrategy'}
ALTER KEYSPACE answers2 WITH replication = {'replication_factor': 1}
-> CONFIG_ERROR Missing replication strategy class
ALTER KEYSPACE answers2 WITH durable_writes = true
DESCRIBE answers2
-> keyspace_name text | type text | name text | create_statement text
-> 'answers2' | 'keyspace' | 'answers2' | 'CREATE KEYSPACE answers2 WITH replication = {''class'': ''NetworkTopologyStrategy'', ''datacenter1'': ''1''}  AND durable_writes = true;'
ALTER KEYSPACE nothing WITH durable_writes = true
-> INVALID Keyspace 'nothing' doesn't exist
ALTER KEYSPACE IF EXISTS nothing WITH durable_writes = true
ALTER KEYSPACE system WITH durable_writes = true
-> UNAUTHORIZED system keyspace is not user-modifiable.
CREATE TYPE answers2.u (x int)
CREATE TABLE t (k int PRIMARY KEY, u answers2.u)
-> INVALID Statement on keyspace answers cannot refer to a user type in keyspace answers2; user types can only be used in the keyspace they are defined in
DROP KEYSPACE answers2
DROP KEYSPACE answers2
-> INVALID Keyspace 'answers2' doesn't exist
DROP KEYSPACE system_schema
-> UNAUTHORIZED system_schema keyspace is not user-modifiable.
USE answers2
-> INVALID Keyspace 'answers2' does not exist

// Names in a keyspace that does not exist, or that belongs to the server.
CREATE TABLE nothing.t (k int PRIMARY KEY)
-> INVALID Keyspace 'nothing' doesn't exist
ALTER TABLE nothing.t ADD v int
-> INVALID Table 'nothing.t' doesn't exist
DROP TABLE nothing.t
-> INVALID Table 'nothing.t' doesn't exist
DROP TABLE IF EXISTS nothing.t
CREATE TYPE nothing.u (x int)
-> INVALID Keyspace 'nothing' doesn't exist
ALTER TYPE nothing.u ADD y int
-> INVALID Type nothing.u doesn't exist
DROP TYPE nothing.u
-> INVALID Type 'nothing.u' doesn't exist
DROP TYPE IF EXISTS nothing.u
SELECT * FROM nothing.t
-> INVALID keyspace nothing does not exist
INSERT INTO nothing.t (k) VALUES (1)
-> INVALID keyspace nothing does not exist
TRUNCATE nothing.t
-> INVALID keyspace nothing does not exist
TRUNCATE t
-> INVALID table t does not exist
CREATE TABLE system.t (k int PRIMARY KEY)
-> UNAUTHORIZED system keyspace is not user-modifiable.
ALTER TABLE system.local ADD v int
-> UNAUTHORIZED system keyspace is not user-modifiable.
DROP TABLE system.local
-> UNAUTHORIZED system keyspace is not user-modifiable.
CREATE TYPE system.u (x int)
-> UNAUTHORIZED system keyspace is not user-modifiable.
SELECT * FROM system.nothing
-> INVALID table nothing does not exist

// DESCRIBE.
CREATE TYPE b (x int)
CREATE TYPE a (b frozen<b>, "X" map<int, text>)
CREATE TABLE "T" (k frozen<a> PRIMARY KEY, t tuple<int, b>) WITH compaction = {'class': 'SizeTieredCompactionStrategy'} AND compression = {'enabled': false}
CREATE TABLE c (k int, c int, n counter, PRIMARY KEY (k, c)) WITH compaction = {'class': 'SizeTieredCompactionStrategy'} AND compression = {'enabled': false}
DESCRIBE TYPES
-> keyspace_name text | type text | name text
-> 'answers' | 'type' | 'a'
-> 'answers' | 'type' | 'b'
DESCRIBE FUNCTIONS
-> keyspace_name text | type text | name text
DESCRIBE AGGREGATES
-> keyspace_name text | type text | name text
DESC TYPE a
-> keyspace_name text | type text | name text | create_statement text
-> 'answers' | 'type' | 'a' | 'CREATE TYPE answers.a (\n    b frozen<b>,\n    "X" map<int, text>\n);'
DESCRIBE c
-> keyspace_name text | type text | name text | create_statement text
-> 'answers' | 'table' | 'c' | 'CREATE TABLE answers.c (\n    k int,\n    c int,\n    n counter,\n    PRIMARY KEY (k, c)\n) WITH CLUSTERING ORDER BY (c ASC)\n    AND additional_write_policy = ''99p''\n    AND allow_auto_snapshot = true\n    AND bloom_filter_fp_chance = 0.01\n    AND caching = {''keys'': ''ALL'', ''rows_per_partition'': ''NONE''}\n    AND cdc = false\n    AND comment = ''''\n    AND compaction = {''class'': ''org.apache.cassandra.db.compaction.SizeTieredCompactionStrategy'', ''max_threshold'': ''32'', ''min_threshold'': ''4''}\n    AND compression = {''enabled'': ''false''}\n    AND memtable = ''default''\n    AND crc_check_chance = 1.0\n    AND default_time_to_live = 0\n    AND extensions = {}\n    AND gc_grace_seconds = 864000\n    AND incremental_backups = true\n    AND max_index_interval = 2048\n    AND memtable_flush_period_in_ms = 0\n    AND min_index_interval = 128\n    AND read_repair = ''BLOCKING''\n    AND speculative_retry = ''99p'';'
DESCRIBE answers."T"
-> keyspace_name text | type text | name text | create_statement text
-> 'answers' | 'table' | '"T"' | 'CREATE TABLE answers."T" (\n    k frozen<a> PRIMARY KEY,\n    t frozen<tuple<int, frozen<b>>>\n) WITH additional_write_policy = ''99p''\n    AND allow_auto_snapshot = true\n    AND bloom_filter_fp_chance = 0.01\n    AND caching = {''keys'': ''ALL'', ''rows_per_partition'': ''NONE''}\n    AND cdc = false\n    AND comment = ''''\n    AND compaction = {''class'': ''org.apache.cassandra.db.compaction.SizeTieredCompactionStrategy'', ''max_threshold'': ''32'', ''min_threshold'': ''4''}\n    AND compression = {''enabled'': ''false''}\n    AND memtable = ''default''\n    AND crc_check_chance = 1.0\n    AND default_time_to_live = 0\n    AND extensions = {}\n    AND gc_grace_seconds = 864000\n    AND incremental_backups = true\n    AND max_index_interval = 2048\n    AND memtable_flush_period_in_ms = 0\n    AND min_index_interval = 128\n    AND read_repair = ''BLOCKING''\n    AND speculative_retry = ''99p'';'
DESCRIBE a
-> INVALID 'a' not found in keyspace 'answers'
DESCRIBE nothing
-> INVALID 'nothing' not found in keyspace 'answers'
DESCRIBE nothing.t
-> INVALID 'nothing' not found in keyspaces
DESCRIBE KEYSPACE nothing
-> INVALID 'nothing' not found in keyspaces
DESCRIBE TABLE nothing
-> INVALID Table 'nothing' not found in keyspace 'answers'
DESCRIBE TABLE nothing.t
-> INVALID 'nothing' not found in keyspaces
DESCRIBE TYPE nothing
-> INVALID User defined type 'nothing' not found in 'answers'
DESCRIBE TYPE nothing.u
-> INVALID 'nothing' not found in keyspaces
DESCRIBE MATERIALIZED VIEW nothing
-> INVALID Materialized view 'nothing' not found in 'answers'
DESCRIBE FUNCTION nothing
-> INVALID User defined function 'nothing' not found in 'answers'
DESCRIBE AGGREGATE nothing
-> INVALID User defined aggregate 'nothing' not found in 'answers'
DESCRIBE ONLY KEYSPACE system
-> keyspace_name text | type text | name text | create_statement text
-> 'system' | 'keyspace' | 'system' | 'CREATE KEYSPACE system WITH replication = {''class'': ''LocalStrategy''}  AND durable_writes = true;'
DESCRIBE TABLE c
-- prepare
-> markers none
-> result none

// System tables have their rows in clustering order.
SELECT table_name, column_name, kind, position, clustering_order, type FROM system_schema.columns WHERE keyspace_name = 'answers'
-> table_name text | column_name text | kind text | position int | clustering_order text | type text
-> 'T' | 'k' | 'partition_key' | 0 | 'none' | 'frozen<a>'
-> 'T' | 't' | 'regular' | -1 | 'none' | 'frozen<tuple<int, frozen<b>>>'
-> 'c' | 'c' | 'clustering' | 0 | 'asc' | 'int'
-> 'c' | 'k' | 'partition_key' | 0 | 'none' | 'int'
-> 'c' | 'n' | 'regular' | -1 | 'none' | 'counter'
SELECT type_name, field_names, field_types FROM system_schema.types WHERE keyspace_name = 'answers'
-> type_name text | field_names list<text> | field_types list<text>
-> 'a' | ['b', 'X'] | ['frozen<b>', 'map<int, text>']
-> 'b' | ['x'] | ['int']
SELECT table_name, count(*) FROM system_schema.columns WHERE keyspace_name = 'answers' GROUP BY table_name
-> table_name text | count bigint
-> 'T' | 2
-> 'c' | 3
SELECT table_name, column_name FROM system_schema.columns WHERE keyspace_name = 'answers' ORDER BY table_name DESC LIMIT 2
-> table_name text | column_name text
-> 'c' | 'n'
-> 'c' | 'k'
SELECT column_name FROM system_schema.columns WHERE keyspace_name = 'answers' AND (table_name, column_name) > ('c', 'c')
-> column_name text
-> 'k'
-> 'n'
SELECT column_name FROM system_schema.columns WHERE keyspace_name = 'answers' AND (table_name, column_name) IN (('c', 'n'), ('T', 'k'))
-> column_name text
-> 'k'
-> 'n'
SELECT table_name FROM system_schema.tables WHERE keyspace_name IN ('answers', 'nothing') PER PARTITION LIMIT 1
-> table_name text
-> 'T'
SELECT DISTINCT keyspace_name FROM system_schema.columns WHERE keyspace_name = 'answers'
-> keyspace_name text
-> 'answers'
SELECT table_name FROM system_schema.tables WHERE token(keyspace_name) = token('answers')
-> table_name text
-> 'T'
-> 'c'
SELECT token(key) FROM system.local
-> system.token(key) bigint
-> -7564491331177403445
SELECT JSON table_name, flags FROM system_schema.tables WHERE keyspace_name = 'answers'
-> [json] text
-> '{"table_name": "T", "flags": ["compound"]}'
-> '{"table_name": "c", "flags": ["compound", "counter"]}'

// DESCRIBE without a name is about the current keyspace.
DROP TABLE "T"
DESCRIBE TABLES
-> keyspace_name text | type text | name text
-> 'answers' | 'table' | 'c'
DESCRIBE KEYSPACE
-> keyspace_name text | type text | name text | create_statement text
-> 'answers' | 'keyspace' | 'answers' | 'CREATE KEYSPACE answers WITH replication = {''class'': ''SimpleStrategy'', ''replication_factor'': ''1''}  AND durable_writes = true;'
-> 'answers' | 'type' | 'b' | 'CREATE TYPE answers.b (\n    x int\n);'
-> 'answers' | 'type' | 'a' | 'CREATE TYPE answers.a (\n    b frozen<b>,\n    "X" map<int, text>\n);'
-> 'answers' | 'table' | 'c' | 'CREATE TABLE answers.c (\n    k int,\n    c int,\n    n counter,\n    PRIMARY KEY (k, c)\n) WITH CLUSTERING ORDER BY (c ASC)\n    AND additional_write_policy = ''99p''\n    AND allow_auto_snapshot = true\n    AND bloom_filter_fp_chance = 0.01\n    AND caching = {''keys'': ''ALL'', ''rows_per_partition'': ''NONE''}\n    AND cdc = false\n    AND comment = ''''\n    AND compaction = {''class'': ''org.apache.cassandra.db.compaction.SizeTieredCompactionStrategy'', ''max_threshold'': ''32'', ''min_threshold'': ''4''}\n    AND compression = {''enabled'': ''false''}\n    AND memtable = ''default''\n    AND crc_check_chance = 1.0\n    AND default_time_to_live = 0\n    AND extensions = {}\n    AND gc_grace_seconds = 864000\n    AND incremental_backups = true\n    AND max_index_interval = 2048\n    AND memtable_flush_period_in_ms = 0\n    AND min_index_interval = 128\n    AND read_repair = ''BLOCKING''\n    AND speculative_retry = ''99p'';'

// replication_factor does not change a data centre that has replicas.
CREATE KEYSPACE answers3 WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 1}
ALTER KEYSPACE answers3 WITH replication = {'class': 'NetworkTopologyStrategy', 'replication_factor': 3}
DESCRIBE answers3
-> keyspace_name text | type text | name text | create_statement text
-> 'answers3' | 'keyspace' | 'answers3' | 'CREATE KEYSPACE answers3 WITH replication = {''class'': ''NetworkTopologyStrategy'', ''datacenter1'': ''1''}  AND durable_writes = true;'
DROP KEYSPACE answers3
