// INSERT IF NOT EXISTS: a refused one shows the whole row.
CREATE TABLE users (name text PRIMARY KEY, email text, age int)
INSERT INTO users (name, email) VALUES ('anna', 'a@x') IF NOT EXISTS
-> [applied] boolean
-> true
INSERT INTO users (name, email) VALUES ('anna', 'b@x') IF NOT EXISTS
-> [applied] boolean | name text | age int | email text
-> false | 'anna' | null | 'a@x'
INSERT INTO users (name) VALUES ('anna') IF NOT EXISTS
-> [applied] boolean | name text | age int | email text
-> false | 'anna' | null | 'a@x'
INSERT INTO users (name) VALUES ('ben') IF NOT EXISTS
-> [applied] boolean
-> true
INSERT INTO users (name) VALUES ('ben') IF NOT EXISTS
-> [applied] boolean | name text | age int | email text
-> false | 'ben' | null | null
SELECT * FROM users
-> name text | age int | email text
-> 'anna' | null | 'a@x'
-> 'ben' | null | null
INSERT INTO users (name, email) VALUES (?, ?) IF NOT EXISTS
-- with 'anna', 'c@x'
-> [applied] boolean | name text | age int | email text
-> false | 'anna' | null | 'a@x'
INSERT INTO users (name, email) VALUES (?, ?) IF NOT EXISTS
-- with 'carl', 'c@x'
-> [applied] boolean
-> true
INSERT INTO users (name, email) VALUES (?, ?) IF NOT EXISTS
-- with null, 'c@x'
-> INVALID Invalid null value in condition for column name
INSERT INTO users (name, email) VALUES ('dora', null) IF NOT EXISTS
-> [applied] boolean
-> true
INSERT INTO users (name, email, age) VALUES ('dora', 'd@x', 7) IF NOT EXISTS
-> [applied] boolean | name text | age int | email text
-> false | 'dora' | null | null
// Rows that were only updated, and rows that are gone.
UPDATE users SET age = 30 WHERE name = 'emil'
INSERT INTO users (name, email) VALUES ('emil', 'e@x') IF NOT EXISTS
-> [applied] boolean | name text | age int | email text
-> false | 'emil' | 30 | null
UPDATE users SET age = null WHERE name = 'emil'
INSERT INTO users (name, email) VALUES ('emil', 'e@x') IF NOT EXISTS
-> [applied] boolean
-> true
DELETE FROM users WHERE name = 'emil'
INSERT INTO users (name, email) VALUES ('emil', 'f@x') IF NOT EXISTS
-> [applied] boolean
-> true
DELETE email FROM users WHERE name = 'emil'
INSERT INTO users (name, email) VALUES ('emil', 'g@x') IF NOT EXISTS
-> [applied] boolean | name text | age int | email text
-> false | 'emil' | null | null
SELECT * FROM users WHERE name = 'emil'
-> name text | age int | email text
-> 'emil' | null | null
// UPDATE and DELETE IF EXISTS
UPDATE users SET age = 31 WHERE name = 'anna' IF EXISTS
-> [applied] boolean
-> true
UPDATE users SET age = 31 WHERE name = 'zoe' IF EXISTS
-> [applied] boolean
-> false
SELECT * FROM users WHERE name = 'zoe'
-> name text | age int | email text
UPDATE users SET age = null, email = null WHERE name = 'anna' IF EXISTS
-> [applied] boolean
-> true
UPDATE users SET age = 32 WHERE name = 'anna' IF EXISTS
-> [applied] boolean
-> true
UPDATE users SET age = 1 WHERE name = 'fred'
UPDATE users SET age = null WHERE name = 'fred' IF EXISTS
-> [applied] boolean
-> true
UPDATE users SET age = 2 WHERE name = 'fred' IF EXISTS
-> [applied] boolean
-> false
DELETE FROM users WHERE name = 'zoe' IF EXISTS
-> [applied] boolean
-> false
DELETE FROM users WHERE name = 'anna' IF EXISTS
-> [applied] boolean
-> true
DELETE FROM users WHERE name = 'anna' IF EXISTS
-> [applied] boolean
-> false
DELETE age FROM users WHERE name = 'carl' IF EXISTS
-> [applied] boolean
-> true
DELETE age FROM users WHERE name = 'zoe' IF EXISTS
-> [applied] boolean
-> false
SELECT * FROM users
-> name text | age int | email text
-> 'emil' | null | null
-> 'dora' | null | null
-> 'ben' | null | null
-> 'carl' | null | 'c@x'
// Operators
CREATE TABLE t (k int PRIMARY KEY, a int, b int, txt text, d double)
INSERT INTO t (k, a, txt, d) VALUES (1, 5, 'm', 1.5)
UPDATE t SET b = 1 WHERE k = 1 IF a = 5
-> [applied] boolean
-> true
UPDATE t SET b = 1 WHERE k = 1 IF a = 6
-> [applied] boolean | a int
-> false | 5
UPDATE t SET b = 1 WHERE k = 1 IF a != 5
-> [applied] boolean | a int
-> false | 5
UPDATE t SET b = 1 WHERE k = 1 IF a != 6
-> [applied] boolean
-> true
UPDATE t SET b = 1 WHERE k = 1 IF a < 5
-> [applied] boolean | a int
-> false | 5
UPDATE t SET b = 1 WHERE k = 1 IF a <= 5
-> [applied] boolean
-> true
UPDATE t SET b = 1 WHERE k = 1 IF a > 5
-> [applied] boolean | a int
-> false | 5
UPDATE t SET b = 1 WHERE k = 1 IF a >= 5
-> [applied] boolean
-> true
UPDATE t SET b = 1 WHERE k = 1 IF a > 4 AND a < 6
-> [applied] boolean
-> true
UPDATE t SET b = 1 WHERE k = 1 IF a > 4 AND a < 5
-> [applied] boolean | a int
-> false | 5
UPDATE t SET b = 1 WHERE k = 1 IF a = 5 AND a = 5
-> [applied] boolean
-> true
UPDATE t SET b = 1 WHERE k = 1 IF txt > 'a' AND txt < 'n'
-> [applied] boolean
-> true
UPDATE t SET b = 1 WHERE k = 1 IF txt > 'n'
-> [applied] boolean | txt text
-> false | 'm'
UPDATE t SET b = 1 WHERE k = 1 IF d = 1.5
-> [applied] boolean
-> true
UPDATE t SET b = 1 WHERE k = 1 IF d < 1
-> [applied] boolean | d double
-> false | 1.5
UPDATE t SET b = 1 WHERE k = 1 IF b = 1 AND txt = 'x' AND a = 5
-> [applied] boolean | b int | txt text | a int
-> false | 1 | 'm' | 5
UPDATE t SET b = 1 WHERE k = 1 IF txt = 'x' AND b = 1 AND a = 5 AND b > 0
-> [applied] boolean | txt text | b int | a int
-> false | 'm' | 1 | 5
UPDATE t SET b = 1 WHERE k = 1 IF a IN (1, 5)
-> [applied] boolean
-> true
UPDATE t SET b = 1 WHERE k = 1 IF a IN (1, 2)
-> [applied] boolean | a int
-> false | 5
UPDATE t SET b = 1 WHERE k = 1 IF a IN ()
-> [applied] boolean | a int
-> false | 5
UPDATE t SET b = 1 WHERE k = 1 IF a IN (null)
-> [applied] boolean | a int
-> false | 5
UPDATE t SET b = 1 WHERE k = 1 IF a IN (null, 5)
-> [applied] boolean
-> true
UPDATE t SET b = 1 WHERE k = 9 IF a IN (null)
-> [applied] boolean
-> true
UPDATE t SET b = 1 WHERE k = 1 IF a IN ?
-- with [4, 5]
-> [applied] boolean
-> true
UPDATE t SET b = 1 WHERE k = 1 IF a IN ?
-- with [4, 6]
-> [applied] boolean | a int
-> false | 5
UPDATE t SET b = 1 WHERE k = 1 IF a IN ?
-- with null
-> INVALID Invalid null list in IN condition
UPDATE t SET b = 1 WHERE k = 1 IF a IN (?, ?)
-- with 4, 5
-> [applied] boolean
-> true
UPDATE t SET b = 1 WHERE k = 1 IF a IN (?, ?)
-- with null, 6
-> [applied] boolean | a int
-> false | 5
UPDATE t SET b = ? WHERE k = ? IF a = ? AND txt != ?
-- with 7, 1, 5, 'x'
-> [applied] boolean
-> true
UPDATE t SET b = ? WHERE k = ? IF a = ? AND txt != ?
-- with 7, 1, 5, 'm'
-> [applied] boolean | a int | txt text
-> false | 5 | 'm'
UPDATE t SET b = ? WHERE k = ? IF a = ?
-- with 7, null, 5
-> INVALID Invalid null value in condition for column k
UPDATE t SET b = ? WHERE k = ? IF a > ?
-- with 7, 1, null
-> INVALID Invalid comparison with null for operator ">"
// Null
UPDATE t SET a = 9 WHERE k = 2 IF a = null
-> [applied] boolean
-> true
SELECT * FROM t
-> k int | a int | b int | d double | txt text
-> 1 | 5 | 7 | 1.5 | 'm'
-> 2 | 9 | null | null | null
-> 9 | null | 1 | null | null
UPDATE t SET a = 9 WHERE k = 2 IF a = null
-> [applied] boolean | a int
-> false | 9
UPDATE t SET a = 9 WHERE k = 2 IF a != null
-> [applied] boolean
-> true
UPDATE t SET a = 9 WHERE k = 2 IF b = null
-> [applied] boolean
-> true
UPDATE t SET a = 9 WHERE k = 2 IF b != null
-> [applied] boolean | b int
-> false | null
UPDATE t SET a = 9 WHERE k = 2 IF b = 1
-> [applied] boolean | b int
-> false | null
UPDATE t SET a = 9 WHERE k = 2 IF b != 1
-> [applied] boolean
-> true
UPDATE t SET a = 9 WHERE k = 2 IF b < 1
-> [applied] boolean | b int
-> false | null
UPDATE t SET a = 9 WHERE k = 2 IF b > 1
-> [applied] boolean | b int
-> false | null
UPDATE t SET a = 9 WHERE k = 2 IF b < null
-> INVALID Invalid comparison with null for operator "<"
UPDATE t SET a = 9 WHERE k = 2 IF b >= null
-> INVALID Invalid comparison with null for operator ">="
UPDATE t SET a = 9 WHERE k = 3 IF a = 1
-> [applied] boolean
-> false
UPDATE t SET a = 9 WHERE k = 3 IF a != 1
-> [applied] boolean
-> true
SELECT * FROM t WHERE k = 3
-> k int | a int | b int | d double | txt text
-> 3 | 9 | null | null | null
UPDATE t SET a = 9 WHERE k = 4 IF a = ?
-- with null
-> [applied] boolean
-> true
UPDATE t SET a = 9 WHERE k = 4 IF a = ?
-- with null
-> [applied] boolean | a int
-> false | 9
// DELETE with conditions
DELETE FROM t WHERE k = 1 IF a = 4
-> [applied] boolean | a int
-> false | 5
DELETE b FROM t WHERE k = 1 IF a = 5
-> [applied] boolean
-> true
DELETE FROM t WHERE k = 1 IF a = 5 AND b = null
-> [applied] boolean
-> true
DELETE FROM t WHERE k = 1 IF a = 5
-> [applied] boolean
-> false
DELETE FROM t WHERE k = 1 IF a = null
-> [applied] boolean
-> true
SELECT * FROM t
-> k int | a int | b int | d double | txt text
-> 2 | 9 | null | null | null
-> 4 | 9 | null | null | null
-> 9 | null | 1 | null | null
-> 3 | 9 | null | null | null
// Statements that are refused
INSERT INTO t (k, a) VALUES (1, 1) IF EXISTS
-> SYNTAX_ERROR
UPDATE t SET a = 1 WHERE k = 1 IF NOT EXISTS
-> SYNTAX_ERROR
DELETE FROM t WHERE k = 1 IF NOT EXISTS
-> SYNTAX_ERROR
UPDATE t SET a = 1 WHERE k = 1 IF
-> SYNTAX_ERROR
UPDATE t SET a = 1 WHERE k = 1 IF k = 1
-> INVALID PRIMARY KEY column 'k' cannot have IF conditions
UPDATE t SET a = 1 WHERE k = 1 IF nope = 1
-> INVALID Undefined column name nope in table answers.t
UPDATE t SET a = 1 WHERE k = 1 IF a = 'x'
-> INVALID Invalid STRING constant (x) for "a" of type int
UPDATE t SET a = 1 WHERE k = 1 IF a IN ('x')
-> INVALID Invalid STRING constant (x) for "a" of type int
UPDATE t SET a = 1 WHERE k = 1 IF a CONTAINS 1
-> INVALID Cannot use CONTAINS on non-collection column a
UPDATE t SET a = 1 WHERE k = 1 IF a CONTAINS KEY 1
-> INVALID Cannot use CONTAINS KEY on non-map column a
UPDATE t SET a = 1 WHERE k = 1 IF a[1] = 1
-> INVALID Invalid element access syntax for non-collection column a
// The statement is invalid. Cassandra reports an error of the server.
UPDATE t SET a = 1 WHERE k = 1 IF a.b = 1
-> SERVER_ERROR java.lang.ClassCastException: class org.apache.cassandra.db.marshal.Int32Type cannot be cast to class org.apache.cassandra.db.marshal.UserType (org.apache.cassandra.db.marshal.Int32Type and org.apache.cassandra.db.marshal.UserType are in unnamed module of loader 'app')
=> INVALID Invalid field access syntax for non-UDT column a
UPDATE t SET a = 1 WHERE k = 1 IF a LIKE 'x'
-> SYNTAX_ERROR
UPDATE t SET a = 1 WHERE k = 1 IF EXISTS AND a = 1
-> SYNTAX_ERROR
UPDATE t SET a = 1 WHERE k IN (1, 2) IF a = 1
-> INVALID IN on the partition key is not supported with conditional updates
UPDATE t SET a = 1 WHERE k IN (1) IF a = 1
-> [applied] boolean
-> false
UPDATE t SET a = 1 WHERE k IN (1, 2) IF EXISTS
-> INVALID IN on the partition key is not supported with conditional updates
DELETE FROM t WHERE k IN (1, 2) IF EXISTS
-> INVALID IN on the partition key is not supported with conditional deletions
DELETE FROM t WHERE k IN (1, 2) IF a = 1
-> INVALID IN on the partition key is not supported with conditional deletions
INSERT INTO t (k, a) VALUES (1, 1) IF NOT EXISTS USING TIMESTAMP 5
-> INVALID Cannot provide custom timestamp for conditional updates
UPDATE t USING TIMESTAMP 5 SET a = 1 WHERE k = 1 IF a = 1
-> INVALID Cannot provide custom timestamp for conditional updates
UPDATE t USING TIMESTAMP 5 SET a = 1 WHERE k = 1 IF EXISTS
-> INVALID Cannot provide custom timestamp for conditional updates
DELETE FROM t USING TIMESTAMP 5 WHERE k = 1 IF EXISTS
-> INVALID Cannot provide custom timestamp for conditional updates
UPDATE t SET a = 1 WHERE k = 1 IF a = 1
-- at SERIAL
-> INVALID SERIAL is not supported as conditional update commit consistency. Use ANY if you mean "make sure it is accepted but I don't care how many replicas commit it for non-SERIAL reads"
UPDATE t SET a = 1 WHERE k = 1 IF a = 1
-- at ANY
-> [applied] boolean
-> false
UPDATE t SET a = 1 WHERE k = 1
-- at SERIAL
-> INVALID You must use conditional updates for serializable writes
INSERT INTO t (k, a) VALUES (1, 1)
-- at LOCAL_SERIAL
-> INVALID You must use conditional updates for serializable writes
SELECT * FROM t WHERE k = 1
-- at SERIAL
-> k int | a int | b int | d double | txt text
SELECT * FROM t WHERE k = 2
-- at LOCAL_SERIAL
-> k int | a int | b int | d double | txt text
-> 2 | 9 | null | null | null
SELECT * FROM t WHERE k IN (1, 2)
-- at SERIAL
-> INVALID SERIAL/LOCAL_SERIAL consistency may only be requested for one partition at a time
// A scan is not linearizable, so Quorate refuses it at SERIAL.
SELECT * FROM t
-- at SERIAL
-> k int | a int | b int | d double | txt text
-> 2 | 9 | null | null | null
-> 4 | 9 | null | null | null
-> 9 | null | 1 | null | null
-> 3 | 9 | null | null | null
=> INVALID SERIAL/LOCAL_SERIAL consistency may only be requested for one partition at a time
// TTL
INSERT INTO t (k, a) VALUES (10, 1) IF NOT EXISTS USING TTL 3600
-> [applied] boolean
-> true
INSERT INTO t (k, a) VALUES (10, 1) IF NOT EXISTS USING TTL 3600
-> [applied] boolean | k int | a int | b int | d double | txt text
-> false | 10 | 1 | null | null | null
UPDATE t USING TTL 3600 SET b = 1 WHERE k = 10 IF a = 1
-> [applied] boolean
-> true
UPDATE t USING TTL 0 SET b = 1 WHERE k = 10 IF a = 1
-> [applied] boolean
-> true
UPDATE t USING TTL -1 SET b = 1 WHERE k = 10 IF a = 1
-> INVALID A TTL must be greater or equal to 0, but was -1
SELECT k, a, b FROM t WHERE k = 10
-> k int | a int | b int
-> 10 | 1 | 1
// The columns of prepared statements
INSERT INTO t (k, a) VALUES (?, ?) IF NOT EXISTS
-- prepare
-> markers k int | a int; key 0
-> result none
UPDATE t SET a = ? WHERE k = ? IF a = ? AND b IN ? AND txt IN (?, ?)
-- prepare
-> markers a int | k int | a int | in(b) list<int> | txt text | txt text; key 1
-> result none
UPDATE t USING TTL ? SET a = ? WHERE k = ? IF EXISTS
-- prepare
-> markers [ttl] int | a int | k int; key 2
-> result none
DELETE a FROM t WHERE k = ? IF a > :low AND a < :high
-- prepare
-> markers k int | low int | high int; key 0
-> result none
UPDATE t USING TIMESTAMP ? SET a = 1 WHERE k = 1 IF EXISTS
-- prepare
-> INVALID Cannot provide custom timestamp for conditional updates
SELECT a, k FROM t WHERE k = ?
-- prepare
-> markers k int; key 0
-> result a int | k int
SELECT * FROM t WHERE k = ?
-- with 1
-> k int | a int | b int | d double | txt text
