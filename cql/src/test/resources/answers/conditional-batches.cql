CREATE TABLE t (k int, c int, s int static, v int, w int, PRIMARY KEY (k, c))
CREATE TABLE u (k int, c int, v int, PRIMARY KEY (k, c))
BEGIN BATCH INSERT INTO t (k, c, v) VALUES (1, 1, 10) IF NOT EXISTS; INSERT INTO t (k, c, v) VALUES (1, 2, 20) IF NOT EXISTS; APPLY BATCH
-> [applied] boolean
-> true
BEGIN BATCH INSERT INTO t (k, c, v) VALUES (1, 1, 11) IF NOT EXISTS; INSERT INTO t (k, c, v) VALUES (1, 3, 30) IF NOT EXISTS; APPLY BATCH
-> [applied] boolean | k int | c int | s int | v int | w int
-> false | 1 | 1 | null | 10 | null
SELECT * FROM t
-> k int | c int | s int | v int | w int
-> 1 | 1 | null | 10 | null
-> 1 | 2 | null | 20 | null
BEGIN BATCH UPDATE t SET v = 11 WHERE k = 1 AND c = 1 IF v = 10; UPDATE t SET v = 21 WHERE k = 1 AND c = 2 IF v = 20; APPLY BATCH
-> [applied] boolean
-> true
BEGIN BATCH UPDATE t SET v = 12 WHERE k = 1 AND c = 1 IF v = 11; UPDATE t SET v = 22 WHERE k = 1 AND c = 2 IF v = 20; APPLY BATCH
-> [applied] boolean | k int | c int | v int
-> false | 1 | 1 | 11
-> false | 1 | 2 | 21
BEGIN BATCH UPDATE t SET v = 12 WHERE k = 1 AND c = 1 IF v = 10; UPDATE t SET v = 22 WHERE k = 1 AND c = 2 IF v = 20; APPLY BATCH
-> [applied] boolean | k int | c int | v int
-> false | 1 | 1 | 11
-> false | 1 | 2 | 21
BEGIN BATCH UPDATE t SET v = 12 WHERE k = 1 AND c = 1 IF v = 11; UPDATE t SET v = 22 WHERE k = 1 AND c = 2 IF w = 20; APPLY BATCH
-> [applied] boolean | k int | c int | v int | w int
-> false | 1 | 1 | 11 | null
-> false | 1 | 2 | 21 | null
BEGIN BATCH UPDATE t SET v = 12 WHERE k = 1 AND c = 1 IF v = 10; INSERT INTO t (k, c, v) VALUES (1, 3, 30); APPLY BATCH
-> [applied] boolean | k int | c int | v int
-> false | 1 | 1 | 11
BEGIN BATCH UPDATE t SET v = 12 WHERE k = 1 AND c = 1 IF v = 11; INSERT INTO t (k, c, v) VALUES (1, 3, 30); DELETE FROM t WHERE k = 1 AND c = 2; APPLY BATCH
-> [applied] boolean
-> true
SELECT * FROM t
-> k int | c int | s int | v int | w int
-> 1 | 1 | null | 12 | null
-> 1 | 3 | null | 30 | null
BEGIN UNLOGGED BATCH UPDATE t SET v = 13 WHERE k = 1 AND c = 1 IF v = 12; APPLY BATCH
-> [applied] boolean
-> true
BEGIN UNLOGGED BATCH UPDATE t SET v = 13 WHERE k = 1 AND c = 1 IF v = 12; APPLY BATCH
-> [applied] boolean | k int | c int | v int
-> false | 1 | 1 | 13
BEGIN BATCH UPDATE t SET v = 14 WHERE k = 1 AND c = 1 IF EXISTS; UPDATE t SET v = 24 WHERE k = 1 AND c = 9 IF EXISTS; APPLY BATCH
-> [applied] boolean | k int | c int | s int | v int | w int
-> false | 1 | 1 | null | 13 | null
BEGIN BATCH DELETE FROM t WHERE k = 1 AND c = 1 IF EXISTS; DELETE FROM t WHERE k = 1 AND c = 9 IF EXISTS; APPLY BATCH
-> [applied] boolean | k int | c int | s int | v int | w int
-> false | 1 | 1 | null | 13 | null
BEGIN BATCH DELETE FROM t WHERE k = 1 AND c = 3 IF EXISTS; INSERT INTO t (k, c, v) VALUES (1, 4, 40) IF NOT EXISTS; APPLY BATCH
-> [applied] boolean
-> true
BEGIN BATCH UPDATE t SET v = 24 WHERE k = 5 AND c = 9 IF EXISTS; UPDATE t SET v = 24 WHERE k = 5 AND c = 8 IF v = 1; APPLY BATCH
-> [applied] boolean
-> false
// Several conditions on one row
BEGIN BATCH UPDATE t SET v = 14 WHERE k = 1 AND c = 1 IF v = 13; UPDATE t SET w = 1 WHERE k = 1 AND c = 1 IF w = null; APPLY BATCH
-> [applied] boolean
-> true
BEGIN BATCH UPDATE t SET v = 15 WHERE k = 1 AND c = 1 IF v = 14; UPDATE t SET w = 1 WHERE k = 1 AND c = 1 IF v = 15; APPLY BATCH
-> [applied] boolean | k int | c int | v int
-> false | 1 | 1 | 14
BEGIN BATCH UPDATE t SET v = 15 WHERE k = 1 AND c = 1 IF v = 14; UPDATE t SET v = 16 WHERE k = 1 AND c = 1 IF v = 14; APPLY BATCH
-> [applied] boolean
-> true
BEGIN BATCH INSERT INTO t (k, c, v) VALUES (1, 7, 1) IF NOT EXISTS; INSERT INTO t (k, c, v) VALUES (1, 7, 2) IF NOT EXISTS; APPLY BATCH
-> [applied] boolean
-> true
BEGIN BATCH INSERT INTO t (k, c, v) VALUES (1, 8, 1) IF NOT EXISTS; UPDATE t SET w = 2 WHERE k = 1 AND c = 8 IF EXISTS; APPLY BATCH
-> INVALID Cannot mix IF EXISTS and IF NOT EXISTS conditions for the same row
BEGIN BATCH UPDATE t SET w = 2 WHERE k = 1 AND c = 8 IF EXISTS; UPDATE t SET w = 2 WHERE k = 1 AND c = 8 IF v = 2; APPLY BATCH
-> INVALID Cannot mix IF conditions and IF NOT EXISTS for the same row
BEGIN BATCH UPDATE t SET w = 2 WHERE k = 1 AND c = 8 IF v = 2; UPDATE t SET w = 2 WHERE k = 1 AND c = 8 IF EXISTS; APPLY BATCH
-> INVALID Cannot mix IF conditions and IF EXISTS for the same row
SELECT * FROM t
-> k int | c int | s int | v int | w int
-> 1 | 1 | null | 16 | 1
-> 1 | 4 | null | 40 | null
-> 1 | 7 | null | 2 | null
// Static columns
BEGIN BATCH UPDATE t SET s = 1 WHERE k = 1 IF s = null; INSERT INTO t (k, c, v) VALUES (1, 5, 50); APPLY BATCH
-> [applied] boolean
-> true
BEGIN BATCH UPDATE t SET s = 2 WHERE k = 1 IF s = 5; INSERT INTO t (k, c, v) VALUES (1, 6, 60); APPLY BATCH
-> [applied] boolean | k int | c int | s int
-> false | 1 | 1 | 1
BEGIN BATCH UPDATE t SET s = 2 WHERE k = 1 IF s = 1; UPDATE t SET v = 51 WHERE k = 1 AND c = 5 IF v = 0; APPLY BATCH
-> [applied] boolean | k int | c int | s int | v int
-> false | 1 | 5 | 1 | 50
BEGIN BATCH UPDATE t SET s = 2 WHERE k = 1 IF s = 9; UPDATE t SET v = 51 WHERE k = 1 AND c = 5 IF v = 0; APPLY BATCH
-> [applied] boolean | k int | c int | s int | v int
-> false | 1 | 5 | 1 | 50
BEGIN BATCH UPDATE t SET s = 2 WHERE k = 7 IF s = 9; INSERT INTO t (k, c, v) VALUES (7, 1, 60); APPLY BATCH
-> [applied] boolean
-> false
BEGIN BATCH UPDATE t SET s = 2 WHERE k = 7 IF EXISTS; INSERT INTO t (k, c, v) VALUES (7, 1, 60) IF NOT EXISTS; APPLY BATCH
-> [applied] boolean
-> false
SELECT * FROM t
-> k int | c int | s int | v int | w int
-> 1 | 1 | 1 | 16 | 1
-> 1 | 4 | 1 | 40 | null
-> 1 | 5 | 1 | 50 | null
-> 1 | 7 | 1 | 2 | null
// Markers
BEGIN BATCH UPDATE t SET v = ? WHERE k = ? AND c = ? IF v = ?; INSERT INTO t (k, c, v) VALUES (?, ?, ?); APPLY BATCH
-- with 52, 1, 5, 50, 1, 6, 60
-> [applied] boolean
-> true
BEGIN BATCH UPDATE t SET v = ? WHERE k = ? AND c = ? IF v = ?; INSERT INTO t (k, c, v) VALUES (?, ?, ?); APPLY BATCH
-- with 52, 1, 5, 50, 1, 6, 60
-> [applied] boolean | k int | c int | v int
-> false | 1 | 5 | 52
// Drivers use the key to find a replica.
BEGIN BATCH UPDATE t SET v = ? WHERE k = ? AND c = ? IF v = ?; INSERT INTO t (k, c, v) VALUES (?, ?, ?); APPLY BATCH
-- prepare
-> markers v int | k int | c int | v int | k int | c int | v int; key 4
-> result none
// Batches that Cassandra refuses
// Quorate runs a conditional batch over several partitions as a transaction.
BEGIN BATCH INSERT INTO t (k, c) VALUES (1, 1) IF NOT EXISTS; INSERT INTO t (k, c) VALUES (2, 1); APPLY BATCH
-> INVALID Batch with conditions cannot span multiple partitions
=> [applied] boolean
=> false
// Quorate runs a conditional batch over several partitions as a transaction.
BEGIN BATCH INSERT INTO t (k, c) VALUES (1, 1) IF NOT EXISTS; INSERT INTO u (k, c) VALUES (1, 1); APPLY BATCH
-> INVALID Batch with conditions cannot span multiple tables
=> [applied] boolean
=> false
BEGIN BATCH INSERT INTO t (k, c) VALUES (1, 1) IF NOT EXISTS; INSERT INTO t (k, c) VALUES (1, 2) USING TIMESTAMP 5; APPLY BATCH
-> [applied] boolean | k int | c int | s int | v int | w int
-> false | 1 | 1 | null | 16 | 1
BEGIN BATCH USING TIMESTAMP 5 INSERT INTO t (k, c) VALUES (1, 1) IF NOT EXISTS; APPLY BATCH
-> INVALID Cannot provide custom timestamp for conditional BATCH
BEGIN COUNTER BATCH INSERT INTO t (k, c) VALUES (1, 1) IF NOT EXISTS; APPLY BATCH
-> INVALID Cannot include non-counter statement in a counter batch
BEGIN BATCH DELETE FROM t WHERE k = 1; UPDATE t SET v = 1 WHERE k = 1 AND c = 1 IF v = 1; APPLY BATCH
-> [applied] boolean | k int | c int | v int
-> false | 1 | 1 | 16
BEGIN BATCH DELETE FROM t WHERE k = 1 AND c > 5; UPDATE t SET v = 1 WHERE k = 1 AND c = 1 IF v = 14; APPLY BATCH
-> [applied] boolean | k int | c int | v int
-> false | 1 | 1 | 16
// Quorate runs a conditional batch over several partitions as a transaction.
BEGIN BATCH UPDATE t SET v = 1 WHERE k IN (1, 2) AND c = 1; UPDATE t SET v = 1 WHERE k = 1 AND c = 1 IF v = 1; APPLY BATCH
-> SERVER_ERROR java.lang.IllegalArgumentException: Batch with conditions cannot span multiple partitions (you cannot use IN on the partition key)
=> [applied] boolean
=> false
SELECT * FROM t
-> k int | c int | s int | v int | w int
-> 1 | 1 | 1 | 16 | 1
-> 1 | 4 | 1 | 40 | null
-> 1 | 5 | 1 | 52 | null
-> 1 | 6 | 1 | 60 | null
-> 1 | 7 | 1 | 2 | null

// A condition on a static column is not one on the row that the statement writes.
CREATE TABLE versioned (k int, c int, s int static, z int static, v int, PRIMARY KEY (k, c))
INSERT INTO versioned (k, s) VALUES (1, 1)
BEGIN BATCH INSERT INTO versioned (k, c) VALUES (1, 1) IF NOT EXISTS; UPDATE versioned SET v = 1 WHERE k = 1 AND c = 1 IF s = 1; APPLY BATCH
-> [applied] boolean
-> true
BEGIN BATCH INSERT INTO versioned (k, c) VALUES (1, 1) IF NOT EXISTS; UPDATE versioned SET v = 1 WHERE k = 1 AND c = 1 IF s = 1; APPLY BATCH
-> [applied] boolean | k int | c int | s int | z int | v int
-> false | 1 | 1 | 1 | null | 1
BEGIN BATCH INSERT INTO versioned (k, s) VALUES (1, 1) IF NOT EXISTS; UPDATE versioned SET v = 1 WHERE k = 1 AND c = 1 IF s = 1; APPLY BATCH
-> INVALID Cannot mix IF conditions and IF NOT EXISTS for the same row
BEGIN BATCH UPDATE versioned SET v = 2 WHERE k = 1 AND c = 1 IF s = 1; UPDATE versioned SET v = 2 WHERE k = 1 AND c = 2 IF v = 1; APPLY BATCH
-> [applied] boolean | k int | c int | s int | v int
-> false | 1 | null | 1 | null

// Static values are shown if they have conditions, or if a statement with conditions writes some.
UPDATE versioned SET v = 2, z = 1 WHERE k = 1 AND c = 5 IF v = 1
-> [applied] boolean | v int
-> false | null
UPDATE versioned SET v = 2 WHERE k = 1 AND c = 5 IF v = 1 AND z = 1
-> [applied] boolean
-> false
BEGIN BATCH INSERT INTO versioned (k, c) VALUES (1, 1) IF NOT EXISTS; UPDATE versioned SET z = 1 WHERE k = 1; APPLY BATCH
-> [applied] boolean | k int | c int | s int | z int | v int
-> false | 1 | 1 | null | null | 1

// A batch with conditions can replace a partition or a range: its other changes are not deleted.
CREATE TABLE replaced (k int, c int, d int, s int static, v int, l list<int>, PRIMARY KEY (k, c, d))
INSERT INTO replaced (k, c, d, s, v) VALUES (1, 1, 1, 1, 1) IF NOT EXISTS
-> [applied] boolean
-> true
BEGIN BATCH DELETE FROM replaced WHERE k = 1; UPDATE replaced SET s = 2 WHERE k = 1 IF s = 1; INSERT INTO replaced (k, c, d, l) VALUES (1, 2, 1, [1]); APPLY BATCH
-> [applied] boolean
-> true
SELECT * FROM replaced
-> k int | c int | d int | s int | l list<int> | v int
-> 1 | 2 | 1 | 2 | [1] | null
BEGIN BATCH INSERT INTO replaced (k, c, d, v) VALUES (1, 2, 2, 2) IF NOT EXISTS; DELETE FROM replaced WHERE k = 1 AND c = 2; APPLY BATCH
-> [applied] boolean
-> true
SELECT * FROM replaced
-> k int | c int | d int | s int | l list<int> | v int
-> 1 | 2 | 2 | 2 | null | 2
BEGIN BATCH DELETE FROM replaced WHERE k = 1 AND c = 2 AND d >= 2; UPDATE replaced SET l = l + [2] WHERE k = 1 AND c = 2 AND d = 2 IF v = 2; APPLY BATCH
-> [applied] boolean
-> true
SELECT * FROM replaced
-> k int | c int | d int | s int | l list<int> | v int
-> 1 | 2 | 2 | 2 | [2] | null
// The deletion of a single row still wins.
BEGIN BATCH DELETE FROM replaced WHERE k = 1 AND c = 2 AND d = 2 IF EXISTS; INSERT INTO replaced (k, c, d, v) VALUES (1, 2, 2, 3); APPLY BATCH
-> [applied] boolean
-> true
SELECT * FROM replaced
-> k int | c int | d int | s int | l list<int> | v int
-> 1 | null | null | 2 | null | null
CREATE TABLE replaced_row (k int PRIMARY KEY, v int, w int)
INSERT INTO replaced_row (k, v) VALUES (1, 1) IF NOT EXISTS
-> [applied] boolean
-> true
BEGIN BATCH DELETE FROM replaced_row WHERE k = 1 IF v = 1; INSERT INTO replaced_row (k, w) VALUES (1, 2); APPLY BATCH
-> [applied] boolean
-> true
SELECT * FROM replaced_row
-> k int | v int | w int
-> 1 | null | 2
