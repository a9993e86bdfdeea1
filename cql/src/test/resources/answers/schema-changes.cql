// Definitions of tables that are refused.
CREATE TYPE u (x int)
CREATE TYPE nested (l list<int>)
CREATE TABLE t ()
-> SYNTAX_ERROR
CREATE TABLE t (k int)
-> INVALID No PRIMARY KEY specifed for table 't' (exactly one required)
CREATE TABLE t (k int PRIMARY KEY, v int PRIMARY KEY)
-> INVALID Multiple PRIMARY KEY specified for table 't' (exactly one required)
CREATE TABLE t (k int PRIMARY KEY, PRIMARY KEY (k))
-> INVALID Multiple PRIMARY KEY specified for table 't' (exactly one required)
CREATE TABLE t (k int PRIMARY KEY, k text)
-> INVALID Duplicate column 'k' declaration for table 't'
CREATE TABLE t (k int, PRIMARY KEY (x))
-> INVALID Unknown column 'x' referenced in PRIMARY KEY for table 't'
CREATE TABLE t (k int, PRIMARY KEY (k, k))
-> INVALID Duplicate column 'k' in PRIMARY KEY clause for table 't'
CREATE TABLE t (k int, PRIMARY KEY ((k, k)))
-> INVALID Duplicate column 'k' in PRIMARY KEY clause for table 't'
CREATE TABLE t (k list<int> PRIMARY KEY)
-> INVALID Invalid non-frozen collection type list<int> for PRIMARY KEY column 'k'
CREATE TABLE t (k u PRIMARY KEY)
-> INVALID Invalid non-frozen user-defined type "answers.u" for PRIMARY KEY column 'k'
CREATE TABLE t (k counter PRIMARY KEY)
-> INVALID counter type is not supported for PRIMARY KEY column 'k'
CREATE TABLE t (k int, c duration, PRIMARY KEY (k, c))
-> INVALID duration type is not supported for PRIMARY KEY column 'c'
CREATE TABLE t (k frozen<list<duration>> PRIMARY KEY)
-> INVALID duration type is not supported for PRIMARY KEY column 'k'
CREATE TABLE t (k int PRIMARY KEY, s int static)
-> INVALID Static columns are only useful (and thus allowed) if the table has at least one clustering column
CREATE TABLE t (k int, c int static, PRIMARY KEY (k, c))
-> INVALID Static column 'c' cannot be part of the PRIMARY KEY
CREATE TABLE t (k int PRIMARY KEY, n counter, v int)
-> INVALID Cannot mix counter and non counter columns in the same table
CREATE TABLE t (k int PRIMARY KEY, n counter) WITH default_time_to_live = 1
-> INVALID Cannot set default_time_to_live on a table with counters
CREATE TABLE t (k int, c int, PRIMARY KEY (k, c)) WITH CLUSTERING ORDER BY (k ASC)
-> INVALID Only clustering key columns can be defined in CLUSTERING ORDER directive: [k] are not clustering columns
CREATE TABLE t (k int, c int, PRIMARY KEY (k, c)) WITH CLUSTERING ORDER BY (c ASC, x ASC, k ASC)
-> INVALID Only clustering key columns can be defined in CLUSTERING ORDER directive: [x, k] are not clustering columns
CREATE TABLE t (k int, c int, PRIMARY KEY (k, c)) WITH CLUSTERING ORDER BY (c)
-> SYNTAX_ERROR
CREATE TABLE t (k int, c int, d int, PRIMARY KEY (k, c, d)) WITH CLUSTERING ORDER BY (d ASC)
-> INVALID Missing CLUSTERING ORDER for column c
CREATE TABLE t (k int, c int, d int, PRIMARY KEY (k, c, d)) WITH CLUSTERING ORDER BY (d ASC, c ASC)
-> INVALID The order of columns in the CLUSTERING ORDER directive must match that of the clustering columns (c must appear before d)
CREATE TABLE t (k int, c int, PRIMARY KEY (k, c)) WITH CLUSTERING ORDER BY (c ASC, c DESC)
-> INVALID Duplicate column 'c' in CLUSTERING ORDER BY clause for table 't'
CREATE TABLE t (k int PRIMARY KEY, v nothing)
-> INVALID Unknown type answers.nothing
CREATE TABLE t (k int PRIMARY KEY, v list<counter>)
-> INVALID Counters are not allowed inside collections: list<counter>
CREATE TABLE t (k int PRIMARY KEY, v map<counter, int>)
-> INVALID Counters are not allowed inside collections: map<counter, int>
CREATE TABLE t (k int PRIMARY KEY, v tuple<counter>)
-> INVALID Counters are not allowed inside tuples
CREATE TABLE t (k int PRIMARY KEY, v list<list<int>>)
-> INVALID Non-frozen collections are not allowed inside collections: list<list<int>>
CREATE TABLE t (k int PRIMARY KEY, v map<set<int>, int>)
-> INVALID Non-frozen collections are not allowed inside collections: map<set<int>, int>
CREATE TABLE t (k int PRIMARY KEY, v set<u>)
-> INVALID Non-frozen UDTs are not allowed inside collections: set<u>
CREATE TABLE t (k int PRIMARY KEY, v set<duration>)
-> INVALID Durations are not allowed inside sets: set<duration>
CREATE TABLE t (k int PRIMARY KEY, v map<duration, int>)
-> INVALID Durations are not allowed as map keys: map<duration, int>
CREATE TABLE t (k int PRIMARY KEY, v frozen<int>)
-> SYNTAX_ERROR
CREATE TABLE t (k int PRIMARY KEY, v frozen<nothing>)
-> INVALID Unknown type answers.nothing
CREATE TABLE t (k int PRIMARY KEY, v list<int, int>)
-> SYNTAX_ERROR
CREATE TABLE t (k int PRIMARY KEY, v map<int>)
-> SYNTAX_ERROR
CREATE TABLE t (k int PRIMARY KEY, v int<int>)
-> SYNTAX_ERROR
CREATE TABLE t (k int PRIMARY KEY, v tuple<>)
-> SYNTAX_ERROR

// Definitions that are accepted.
CREATE COLUMNFAMILY t (k int, c int, d varchar, v frozen<nested>, m frozen<map<int, list<u>>>, t tuple<int, set<int>>, key text, "select" int, PRIMARY KEY ((k), c, d))
SELECT column_name, kind, position, type FROM system_schema.columns WHERE keyspace_name = 'answers' AND table_name = 't'
-> column_name text | kind text | position int | type text
-> 'c' | 'clustering' | 0 | 'int'
-> 'd' | 'clustering' | 1 | 'text'
-> 'k' | 'partition_key' | 0 | 'int'
-> 'key' | 'regular' | -1 | 'text'
-> 'm' | 'regular' | -1 | 'frozen<map<int, frozen<list<frozen<u>>>>>'
-> 'select' | 'regular' | -1 | 'int'
-> 't' | 'regular' | -1 | 'frozen<tuple<int, frozen<set<int>>>>'
-> 'v' | 'regular' | -1 | 'frozen<nested>'
CREATE TABLE t (k int PRIMARY KEY)
-> ALREADY_EXISTS Cannot add already existing table "t" to keyspace "answers"
CREATE TABLE IF NOT EXISTS t (k int PRIMARY KEY, s int static)
DROP TABLE t
DROP TABLE t
-> INVALID Table 'answers.t' doesn't exist
DROP TABLE IF EXISTS t

// ALTER TABLE: ADD and DROP.
CREATE TABLE t (k int, c int, v int, PRIMARY KEY (k, c))
INSERT INTO t (k, c, v) VALUES (1, 1, 1)
ALTER TABLE t ADD a int
ALTER TABLE t ADD a int
-> INVALID Column with name 'a' already exists
ALTER TABLE t ADD k int
-> INVALID Column with name 'k' already exists
ALTER TABLE t ADD IF NOT EXISTS a text
ALTER TABLE t ADD (b text, s int static)
ALTER TABLE t ADD IF NOT EXISTS (b text, e set<int>)
ALTER TABLE t ADD (f int, f int)
-> INVALID Column with name 'f' already exists
ALTER TABLE t ADD (g int, a int)
-> INVALID Column with name 'a' already exists
ALTER TABLE t ADD n counter
-> CONFIG_ERROR answers.t: Cannot have a counter column ("n") in a non counter table
ALTER TABLE t ADD x nothing
-> INVALID Unknown type answers.nothing
ALTER TABLE t ADD x list<list<int>>
-> INVALID Non-frozen collections are not allowed inside collections: list<list<int>>
ALTER TABLE t ADD u u
ALTER TABLE t DROP x
-> INVALID Column x was not found in table 'answers.t'
ALTER TABLE t DROP IF EXISTS x
ALTER TABLE t DROP k
-> INVALID Cannot drop PRIMARY KEY column k
ALTER TABLE t DROP c
-> INVALID Cannot drop PRIMARY KEY column c
ALTER TABLE t DROP (a, x)
-> INVALID Column x was not found in table 'answers.t'
ALTER TABLE t DROP (a, a)
ALTER TABLE t DROP IF EXISTS (b, x)
ALTER TABLE t DROP e, s
-> SYNTAX_ERROR
ALTER TABLE t DROP e USING TIMESTAMP 5
ALTER TABLE t ADD e list<int>
-> INVALID Cannot add a column 'e' of type list<int>, incompatible with previously dropped column 'e' of type set<int>
ALTER TABLE t ADD e set<int>
ALTER TABLE t ALTER v TYPE blob
-> INVALID Altering column types is no longer supported
ALTER TABLE t ALTER x TYPE blob
-> INVALID Altering column types is no longer supported
SELECT * FROM t
-> k int | c int | s int | e set<int> | u u | v int
-> 1 | 1 | null | null | null | 1
ALTER TABLE nothing ADD v int
-> INVALID Table 'answers.nothing' doesn't exist
ALTER TABLE IF EXISTS nothing ADD v int
ALTER TABLE IF EXISTS nothing DROP IF EXISTS v
ALTER TABLE IF EXISTS t DROP x
-> INVALID Column x was not found in table 'answers.t'

// ALTER TABLE: RENAME.
ALTER TABLE t RENAME v TO w
-> INVALID Cannot rename non PRIMARY KEY column v
ALTER TABLE t RENAME x TO y
-> INVALID Undefined column name x in table answers.t
ALTER TABLE t RENAME IF EXISTS x TO y
-> INVALID Undefined column name x in table answers.t
=> done
ALTER TABLE t RENAME c TO v
-> INVALID Cannot rename column c to v in table 'answers.t'; another column with that name already exists
ALTER TABLE t RENAME c TO k
-> INVALID Cannot rename column c to k in table 'answers.t'; another column with that name already exists
ALTER TABLE t RENAME c TO c
-> INVALID Cannot rename column c to c in table 'answers.t'; another column with that name already exists
ALTER TABLE t RENAME k TO "K" AND c TO d
ALTER TABLE t RENAME "K" TO z AND d TO z
-> SERVER_ERROR java.lang.IllegalArgumentException
=> INVALID Cannot rename column d to z in table 'answers.t'; another column with that name already exists
ALTER TABLE t RENAME d TO b
SELECT * FROM t
-> K int | b int | s int | e set<int> | u u | v int
-> 1 | 1 | null | null | null | 1
SELECT column_name, kind, position, type FROM system_schema.columns WHERE keyspace_name = 'answers' AND table_name = 't'
-> column_name text | kind text | position int | type text
-> 'K' | 'partition_key' | 0 | 'int'
-> 'b' | 'clustering' | 0 | 'int'
-> 'e' | 'regular' | -1 | 'set<int>'
-> 's' | 'static' | -1 | 'int'
-> 'u' | 'regular' | -1 | 'u'
-> 'v' | 'regular' | -1 | 'int'

// A row that has only a dropped column is gone.
CREATE TABLE r (k int, c int, a int, b int, s int static, PRIMARY KEY (k, c))
UPDATE r SET a = 1 WHERE k = 1 AND c = 1
UPDATE r SET a = 1, b = 2 WHERE k = 1 AND c = 2
INSERT INTO r (k, c, a) VALUES (1, 3, 3)
UPDATE r SET a = 1 WHERE k = 2 AND c = 1
UPDATE r SET s = 1 WHERE k = 3
ALTER TABLE r DROP (a, s)
SELECT * FROM r
-> k int | c int | b int
-> 1 | 2 | 2
-> 1 | 3 | null
SELECT * FROM r WHERE k = 1 LIMIT 1
-> k int | c int | b int
-> 1 | 2 | 2
SELECT count(*) FROM r WHERE k = 1
-> count bigint
-> 2
SELECT DISTINCT k FROM r
-> k int
-> 1
UPDATE r SET b = 1 WHERE k = 2 AND c = 1 IF EXISTS
-> [applied] boolean
-> false
SELECT a FROM r
-> INVALID Undefined column name a in table answers.r
ALTER TABLE r DROP b
SELECT * FROM r
-> k int | c int
-> 1 | 3

// User types.
CREATE TYPE u (y int)
-> INVALID A user type with name 'u' already exists
CREATE TYPE IF NOT EXISTS u (y int)
CREATE TYPE w ()
-> SYNTAX_ERROR
CREATE TYPE w (x int, x text)
-> INVALID Duplicate field name 'x' in type 'w'
CREATE TYPE w (x counter)
-> INVALID A user type cannot contain counters
CREATE TYPE w (x u)
-> INVALID A user type cannot contain non-frozen UDTs
CREATE TYPE w (x frozen<w>)
-> INVALID Unknown type answers.w
CREATE TYPE w (x list<u>)
-> INVALID Non-frozen UDTs are not allowed inside collections: list<u>
CREATE TYPE int (x int)
-> SYNTAX_ERROR
CREATE TYPE date (x int)
-> SYNTAX_ERROR
CREATE TYPE bitstring (x int)
-> SYNTAX_ERROR
CREATE TYPE "a-b" (x int)
CREATE TYPE wwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwww (x int)
CREATE TYPE w (u frozen<u>)
ALTER TYPE nothing ADD x int
-> INVALID Type answers.nothing doesn't exist
ALTER TYPE IF EXISTS nothing ADD x int
ALTER TYPE u ADD x int
-> INVALID Cannot add field x to type answers.u: a field with name x already exists
ALTER TYPE u ADD IF NOT EXISTS x text
ALTER TYPE u ADD y counter
-> INVALID A user type cannot contain counters
ALTER TYPE u ADD y frozen<w>
-> INVALID Cannot add new field y of type frozen<answers.w> to user type answers.u as it would create a circular reference
=> INVALID Cannot add new field y of type frozen<w> to user type answers.u as it would create a circular reference
ALTER TYPE u ADD y list<int>
ALTER TYPE u ADD z text
ALTER TYPE u RENAME q TO r
-> INVALID Unkown field q in user type answers.u
ALTER TYPE u RENAME IF EXISTS q TO r
ALTER TYPE u RENAME x TO z
-> INVALID Duplicate field name z in type answers
ALTER TYPE u RENAME x TO a AND z TO x
ALTER TYPE u ALTER a TYPE blob
-> INVALID Altering field types is no longer supported
DESCRIBE TYPE u
-> keyspace_name text | type text | name text | create_statement text
-> 'answers' | 'type' | 'u' | 'CREATE TYPE answers.u (\n    a int,\n    y list<int>,\n    x text\n);'
DROP TYPE u
-> INVALID Cannot drop user type 'answers.u' as it is still used by user types w
DROP TYPE w
DROP TYPE u
-> INVALID Cannot drop user type 'answers.u' as it is still used by tables t
DROP TYPE w
-> INVALID Type 'answers.w' doesn't exist
DROP TYPE IF EXISTS w

// Quorate accepts more: ALTER TYPE can lead to the first table anyway.
CREATE TABLE more (k int PRIMARY KEY, v nested)
-> INVALID Non-frozen UDTs with nested non-frozen collections are not supported
=> done
ALTER TABLE t DROP u
-> INVALID Cannot drop non-frozen column u of user type u
=> done
ALTER TABLE t ADD g int, h int
-> SYNTAX_ERROR
=> done

// Quorate refuses these features by name. The recorded Cassandra has some of them switched off.
CREATE TABLE compact (k int PRIMARY KEY, v int) WITH COMPACT STORAGE
=> INVALID COMPACT STORAGE is not supported, and not planned. Leave it out to get an ordinary table
ALTER TABLE t DROP COMPACT STORAGE
-> INVALID DROP COMPACT STORAGE is disabled. Enable in cassandra.yaml to use.
=> INVALID DROP COMPACT STORAGE is not supported, and not planned. All tables are ordinary tables, so leave this statement out
DROP MATERIALIZED VIEW view1
-> INVALID Materialized view 'answers.view1' doesn't exist
CREATE OR REPLACE FUNCTION f (x int) CALLED ON NULL INPUT RETURNS int LANGUAGE java AS $$ return x; $$
-> INVALID User-defined functions are disabled in cassandra.yaml - set user_defined_functions_enabled=true to enable
=> INVALID CREATE OR REPLACE FUNCTION is not supported, and not planned. Use the built-in functions, or compute in the application
DROP FUNCTION f
-> INVALID Function 'answers.f' doesn't exist
CREATE AGGREGATE a (int) SFUNC f STYPE int
-> INVALID State function answers.f(int, int) doesn't exist
=> INVALID CREATE AGGREGATE is not supported, and not planned. Use the built-in functions, or compute in the application
DROP AGGREGATE a
-> INVALID Aggregate 'answers.a' doesn't exist
DROP TRIGGER g ON r
-> INVALID Trigger 'g' on 'answers.r' doesn't exist
