// Rows of a partition, and static columns.
CREATE TABLE t (k int, c int, s int static, s2 int static, v int, w int, PRIMARY KEY (k, c))
INSERT INTO t (k, c, v) VALUES (1, 1, 10) IF NOT EXISTS
-> [applied] boolean
-> true
INSERT INTO t (k, c, v) VALUES (1, 1, 11) IF NOT EXISTS
-> [applied] boolean | k int | c int | s int | s2 int | v int | w int
-> false | 1 | 1 | null | null | 10 | null
INSERT INTO t (k, c, v, s) VALUES (1, 2, 20, 5) IF NOT EXISTS
-> [applied] boolean
-> true
INSERT INTO t (k, c, v, s) VALUES (1, 2, 21, 6) IF NOT EXISTS
-> [applied] boolean | k int | c int | s int | s2 int | v int | w int
-> false | 1 | 2 | 5 | null | 20 | null
SELECT * FROM t
-> k int | c int | s int | s2 int | v int | w int
-> 1 | 1 | 5 | null | 10 | null
-> 1 | 2 | 5 | null | 20 | null
UPDATE t SET v = 12 WHERE k = 1 AND c = 1 IF v = 10
-> [applied] boolean
-> true
UPDATE t SET v = 13 WHERE k = 1 AND c = 1 IF v = 10
-> [applied] boolean | v int
-> false | 12
UPDATE t SET v = 13 WHERE k = 1 AND c = 1 IF v = 12 AND s = 6
-> [applied] boolean | v int | s int
-> false | 12 | 5
UPDATE t SET v = 13 WHERE k = 1 AND c = 1 IF s = 5 AND v = 12
-> [applied] boolean
-> true
UPDATE t SET v = 13 WHERE k = 1 AND c = 1 IF s = 6
-> [applied] boolean | s int
-> false | 5
UPDATE t SET v = 13 WHERE k = 1 AND c = 9 IF s = 6
-> [applied] boolean | s int
-> false | 5
UPDATE t SET v = 13 WHERE k = 1 AND c = 9 IF v = 6
-> [applied] boolean
-> false
UPDATE t SET v = 13 WHERE k = 1 AND c = 9 IF v = 6 AND s = 5
-> [applied] boolean | v int | s int
-> false | null | 5
UPDATE t SET v = 13 WHERE k = 1 AND c = 9 IF EXISTS
-> [applied] boolean
-> false
UPDATE t SET s = 7 WHERE k = 1 IF s = 5
-> [applied] boolean
-> true
UPDATE t SET s = 8 WHERE k = 1 IF s = 5
-> [applied] boolean | s int
-> false | 7
UPDATE t SET s = 8 WHERE k = 1 IF s = 5 AND s2 = null
-> [applied] boolean | s int | s2 int
-> false | 7 | null
UPDATE t SET s = 8 WHERE k = 1 IF EXISTS
-> [applied] boolean
-> true
UPDATE t SET s = 8 WHERE k = 2 IF EXISTS
-> [applied] boolean
-> false
UPDATE t SET s = 8 WHERE k = 2 IF s = 1
-> [applied] boolean
-> false
UPDATE t SET s = 8 WHERE k = 2 IF s = null
-> [applied] boolean
-> true
UPDATE t SET s = 9 WHERE k = 2 IF s = null
-> [applied] boolean | s int
-> false | 8
INSERT INTO t (k, s) VALUES (2, 9) IF NOT EXISTS
-> [applied] boolean | k int | c int | s int | s2 int | v int | w int
-> false | 2 | null | 8 | null | null | null
INSERT INTO t (k, s) VALUES (3, 9) IF NOT EXISTS
-> [applied] boolean
-> true
INSERT INTO t (k, c) VALUES (3, 1) IF NOT EXISTS
-> [applied] boolean
-> true
INSERT INTO t (k, s) VALUES (3, 9) IF NOT EXISTS
-> [applied] boolean | k int | c int | s int | s2 int | v int | w int
-> false | 3 | 1 | 9 | null | null | null
INSERT INTO t (k, c) VALUES (4, 1)
INSERT INTO t (k, s) VALUES (4, 9) IF NOT EXISTS
-> [applied] boolean
-> true
SELECT * FROM t
-> k int | c int | s int | s2 int | v int | w int
-> 1 | 1 | 8 | null | 13 | null
-> 1 | 2 | 8 | null | 20 | null
-> 2 | null | 8 | null | null | null
-> 4 | 1 | 9 | null | null | null
-> 3 | 1 | 9 | null | null | null
UPDATE t SET s2 = 9 WHERE k = 4 IF s2 = 1
-> [applied] boolean | s2 int
-> false | null
DELETE s FROM t WHERE k = 4 IF v = 1
-> INVALID DELETE statements must restrict all PRIMARY KEY columns with equality relations in order to use IF condition on non static columns
INSERT INTO t (k, c, s) VALUES (1, 1, 3) IF NOT EXISTS
-> [applied] boolean | k int | c int | s int | s2 int | v int | w int
-> false | 1 | 1 | 8 | null | 13 | null
// A static column may depend on a row.
UPDATE t SET s = 10 WHERE k = 1 AND c = 1 IF v = 12
-> [applied] boolean | v int
-> false | 13
UPDATE t SET s = 11 WHERE k = 1 AND c = 1 IF v = 0
-> [applied] boolean | v int
-> false | 13
UPDATE t SET s = 11 WHERE k = 1 IF v = 12
-> INVALID Some clustering keys are missing: c
UPDATE t SET s = 11 WHERE k = 1 AND c = 1 IF s = 10
-> INVALID Invalid restrictions on clustering columns since the UPDATE statement modifies only static columns
UPDATE t SET s = 11 WHERE k = 1 AND c = 1 IF EXISTS
-> INVALID Invalid restrictions on clustering columns since the UPDATE statement modifies only static columns
UPDATE t SET s = 11, v = 14 WHERE k = 1 AND c = 1 IF s = 10
-> [applied] boolean | s int
-> false | 8
UPDATE t SET s = 11, v = 14 WHERE k = 1 IF s = 10
-> INVALID Some clustering keys are missing: c
// DELETE
DELETE FROM t WHERE k = 1 AND c = 1 IF v = 0
-> [applied] boolean | v int
-> false | 13
DELETE v FROM t WHERE k = 1 AND c = 1 IF v = 13
-> [applied] boolean
-> true
DELETE FROM t WHERE k = 1 AND c = 1 IF EXISTS
-> [applied] boolean
-> true
DELETE FROM t WHERE k = 1 AND c = 1 IF EXISTS
-> [applied] boolean
-> false
DELETE s FROM t WHERE k = 1 IF s = 0
-> [applied] boolean | s int
-> false | 8
DELETE s FROM t WHERE k = 1 IF s != 0
-> [applied] boolean
-> true
DELETE s FROM t WHERE k = 1 AND c = 2 IF v = 20
-> [applied] boolean
-> true
DELETE s FROM t WHERE k = 1 AND c = 2 IF s = null
-> INVALID Invalid restrictions on clustering columns since the DELETE statement modifies only static columns
DELETE s FROM t WHERE k = 1 IF EXISTS
-> [applied] boolean | k int | c int | s int | s2 int | v int | w int
-> false | 1 | 2 | null | null | null | null
DELETE s2 FROM t WHERE k = 3 IF EXISTS
-> [applied] boolean
-> true
DELETE FROM t WHERE k = 1 IF EXISTS
-> INVALID DELETE statements must restrict all PRIMARY KEY columns with equality relations in order to delete non static columns
DELETE FROM t WHERE k = 1 IF v = 1
-> INVALID DELETE statements must restrict all PRIMARY KEY columns with equality relations in order to delete non static columns
DELETE FROM t WHERE k = 1 IF s = 1
-> INVALID DELETE statements must restrict all PRIMARY KEY columns with equality relations in order to delete non static columns
DELETE FROM t WHERE k = 3 IF s = 9
-> INVALID DELETE statements must restrict all PRIMARY KEY columns with equality relations in order to delete non static columns
DELETE FROM t WHERE k = 1 AND c > 1 IF EXISTS
-> INVALID DELETE statements must restrict all PRIMARY KEY columns with equality relations in order to delete non static columns
DELETE FROM t WHERE k = 1 AND c > 1 IF v = 20
-> INVALID DELETE statements must restrict all PRIMARY KEY columns with equality relations in order to delete non static columns
DELETE FROM t WHERE k = 1 AND c > 1 IF s = null
-> INVALID DELETE statements must restrict all PRIMARY KEY columns with equality relations in order to delete non static columns
DELETE v FROM t WHERE k = 1 IF v = 1
-> INVALID DELETE statements must restrict all PRIMARY KEY columns with equality relations in order to delete non static columns
DELETE v FROM t WHERE k = 1 IF s = 1
-> INVALID DELETE statements must restrict all PRIMARY KEY columns with equality relations in order to delete non static columns
SELECT * FROM t
-> k int | c int | s int | s2 int | v int | w int
-> 1 | 2 | null | null | 20 | null
-> 2 | null | 8 | null | null | null
-> 4 | 1 | 9 | null | null | null
-> 3 | 1 | 9 | null | null | null
// Statements that are refused
UPDATE t SET v = 1 WHERE k = 1 AND c IN (1, 2) IF v = 1
-> INVALID IN on the clustering key columns is not supported with conditional updates
UPDATE t SET v = 1 WHERE k = 1 AND c IN (1) IF v = 1
-> [applied] boolean
-> false
UPDATE t SET v = 1 WHERE k = 1 AND c IN (1, 2) IF EXISTS
-> INVALID IN on the clustering key columns is not supported with conditional updates
UPDATE t SET v = 1 WHERE k = 1 AND c > 1 IF v = 1
-> INVALID Slice restrictions are not supported on the clustering columns in UPDATE statements
UPDATE t SET v = 1 WHERE k = 1 IF v = 1
-> INVALID Some clustering keys are missing: c
UPDATE t SET v = 1 WHERE k = 1 AND c = 1 IF c = 1
-> INVALID PRIMARY KEY column 'c' cannot have IF conditions
DELETE FROM t WHERE k = 1 AND c IN (1, 2) IF EXISTS
-> INVALID IN on the clustering key columns is not supported with conditional deletions
INSERT INTO t (k, v) VALUES (1, 1) IF NOT EXISTS
-> INVALID Some clustering keys are missing: c
INSERT INTO t (c, v) VALUES (1, 1) IF NOT EXISTS
-> INVALID Some partition key parts are missing: k
// Two clustering columns, the second one in descending order
CREATE TABLE u (k int, c int, d text, v int, PRIMARY KEY (k, c, d)) WITH CLUSTERING ORDER BY (c ASC, d DESC)
INSERT INTO u (k, c, d, v) VALUES (1, 1, 'x', 1) IF NOT EXISTS
-> [applied] boolean
-> true
INSERT INTO u (k, c, d, v) VALUES (1, 1, 'x', 1) IF NOT EXISTS
-> [applied] boolean | k int | c int | d text | v int
-> false | 1 | 1 | 'x' | 1
UPDATE u SET v = 2 WHERE k = 1 AND c = 1 AND d = 'x' IF v = 1
-> [applied] boolean
-> true
UPDATE u SET v = 2 WHERE k = 1 AND (c, d) = (1, 'x') IF v = 1
-> [applied] boolean | v int
-> false | 2
UPDATE u SET v = 2 WHERE k = 1 AND c = 1 IF v = 1
-> INVALID Some clustering keys are missing: d
DELETE FROM u WHERE k = 1 AND c = 1 IF v = 1
-> INVALID DELETE statements must restrict all PRIMARY KEY columns with equality relations in order to delete non static columns
DELETE FROM u WHERE k = 1 AND c = 1 AND d = 'x' IF v = 2
-> [applied] boolean
-> true
SELECT * FROM u
-> k int | c int | d text | v int
// A partition key of two columns
CREATE TABLE w (a int, b text, v int, PRIMARY KEY ((a, b)))
INSERT INTO w (a, b, v) VALUES (1, 'x', 1) IF NOT EXISTS
-> [applied] boolean
-> true
INSERT INTO w (a, b, v) VALUES (1, 'x', 2) IF NOT EXISTS
-> [applied] boolean | a int | b text | v int
-> false | 1 | 'x' | 1
INSERT INTO w (a, b, v) VALUES (?, ?, ?) IF NOT EXISTS
-- with 1, 'x', 3
-> [applied] boolean | a int | b text | v int
-> false | 1 | 'x' | 1
UPDATE w SET v = 2 WHERE a = 1 IF v = 1
-> INVALID Some partition key parts are missing: b
UPDATE w SET v = 2 WHERE a = 1 AND b = 'x' IF v = 1
-> [applied] boolean
-> true
// Names that need quotes
CREATE TABLE "Mixed" ("K" int PRIMARY KEY, "Value" int)
INSERT INTO "Mixed" ("K", "Value") VALUES (1, 1) IF NOT EXISTS
-> [applied] boolean
-> true
INSERT INTO "Mixed" ("K", "Value") VALUES (1, 1) IF NOT EXISTS
-> [applied] boolean | K int | Value int
-> false | 1 | 1
UPDATE "Mixed" SET "Value" = 2 WHERE "K" = 1 IF "Value" = 3
-> [applied] boolean | Value int
-> false | 1

// If conditions on static columns fail, the answer shows the first row of the partition.
CREATE TABLE first (k int, c int, s int static, v int, PRIMARY KEY (k, c))
INSERT INTO first (k, c, v) VALUES (1, 0, 0)
INSERT INTO first (k, c, v) VALUES (1, 1, 1)
INSERT INTO first (k, c, v) VALUES (1, 2, 2)
DELETE FROM first WHERE k = 1 AND c = 0
UPDATE first SET s = 2 WHERE k = 1 IF s = 5
-> [applied] boolean | s int
-> false | null
UPDATE first SET s = 2 WHERE k = 2 IF s = 5
-> [applied] boolean
-> false
UPDATE first SET s = 2 WHERE k = 1 IF EXISTS
-> [applied] boolean | k int | c int | s int | v int
-> false | 1 | 1 | null | null
UPDATE first SET v = 2 WHERE k = 1 AND c = 7 IF s = 5
-> [applied] boolean | s int
-> false | null
DELETE FROM first WHERE k = 1 AND c = 7 IF s = 1
-> [applied] boolean | s int
-> false | null
INSERT INTO first (k, s) VALUES (1, 1) IF NOT EXISTS
-> [applied] boolean
-> true
INSERT INTO first (k, s) VALUES (1, 2) IF NOT EXISTS
-> [applied] boolean | k int | c int | s int | v int
-> false | 1 | 1 | 1 | null
BEGIN BATCH UPDATE first SET v = 9 WHERE k = 1 AND c = 2 IF s = 5; APPLY BATCH
-> [applied] boolean | k int | c int | s int
-> false | 1 | 1 | 1
BEGIN BATCH UPDATE first SET s = 9 WHERE k = 1 IF s = 5; UPDATE first SET v = 9 WHERE k = 1 AND c = 2 IF v = 2; APPLY BATCH
-> [applied] boolean | k int | c int | s int | v int
-> false | 1 | 2 | 1 | 2
BEGIN BATCH INSERT INTO first (k, s) VALUES (1, 2) IF NOT EXISTS; INSERT INTO first (k, c, v) VALUES (1, 2, 9); APPLY BATCH
-> [applied] boolean | k int | c int | s int | v int
-> false | 1 | 1 | 1 | 1
