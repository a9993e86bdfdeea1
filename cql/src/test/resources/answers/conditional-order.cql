// A failed condition shows the regular columns of each statement before its static ones.
CREATE TABLE t (k int, c int, turn int static, z int static, a int, b int, PRIMARY KEY (k, c))
INSERT INTO t (k, c, turn, z, a, b) VALUES (1, 1, 2, 3, 4, 5)
UPDATE t SET a = 1 WHERE k = 1 AND c = 1 IF turn = 0 AND a = 0
-> [applied] boolean | a int | turn int
-> false | 4 | 2
UPDATE t SET a = 1 WHERE k = 1 AND c = 1 IF z = 0 AND b = 0 AND turn = 0 AND a = 0
-> [applied] boolean | b int | a int | z int | turn int
-> false | 5 | 4 | 3 | 2
UPDATE t SET a = 1 WHERE k = 1 AND c = 1 IF turn > 0 AND b = 0 AND turn < 9 AND a = 0 AND b > 1
-> [applied] boolean | b int | a int | turn int
-> false | 5 | 4 | 2
UPDATE t SET turn = 1 WHERE k = 1 IF z = 0 AND turn = 0
-> [applied] boolean | z int | turn int
-> false | 3 | 2
UPDATE t SET a = 1 WHERE k = 1 AND c = 2 IF turn = 0 AND a = 0
-> [applied] boolean | a int | turn int
-> false | null | 2
DELETE FROM t WHERE k = 1 AND c = 1 IF turn = 0 AND a = 0
-> [applied] boolean | a int | turn int
-> false | 4 | 2
DELETE b FROM t WHERE k = 1 AND c = 1 IF z = 0 AND b = 0 AND a = 0
-> [applied] boolean | b int | a int | z int
-> false | 5 | 4 | 3
BEGIN BATCH UPDATE t SET a = 1 WHERE k = 1 AND c = 1 IF turn = 0 AND a = 0; APPLY BATCH
-> [applied] boolean | k int | c int | a int | turn int
-> false | 1 | 1 | 4 | 2
BEGIN BATCH UPDATE t SET turn = 1 WHERE k = 1 IF turn = 0; UPDATE t SET a = 1 WHERE k = 1 AND c = 1 IF a = 0; APPLY BATCH
-> [applied] boolean | k int | c int | turn int | a int
-> false | 1 | 1 | 2 | 4
BEGIN BATCH UPDATE t SET a = 1 WHERE k = 1 AND c = 1 IF z = 0 AND b = 0; UPDATE t SET a = 1 WHERE k = 1 AND c = 2 IF turn = 0 AND a = 0; APPLY BATCH
-> [applied] boolean | k int | c int | b int | z int | a int | turn int
-> false | 1 | 1 | 5 | 3 | 4 | 2
