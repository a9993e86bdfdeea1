// Names: case, quotes and keywords.
CREATE TABLE "Mixed" ("K" int PRIMARY KEY, k int, "a b" int, "a""b" int, "zé" int, "1" int)
INSERT INTO "Mixed" ("K", K, "a b", "a""b", "zé", "1") VALUES (1, 2, 3, 4, 5, 6)
SELECT * FROM "Mixed"
-> K int | 1 int | a b int | a"b int | k int | zé int
-> 1 | 6 | 3 | 4 | 2 | 5
SELECT * FROM Mixed
-> INVALID table mixed does not exist
SELECT JSON * FROM answers."Mixed"
-> [json] text
-> '{"\"K\"": 1, "1": 6, "a b": 3, "a\"b": 4, "k": 2, "zé": 5}'
SELECT "A B" FROM "Mixed"
-> INVALID Undefined column name "A B" in table answers."Mixed"
SELECT "" FROM "Mixed"
-> SYNTAX_ERROR
SELECT k AS "X y" FROM "answers"."Mixed"
-> X y int
-> 2
UPDATE "Mixed" SET "K" = 1 WHERE "K" = 1
-> INVALID PRIMARY KEY part K found in SET part
INSERT INTO "Mixed" (k) VALUES (1)
-> INVALID Some partition key parts are missing: K
SELECT * FROM "Mixed" WHERE "a b" = 1 AND "a b" = 2 ALLOW FILTERING
-> INVALID a b cannot be restricted by more than one relation if it includes an Equal
SELECT * FROM "Mixed" WHERE "a b" IS NOT NULL
-> INVALID Unsupported restriction: "a b" IS NOT NULL
ALTER TABLE "Mixed" ADD "a b" int
-> INVALID Column with name 'a b' already exists
ALTER TABLE "Mixed" DROP "K"
-> INVALID Cannot drop PRIMARY KEY column K
SELECT * FROM "Mixed" WHERE token("K") > 0 AND token("K") > 1
-> INVALID More than one restriction was found for the start bound on K
CREATE TABLE "a-b" (k int PRIMARY KEY)
-> CONFIG_ERROR answers.a-b: Table name must not be empty or not contain non-alphanumeric-underscore characters (got "a-b")
CREATE TABLE _a (k int PRIMARY KEY)
-> SYNTAX_ERROR
CREATE TABLE "_a" (k int PRIMARY KEY)
CREATE TABLE 1a (k int PRIMARY KEY)
-> SYNTAX_ERROR
CREATE TABLE e ("" int PRIMARY KEY)
-> SYNTAX_ERROR
CREATE TABLE ? (k int PRIMARY KEY)
-> SYNTAX_ERROR
CREATE TABLE words (key int, type int, ttl int, writetime int, count int, json int, distinct int, cast int, keys int, values int, contains int, static int, frozen int, tuple int, list int, map int, counter int, text int, date int, time int, timestamp int, uuid int, user int, users int, role int, function int, input int, language int, returns int, called int, sfunc int, stype int, finalfunc int, initcond int, like int, per int, partition int, group int, filtering int, exists int, trigger int, custom int, storage int, compact int, clustering int, as int, all int, permission int, login int, options int, password int, cluster int, types int, tables int, keyspaces int, only int, internals int, mbean int, mbeans int, default int, unset int, replace int, masked int, unmask int, vector int, ann int, maxwritetime int, between int, indexes int, identity int, PRIMARY KEY (key))
INSERT INTO words (key, json, distinct, count, like, per, contains) VALUES (1, 2, 3, 4, 5, 6, 7)
SELECT json FROM words
-> json int
-> 2
SELECT json json FROM words
-> [json] text
-> '{"json": 2}'
SELECT distinct FROM words
-> distinct int
-> 3
SELECT json, distinct FROM words
-> json int | distinct int
-> 2 | 3
SELECT json distinct FROM words
-> [json] text
-> '{"distinct": 3}'
SELECT json distinct key FROM words
-> [json] text
-> '{"key": 1}'
SELECT json AS x FROM words
-> x int
-> 2
SELECT distinct AS x FROM words
-> x int
-> 3
SELECT count, count(count), ttl, ttl(ttl), cast, writetime FROM words WHERE key = 1
-> count int | system.count(count) bigint | ttl int | ttl(ttl) int | cast int | writetime int
-> 4 | 1 | null | null | null | null
SELECT like FROM words WHERE like = 5 AND per = 6 AND contains = 7 ALLOW FILTERING
-> like int
-> 5
ALTER TABLE words ADD add int
-> SYNTAX_ERROR
ALTER TABLE words ADD allow int
-> SYNTAX_ERROR
ALTER TABLE words ADD and int
-> SYNTAX_ERROR
ALTER TABLE words ADD apply int
-> SYNTAX_ERROR
ALTER TABLE words ADD asc int
-> SYNTAX_ERROR
ALTER TABLE words ADD authorize int
-> SYNTAX_ERROR
ALTER TABLE words ADD batch int
-> SYNTAX_ERROR
ALTER TABLE words ADD begin int
-> SYNTAX_ERROR
ALTER TABLE words ADD by int
-> SYNTAX_ERROR
ALTER TABLE words ADD columnfamily int
-> SYNTAX_ERROR
ALTER TABLE words ADD create int
-> SYNTAX_ERROR
ALTER TABLE words ADD delete int
-> SYNTAX_ERROR
ALTER TABLE words ADD desc int
-> SYNTAX_ERROR
ALTER TABLE words ADD describe int
-> SYNTAX_ERROR
ALTER TABLE words ADD drop int
-> SYNTAX_ERROR
ALTER TABLE words ADD entries int
-> SYNTAX_ERROR
ALTER TABLE words ADD execute int
-> SYNTAX_ERROR
ALTER TABLE words ADD from int
-> SYNTAX_ERROR
ALTER TABLE words ADD full int
-> SYNTAX_ERROR
ALTER TABLE words ADD grant int
-> SYNTAX_ERROR
ALTER TABLE words ADD if int
-> SYNTAX_ERROR
ALTER TABLE words ADD in int
-> SYNTAX_ERROR
ALTER TABLE words ADD index int
-> SYNTAX_ERROR
ALTER TABLE words ADD infinity int
-> SYNTAX_ERROR
ALTER TABLE words ADD insert int
-> SYNTAX_ERROR
ALTER TABLE words ADD into int
-> SYNTAX_ERROR
ALTER TABLE words ADD is int
-> SYNTAX_ERROR
ALTER TABLE words ADD keyspace int
-> SYNTAX_ERROR
ALTER TABLE words ADD limit int
-> SYNTAX_ERROR
ALTER TABLE words ADD materialized int
-> SYNTAX_ERROR
ALTER TABLE words ADD modify int
-> SYNTAX_ERROR
ALTER TABLE words ADD nan int
-> SYNTAX_ERROR
ALTER TABLE words ADD norecursive int
-> SYNTAX_ERROR
ALTER TABLE words ADD not int
-> SYNTAX_ERROR
ALTER TABLE words ADD null int
-> SYNTAX_ERROR
ALTER TABLE words ADD of int
-> SYNTAX_ERROR
ALTER TABLE words ADD on int
-> SYNTAX_ERROR
ALTER TABLE words ADD or int
-> SYNTAX_ERROR
ALTER TABLE words ADD order int
-> SYNTAX_ERROR
ALTER TABLE words ADD primary int
-> SYNTAX_ERROR
ALTER TABLE words ADD rename int
-> SYNTAX_ERROR
ALTER TABLE words ADD revoke int
-> SYNTAX_ERROR
ALTER TABLE words ADD schema int
-> SYNTAX_ERROR
ALTER TABLE words ADD select int
-> SYNTAX_ERROR
ALTER TABLE words ADD set int
-> SYNTAX_ERROR
ALTER TABLE words ADD table int
-> SYNTAX_ERROR
ALTER TABLE words ADD to int
-> SYNTAX_ERROR
ALTER TABLE words ADD token int
-> SYNTAX_ERROR
ALTER TABLE words ADD truncate int
-> SYNTAX_ERROR
ALTER TABLE words ADD unlogged int
-> SYNTAX_ERROR
ALTER TABLE words ADD update int
-> SYNTAX_ERROR
ALTER TABLE words ADD use int
-> SYNTAX_ERROR
ALTER TABLE words ADD using int
-> SYNTAX_ERROR
ALTER TABLE words ADD view int
-> SYNTAX_ERROR
ALTER TABLE words ADD where int
-> SYNTAX_ERROR
ALTER TABLE words ADD with int
-> SYNTAX_ERROR
ALTER TABLE words ADD true int
-> SYNTAX_ERROR
ALTER TABLE words ADD p int
ALTER TABLE words ADD pt int

// Comments, blanks and the ends of statements.
SELECT /* a comment */ key FROM words -- another one
-> SYNTAX_ERROR
=> key int
=> 1
SELECT key FROM words // a third
-> SYNTAX_ERROR
=> key int
=> 1
SELECT key FROM words;;
-> key int
-> 1
select key from WORDS where KEY in(1)limit 1
-> key int
-> 1
SELECT key FROM words; SELECT key FROM words
-> SYNTAX_ERROR
SELECT key FROM words /* open
-> SYNTAX_ERROR
SELECT key FROM words WHERE key = 'open
-> SYNTAX_ERROR
SELECT key, FROM words
-> SYNTAX_ERROR
SELECT *, key FROM words
-> SYNTAX_ERROR
SELECT key FROM words WHERE
-> SYNTAX_ERROR
SELECT key FROM words WHERE key = 1 OR key = 2
-> SYNTAX_ERROR
SELECT key FROM words WHERE key IN (1,)
-> SYNTAX_ERROR
SELECT key FROM words WHERE 1 = key
-> SYNTAX_ERROR
SELECT key FROM words WHERE key <> 1
-> SYNTAX_ERROR
SELECT key FROM words WHERE (key = 1 AND json = 2)
-> SYNTAX_ERROR
SELECT key FROM words WHERE key = +1
-> SYNTAX_ERROR
;
-> SYNTAX_ERROR
USE "answers"
USE ANSWERS
USE nothing
-> INVALID Keyspace 'nothing' does not exist

// Markers.
CREATE TABLE t (k int, c int, v int, PRIMARY KEY (k, c))
SELECT * FROM t WHERE k = :k AND c > :"From" AND c < :k PER PARTITION LIMIT :p LIMIT ?
-- prepare
-> markers k int | From int | k int | p int | [limit] int; key 0
-> result k int | c int | v int
SELECT * FROM t WHERE k IN :keys AND (c) IN :rows
-- prepare
-> markers keys list<int> | rows list<tuple<int>>
-> result k int | c int | v int
INSERT INTO t (v, c, k) VALUES (?, ?, ?) USING TIMESTAMP ? AND TTL ?
-- prepare
-> markers v int | c int | k int | [timestamp] bigint | [ttl] int; key 2
-> result none
UPDATE t USING TTL :ttl SET v = :v WHERE c IN ? AND k = ?
-- prepare
-> markers ttl int | v int | in(c) list<int> | k int; key 3
-> result none
DELETE FROM t USING TIMESTAMP ? WHERE k = ? AND c >= ? AND (c) < (?)
-- prepare
-> markers [timestamp] bigint | k int | c int | c int; key 1
-> result none
SELECT * FROM t WHERE token(k) > token(?) AND token(k) <= ?
-- prepare
-> markers arg0(system.token) int | partition key token bigint
-> result k int | c int | v int
SELECT * FROM t WHERE k = (int) ?
-- prepare
-> markers k int; key 0
-> result k int | c int | v int
TRUNCATE t
-- prepare
-> markers none
-> result none
USE answers
-- prepare
-> markers none
-> result none
DROP TABLE nothing
-- prepare
-> markers none
-> result none
SELECT * FROM nothing
-- prepare
-> INVALID table nothing does not exist
SELECT ? FROM ?
-- prepare
-> SYNTAX_ERROR
