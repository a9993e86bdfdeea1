CREATE ROLE anna WITH PASSWORD = 'secret' AND LOGIN = true
GRANT SELECT, MODIFY ON KEYSPACE answers TO anna
CREATE TYPE point (x int, y text)

// Masking functions in a selection
CREATE TABLE plain (k int PRIMARY KEY, name text, age int)
INSERT INTO plain (k, name, age) VALUES (1, 'Alice', 30)
INSERT INTO plain (k, name) VALUES (2, '')
INSERT INTO plain (k) VALUES (3)
SELECT mask_null(name), mask_default(name), mask_default(age) FROM plain
-> system.mask_null(name) text | system.mask_default(name) text | system.mask_default(age) int
-> null | '****' | 0
-> null | '****' | 0
-> null | '****' | 0
SELECT mask_replace(name, 'x'), mask_replace(age, 0) FROM plain
-> system.mask_replace(name, 'x') text | system.mask_replace(age, 0) int
-> 'x' | 0
-> 'x' | 0
-> 'x' | 0
SELECT mask_inner(name, 1, 1), mask_inner(name, 1, null), mask_inner(name, null, 2, '#') FROM plain
-> system.mask_inner(name, 1, 1) text | system.mask_inner(name, 1, NULL) text | system.mask_inner(name, NULL, 2, '#') text
-> 'A***e' | 'A****' | '###ce'
-> '' | '' | ''
-> null | null | null
SELECT mask_outer(name, 1, 1), mask_outer(name, 1, null), mask_outer(name, null, 2, '#') FROM plain
-> system.mask_outer(name, 1, 1) text | system.mask_outer(name, 1, NULL) text | system.mask_outer(name, NULL, 2, '#') text
-> '*lic*' | '*lice' | 'Ali##'
-> '' | '' | ''
-> null | null | null
SELECT mask_inner(name, 9, 9), mask_outer(name, 9, 9), mask_inner(name, -1, -1), mask_outer(name, -1, -1) FROM plain WHERE k = 1
-> system.mask_inner(name, 9, 9) text | system.mask_outer(name, 9, 9) text | system.mask_inner(name, -1, -1) text | system.mask_outer(name, -1, -1) text
-> 'Alice' | '*****' | '*****' | 'Alice'
SELECT mask_hash(name), mask_hash(age, 'MD5'), mask_hash(name, null) FROM plain
-> system.mask_hash(name) blob | system.mask_hash(age, 'MD5') blob | system.mask_hash(name, NULL) blob
-> 0x3bc51062973c458d5a6f2d8d64a023246354ad7e064b1e4e009ec8a0699a3043 | 0x361047157d71808f6f9eb3e6305a2889 | 0x3bc51062973c458d5a6f2d8d64a023246354ad7e064b1e4e009ec8a0699a3043
-> 0xe3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855 | null | 0xe3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
-> null | null | null
SELECT mask_inner(name, 1, 1, '##') FROM plain
-> INVALID The padding argument for function system.mask_inner should be single-character, but '##' has 2 characters.
SELECT mask_inner(name, 1, 1, null) FROM plain WHERE k = 1
-> system.mask_inner(name, 1, 1, NULL) text
-> 'A***e'
SELECT mask_hash(name, 'unknown') FROM plain
-> INVALID Hash algorithm not found: unknown
SELECT mask_inner(age, 1, 1) FROM plain
-> INVALID Function system.mask_inner requires an argument of type [text|varchar|ascii], but found argument age of type int

// Masked columns
CREATE TABLE t (k int, c text MASKED WITH mask_inner(1, null), s text STATIC MASKED WITH mask_replace('x'), age int MASKED WITH DEFAULT, note text MASKED WITH mask_null(), open text, PRIMARY KEY (k, c))
INSERT INTO t (k, c, s, age, note, open) VALUES (1, 'first', 'static', 30, 'note', 'open') USING TIMESTAMP 5
INSERT INTO t (k, c) VALUES (1, 'second')
SELECT * FROM t
-> k int | c text | s text | age int | note text | open text
-> 1 | 'first' | 'static' | 30 | 'note' | 'open'
-> 1 | 'second' | 'static' | null | null | null
SELECT * FROM t
-- as anna
-> k int | c text | s text | age int | note text | open text
-> 1 | 'f****' | 'x' | 0 | null | 'open'
-> 1 | 's*****' | 'x' | 0 | null | null
SELECT JSON * FROM t
-- as anna
-> [json] text
-> '{"k": 1, "c": "f****", "s": "x", "age": 0, "note": null, "open": "open"}'
-> '{"k": 1, "c": "s*****", "s": "x", "age": 0, "note": null, "open": null}'
SELECT max(age), count(note), min(c) FROM t WHERE k = 1
-- as anna
-> system.max(age) int | system.count(note) bigint | system.min(c) text
-> 0 | 0 | 'f****'
SELECT cast(age AS text), text_as_blob(c), to_json(s), writetime(age) FROM t
-- as anna
-> cast(age as text) text | system.text_as_blob(c) blob | system.to_json(s) text | writetime(age) bigint
-> '0' | 0x662a2a2a2a | '"x"' | 5
-> '0' | 0x732a2a2a2a2a | '"x"' | null
SELECT DISTINCT k, s FROM t
-- as anna
-> k int | s text
-> 1 | 'x'
SELECT c FROM t WHERE k = 1 ORDER BY c DESC
-- as anna
-> c text
-> 's*****'
-> 'f****'
SELECT * FROM t WHERE k = 1 AND c = 'first'
-- as anna
-> UNAUTHORIZED User anna has no UNMASK nor SELECT_MASKED permission on table answers.t, cannot query masked columns [c]
SELECT * FROM t WHERE k = 1 AND (c) > ('a')
-- as anna
-> UNAUTHORIZED User anna has no UNMASK nor SELECT_MASKED permission on table answers.t, cannot query masked columns [c]
SELECT * FROM t WHERE age = 30 AND c = 'first' ALLOW FILTERING
-- as anna
-> UNAUTHORIZED User anna has no UNMASK nor SELECT_MASKED permission on table answers.t, cannot query masked columns [c, age]
SELECT * FROM t WHERE open = 'open' ALLOW FILTERING
-- as anna
-> k int | c text | s text | age int | note text | open text
-> 1 | 'f****' | 'x' | 0 | null | 'open'
UPDATE t SET open = 'x' WHERE k = 1 AND c = 'none'
-- as anna
DELETE FROM t WHERE k = 1 AND c = 'none'
-- as anna
// In Cassandra, a conditional update shows the true values of masked columns.
INSERT INTO t (k, c) VALUES (1, 'first') IF NOT EXISTS
-- as anna
-> [applied] boolean | k int | c text | s text | age int | note text | open text
-> false | 1 | 'first' | null | 30 | 'note' | 'open'
=> UNAUTHORIZED User anna has no UNMASK nor SELECT_MASKED permission on table answers.t, cannot query masked columns [c]
INSERT INTO t (k, c) VALUES (1, 'first') IF NOT EXISTS
-> [applied] boolean | k int | c text | s text | age int | note text | open text
-> false | 1 | 'first' | null | 30 | 'note' | 'open'
UPDATE t SET open = 'x' WHERE k = 1 AND c = 'first' IF age = 29
-- as anna
-> [applied] boolean | age int
-> false | 30
=> UNAUTHORIZED User anna has no UNMASK nor SELECT_MASKED permission on table answers.t, cannot query masked columns [c]
GRANT SELECT_MASKED ON t TO anna
SELECT * FROM t WHERE k = 1 AND c = 'first'
-- as anna
-> k int | c text | s text | age int | note text | open text
-> 1 | 'f****' | 'x' | 0 | null | 'open'
UPDATE t SET open = 'x' WHERE k = 1 AND c = 'first' IF age = 29
-- as anna
-> [applied] boolean | age int
-> false | 30
=> [applied] boolean | age int
=> false | 0
REVOKE SELECT_MASKED ON t FROM anna
GRANT UNMASK ON t TO anna
SELECT * FROM t WHERE k = 1 AND c = 'first'
-- as anna
-> k int | c text | s text | age int | note text | open text
-> 1 | 'first' | 'static' | 30 | 'note' | 'open'
REVOKE UNMASK ON t FROM anna
SELECT * FROM system_schema.column_masks WHERE keyspace_name = 'answers'
-> keyspace_name text | table_name text | column_name text | function_argument_nulls list<boolean> | function_argument_types list<text> | function_argument_values list<text> | function_keyspace text | function_name text
-> 'answers' | 't' | 'age' | [] | [] | [] | 'system' | 'mask_default'
-> 'answers' | 't' | 'c' | [false, true] | ['int', 'int'] | ['1', ''] | 'system' | 'mask_inner'
-> 'answers' | 't' | 'note' | [] | [] | [] | 'system' | 'mask_null'
-> 'answers' | 't' | 's' | [false] | ['text'] | ['x'] | 'system' | 'mask_replace'

// Masks are added, changed and dropped.
ALTER TABLE t ALTER open MASKED WITH mask_outer(1, 1, '#')
ALTER TABLE t ALTER c DROP MASKED
ALTER TABLE t ALTER c DROP MASKED
ALTER TABLE t ALTER age MASKED WITH system.mask_replace(-1)
ALTER TABLE t ADD extra blob MASKED WITH mask_hash()
ALTER TABLE t DROP note
ALTER TABLE t ADD note text
UPDATE t SET note = 'new', extra = 0x01 WHERE k = 1 AND c = 'first'
SELECT * FROM t
-- as anna
-> k int | c text | s text | age int | extra blob | note text | open text
-> 1 | 'first' | 'x' | -1 | 0x4bf5122f344554c53bde2ebb8cd2b7e3d1600ad631c385a5d7cce23c7785459a | 'new' | '#pe#'
-> 1 | 'second' | 'x' | -1 | null | null | null
SELECT * FROM system_schema.column_masks WHERE keyspace_name = 'answers'
-> keyspace_name text | table_name text | column_name text | function_argument_nulls list<boolean> | function_argument_types list<text> | function_argument_values list<text> | function_keyspace text | function_name text
-> 'answers' | 't' | 'age' | [false] | ['int'] | ['-1'] | 'system' | 'mask_replace'
-> 'answers' | 't' | 'extra' | [] | [] | [] | 'system' | 'mask_hash'
-> 'answers' | 't' | 'open' | [false, false, false] | ['int', 'int', 'text'] | ['1', '1', '#'] | 'system' | 'mask_outer'
-> 'answers' | 't' | 's' | [false] | ['text'] | ['x'] | 'system' | 'mask_replace'
ALTER TABLE t ALTER missing MASKED WITH DEFAULT
-> INVALID Column with name 'missing' doesn't exist on table 't'
ALTER TABLE t ALTER IF EXISTS missing MASKED WITH DEFAULT
ALTER TABLE t ALTER open MASKED WITH mask_hash()
-> INVALID Masking function mask_hash() return type is blob. This is different to the type of the masked column open of type text. Masking functions can only be attached to table columns if they return the same data type as the masked column.
ALTER TABLE t ALTER open MASKED WITH unknown()
-> INVALID Unable to find masking function for open, no declared function matches the signature unknown()
ALTER TABLE t ALTER open MASKED WITH text_as_blob()
-> INVALID Not-masking function text_as_blob() cannot be used for masking table columns
// The next three errors have other words.
ALTER TABLE t ALTER open MASKED WITH mask_inner(1)
-> INVALID Invalid number of arguments for function system.mask_inner([text|varchar|ascii], int, int, [text])
=> INVALID Invalid number of arguments for function system.mask_inner
ALTER TABLE t ALTER age MASKED WITH mask_inner(1, 1)
-> INVALID Function system.mask_inner requires an argument of type [text|varchar|ascii], but found argument org.apache.cassandra.db.marshal.Int32Type of type int
=> INVALID Function system.mask_inner requires an argument of type [text|varchar|ascii], but found argument age of type int
ALTER TABLE t ALTER age MASKED WITH mask_replace('x')
-> INVALID Type error: 'x' cannot be passed as argument 1 of function system.mask_replace of type int
=> INVALID Invalid STRING constant (x) for "mask_replace" of type int
ALTER TABLE t ALTER age DROP MASKED
-- as anna
-> UNAUTHORIZED User anna has no ALTER permission on <table answers.t> or any of its parents

// A masked partition key
CREATE TABLE keyed (k text MASKED WITH mask_inner(1, 1) PRIMARY KEY, v int)
INSERT INTO keyed (k, v) VALUES ('alice', 1)
SELECT k, token(k) FROM keyed
-> k text | system.token(k) bigint
-> 'alice' | 5699955792253506986
SELECT k, token(k) FROM keyed
-- as anna
-> k text | system.token(k) bigint
-> 'a***e' | 6204133643856472123
SELECT v FROM keyed WHERE k = 'alice'
-- as anna
-> UNAUTHORIZED User anna has no UNMASK nor SELECT_MASKED permission on table answers.keyed, cannot query masked columns [k]
SELECT v FROM keyed WHERE token(k) > 0
-- as anna
-> UNAUTHORIZED User anna has no UNMASK nor SELECT_MASKED permission on table answers.keyed, cannot query masked columns [k]
ALTER TABLE keyed RENAME k TO name
SELECT * FROM keyed
-- as anna
-> name text | v int
-> 'a***e' | 1

// The default mask of each type
CREATE TABLE every (k int PRIMARY KEY, c00 ascii MASKED WITH DEFAULT, c01 bigint MASKED WITH DEFAULT, c02 blob MASKED WITH DEFAULT, c03 boolean MASKED WITH DEFAULT, c04 date MASKED WITH DEFAULT, c05 decimal MASKED WITH DEFAULT, c06 double MASKED WITH DEFAULT, c07 duration MASKED WITH DEFAULT, c08 float MASKED WITH DEFAULT, c09 inet MASKED WITH DEFAULT, c10 int MASKED WITH DEFAULT, c11 smallint MASKED WITH DEFAULT, c12 text MASKED WITH DEFAULT, c13 time MASKED WITH DEFAULT, c14 timestamp MASKED WITH DEFAULT, c15 timeuuid MASKED WITH DEFAULT, c16 tinyint MASKED WITH DEFAULT, c17 uuid MASKED WITH DEFAULT, c18 varint MASKED WITH DEFAULT, c19 list<int> MASKED WITH DEFAULT, c20 set<int> MASKED WITH DEFAULT, c21 frozen<map<int, int>> MASKED WITH DEFAULT, c22 tuple<int, text> MASKED WITH DEFAULT, c23 point MASKED WITH DEFAULT)
INSERT INTO every (k, c00, c01, c02, c03, c04, c05, c06, c07, c08, c09, c10, c11, c12, c13, c14, c15, c16, c17, c18, c19, c20, c21, c22, c23) VALUES (1, 'a', 1, 0x01, true, '2026-01-02', 1.5, 1.5, 1h, 1.5, '10.0.0.1', 1, 1, 'a', '10:00:00', '2026-01-02', 50554d6e-29bb-11e5-b345-feff819cdc9f, 1, 50554d6e-29bb-11e5-b345-feff819cdc9f, 1, [1], {1}, {1: 1}, (1, 'a'), {x: 1})
SELECT * FROM every
-- as anna
-> k int | c00 ascii | c01 bigint | c02 blob | c03 boolean | c04 date | c05 decimal | c06 double | c07 duration | c08 float | c09 inet | c10 int | c11 smallint | c12 text | c13 time | c14 timestamp | c15 timeuuid | c16 tinyint | c17 uuid | c18 varint | c19 list<int> | c20 set<int> | c21 map<int, int> | c22 tuple<int, text> | c23 point
-> 1 | '****' | 0 | 0x | false | '1970-01-01' | 0 | 0.0 | 0s | 0.0 | '0.0.0.0' | 0 | 0 | '****' | '00:00:00.000000000' | '1970-01-01 00:00:00.000Z' | 13814000-1dd2-11b2-8080-808080808080 | 0 | 00000000-0000-0000-0000-000000000000 | 0 | [] | {} | {} | (0, '****') | {x: 0, y: '****'}
SELECT c23.x FROM every
-- as anna
-> c23.x int
-> 0
CREATE TABLE counts (k int PRIMARY KEY, n counter MASKED WITH DEFAULT)
UPDATE counts SET n = n + 5 WHERE k = 1
SELECT * FROM counts
-- as anna
-> k int | n counter
-> 1 | 0
