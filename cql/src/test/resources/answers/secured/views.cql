CREATE ROLE anna WITH PASSWORD = 'secret' AND LOGIN = true
CREATE TABLE t (k int PRIMARY KEY, v text MASKED WITH DEFAULT, w text MASKED WITH mask_inner(1, null), x int)
CREATE MATERIALIZED VIEW m AS SELECT * FROM t WHERE k IS NOT NULL AND x IS NOT NULL PRIMARY KEY (x, k)
CREATE MATERIALIZED VIEW by_v AS SELECT k, v FROM t WHERE k IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k)
INSERT INTO t (k, v, w, x) VALUES (1, 'secret', 'hidden', 5)

// A view has the permissions of its table
SELECT * FROM m
-- as anna
-> UNAUTHORIZED User anna has no SELECT permission on <table answers.t> or any of its parents
CREATE MATERIALIZED VIEW own AS SELECT k FROM t WHERE k IS NOT NULL PRIMARY KEY (k)
-- as anna
-> UNAUTHORIZED User anna has no ALTER permission on <table answers.t> or any of its parents
ALTER MATERIALIZED VIEW m WITH comment = 'a'
-- as anna
-> UNAUTHORIZED User anna has no ALTER permission on <table answers.t> or any of its parents
DROP MATERIALIZED VIEW m
-- as anna
-> UNAUTHORIZED User anna has no ALTER permission on <table answers.t> or any of its parents
DROP MATERIALIZED VIEW IF EXISTS nothing
-- as anna
GRANT SELECT ON m TO anna
SELECT * FROM m
-- as anna
-> UNAUTHORIZED User anna has no SELECT permission on <table answers.t> or any of its parents
REVOKE SELECT ON m FROM anna
GRANT SELECT ON t TO anna
SELECT * FROM m
-- as anna
-> x int | k int | v text | w text
-> 5 | 1 | '****' | 'h*****'

// Masks
// The paging state would show the true value of v.
SELECT * FROM by_v
-- as anna
-> v text | k int
-> '****' | 1
=> UNAUTHORIZED User anna has no UNMASK nor SELECT_MASKED permission on table answers.by_v, cannot query masked columns [v]
SELECT * FROM by_v WHERE v = 'secret'
-- as anna
-> UNAUTHORIZED User anna has no UNMASK nor SELECT_MASKED permission on table answers.by_v, cannot query masked columns [v]
SELECT k FROM m WHERE x = 5 AND w = 'hidden' ALLOW FILTERING
-- as anna
-> UNAUTHORIZED User anna has no UNMASK nor SELECT_MASKED permission on table answers.m, cannot query masked columns [w]
SELECT table_name, column_name, function_name FROM system_schema.column_masks WHERE keyspace_name = 'answers'
-> table_name text | column_name text | function_name text
-> 'by_v' | 'v' | 'mask_default'
-> 'm' | 'v' | 'mask_default'
-> 'm' | 'w' | 'mask_inner'
-> 't' | 'v' | 'mask_default'
-> 't' | 'w' | 'mask_inner'
ALTER TABLE t ALTER w DROP MASKED
ALTER TABLE t ALTER x MASKED WITH mask_replace(0)
SELECT * FROM m
-- as anna
-> x int | k int | v text | w text
-> 0 | 1 | '****' | 'hidden'
=> UNAUTHORIZED User anna has no UNMASK nor SELECT_MASKED permission on table answers.m, cannot query masked columns [x]
GRANT SELECT_MASKED ON KEYSPACE answers TO anna
SELECT * FROM by_v WHERE v = 'secret'
-- as anna
-> v text | k int
-> '****' | 1
GRANT UNMASK ON t TO anna
// Cassandra wants UNMASK on the view, although it wants SELECT on the table.
SELECT * FROM m
-- as anna
-> x int | k int | v text | w text
-> 0 | 1 | '****' | 'hidden'
=> x int | k int | v text | w text
=> 5 | 1 | 'secret' | 'hidden'
GRANT UNMASK ON KEYSPACE answers TO anna
SELECT * FROM m
-- as anna
-> x int | k int | v text | w text
-> 5 | 1 | 'secret' | 'hidden'

// Changes
GRANT MODIFY ON t TO anna
// A write does not change a view here, so it needs no permission for one.
INSERT INTO t (k, x) VALUES (2, 6)
-- as anna
-> UNAUTHORIZED User anna has no MODIFY permission on <table answers.by_v> or any of its parents
=> done
GRANT ALTER ON t TO anna
CREATE MATERIALIZED VIEW own AS SELECT k FROM t WHERE k IS NOT NULL PRIMARY KEY (k)
-- as anna
ALTER MATERIALIZED VIEW own WITH comment = 'a'
-- as anna
DROP MATERIALIZED VIEW own
-- as anna
