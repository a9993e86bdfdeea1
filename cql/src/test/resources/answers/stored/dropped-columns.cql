// A column that was dropped and is added again shows what was written after the drop.
CREATE TABLE t (id int PRIMARY KEY, a int, b int, s set<int>, m map<int, int>)
INSERT INTO t (id, a, b, s, m) VALUES (1, 1, 1, {1}, {1: 1}) USING TIMESTAMP 1000
INSERT INTO t (id, a, b, s) VALUES (2, 2, 2, {2}) USING TIMESTAMP 2000
INSERT INTO t (id, a, b, s) VALUES (3, 3, 3, {3}) USING TIMESTAMP 3000
UPDATE t USING TIMESTAMP 3000 SET m[2] = 2 WHERE id = 1
ALTER TABLE t DROP a USING TIMESTAMP 2000
SELECT * FROM t
-> id int | b int | m map<int, int> | s set<int>
-> 1 | 1 | {1: 1, 2: 2} | {1}
-> 2 | 2 | null | {2}
-> 3 | 3 | null | {3}
ALTER TABLE t DROP (s, m) USING TIMESTAMP 2000
ALTER TABLE t ADD a int
ALTER TABLE t ADD (s set<int>, m map<int, int>)
SELECT * FROM t
-> id int | a int | b int | m map<int, int> | s set<int>
-> 1 | null | 1 | {2: 2} | null
-> 2 | null | 2 | null | null
-> 3 | 3 | 3 | null | {3}
INSERT INTO t (id, a) VALUES (4, 4) USING TIMESTAMP 1500
INSERT INTO t (id, a) VALUES (5, 5) USING TIMESTAMP 2001
SELECT id, a, writetime(a) FROM t
-> id int | a int | writetime(a) bigint
-> 5 | 5 | 2001
-> 1 | null | null
-> 2 | null | null
-> 4 | null | null
-> 3 | 3 | 3000
// What is gone stays gone, also when an earlier time is given.
ALTER TABLE t DROP a USING TIMESTAMP 1000
ALTER TABLE t ADD a int
SELECT id, a FROM t WHERE id IN (2, 3)
-> id int | a int
-> 2 | null
-> 3 | 3
ALTER TABLE t DROP a
ALTER TABLE t ADD a int
SELECT id, a FROM t
-> id int | a int
-> 5 | null
-> 1 | null
-> 2 | null
-> 4 | null
-> 3 | null
INSERT INTO t (id, a) VALUES (3, 33)
SELECT id, a FROM t
-> id int | a int
-> 5 | null
-> 1 | null
-> 2 | null
-> 4 | null
-> 3 | 33
// A row that has nothing but values of dropped columns is no row.
CREATE TABLE v (id int, c int, a int, b int, s int static, PRIMARY KEY (id, c))
UPDATE v USING TIMESTAMP 1000 SET a = 1 WHERE id = 1 AND c = 1
UPDATE v USING TIMESTAMP 1000 SET a = 1 WHERE id = 1 AND c = 2
UPDATE v USING TIMESTAMP 1000 SET a = 1 WHERE id = 1 AND c = 3
UPDATE v USING TIMESTAMP 1000 SET a = 1, b = 4 WHERE id = 1 AND c = 4
INSERT INTO v (id, c, a) VALUES (1, 5, 5) USING TIMESTAMP 1000
UPDATE v USING TIMESTAMP 1000 SET a = 1 WHERE id = 2 AND c = 1
UPDATE v USING TIMESTAMP 1000 SET s = 1 WHERE id = 3
UPDATE v USING TIMESTAMP 1000 SET a = 1 WHERE id = 4 AND c = 1
UPDATE v USING TIMESTAMP 1000 SET b = 2 WHERE id = 4 AND c = 2
ALTER TABLE v DROP a USING TIMESTAMP 2000
ALTER TABLE v DROP s USING TIMESTAMP 2000
SELECT * FROM v
-> id int | c int | b int
-> 1 | 4 | 4
-> 1 | 5 | null
-> 4 | 2 | 2
SELECT * FROM v LIMIT 1
-> id int | c int | b int
-> 1 | 4 | 4
SELECT * FROM v PER PARTITION LIMIT 1
-> id int | c int | b int
-> 1 | 4 | 4
-> 4 | 2 | 2
SELECT DISTINCT id FROM v
-> id int
-> 1
-> 4
SELECT DISTINCT id FROM v WHERE id IN (1, 2, 4)
-> id int
-> 1
-> 4
SELECT count(*) FROM v
-> count bigint
-> 3
-> WARNING Aggregation query used without partition key
SELECT c FROM v WHERE id = 1 LIMIT 1
-> c int
-> 4
SELECT c FROM v WHERE id = 1 ORDER BY c DESC
-> c int
-> 5
-> 4
SELECT * FROM v WHERE id = 1 AND c = 1
-> id int | c int | b int
ALTER TABLE v ADD a int
SELECT * FROM v
-> id int | c int | a int | b int
-> 1 | 4 | null | 4
-> 1 | 5 | null | null
-> 4 | 2 | null | 2
SELECT c FROM v WHERE id = 1 LIMIT 1
-> c int
-> 4
SELECT DISTINCT id FROM v
-> id int
-> 1
-> 4
// A newer value makes it a row again, once its column is back.
CREATE TABLE w (id int, c int, a int, b int, PRIMARY KEY (id, c))
UPDATE w USING TIMESTAMP 3000 SET a = 1 WHERE id = 1 AND c = 1
UPDATE w USING TIMESTAMP 1000 SET a = 1 WHERE id = 1 AND c = 2
ALTER TABLE w DROP a USING TIMESTAMP 2000
SELECT * FROM w
-> id int | c int | b int
SELECT count(*) FROM w
-> count bigint
-> 0
-> WARNING Aggregation query used without partition key
ALTER TABLE w ADD a int
SELECT * FROM w
-> id int | c int | a int | b int
-> 1 | 1 | 1 | null
// Another kind of column, or values that could not be read.
CREATE TABLE d (id int, c int, n int, t text, a ascii, b blob, big bigint, s set<int>, fs frozen<set<int>>, st set<text>, l list<text>, m map<int, int>, u timeuuid, p tuple<int, int>, x int static, PRIMARY KEY (id, c))
ALTER TABLE d DROP (n, t, a, b, big, s, fs, st, l, m, u, p, x)
ALTER TABLE d ADD n text
-> INVALID Cannot add a column 'n' of type text, incompatible with previously dropped column 'n' of type int
ALTER TABLE d ADD n bigint
-> INVALID Cannot add a column 'n' of type bigint, incompatible with previously dropped column 'n' of type int
ALTER TABLE d ADD n blob
-> INVALID Cannot add a column 'n' of type blob, incompatible with previously dropped column 'n' of type int
ALTER TABLE d ADD n int static
-> INVALID Cannot re-add previously dropped column 'n' of kind STATIC, incompatible with previous kind REGULAR
ALTER TABLE d ADD x int
-> INVALID Cannot re-add previously dropped column 'x' of kind REGULAR, incompatible with previous kind STATIC
ALTER TABLE d ADD t int
-> INVALID Cannot add a column 't' of type int, incompatible with previously dropped column 't' of type text
ALTER TABLE d ADD t ascii
-> INVALID Cannot add a column 't' of type ascii, incompatible with previously dropped column 't' of type text
ALTER TABLE d ADD b text
-> INVALID Cannot add a column 'b' of type text, incompatible with previously dropped column 'b' of type blob
ALTER TABLE d ADD big int
-> INVALID Cannot add a column 'big' of type int, incompatible with previously dropped column 'big' of type bigint
ALTER TABLE d ADD s frozen<set<int>>
-> INVALID Cannot add a column 's' of type frozen<set<int>>, incompatible with previously dropped column 's' of type set<int>
ALTER TABLE d ADD s set<text>
-> INVALID Cannot add a column 's' of type set<text>, incompatible with previously dropped column 's' of type set<int>
ALTER TABLE d ADD s list<int>
-> INVALID Cannot add a column 's' of type list<int>, incompatible with previously dropped column 's' of type set<int>
ALTER TABLE d ADD fs set<int>
-> INVALID Cannot add a column 'fs' of type set<int>, incompatible with previously dropped column 'fs' of type frozen<set<int>>
ALTER TABLE d ADD fs blob
-> INVALID Cannot add a column 'fs' of type blob, incompatible with previously dropped column 'fs' of type frozen<set<int>>
ALTER TABLE d ADD st set<ascii>
-> INVALID Cannot add a column 'st' of type set<ascii>, incompatible with previously dropped column 'st' of type set<text>
ALTER TABLE d ADD m map<int, text>
-> INVALID Cannot add a column 'm' of type map<int, text>, incompatible with previously dropped column 'm' of type map<int, int>
ALTER TABLE d ADD p tuple<int>
-> INVALID Cannot add a column 'p' of type frozen<tuple<int>>, incompatible with previously dropped column 'p' of type frozen<tuple<int, int>>
ALTER TABLE d ADD n int
ALTER TABLE d ADD x int static
ALTER TABLE d ADD t blob
ALTER TABLE d ADD a text
ALTER TABLE d ADD big timestamp
ALTER TABLE d ADD st set<blob>
ALTER TABLE d ADD l list<blob>
ALTER TABLE d ADD u uuid
ALTER TABLE d ADD p tuple<int, int, int>
ALTER TABLE d DROP c
-> INVALID Cannot drop PRIMARY KEY column c
ALTER TABLE d DROP nope
-> INVALID Column nope was not found in table 'answers.d'
ALTER TABLE d DROP IF EXISTS nope
