// A column that ORDER BY names twice.
CREATE TABLE t (k int, c int, d int, PRIMARY KEY (k, c, d))
INSERT INTO t (k, c, d) VALUES (1, 1, 1)
INSERT INTO t (k, c, d) VALUES (1, 2, 2)
SELECT c FROM t WHERE k = 1 ORDER BY c ASC, c DESC
-> c int
-> 2
-> 1
SELECT c FROM t WHERE k = 1 ORDER BY c DESC, c ASC
-> c int
-> 1
-> 2
SELECT c FROM t WHERE k = 1 ORDER BY c ASC, d DESC, c DESC
-> c int
-> 2
-> 1
SELECT c FROM t WHERE k = 1 ORDER BY c DESC, d DESC, c ASC
-> INVALID Unsupported order by relation
SELECT c FROM t WHERE k = 1 ORDER BY d DESC, c DESC, d DESC
-> INVALID Order by currently only supports the ordering of columns following their declared order in the PRIMARY KEY
