// Relations on the partition key, with and without token().
CREATE TABLE p (a int, b int, c int, v int, s int static, PRIMARY KEY ((a, b), c))
INSERT INTO p (a, b, c, v) VALUES (1, 1, 2, 1)
INSERT INTO p (a, b, c, v) VALUES (1, 2, 3, 2)
INSERT INTO p (a, b, c, v) VALUES (2, 1, 3, 2)
INSERT INTO p (a, b, c, v) VALUES (3, 3, 6, 9)
INSERT INTO p (a, b, s) VALUES (4, 4, 4)
SELECT a, b, c FROM p WHERE a = 1
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT a, b, c FROM p WHERE a = 1 ALLOW FILTERING
-> a int | b int | c int
-> 1 | 2 | 3
-> 1 | 1 | 2
SELECT a, b, c FROM p WHERE a > 1
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT a, b, c FROM p WHERE a > 1 AND b = 1
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT a, b, c FROM p WHERE a > 1 AND b = 1 ALLOW FILTERING
-> a int | b int | c int
-> 2 | 1 | 3
SELECT a, b, c FROM p WHERE a IN (1, 2) AND b < 2 ALLOW FILTERING
-> a int | b int | c int
-> 2 | 1 | 3
-> 1 | 1 | 2
SELECT a, b, c FROM p WHERE a IN () ALLOW FILTERING
-> a int | b int | c int
SELECT a, b, c FROM p WHERE a > 1 AND a <= 4 ALLOW FILTERING
-> a int | b int | c int
-> 3 | 3 | 6
-> 2 | 1 | 3
-> 4 | 4 | null
SELECT a, b, c FROM p WHERE a > 1 AND a > 2 ALLOW FILTERING
-> INVALID More than one restriction was found for the start bound on a
SELECT a, b, c FROM p WHERE a = 1 AND a > 0 ALLOW FILTERING
-> INVALID a cannot be restricted by more than one relation if it includes an Equal
SELECT a, b, c FROM p WHERE a > 0 AND a = 1 ALLOW FILTERING
-> INVALID Column "a" cannot be restricted by both an equality and an inequality relation
SELECT a, b, c FROM p WHERE a IN (1, 2) AND a = 1
-> INVALID a cannot be restricted by more than one relation if it includes a IN
SELECT a, b, c FROM p WHERE a = 1 AND a IN (1, 2)
-> INVALID a cannot be restricted by more than one relation if it includes an Equal
SELECT a, b, c FROM p WHERE a IN (1) AND a = 1
-> INVALID a cannot be restricted by more than one relation if it includes an Equal
SELECT a, b, c FROM p WHERE a = null AND b = 1
-> INVALID Invalid null value in condition for column a
SELECT a, b, c FROM p WHERE a = null ALLOW FILTERING
-> INVALID Unsupported null value for column a
SELECT a, b, c FROM p WHERE a IN (1, null) AND b = 1
-> INVALID Invalid null value in condition for column a
// Quorate refuses null in every relation.
SELECT a, b, c FROM p WHERE a IN (1, null) ALLOW FILTERING
-> a int | b int | c int
-> 1 | 2 | 3
-> 1 | 1 | 2
=> INVALID Invalid null value in condition for column a
SELECT a, b, c FROM p WHERE token(a, b) > 0
-> a int | b int | c int
-> 2 | 1 | 3
-> 1 | 2 | 3
-> 1 | 1 | 2
-> 4 | 4 | null
SELECT a, b, c FROM p WHERE token(a, b) = token(1, 2)
-> a int | b int | c int
-> 1 | 2 | 3
SELECT a, b, c FROM p WHERE token(a, b) > 0 AND token(a, b) < 0
-> a int | b int | c int
SELECT a, b, c FROM p WHERE token(a, b) > null
-> INVALID Invalid null token value
SELECT a, b, c FROM p WHERE token(a) > 0
-> INVALID The token() function must be applied to all partition key components or none of them
SELECT a, b, c FROM p WHERE token(b, a) > 0
-> INVALID The token function arguments must be in the partition key order: a, b
SELECT a, b, c FROM p WHERE token(a, b, a) > 0
-> INVALID The token() function contains duplicate partition key components
SELECT a, b, c FROM p WHERE token(a, b, c) > 0
-> INVALID The token() function must contains only partition key components
SELECT a, b, c FROM p WHERE token(a, x) > 0
-> INVALID Undefined column name x in table answers.p
SELECT a, b, c FROM p WHERE token(a, b) > 0 AND token(a, b) >= 1
-> INVALID More than one restriction was found for the start bound on a, b
SELECT a, b, c FROM p WHERE token(a, b) < 0 AND token(a, b) < 1
-> INVALID More than one restriction was found for the end bound on a, b
SELECT a, b, c FROM p WHERE token(a, b) = 0 AND token(a, b) > 1
-> INVALID a, b cannot be restricted by more than one relation if it includes an Equal
SELECT a, b, c FROM p WHERE token(a, b) > 0 AND token(a, b) = 1
-> INVALID Columns "a, b" cannot be restricted by both an equality and an inequality relation
SELECT a, b, c FROM p WHERE token(a, b) != 0
-> INVALID Unsupported "!=" relation: token(a, b) != 0
SELECT a, b, c FROM p WHERE token(a, b) IN (0)
-> SYNTAX_ERROR
SELECT a, b, c FROM p WHERE token(a, b) > 'x'
-> INVALID Invalid STRING constant (x) for "partition key token" of type bigint
SELECT a, b, c FROM p WHERE token(a, b) > 0 AND a IN (1, 2, 3) AND b IN (1, 2, 3)
-> a int | b int | c int
-> 1 | 1 | 2
-> 1 | 2 | 3
-> 2 | 1 | 3
SELECT a, b, c FROM p WHERE a IN (1, 2, 3) AND b IN (1, 2, 3) AND token(a, b) <= 0
-> a int | b int | c int
-> 3 | 3 | 6
SELECT a, b, c FROM p WHERE a = 1 AND b = 2 AND token(a, b) = token(1, 2)
-> a int | b int | c int
-> 1 | 2 | 3
SELECT a, b, c FROM p WHERE a = 1 AND b = 2 AND token(a, b) = token(1, 1)
-> a int | b int | c int
SELECT a, b, c FROM p WHERE a IN (1, 2, 3) AND b IN (1, 2, 3) AND token(a, b) > token(1, 2) AND token(a, b) < token(1, 1)
-> a int | b int | c int
SELECT a, b, c FROM p WHERE a IN (1, 2, 3) AND b IN (1, 2, 3) AND token(a, b) > token(1, 1) AND token(a, b) < token(1, 2)
-> a int | b int | c int
-> 2 | 1 | 3
-> 3 | 3 | 6
SELECT a, b, c FROM p WHERE token(a, b) > 0 AND a = 1
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT a, b, c FROM p WHERE token(a, b) > 0 AND a = 1 ALLOW FILTERING
-> a int | b int | c int
-> 1 | 2 | 3
-> 1 | 1 | 2
SELECT a, b, c FROM p WHERE token(a, b) > 0 AND c = 2
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT a, b, c FROM p WHERE token(a, b) > 0 AND c > 2 ALLOW FILTERING
-> a int | b int | c int
-> 2 | 1 | 3
-> 1 | 2 | 3
SELECT a, b, c FROM p WHERE c = 2
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT a, b, c FROM p WHERE c = 2 ORDER BY c
-> INVALID ORDER BY is only supported when the partition key is restricted by an EQ or an IN.
SELECT a, b, c FROM p WHERE s = 4 ALLOW FILTERING
-> a int | b int | c int
-> 4 | 4 | null
SELECT a, b, c FROM p WHERE s = 4 AND c > 0 ALLOW FILTERING
-> a int | b int | c int
SELECT a, b, c FROM p WHERE v IS NOT NULL
-> INVALID Unsupported restriction: v IS NOT NULL
SELECT a, b, c FROM p WHERE "V" = 1
-> INVALID Undefined column name "V" in table answers.p
SELECT a, b, c FROM p WHERE (a, b) = (1, 1)
-> INVALID Multi-column relations can only be applied to clustering columns but was applied to: a
SELECT s FROM p WHERE a = 1 AND b = 1 AND c = 2
-> INVALID Cannot restrict clustering columns when selecting only static columns
SELECT a, s FROM p WHERE c = 2 ALLOW FILTERING
-> INVALID Cannot restrict clustering columns when selecting only static columns
SELECT s FROM p WHERE v = 1 ALLOW FILTERING
-> s int
-> null
SELECT DISTINCT a, b FROM p WHERE c = 1
-> INVALID SELECT DISTINCT with WHERE clause only supports restriction by partition key and/or static columns.
SELECT DISTINCT a, b FROM p WHERE a > 1 ALLOW FILTERING
-> a int | b int
-> 3 | 3
-> 2 | 1
-> 4 | 4
SELECT * FROM p WHERE a IN (?, ?) AND b = ? AND c IN ? AND token(a, b) > ?
-- prepare
-> markers a int | a int | b int | in(c) list<int> | partition key token bigint; key 1, 2
-> result a int | b int | c int | s int | v int
SELECT * FROM p WHERE a IN ? AND b IN (?) AND v IN ? AND s > ? ALLOW FILTERING
-- prepare
-> markers in(a) list<int> | b int | in(v) list<int> | s int
-> result a int | b int | c int | s int | v int
SELECT * FROM p WHERE a IN ? AND b = 1
-- with null
-> INVALID Invalid null value for column a
SELECT * FROM p WHERE v IN ? ALLOW FILTERING
-- with [1, 9]
-> a int | b int | c int | s int | v int
-> 3 | 3 | 6 | null | 9
-> 1 | 1 | 2 | null | 1

// Clustering columns, alone and as tuples. The second column is descending.
CREATE TABLE t (k int, a int, b int, c int, v int, PRIMARY KEY (k, a, b, c)) WITH CLUSTERING ORDER BY (a ASC, b DESC, c ASC)
BEGIN BATCH INSERT INTO t (k, a, b, c, v) VALUES (0, 0, 0, 0, 0); INSERT INTO t (k, a, b, c, v) VALUES (0, 0, 0, 1, 1); INSERT INTO t (k, a, b, c, v) VALUES (0, 0, 1, 0, 1); INSERT INTO t (k, a, b, c, v) VALUES (0, 0, 1, 1, 2); INSERT INTO t (k, a, b, c, v) VALUES (0, 1, 0, 0, 1); INSERT INTO t (k, a, b, c, v) VALUES (0, 1, 0, 1, 2); INSERT INTO t (k, a, b, c, v) VALUES (0, 1, 1, 0, 2); INSERT INTO t (k, a, b, c, v) VALUES (0, 1, 1, 1, 3); APPLY BATCH
SELECT a, b, c FROM t WHERE k = 0 AND a = 1 AND (b, c) > (0, 0)
-> a int | b int | c int
-> 1 | 1 | 0
-> 1 | 1 | 1
-> 1 | 0 | 1
SELECT a, b, c FROM t WHERE k = 0 AND (a) = (1) AND b = 0 AND (c) < (1)
-> a int | b int | c int
-> 1 | 0 | 0
SELECT a, b, c FROM t WHERE k = 0 AND (a, b) = (1, 1) AND c > 0
-> a int | b int | c int
-> 1 | 1 | 1
SELECT a, b, c FROM t WHERE k = 0 AND (a, b) IN ((0, 1), (1, 0)) AND c IN (1, 5)
-> a int | b int | c int
-> 0 | 1 | 1
-> 1 | 0 | 1
SELECT a, b, c FROM t WHERE k = 0 AND a IN (0, 1) AND (b, c) IN ((0, 0), (1, 1))
-> a int | b int | c int
-> 0 | 1 | 1
-> 0 | 0 | 0
-> 1 | 1 | 1
-> 1 | 0 | 0
SELECT a, b, c FROM t WHERE k = 0 AND a IN (0, 1) AND (b, c) >= (1, 1)
-> a int | b int | c int
-> 0 | 1 | 1
-> 1 | 1 | 1
SELECT a, b, c FROM t WHERE k = 0 AND (a, b, c) > (0, 1, 0) AND a < 1
-> a int | b int | c int
-> 0 | 1 | 1
SELECT a, b, c FROM t WHERE k = 0 AND a >= 1 AND (a, b, c) < (1, 1, 0)
-> a int | b int | c int
-> 1 | 0 | 0
-> 1 | 0 | 1
SELECT a, b, c FROM t WHERE k = 0 AND (a, b) > (0, 0) AND (a, b, c) <= (1, 0, 0)
-> a int | b int | c int
-> 0 | 1 | 0
-> 0 | 1 | 1
-> 1 | 0 | 0
SELECT a, b, c FROM t WHERE k = 0 AND (a, b) IN ()
-> a int | b int | c int
SELECT a, b, c FROM t WHERE k = 0 AND (a, b) IN ((1, 1)) ORDER BY c DESC
-> a int | b int | c int
-> 1 | 1 | 1
-> 1 | 1 | 0
SELECT a, b, c FROM t WHERE k = 0 AND (a, b) IN ((1, 1), (0, 0)) ORDER BY c DESC
-> INVALID Order by currently only supports the ordering of columns following their declared order in the PRIMARY KEY
SELECT a, b, c FROM t WHERE k = 0 AND a IN (1) ORDER BY b ASC
-> a int | b int | c int
-> 1 | 0 | 1
-> 1 | 0 | 0
-> 1 | 1 | 1
-> 1 | 1 | 0
SELECT a, b, c FROM t WHERE k = 0 AND b = 1 ORDER BY a DESC, c DESC ALLOW FILTERING
-> a int | b int | c int
-> 1 | 1 | 1
-> 1 | 1 | 0
-> 0 | 1 | 1
-> 0 | 1 | 0
SELECT a, b, c FROM t WHERE k = 0 AND b = 1
-> INVALID PRIMARY KEY column "b" cannot be restricted as preceding column "a" is not restricted
SELECT a, b, c FROM t WHERE k = 0 AND a = 1 AND c = 1
-> INVALID PRIMARY KEY column "c" cannot be restricted as preceding column "b" is not restricted
SELECT a, b, c FROM t WHERE k = 0 AND a > 0 AND b = 1
-> INVALID Clustering column "b" cannot be restricted (preceding column "a" is restricted by a non-EQ relation)
SELECT a, b, c FROM t WHERE k = 0 AND b = 1 AND a > 0
-> INVALID PRIMARY KEY column "b" cannot be restricted (preceding column "a" is restricted by a non-EQ relation)
SELECT a, b, c FROM t WHERE k = 0 AND c = 1 AND a > 0
-> INVALID PRIMARY KEY column "c" cannot be restricted (preceding column "a" is restricted by a non-EQ relation)
SELECT a, b, c FROM t WHERE k = 0 AND (a, b) > (0, 0) AND c = 1
-> INVALID Clustering column "c" cannot be restricted (preceding column "a" is restricted by a non-EQ relation)
SELECT a, b, c FROM t WHERE k = 0 AND c = 1 AND (a, b) > (0, 0)
-> INVALID PRIMARY KEY column "c" cannot be restricted (preceding column "a" is restricted by a non-EQ relation)
SELECT a, b, c FROM t WHERE k = 0 AND a > 0 AND (b, c) = (1, 1)
-> INVALID Clustering column "b" cannot be restricted (preceding column "a" is restricted by a non-EQ relation)
SELECT a, b, c FROM t WHERE k = 0 AND (b, c) > (0, 0)
-> INVALID PRIMARY KEY column "b" cannot be restricted as preceding column "a" is not restricted
SELECT a, b, c FROM t WHERE k = 0 AND b > 0 AND c = 1
-> INVALID Clustering column "c" cannot be restricted (preceding column "b" is restricted by a non-EQ relation)
SELECT a, b, c FROM t WHERE k = 0 AND (a, b) = (1, 1) AND a = 1
-> INVALID a cannot be restricted by more than one relation if it includes an Equal
SELECT a, b, c FROM t WHERE k = 0 AND a = 1 AND (a, b) > (1, 1)
-> INVALID a cannot be restricted by more than one relation if it includes an Equal
SELECT a, b, c FROM t WHERE k = 0 AND (a, b) > (1, 1) AND b = 1
-> INVALID Column "b" cannot be restricted by both an equality and an inequality relation
SELECT a, b, c FROM t WHERE k = 0 AND (a, b) > (1, 1) AND b < 1
-> INVALID Column "b" cannot be restricted by two inequalities not starting with the same column
SELECT a, b, c FROM t WHERE k = 0 AND b < 1 AND (a, b) > (1, 1)
-> INVALID Column "b" cannot be restricted by two inequalities not starting with the same column
SELECT a, b, c FROM t WHERE k = 0 AND (a, b) > (1, 1) AND a >= 1
-> INVALID More than one restriction was found for the start bound on a
SELECT a, b, c FROM t WHERE k = 0 AND a < 1 AND (a, b) < (1, 1)
-> INVALID More than one restriction was found for the end bound on a
SELECT a, b, c FROM t WHERE k = 0 AND (a, b) IN ((1, 1), (0, 0)) AND b = 1
-> INVALID b cannot be restricted by more than one relation if it includes a IN
SELECT a, b, c FROM t WHERE k = 0 AND a > 0 AND a IN (1, 2)
-> INVALID Column "a" cannot be restricted by both an equality and an inequality relation
SELECT a, b, c FROM t WHERE k = 0 AND (a, a) = (1, 1)
-> INVALID Column "a" appeared twice in a relation: (a, a) = (1, 1)
SELECT a, b, c FROM t WHERE k = 0 AND (b, a) = (1, 1)
-> INVALID Clustering columns must appear in the PRIMARY KEY order in multi-column relations: (b, a) = (1, 1)
SELECT a, b, c FROM t WHERE k = 0 AND (a, c) IN ((1, 1))
-> INVALID Clustering columns must appear in the PRIMARY KEY order in multi-column relations: (a, c) IN ((1, 1))
SELECT a, b, c FROM t WHERE k = 0 AND (a, v) = (1, 1)
-> INVALID Multi-column relations can only be applied to clustering columns but was applied to: v
SELECT a, b, c FROM t WHERE k = 0 AND (a, b) = (1)
-> INVALID Expected 2 elements in value tuple, but got 1: (1)
SELECT a, b, c FROM t WHERE k = 0 AND (a, b) > (1, 1, 1)
-> INVALID Expected 2 elements in value tuple, but got 3: (1, 1, 1)
SELECT a, b, c FROM t WHERE k = 0 AND (a, b) IN ((1, 1), (1))
-> INVALID Expected 2 elements in value tuple, but got 1: (1)
SELECT a, b, c FROM t WHERE k = 0 AND (a, b) = (1, 'x')
-> INVALID Invalid STRING constant (x) for "b" of type int
SELECT a, b, c FROM t WHERE k = 0 AND (a, b) = (1, null)
-> INVALID Invalid null value for column b
SELECT a, b, c FROM t WHERE k = 0 AND (a, b) > (1, null)
-> INVALID Invalid null value in condition for column b
SELECT a, b, c FROM t WHERE k = 0 AND (a, b) IN ((1, null), (1, 1))
-> INVALID Invalid null value in condition for columns: [a, b]
// Quorate refuses null in every relation.
SELECT a, b, c FROM t WHERE k = 0 AND a > null
-> a int | b int | c int
-> 0 | 1 | 0
-> 0 | 1 | 1
-> 0 | 0 | 0
-> 0 | 0 | 1
-> 1 | 1 | 0
-> 1 | 1 | 1
-> 1 | 0 | 0
-> 1 | 0 | 1
=> INVALID Invalid null value in condition for column a
SELECT a, b, c FROM t WHERE k = 0 AND a = null
-> INVALID Invalid null value in condition for column a
SELECT a, b, c FROM t WHERE k = 0 AND a IN (1, null)
-> INVALID Invalid null value in condition for column a
SELECT a, b, c FROM t WHERE k = 0 AND (a, b) = 1
-> SYNTAX_ERROR
SELECT a, b, c FROM t WHERE k = 0 AND (a, b) IN (1, 2)
-> SYNTAX_ERROR
SELECT a, b, c FROM t WHERE k = 0 AND (a = 1)
-> a int | b int | c int
-> 1 | 1 | 0
-> 1 | 1 | 1
-> 1 | 0 | 0
-> 1 | 0 | 1
SELECT a, b, c FROM t WHERE k = 0 AND ((a, b) = (1, 1))
-> a int | b int | c int
-> 1 | 1 | 0
-> 1 | 1 | 1
SELECT a, b, c FROM t WHERE k = 0 AND a IN (1, 1, 0) AND b = 0
-> a int | b int | c int
-> 0 | 0 | 0
-> 0 | 0 | 1
-> 1 | 0 | 0
-> 1 | 0 | 1
SELECT a, b, c FROM t WHERE k = 0 AND b = 1 ALLOW FILTERING
-> a int | b int | c int
-> 0 | 1 | 0
-> 0 | 1 | 1
-> 1 | 1 | 0
-> 1 | 1 | 1
SELECT a, b, c FROM t WHERE k = 0 AND a > 0 AND c = 1 ALLOW FILTERING
-> a int | b int | c int
-> 1 | 1 | 1
-> 1 | 0 | 1
SELECT a, b, c FROM t WHERE k = 0 AND a > 0 AND b > 0 AND c < 1 ALLOW FILTERING
-> a int | b int | c int
-> 1 | 1 | 0
SELECT a, b, c FROM t WHERE k = 0 AND b IN (0, 5) AND c IN (1) ALLOW FILTERING
-> a int | b int | c int
-> 0 | 0 | 1
-> 1 | 0 | 1
SELECT a, b, c FROM t WHERE k = 0 AND (b, c) = (1, 0) ALLOW FILTERING
-> a int | b int | c int
-> 0 | 1 | 0
-> 1 | 1 | 0
SELECT a, b, c FROM t WHERE k = 0 AND (b, c) IN ((1, 0)) ALLOW FILTERING
-> a int | b int | c int
-> 0 | 1 | 0
-> 1 | 1 | 0
SELECT a, b, c FROM t WHERE k = 0 AND (b, c) IN ((1, 0), (0, 1)) ALLOW FILTERING
-> INVALID Multicolumn IN filters are not supported
SELECT a, b, c FROM t WHERE k = 0 AND (c) IN ((1), (7)) ALLOW FILTERING
-> a int | b int | c int
-> 0 | 1 | 1
-> 0 | 0 | 1
-> 1 | 1 | 1
-> 1 | 0 | 1
SELECT a, b, c FROM t WHERE k = 0 AND (b, c) > (1, 0) ALLOW FILTERING
-> INVALID Multi-column slice restrictions cannot be used for filtering.
SELECT a, b, c FROM t WHERE k = 0 AND (c) > (0) ALLOW FILTERING
-> INVALID Multi-column slice restrictions cannot be used for filtering.
SELECT a, b, c FROM t WHERE k = 0 AND (a, b) > (0, 0) AND c = 1 ALLOW FILTERING
-> a int | b int | c int
-> 0 | 1 | 1
-> 1 | 1 | 1
-> 1 | 0 | 1
SELECT a, b, c FROM t WHERE k = 0 AND b = null ALLOW FILTERING
-> INVALID Unsupported null value for column b
SELECT a, b, c FROM t WHERE k = 0 AND v > null ALLOW FILTERING
-> INVALID Unsupported null value for column v
SELECT a, b, c FROM t WHERE k = 0 AND v IN (0, 3) ALLOW FILTERING
-> a int | b int | c int
-> 0 | 0 | 0
-> 1 | 1 | 1
SELECT a, b, c FROM t WHERE k = 0 AND v IN (0, 3)
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT a, b, c FROM t WHERE k = 0 AND v > 0 AND v < 2 ALLOW FILTERING
-> a int | b int | c int
-> 0 | 1 | 0
-> 0 | 0 | 1
-> 1 | 0 | 0
SELECT a, b, c FROM t WHERE k = 0 AND v = 1 AND v = 1 ALLOW FILTERING
-> INVALID v cannot be restricted by more than one relation if it includes an Equal
SELECT a, b, c FROM t WHERE k = 0 AND v < 1 AND v <= 1 ALLOW FILTERING
-> INVALID More than one restriction was found for the end bound on v
SELECT a, b, c FROM t WHERE k = 0 AND v CONTAINS 1 ALLOW FILTERING
-> INVALID Cannot use CONTAINS on non-collection column v
SELECT a, b, c FROM t WHERE k = 0 AND v LIKE 1 ALLOW FILTERING
-> INVALID LIKE restriction is only supported on properly indexed columns. v LIKE 1 is not valid.
SELECT a, b, c FROM t WHERE (a, b) > (1, 0) ALLOW FILTERING
-> a int | b int | c int
-> 1 | 1 | 0
-> 1 | 1 | 1
SELECT a, b, c FROM t WHERE (a, b) IN ((1, 0), (5, 5)) ALLOW FILTERING
-> a int | b int | c int
-> 1 | 0 | 0
-> 1 | 0 | 1
SELECT a FROM t WHERE k = ? AND (a, b) = (?, ?) AND (c) > ?
-- prepare
-> markers k int | a int | b int | (c) tuple<int>; key 0
-> result a int
SELECT a FROM t WHERE k = 0 AND (a, b) IN (?, ?) AND (c) IN ?
-- prepare
-> markers (a,b) tuple<int, int> | (a,b) tuple<int, int> | in(c) list<tuple<int>>
-> result a int
SELECT a, b, c FROM t WHERE k = 0 AND (b, c) = ? ALLOW FILTERING
-- with (1, 1)
-> a int | b int | c int
-> 0 | 1 | 1
-> 1 | 1 | 1
SELECT a, b, c FROM t WHERE k = 0 AND (a, b, c) > ?
-- with (1, 0)
-> SERVER_ERROR java.lang.AssertionError
=> a int | b int | c int
=> 1 | 1 | 0
=> 1 | 1 | 1

// UPDATE and DELETE.
UPDATE p SET v = 0 WHERE a = 1 AND c = 1
-> INVALID Some partition key parts are missing: b
UPDATE p SET v = 0 WHERE a = 1 AND b > 1 AND c = 1
-> INVALID Only EQ and IN relation are supported on the partition key (unless you use the token() function) for UPDATE statements
UPDATE p SET v = 0 WHERE token(a, b) = 1 AND c = 1
-> INVALID The token function cannot be used in WHERE clauses for UPDATE statements
UPDATE p SET v = 0 WHERE a = 1 AND b = 1
-> INVALID Some clustering keys are missing: c
UPDATE p SET v = 0 WHERE a = 1 AND b = 1 AND c > 1
-> INVALID Slice restrictions are not supported on the clustering columns in UPDATE statements
UPDATE p SET v = 0 WHERE a = 1 AND b = 1 AND c = 1 AND v = 1 AND s = 1
-> INVALID Non PRIMARY KEY columns found in where clause: s, v 
UPDATE p SET v = 0 WHERE a = 1 AND b = 1 AND v = 1
-> INVALID Some clustering keys are missing: c
UPDATE p SET v = 0 WHERE a = 1 AND b = 1 AND c != 1
-> INVALID Unsupported "!=" relation: c != 1
UPDATE p SET v = 0 WHERE a = 1 AND b = 1 AND c CONTAINS 1
-> INVALID Cannot use UPDATE with CONTAINS
UPDATE p SET v = 0 WHERE a IN (1, 2) AND b = 1 AND c IN (2, 3) AND token(a, b) = token(2, 1)
UPDATE p SET v = 0 WHERE a IN () AND b = 1 AND c = 1
DELETE FROM p WHERE a = 1
-> INVALID Some partition key parts are missing: b
DELETE FROM p WHERE a > 1 AND b = 1
-> INVALID Only EQ and IN relation are supported on the partition key (unless you use the token() function) for DELETE statements
DELETE FROM p WHERE token(a, b) > 1
-> INVALID The token function cannot be used in WHERE clauses for DELETE statements
DELETE FROM p WHERE a = 1 AND b = 1 AND v = 1
-> INVALID Non PRIMARY KEY columns found in where clause: v 
DELETE v FROM p WHERE a = 1 AND b = 1
-> INVALID Range deletions are not supported for specific columns
DELETE v FROM p WHERE a = 1 AND b = 1 AND c > 1
-> INVALID Range deletions are not supported for specific columns
DELETE s FROM p WHERE a = 1 AND b = 1 AND c > 1
-> INVALID Invalid restrictions on clustering columns since the DELETE statement modifies only static columns
DELETE s, v FROM p WHERE a = 1 AND b = 1
-> INVALID Range deletions are not supported for specific columns
DELETE FROM p WHERE a = 1 AND b = 1 AND c CONTAINS KEY 1
-> INVALID Cannot use DELETE with CONTAINS KEY
DELETE v FROM t WHERE k = 0 AND a = 1
-> INVALID Range deletions are not supported for specific columns
DELETE FROM t WHERE k = 0 AND b = 1
-> INVALID PRIMARY KEY column "b" cannot be restricted as preceding column "a" is not restricted
DELETE FROM t WHERE k = 0 AND a > 0 AND b = 1
-> INVALID Clustering column "b" cannot be restricted (preceding column "a" is restricted by a non-EQ relation)
DELETE FROM t WHERE k = 0 AND a = 0 AND (b, c) > (0, 0) AND (b, c) < (1, 1)
DELETE FROM t WHERE k = 0 AND (a, b) IN ((1, 0), (7, 7)) AND c >= 1
UPDATE t SET v = 9 WHERE k = 0 AND b = 1
-> INVALID Some clustering keys are missing: a, c
UPDATE t SET v = 9 WHERE k = 0 AND (a, b) IN ((1, 1), (2, 2)) AND (c) = (1)
SELECT * FROM p
-> a int | b int | c int | s int | v int
-> 3 | 3 | 6 | null | 9
-> 2 | 1 | 2 | null | 0
-> 2 | 1 | 3 | null | 0
-> 1 | 2 | 3 | null | 2
-> 1 | 1 | 2 | null | 1
-> 4 | 4 | null | 4 | null
SELECT * FROM t
-> k int | a int | b int | c int | v int
-> 0 | 0 | 1 | 1 | 2
-> 0 | 0 | 0 | 0 | 0
-> 0 | 1 | 1 | 0 | 2
-> 0 | 1 | 1 | 1 | 9
-> 0 | 1 | 0 | 0 | 1
-> 0 | 2 | 2 | 1 | 9

// Collections, user types and durations.
CREATE TYPE u (x int, d duration)
CREATE TABLE c (k frozen<set<int>>, f frozen<map<int, int>>, l list<int>, s set<int> static, m map<text, int>, u u, fu frozen<u>, d duration, ld frozen<list<duration>>, td tuple<int, duration>, PRIMARY KEY (k, f))
INSERT INTO c (k, f, l, s, m, d, fu) VALUES ({1, 2}, {1: 2}, [1, 1], {5}, {'a': 1, 'b': 2}, 1h, {x: 1})
INSERT INTO c (k, f, l, m) VALUES ({2}, {2: 1, 3: 3}, [2], {'a': 2})
INSERT INTO c (k, f) VALUES ({3}, {})
SELECT k, f FROM c WHERE k CONTAINS 2
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, f FROM c WHERE k CONTAINS 2 AND k CONTAINS 1 ALLOW FILTERING
-> k set<int> | f map<int, int>
-> {1, 2} | {1: 2}
SELECT k, f FROM c WHERE k CONTAINS 2 AND k = {2} ALLOW FILTERING
-> INVALID Collection column k can only be restricted by CONTAINS, CONTAINS KEY, or map-entry equality
SELECT k, f FROM c WHERE k = {2} AND k CONTAINS 2 ALLOW FILTERING
-> INVALID k cannot be restricted by more than one relation if it includes an Equal
SELECT k, f FROM c WHERE k = {2} AND f CONTAINS 1
-> INVALID Clustering columns can only be restricted with CONTAINS with a secondary index or filtering
SELECT k, f FROM c WHERE f CONTAINS 1 AND f CONTAINS KEY 3 ALLOW FILTERING
-> k set<int> | f map<int, int>
-> {2} | {2: 1, 3: 3}
SELECT k, f FROM c WHERE f[1] = 2 ALLOW FILTERING
-> INVALID Map-entry equality predicates on frozen map column f are not supported
SELECT k, f FROM c WHERE f > {1: 2} AND f CONTAINS 1 ALLOW FILTERING
-> INVALID Column "f" cannot be restricted by both an equality and an inequality relation
SELECT k, f FROM c WHERE f > {1: 2} ALLOW FILTERING
-> k set<int> | f map<int, int>
-> {2} | {2: 1, 3: 3}
SELECT k, f FROM c WHERE l CONTAINS 1
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, f FROM c WHERE l CONTAINS 1 ALLOW FILTERING
-> k set<int> | f map<int, int>
-> {1, 2} | {1: 2}
SELECT k, f FROM c WHERE l CONTAINS null ALLOW FILTERING
-> INVALID Unsupported null value for column l
SELECT k, f FROM c WHERE l CONTAINS 'x' ALLOW FILTERING
-> INVALID Invalid STRING constant (x) for "value(l)" of type int
SELECT k, f FROM c WHERE l CONTAINS KEY 1 ALLOW FILTERING
-> INVALID Cannot use CONTAINS KEY on non-map column l
SELECT k, f FROM c WHERE l[0] = 1 ALLOW FILTERING
-> INVALID Indexes on list entries (l[index] = value) are not currently supported.
SELECT k, f FROM c WHERE l = [2] ALLOW FILTERING
-> INVALID Collection column 'l' (list<int>) cannot be restricted by a '=' relation
SELECT k, f FROM c WHERE l IN ([2]) ALLOW FILTERING
-> INVALID Collection column 'l' (list<int>) cannot be restricted by a 'IN' relation
SELECT k, f FROM c WHERE l > [2] ALLOW FILTERING
-> INVALID Collection column 'l' (list<int>) cannot be restricted by a '>' relation
SELECT k, f FROM c WHERE s CONTAINS 5 ALLOW FILTERING
-> k set<int> | f map<int, int>
-> {1, 2} | {1: 2}
SELECT k, f FROM c WHERE s[5] = 5 ALLOW FILTERING
-> INVALID Column s cannot be used as a map
SELECT k, f FROM c WHERE m['a'] = 1 AND m['b'] = 2 AND m CONTAINS KEY 'a' ALLOW FILTERING
-> k set<int> | f map<int, int>
-> {1, 2} | {1: 2}
SELECT k, f FROM c WHERE m['a'] > 1 ALLOW FILTERING
-> INVALID Only EQ relations are supported on map entries
SELECT k, f FROM c WHERE m[null] = 1 ALLOW FILTERING
-> INVALID Unsupported null map key for column m
SELECT k, f FROM c WHERE m['a'] = null ALLOW FILTERING
-> INVALID Unsupported null map value for column m
SELECT k, f FROM c WHERE m[1] = 1 ALLOW FILTERING
-> INVALID Invalid INTEGER constant (1) for "key(m)" of type text
SELECT k, f FROM c WHERE m CONTAINS KEY null ALLOW FILTERING
-> INVALID Unsupported null value for column m
SELECT k, f FROM c WHERE u = {x: 1} ALLOW FILTERING
-> INVALID Non-frozen UDT column 'u' (u) cannot be restricted by any relation
SELECT k, f FROM c WHERE u CONTAINS 1 ALLOW FILTERING
-> INVALID Cannot use CONTAINS on non-collection column u
SELECT k, f FROM c WHERE fu = {x: 1} ALLOW FILTERING
-> k set<int> | f map<int, int>
-> {1, 2} | {1: 2}
SELECT k, f FROM c WHERE d = 60m ALLOW FILTERING
-> k set<int> | f map<int, int>
-> {1, 2} | {1: 2}
SELECT k, f FROM c WHERE d IN (1h, 2h) ALLOW FILTERING
-> k set<int> | f map<int, int>
-> {1, 2} | {1: 2}
SELECT k, f FROM c WHERE d > 1h ALLOW FILTERING
-> INVALID Slice restrictions are not supported on duration columns
SELECT k, f FROM c WHERE ld > [1h] ALLOW FILTERING
-> INVALID Slice restrictions are not supported on collections containing durations
SELECT k, f FROM c WHERE td > (1, 1h) ALLOW FILTERING
-> INVALID Slice restrictions are not supported on tuples containing durations
SELECT k, f FROM c WHERE fu > {x: 1} ALLOW FILTERING
-> INVALID Slice restrictions are not supported on UDTs containing durations
SELECT k FROM c WHERE l CONTAINS ? AND m CONTAINS KEY ? AND m[?] = ? AND k CONTAINS ? ALLOW FILTERING
-- prepare
-> markers value(l) int | key(m) text | key(m) text | value(m) int | value(k) int
-> result k set<int>
DELETE FROM c WHERE k = {2} AND m['a'] = 1
-> INVALID Non PRIMARY KEY columns found in where clause: m 

// Tuples that are unset.
SELECT a FROM t WHERE k = 0 AND (a) = ?
-- with unset
-> INVALID Invalid unset value for tuple (a)
SELECT a FROM t WHERE k = 0 AND (a, b) > ?
-- with unset
-> INVALID Invalid unset value for tuple (a,b)
SELECT a FROM t WHERE k = 0 AND (a, b) IN ?
-- with unset
-> INVALID Invalid unset value for in(a,b)
SELECT a FROM t WHERE k = 0 AND (a, b) IN ?
-- with null
-> INVALID Invalid null value for IN restriction
SELECT a FROM t WHERE k = 0 AND (a, b) IN (?, ?)
-- with (1, 1), unset
-> INVALID Invalid unset value for tuple (a,b)
SELECT a FROM t WHERE k = 0 AND (a, b) = (?, ?)
-- with 1, unset
-> INVALID Invalid unset value for tuple field number 1
SELECT a FROM t WHERE k = 0 AND (a) > (?)
-- with unset
-> INVALID Invalid unset value for tuple field number 0
