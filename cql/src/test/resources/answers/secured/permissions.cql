CREATE TABLE t (k int PRIMARY KEY, v int)
CREATE TABLE u (k int PRIMARY KEY, v int)
CREATE TABLE counts (k int PRIMARY KEY, n counter)
CREATE TYPE point (x int)
CREATE ROLE anna WITH PASSWORD = 'secret' AND LOGIN = true
CREATE ROLE bob WITH PASSWORD = 'secret' AND LOGIN = true
CREATE ROLE readers

// A new role may read only the tables that drivers need.
SELECT key FROM system.local
-- as anna
-> key text
-> 'local'
SELECT peer FROM system.peers_v2
-- as anna
-> peer inet
SELECT table_name FROM system_schema.tables WHERE keyspace_name = 'answers'
-- as anna
-> table_name text
-> 'counts'
-> 't'
-> 'u'
DESCRIBE TYPES
-- as anna
-> keyspace_name text | type text | name text
-> 'answers' | 'type' | 'point'
SELECT role FROM system_auth.roles
-- as anna
-> UNAUTHORIZED User anna has no SELECT permission on <table system_auth.roles> or any of its parents
SELECT role FROM system_auth.role_permissions
-- as anna
-> UNAUTHORIZED User anna has no SELECT permission on <table system_auth.role_permissions> or any of its parents
SELECT * FROM t
-- as anna
-> UNAUTHORIZED User anna has no SELECT permission on <table answers.t> or any of its parents
SELECT * FROM t WHERE k = ?
-- with 1
-- as anna
-> UNAUTHORIZED User anna has no SELECT permission on <table answers.t> or any of its parents
SELECT * FROM t WHERE k = ?
-- as anna
-- prepare
-> markers k int; key 0
-> result k int | v int
INSERT INTO t (k, v) VALUES (1, 1)
-- as anna
-> UNAUTHORIZED User anna has no MODIFY permission on <table answers.t> or any of its parents
UPDATE t SET v = 1 WHERE k = 1
-- as anna
-> UNAUTHORIZED User anna has no MODIFY permission on <table answers.t> or any of its parents
UPDATE counts SET n = n + 1 WHERE k = 1
-- as anna
-> UNAUTHORIZED User anna has no MODIFY permission on <table answers.counts> or any of its parents
DELETE FROM t WHERE k = 1
-- as anna
-> UNAUTHORIZED User anna has no MODIFY permission on <table answers.t> or any of its parents
TRUNCATE t
-- as anna
-> UNAUTHORIZED User anna has no MODIFY permission on <table answers.t> or any of its parents
BEGIN BATCH INSERT INTO t (k, v) VALUES (1, 1) APPLY BATCH
-- as anna
-> UNAUTHORIZED User anna has no MODIFY permission on <table answers.t> or any of its parents
CREATE TABLE mine (k int PRIMARY KEY)
-- as anna
-> UNAUTHORIZED User anna has no CREATE permission on <all tables in answers> or any of its parents
CREATE TABLE IF NOT EXISTS t (k int PRIMARY KEY)
-- as anna
-> UNAUTHORIZED User anna has no CREATE permission on <all tables in answers> or any of its parents
ALTER TABLE t ADD w int
-- as anna
-> UNAUTHORIZED User anna has no ALTER permission on <table answers.t> or any of its parents
DROP TABLE t
-- as anna
-> UNAUTHORIZED User anna has no DROP permission on <table answers.t> or any of its parents
DROP TABLE IF EXISTS missing
-- as anna
-> UNAUTHORIZED User anna has no DROP permission on <table answers.missing> or any of its parents
CREATE TYPE mine (x int)
-- as anna
-> UNAUTHORIZED User anna has no CREATE permission on <all tables in answers> or any of its parents
ALTER TYPE point ADD y int
-- as anna
-> UNAUTHORIZED User anna has no ALTER permission on <all tables in answers> or any of its parents
DROP TYPE point
-- as anna
-> UNAUTHORIZED User anna has no DROP permission on <all tables in answers> or any of its parents
CREATE KEYSPACE mine WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}
-- as anna
-> UNAUTHORIZED User anna has no CREATE permission on <all keyspaces> or any of its parents
ALTER KEYSPACE answers WITH durable_writes = false
-- as anna
-> UNAUTHORIZED User anna has no ALTER permission on <keyspace answers> or any of its parents
DROP KEYSPACE answers
-- as anna
-> UNAUTHORIZED User anna has no DROP permission on <keyspace answers> or any of its parents
GRANT SELECT ON t TO anna
-- as anna
-> UNAUTHORIZED User anna has no AUTHORIZE permission on <table answers.t> or any of its parents
REVOKE SELECT ON t FROM bob
-- as anna
-> UNAUTHORIZED User anna has no AUTHORIZE permission on <table answers.t> or any of its parents
LIST ALL PERMISSIONS
-- as anna
-> UNAUTHORIZED You are not authorized to view everyone's permissions
LIST ALL PERMISSIONS OF bob
-- as anna
-> UNAUTHORIZED You are not authorized to view bob's permissions
LIST ALL PERMISSIONS OF anna
-- as anna

// A permission on a table
GRANT MODIFY ON TABLE answers.t TO anna
INSERT INTO t (k, v) VALUES (1, 1)
-- as anna
INSERT INTO t (k, v) VALUES (1, 1) IF NOT EXISTS
-- as anna
-> UNAUTHORIZED User anna has no SELECT permission on <table answers.t> or any of its parents
BEGIN BATCH INSERT INTO t (k, v) VALUES (2, 2) INSERT INTO u (k, v) VALUES (2, 2) APPLY BATCH
-- as anna
-> UNAUTHORIZED User anna has no MODIFY permission on <table answers.u> or any of its parents
SELECT * FROM t
-- as anna
-> UNAUTHORIZED User anna has no SELECT permission on <table answers.t> or any of its parents
GRANT SELECT PERMISSION ON t TO anna
SELECT * FROM t
-- as anna
-> k int | v int
-> 1 | 1
INSERT INTO t (k, v) VALUES (1, 2) IF NOT EXISTS
-- as anna
-> [applied] boolean | k int | v int
-> false | 1 | 1
SELECT * FROM u
-- as anna
-> UNAUTHORIZED User anna has no SELECT permission on <table answers.u> or any of its parents
TRUNCATE t
-- as anna
LIST ALL PERMISSIONS OF anna
-> role text | username text | resource text | permission text
-> 'anna' | 'anna' | '<table answers.t>' | 'SELECT'
-> 'anna' | 'anna' | '<table answers.t>' | 'MODIFY'
SELECT * FROM system_auth.role_permissions WHERE role = 'anna'
-> role text | resource text | permissions set<text>
-> 'anna' | 'data/answers/t' | {'MODIFY', 'SELECT'}
REVOKE SELECT, MODIFY ON t FROM anna
REVOKE SELECT ON t FROM anna
SELECT * FROM t
-- as anna
-> UNAUTHORIZED User anna has no SELECT permission on <table answers.t> or any of its parents

// Permissions on the resources above a table, and inherited permissions
GRANT SELECT ON KEYSPACE answers TO readers
GRANT readers TO anna
SELECT * FROM u
-- as anna
-> k int | v int
GRANT MODIFY ON ALL TABLES IN KEYSPACE answers TO anna
INSERT INTO u (k, v) VALUES (1, 1)
-- as anna
GRANT ALTER ON ALL TABLES IN KEYSPACE answers TO anna
ALTER TABLE u ADD w int
-- as anna
ALTER TYPE point ADD y int
-- as anna
ALTER KEYSPACE answers WITH durable_writes = true
-- as anna
-> UNAUTHORIZED User anna has no ALTER permission on <keyspace answers> or any of its parents
GRANT SELECT ON ALL KEYSPACES TO bob
SELECT k FROM u
-- as bob
-> k int
-> 1
SELECT role FROM system_auth.roles WHERE role = 'bob'
-- as bob
-> UNAUTHORIZED User bob has no SELECT permission on <table system_auth.roles> or any of its parents
LIST ALL PERMISSIONS OF anna
-> role text | username text | resource text | permission text
-> 'anna' | 'anna' | '<all tables in answers>' | 'ALTER'
-> 'anna' | 'anna' | '<all tables in answers>' | 'MODIFY'
-> 'readers' | 'readers' | '<keyspace answers>' | 'SELECT'
LIST ALL OF anna NORECURSIVE
-> role text | username text | resource text | permission text
-> 'anna' | 'anna' | '<all tables in answers>' | 'ALTER'
-> 'anna' | 'anna' | '<all tables in answers>' | 'MODIFY'
-> 'readers' | 'readers' | '<keyspace answers>' | 'SELECT'
LIST SELECT ON u OF anna
-> role text | username text | resource text | permission text
-> 'readers' | 'readers' | '<keyspace answers>' | 'SELECT'
LIST SELECT ON u OF anna NORECURSIVE
LIST SELECT ON u
-> role text | username text | resource text | permission text
-> 'admin' | 'admin' | '<keyspace answers>' | 'SELECT'
-> 'admin' | 'admin' | '<table answers.u>' | 'SELECT'
-> 'bob' | 'bob' | '<all keyspaces>' | 'SELECT'
-> 'readers' | 'readers' | '<keyspace answers>' | 'SELECT'
LIST SELECT, MODIFY ON KEYSPACE answers OF anna
-> role text | username text | resource text | permission text
-> 'readers' | 'readers' | '<keyspace answers>' | 'SELECT'
LIST ALL PERMISSIONS OF readers
-- as anna
-> role text | username text | resource text | permission text
-> 'readers' | 'readers' | '<keyspace answers>' | 'SELECT'
REVOKE readers FROM anna
SELECT * FROM u
-- as anna
-> UNAUTHORIZED User anna has no SELECT permission on <table answers.u> or any of its parents
REVOKE ALL ON ALL TABLES IN KEYSPACE answers FROM anna
REVOKE ALL PERMISSIONS ON ALL KEYSPACES FROM bob

// All permissions of each kind of resource
GRANT ALL ON ALL KEYSPACES TO bob
GRANT ALL ON KEYSPACE answers TO bob
GRANT ALL ON ALL TABLES IN KEYSPACE answers TO bob
GRANT ALL ON t TO bob
GRANT ALL ON ALL ROLES TO bob
GRANT ALL ON ROLE anna TO bob
LIST ALL OF bob
-> role text | username text | resource text | permission text
-> 'bob' | 'bob' | '<all keyspaces>' | 'CREATE'
-> 'bob' | 'bob' | '<all keyspaces>' | 'ALTER'
-> 'bob' | 'bob' | '<all keyspaces>' | 'DROP'
-> 'bob' | 'bob' | '<all keyspaces>' | 'SELECT'
-> 'bob' | 'bob' | '<all keyspaces>' | 'MODIFY'
-> 'bob' | 'bob' | '<all keyspaces>' | 'AUTHORIZE'
-> 'bob' | 'bob' | '<all keyspaces>' | 'UNMASK'
-> 'bob' | 'bob' | '<all keyspaces>' | 'SELECT_MASKED'
-> 'bob' | 'bob' | '<keyspace answers>' | 'CREATE'
-> 'bob' | 'bob' | '<keyspace answers>' | 'ALTER'
-> 'bob' | 'bob' | '<keyspace answers>' | 'DROP'
-> 'bob' | 'bob' | '<keyspace answers>' | 'SELECT'
-> 'bob' | 'bob' | '<keyspace answers>' | 'MODIFY'
-> 'bob' | 'bob' | '<keyspace answers>' | 'AUTHORIZE'
-> 'bob' | 'bob' | '<keyspace answers>' | 'UNMASK'
-> 'bob' | 'bob' | '<keyspace answers>' | 'SELECT_MASKED'
-> 'bob' | 'bob' | '<all tables in answers>' | 'CREATE'
-> 'bob' | 'bob' | '<all tables in answers>' | 'ALTER'
-> 'bob' | 'bob' | '<all tables in answers>' | 'DROP'
-> 'bob' | 'bob' | '<all tables in answers>' | 'SELECT'
-> 'bob' | 'bob' | '<all tables in answers>' | 'MODIFY'
-> 'bob' | 'bob' | '<all tables in answers>' | 'AUTHORIZE'
-> 'bob' | 'bob' | '<all tables in answers>' | 'UNMASK'
-> 'bob' | 'bob' | '<all tables in answers>' | 'SELECT_MASKED'
-> 'bob' | 'bob' | '<table answers.t>' | 'ALTER'
-> 'bob' | 'bob' | '<table answers.t>' | 'DROP'
-> 'bob' | 'bob' | '<table answers.t>' | 'SELECT'
-> 'bob' | 'bob' | '<table answers.t>' | 'MODIFY'
-> 'bob' | 'bob' | '<table answers.t>' | 'AUTHORIZE'
-> 'bob' | 'bob' | '<table answers.t>' | 'UNMASK'
-> 'bob' | 'bob' | '<table answers.t>' | 'SELECT_MASKED'
-> 'bob' | 'bob' | '<all roles>' | 'CREATE'
-> 'bob' | 'bob' | '<all roles>' | 'ALTER'
-> 'bob' | 'bob' | '<all roles>' | 'DROP'
-> 'bob' | 'bob' | '<all roles>' | 'AUTHORIZE'
-> 'bob' | 'bob' | '<all roles>' | 'DESCRIBE'
-> 'bob' | 'bob' | '<role anna>' | 'ALTER'
-> 'bob' | 'bob' | '<role anna>' | 'DROP'
-> 'bob' | 'bob' | '<role anna>' | 'AUTHORIZE'
-> 'bob' | 'bob' | '<role anna>' | 'DESCRIBE'
SELECT * FROM system_auth.role_permissions WHERE role = 'bob'
-> role text | resource text | permissions set<text>
-> 'bob' | 'data' | {'ALTER', 'AUTHORIZE', 'CREATE', 'DROP', 'MODIFY', 'SELECT', 'SELECT_MASKED', 'UNMASK'}
-> 'bob' | 'data/answers' | {'ALTER', 'AUTHORIZE', 'CREATE', 'DROP', 'MODIFY', 'SELECT', 'SELECT_MASKED', 'UNMASK'}
-> 'bob' | 'data/answers/*' | {'ALTER', 'AUTHORIZE', 'CREATE', 'DROP', 'MODIFY', 'SELECT', 'SELECT_MASKED', 'UNMASK'}
-> 'bob' | 'data/answers/t' | {'ALTER', 'AUTHORIZE', 'DROP', 'MODIFY', 'SELECT', 'SELECT_MASKED', 'UNMASK'}
-> 'bob' | 'roles' | {'ALTER', 'AUTHORIZE', 'CREATE', 'DESCRIBE', 'DROP'}
-> 'bob' | 'roles/anna' | {'ALTER', 'AUTHORIZE', 'DESCRIBE', 'DROP'}
SELECT * FROM system_auth.resource_role_permissons_index WHERE resource = 'data/answers/*'
-> resource text | role text
-> 'data/answers/*' | 'bob'
DROP ROLE bob
CREATE ROLE bob WITH PASSWORD = 'secret' AND LOGIN = true
LIST ALL OF bob

// Mistakes
GRANT SELECT ON missing TO anna
-> INVALID Resource <table answers.missing> doesn't exist
GRANT SELECT ON KEYSPACE missing TO anna
-> INVALID Resource <keyspace missing> doesn't exist
GRANT SELECT ON ALL TABLES IN KEYSPACE missing TO anna
-> INVALID Resource <all tables in missing> doesn't exist
GRANT ALTER ON ROLE nobody TO anna
-> INVALID Resource <role nobody> doesn't exist
GRANT SELECT ON t TO nobody
-> INVALID Role nobody doesn't exist
GRANT CREATE ON t TO anna
-> SYNTAX_ERROR
GRANT SELECT ON ALL ROLES TO anna
-> SYNTAX_ERROR
GRANT EXECUTE ON KEYSPACE answers TO anna
-> SYNTAX_ERROR
GRANT CREATE, SELECT ON t TO anna
LIST ALL OF anna
-> role text | username text | resource text | permission text
-> 'anna' | 'anna' | '<table answers.t>' | 'SELECT'
REVOKE SELECT ON t FROM anna
LIST ALL OF nobody
-> INVALID <role nobody> doesn't exist
LIST ALL ON missing
-> INVALID <table answers.missing> doesn't exist

// The creator gets all permissions. They end with the table.
GRANT CREATE ON KEYSPACE answers TO anna
CREATE TABLE mine (k int PRIMARY KEY)
-- as anna
CREATE TYPE own (x int)
-- as anna
CREATE TABLE IF NOT EXISTS t (k int PRIMARY KEY)
-- as anna
LIST ALL OF anna
-- as anna
-> role text | username text | resource text | permission text
-> 'anna' | 'anna' | '<keyspace answers>' | 'CREATE'
-> 'anna' | 'anna' | '<table answers.mine>' | 'ALTER'
-> 'anna' | 'anna' | '<table answers.mine>' | 'DROP'
-> 'anna' | 'anna' | '<table answers.mine>' | 'SELECT'
-> 'anna' | 'anna' | '<table answers.mine>' | 'MODIFY'
-> 'anna' | 'anna' | '<table answers.mine>' | 'AUTHORIZE'
-> 'anna' | 'anna' | '<table answers.mine>' | 'UNMASK'
-> 'anna' | 'anna' | '<table answers.mine>' | 'SELECT_MASKED'
GRANT SELECT ON mine TO bob
-- as anna
SELECT * FROM mine
-- as bob
-> k int
GRANT SELECT ON mine TO readers
-- as bob
-> UNAUTHORIZED User bob has no AUTHORIZE permission on <table answers.mine> or any of its parents
DROP TABLE mine
-- as anna
CREATE TABLE mine (k int PRIMARY KEY)
SELECT * FROM mine
-- as anna
-> UNAUTHORIZED User anna has no SELECT permission on <table answers.mine> or any of its parents
SELECT * FROM mine
-- as bob
-> UNAUTHORIZED User bob has no SELECT permission on <table answers.mine> or any of its parents

// A role can grant only the permissions that it has.
GRANT AUTHORIZE ON t TO bob
GRANT SELECT ON t TO bob
-- as bob
-> UNAUTHORIZED User bob has no SELECT permission on <table answers.t> or any of its parents
GRANT SELECT ON t TO bob
GRANT SELECT ON t TO anna
-- as bob
REVOKE SELECT ON t FROM anna
-- as bob
GRANT SELECT, MODIFY ON t TO anna
-- as bob
-> UNAUTHORIZED User bob has no MODIFY permission on <table answers.t> or any of its parents

// System tables
GRANT SELECT ON system_auth.roles TO bob
SELECT role FROM system_auth.roles WHERE role = 'bob'
-- as bob
-> role text
-> 'bob'
SELECT role FROM system_auth.role_members
-- as bob
-> UNAUTHORIZED User bob has no SELECT permission on <table system_auth.role_members> or any of its parents
