// Values with several forms, and empty values, as keys. They keep their bytes, and sort as in Cassandra.
CREATE TYPE u (a int, b text)
// int
CREATE TABLE t0 (k int, a int, d int, m map<int, int> static, PRIMARY KEY (k, a, d)) WITH CLUSTERING ORDER BY (a ASC, d DESC)
BEGIN BATCH INSERT INTO t0 (k, a, d) VALUES (1, ?, ?) INSERT INTO t0 (k, a, d) VALUES (2, ?, ?) UPDATE t0 SET m[?] = 0 WHERE k = 1 APPLY BATCH
-- with empty, -2147483648, -2147483648, empty, empty
BEGIN BATCH INSERT INTO t0 (k, a, d) VALUES (1, ?, ?) INSERT INTO t0 (k, a, d) VALUES (2, ?, ?) UPDATE t0 SET m[?] = 1 WHERE k = 1 APPLY BATCH
-- with -2147483648, -2147483648, -2147483648, -2147483648, -2147483648
BEGIN BATCH INSERT INTO t0 (k, a, d) VALUES (1, ?, ?) INSERT INTO t0 (k, a, d) VALUES (2, ?, ?) UPDATE t0 SET m[?] = 2 WHERE k = 1 APPLY BATCH
-- with 0, -2147483648, -2147483648, 0, 0
SELECT a AS hex FROM t0 WHERE k = 1
-> hex int
-> 0x
-> 0x80000000
-> 0x00000000
SELECT d AS hex FROM t0 WHERE k = 2
-> hex int
-> 0x00000000
-> 0x80000000
-> 0x
SELECT m AS hex FROM t0 WHERE k = 1 LIMIT 1
-> hex map<int, int>
-> 0x000000030000000000000004000000000000000480000000000000040000000100000004000000000000000400000002
SELECT count(*) FROM t0 WHERE k = 1 AND a > ?
-- with empty
-> count bigint
-> 2
SELECT count(*) FROM t0 WHERE k = 2 AND a = ? AND d <= ?
-- with -2147483648, empty
-> count bigint
-> 1
// text
CREATE TABLE t1 (k int, a text, d text, m map<text, int> static, PRIMARY KEY (k, a, d)) WITH CLUSTERING ORDER BY (a ASC, d DESC)
BEGIN BATCH INSERT INTO t1 (k, a, d) VALUES (1, ?, ?) INSERT INTO t1 (k, a, d) VALUES (2, ?, ?) UPDATE t1 SET m[?] = 0 WHERE k = 1 APPLY BATCH
-- with empty, 'a', 'a', empty, empty
BEGIN BATCH INSERT INTO t1 (k, a, d) VALUES (1, ?, ?) INSERT INTO t1 (k, a, d) VALUES (2, ?, ?) UPDATE t1 SET m[?] = 1 WHERE k = 1 APPLY BATCH
-- with 'a', 'a', 'a', 'a', 'a'
BEGIN BATCH INSERT INTO t1 (k, a, d) VALUES (1, ?, ?) INSERT INTO t1 (k, a, d) VALUES (2, ?, ?) UPDATE t1 SET m[?] = 2 WHERE k = 1 APPLY BATCH
-- with 0x00, 'a', 'a', 0x00, 0x00
SELECT a AS hex FROM t1 WHERE k = 1
-> hex text
-> 0x
-> 0x00
-> 0x61
SELECT d AS hex FROM t1 WHERE k = 2
-> hex text
-> 0x61
-> 0x00
-> 0x
SELECT m AS hex FROM t1 WHERE k = 1 LIMIT 1
-> hex map<text, int>
-> 0x000000030000000000000004000000000000000100000000040000000200000001610000000400000001
SELECT count(*) FROM t1 WHERE k = 1 AND a > ?
-- with empty
-> count bigint
-> 2
SELECT count(*) FROM t1 WHERE k = 2 AND a = ? AND d <= ?
-- with 'a', empty
-> count bigint
-> 1
// uuid
CREATE TABLE t2 (k int, a uuid, d uuid, m map<uuid, int> static, PRIMARY KEY (k, a, d)) WITH CLUSTERING ORDER BY (a ASC, d DESC)
BEGIN BATCH INSERT INTO t2 (k, a, d) VALUES (1, ?, ?) INSERT INTO t2 (k, a, d) VALUES (2, ?, ?) UPDATE t2 SET m[?] = 0 WHERE k = 1 APPLY BATCH
-- with empty, 0x00000000000000000000000000000000, 0x00000000000000000000000000000000, empty, empty
BEGIN BATCH INSERT INTO t2 (k, a, d) VALUES (1, ?, ?) INSERT INTO t2 (k, a, d) VALUES (2, ?, ?) UPDATE t2 SET m[?] = 1 WHERE k = 1 APPLY BATCH
-- with 0x00000000000000000000000000000000, 0x00000000000000000000000000000000, 0x00000000000000000000000000000000, 0x00000000000000000000000000000000, 0x00000000000000000000000000000000
SELECT a AS hex FROM t2 WHERE k = 1
-> hex uuid
-> 0x
-> 0x00000000000000000000000000000000
SELECT d AS hex FROM t2 WHERE k = 2
-> hex uuid
-> 0x00000000000000000000000000000000
-> 0x
SELECT m AS hex FROM t2 WHERE k = 1 LIMIT 1
-> hex map<uuid, int>
-> 0x0000000200000000000000040000000000000010000000000000000000000000000000000000000400000001
SELECT count(*) FROM t2 WHERE k = 1 AND a > ?
-- with empty
-> count bigint
-> 1
SELECT count(*) FROM t2 WHERE k = 2 AND a = ? AND d <= ?
-- with 0x00000000000000000000000000000000, empty
-> count bigint
-> 1
// timeuuid
CREATE TABLE t3 (k int, a timeuuid, d timeuuid, m map<timeuuid, int> static, PRIMARY KEY (k, a, d)) WITH CLUSTERING ORDER BY (a ASC, d DESC)
BEGIN BATCH INSERT INTO t3 (k, a, d) VALUES (1, ?, ?) INSERT INTO t3 (k, a, d) VALUES (2, ?, ?) UPDATE t3 SET m[?] = 0 WHERE k = 1 APPLY BATCH
-- with empty, 0x00000000000010008080808080808080, 0x00000000000010008080808080808080, empty, empty
BEGIN BATCH INSERT INTO t3 (k, a, d) VALUES (1, ?, ?) INSERT INTO t3 (k, a, d) VALUES (2, ?, ?) UPDATE t3 SET m[?] = 1 WHERE k = 1 APPLY BATCH
-- with 0x00000000000010008080808080808080, 0x00000000000010008080808080808080, 0x00000000000010008080808080808080, 0x00000000000010008080808080808080, 0x00000000000010008080808080808080
SELECT a AS hex FROM t3 WHERE k = 1
-> hex timeuuid
-> 0x
-> 0x00000000000010008080808080808080
SELECT d AS hex FROM t3 WHERE k = 2
-> hex timeuuid
-> 0x00000000000010008080808080808080
-> 0x
SELECT m AS hex FROM t3 WHERE k = 1 LIMIT 1
-> hex map<timeuuid, int>
-> 0x0000000200000000000000040000000000000010000000000000100080808080808080800000000400000001
SELECT count(*) FROM t3 WHERE k = 1 AND a > ?
-- with empty
-> count bigint
-> 1
SELECT count(*) FROM t3 WHERE k = 2 AND a = ? AND d <= ?
-- with 0x00000000000010008080808080808080, empty
-> count bigint
-> 1
// timestamp
CREATE TABLE t4 (k int, a timestamp, d timestamp, m map<timestamp, int> static, PRIMARY KEY (k, a, d)) WITH CLUSTERING ORDER BY (a ASC, d DESC)
BEGIN BATCH INSERT INTO t4 (k, a, d) VALUES (1, ?, ?) INSERT INTO t4 (k, a, d) VALUES (2, ?, ?) UPDATE t4 SET m[?] = 0 WHERE k = 1 APPLY BATCH
-- with empty, 0x8000000000000000, 0x8000000000000000, empty, empty
BEGIN BATCH INSERT INTO t4 (k, a, d) VALUES (1, ?, ?) INSERT INTO t4 (k, a, d) VALUES (2, ?, ?) UPDATE t4 SET m[?] = 1 WHERE k = 1 APPLY BATCH
-- with 0x8000000000000000, 0x8000000000000000, 0x8000000000000000, 0x8000000000000000, 0x8000000000000000
SELECT a AS hex FROM t4 WHERE k = 1
-> hex timestamp
-> 0x
-> 0x8000000000000000
SELECT d AS hex FROM t4 WHERE k = 2
-> hex timestamp
-> 0x8000000000000000
-> 0x
SELECT m AS hex FROM t4 WHERE k = 1 LIMIT 1
-> hex map<timestamp, int>
-> 0x000000020000000000000004000000000000000880000000000000000000000400000001
SELECT count(*) FROM t4 WHERE k = 1 AND a > ?
-- with empty
-> count bigint
-> 1
SELECT count(*) FROM t4 WHERE k = 2 AND a = ? AND d <= ?
-- with 0x8000000000000000, empty
-> count bigint
-> 1
// inet
CREATE TABLE t5 (k int, a inet, d inet, m map<inet, int> static, PRIMARY KEY (k, a, d)) WITH CLUSTERING ORDER BY (a ASC, d DESC)
BEGIN BATCH INSERT INTO t5 (k, a, d) VALUES (1, ?, ?) INSERT INTO t5 (k, a, d) VALUES (2, ?, ?) UPDATE t5 SET m[?] = 0 WHERE k = 1 APPLY BATCH
-- with empty, '0.0.0.0', '0.0.0.0', empty, empty
BEGIN BATCH INSERT INTO t5 (k, a, d) VALUES (1, ?, ?) INSERT INTO t5 (k, a, d) VALUES (2, ?, ?) UPDATE t5 SET m[?] = 1 WHERE k = 1 APPLY BATCH
-- with '0.0.0.0', '0.0.0.0', '0.0.0.0', '0.0.0.0', '0.0.0.0'
BEGIN BATCH INSERT INTO t5 (k, a, d) VALUES (1, ?, ?) INSERT INTO t5 (k, a, d) VALUES (2, ?, ?) UPDATE t5 SET m[?] = 2 WHERE k = 1 APPLY BATCH
-- with 0x00000000000000000000ffff01020304, '0.0.0.0', '0.0.0.0', 0x00000000000000000000ffff01020304, 0x00000000000000000000ffff01020304
SELECT a AS hex FROM t5 WHERE k = 1
-> hex inet
-> 0x
-> 0x00000000
-> 0x00000000000000000000ffff01020304
SELECT d AS hex FROM t5 WHERE k = 2
-> hex inet
-> 0x00000000000000000000ffff01020304
-> 0x00000000
-> 0x
SELECT m AS hex FROM t5 WHERE k = 1 LIMIT 1
-> hex map<inet, int>
-> 0x00000003000000000000000400000000000000040000000000000004000000010000001000000000000000000000ffff010203040000000400000002
SELECT count(*) FROM t5 WHERE k = 1 AND a > ?
-- with empty
-> count bigint
-> 2
SELECT count(*) FROM t5 WHERE k = 2 AND a = ? AND d <= ?
-- with '0.0.0.0', empty
-> count bigint
-> 1
// boolean
CREATE TABLE t6 (k int, a boolean, d boolean, m map<boolean, int> static, PRIMARY KEY (k, a, d)) WITH CLUSTERING ORDER BY (a ASC, d DESC)
BEGIN BATCH INSERT INTO t6 (k, a, d) VALUES (1, ?, ?) INSERT INTO t6 (k, a, d) VALUES (2, ?, ?) UPDATE t6 SET m[?] = 0 WHERE k = 1 APPLY BATCH
-- with empty, 0x02, 0x02, empty, empty
BEGIN BATCH INSERT INTO t6 (k, a, d) VALUES (1, ?, ?) INSERT INTO t6 (k, a, d) VALUES (2, ?, ?) UPDATE t6 SET m[?] = 1 WHERE k = 1 APPLY BATCH
-- with 0x02, 0x02, 0x02, 0x02, 0x02
BEGIN BATCH INSERT INTO t6 (k, a, d) VALUES (1, ?, ?) INSERT INTO t6 (k, a, d) VALUES (2, ?, ?) UPDATE t6 SET m[?] = 2 WHERE k = 1 APPLY BATCH
-- with 0x00, 0x02, 0x02, 0x00, 0x00
SELECT a AS hex FROM t6 WHERE k = 1
-> hex boolean
-> 0x
-> 0x00
-> 0x02
SELECT d AS hex FROM t6 WHERE k = 2
-> hex boolean
-> 0x02
-> 0x00
-> 0x
SELECT m AS hex FROM t6 WHERE k = 1 LIMIT 1
-> hex map<boolean, int>
-> 0x000000030000000000000004000000000000000100000000040000000200000001020000000400000001
SELECT count(*) FROM t6 WHERE k = 1 AND a > ?
-- with empty
-> count bigint
-> 2
SELECT count(*) FROM t6 WHERE k = 2 AND a = ? AND d <= ?
-- with 0x02, empty
-> count bigint
-> 1
SELECT a AS hex, m[?] AS entry FROM t6 WHERE k = 1 AND a = ?
-- with 0xff, 0xff
-> hex boolean | entry int
-> 0x02 | 1
// varint
CREATE TABLE t7 (k int, a varint, d varint, m map<varint, int> static, PRIMARY KEY (k, a, d)) WITH CLUSTERING ORDER BY (a ASC, d DESC)
BEGIN BATCH INSERT INTO t7 (k, a, d) VALUES (1, ?, ?) INSERT INTO t7 (k, a, d) VALUES (2, ?, ?) UPDATE t7 SET m[?] = 0 WHERE k = 1 APPLY BATCH
-- with empty, 0x000001, 0x000001, empty, empty
BEGIN BATCH INSERT INTO t7 (k, a, d) VALUES (1, ?, ?) INSERT INTO t7 (k, a, d) VALUES (2, ?, ?) UPDATE t7 SET m[?] = 1 WHERE k = 1 APPLY BATCH
-- with 0x000001, 0x000001, 0x000001, 0x000001, 0x000001
BEGIN BATCH INSERT INTO t7 (k, a, d) VALUES (1, ?, ?) INSERT INTO t7 (k, a, d) VALUES (2, ?, ?) UPDATE t7 SET m[?] = 2 WHERE k = 1 APPLY BATCH
-- with 0xffff, 0x000001, 0x000001, 0xffff, 0xffff
BEGIN BATCH INSERT INTO t7 (k, a, d) VALUES (1, ?, ?) INSERT INTO t7 (k, a, d) VALUES (2, ?, ?) UPDATE t7 SET m[?] = 3 WHERE k = 1 APPLY BATCH
-- with 0x0000, 0x000001, 0x000001, 0x0000, 0x0000
BEGIN BATCH INSERT INTO t7 (k, a, d) VALUES (1, ?, ?) INSERT INTO t7 (k, a, d) VALUES (2, ?, ?) UPDATE t7 SET m[?] = 4 WHERE k = 1 APPLY BATCH
-- with 0x0080, 0x000001, 0x000001, 0x0080, 0x0080
SELECT a AS hex FROM t7 WHERE k = 1
-> hex varint
-> 0x
-> 0xffff
-> 0x0000
-> 0x000001
-> 0x0080
SELECT d AS hex FROM t7 WHERE k = 2
-> hex varint
-> 0x0080
-> 0x000001
-> 0x0000
-> 0xffff
-> 0x
SELECT m AS hex FROM t7 WHERE k = 1 LIMIT 1
-> hex map<varint, int>
-> 0x0000000500000000000000040000000000000002ffff000000040000000200000002000000000004000000030000000300000100000004000000010000000200800000000400000004
SELECT count(*) FROM t7 WHERE k = 1 AND a > ?
-- with empty
-> count bigint
-> 4
SELECT count(*) FROM t7 WHERE k = 2 AND a = ? AND d <= ?
-- with 0x000001, empty
-> count bigint
-> 1
SELECT a AS hex, m[?] AS entry FROM t7 WHERE k = 1 AND a = ?
-- with 1, 1
-> hex varint | entry int
-> 0x000001 | 1
// decimal
CREATE TABLE t8 (k int, a decimal, d decimal, m map<decimal, int> static, PRIMARY KEY (k, a, d)) WITH CLUSTERING ORDER BY (a ASC, d DESC)
BEGIN BATCH INSERT INTO t8 (k, a, d) VALUES (1, ?, ?) INSERT INTO t8 (k, a, d) VALUES (2, ?, ?) UPDATE t8 SET m[?] = 0 WHERE k = 1 APPLY BATCH
-- with empty, 0x00000002000064, 0x00000002000064, empty, empty
BEGIN BATCH INSERT INTO t8 (k, a, d) VALUES (1, ?, ?) INSERT INTO t8 (k, a, d) VALUES (2, ?, ?) UPDATE t8 SET m[?] = 1 WHERE k = 1 APPLY BATCH
-- with 0x00000002000064, 0x00000002000064, 0x00000002000064, 0x00000002000064, 0x00000002000064
BEGIN BATCH INSERT INTO t8 (k, a, d) VALUES (1, ?, ?) INSERT INTO t8 (k, a, d) VALUES (2, ?, ?) UPDATE t8 SET m[?] = 2 WHERE k = 1 APPLY BATCH
-- with 0x0000000500, 0x00000002000064, 0x00000002000064, 0x0000000500, 0x0000000500
BEGIN BATCH INSERT INTO t8 (k, a, d) VALUES (1, ?, ?) INSERT INTO t8 (k, a, d) VALUES (2, ?, ?) UPDATE t8 SET m[?] = 3 WHERE k = 1 APPLY BATCH
-- with 0x80000000ff, 0x00000002000064, 0x00000002000064, 0x80000000ff, 0x80000000ff
SELECT a AS hex FROM t8 WHERE k = 1
-> hex decimal
-> 0x
-> 0x80000000ff
-> 0x0000000500
-> 0x00000002000064
SELECT d AS hex FROM t8 WHERE k = 2
-> hex decimal
-> 0x00000002000064
-> 0x0000000500
-> 0x80000000ff
-> 0x
SELECT m AS hex FROM t8 WHERE k = 1 LIMIT 1
-> hex map<decimal, int>
-> 0x000000040000000000000004000000000000000580000000ff0000000400000003000000050000000500000000040000000200000007000000020000640000000400000001
SELECT count(*) FROM t8 WHERE k = 1 AND a > ?
-- with empty
-> count bigint
-> 3
SELECT count(*) FROM t8 WHERE k = 2 AND a = ? AND d <= ?
-- with 0x00000002000064, empty
-> count bigint
-> 1
SELECT a AS hex, m[?] AS entry FROM t8 WHERE k = 1 AND a = ?
-- with 1, 1
-> hex decimal | entry int
-> 0x00000002000064 | 1
// float
CREATE TABLE t9 (k int, a float, d float, m map<float, int> static, PRIMARY KEY (k, a, d)) WITH CLUSTERING ORDER BY (a ASC, d DESC)
BEGIN BATCH INSERT INTO t9 (k, a, d) VALUES (1, ?, ?) INSERT INTO t9 (k, a, d) VALUES (2, ?, ?) UPDATE t9 SET m[?] = 0 WHERE k = 1 APPLY BATCH
-- with empty, 0xffc00001, 0xffc00001, empty, empty
BEGIN BATCH INSERT INTO t9 (k, a, d) VALUES (1, ?, ?) INSERT INTO t9 (k, a, d) VALUES (2, ?, ?) UPDATE t9 SET m[?] = 1 WHERE k = 1 APPLY BATCH
-- with 0xffc00001, 0xffc00001, 0xffc00001, 0xffc00001, 0xffc00001
BEGIN BATCH INSERT INTO t9 (k, a, d) VALUES (1, ?, ?) INSERT INTO t9 (k, a, d) VALUES (2, ?, ?) UPDATE t9 SET m[?] = 2 WHERE k = 1 APPLY BATCH
-- with 0x80000000, 0xffc00001, 0xffc00001, 0x80000000, 0x80000000
BEGIN BATCH INSERT INTO t9 (k, a, d) VALUES (1, ?, ?) INSERT INTO t9 (k, a, d) VALUES (2, ?, ?) UPDATE t9 SET m[?] = 3 WHERE k = 1 APPLY BATCH
-- with 0x00000000, 0xffc00001, 0xffc00001, 0x00000000, 0x00000000
BEGIN BATCH INSERT INTO t9 (k, a, d) VALUES (1, ?, ?) INSERT INTO t9 (k, a, d) VALUES (2, ?, ?) UPDATE t9 SET m[?] = 4 WHERE k = 1 APPLY BATCH
-- with 0x7f800000, 0xffc00001, 0xffc00001, 0x7f800000, 0x7f800000
SELECT a AS hex FROM t9 WHERE k = 1
-> hex float
-> 0x
-> 0x80000000
-> 0x00000000
-> 0x7f800000
-> 0xffc00001
SELECT d AS hex FROM t9 WHERE k = 2
-> hex float
-> 0xffc00001
-> 0x7f800000
-> 0x00000000
-> 0x80000000
-> 0x
SELECT m AS hex FROM t9 WHERE k = 1 LIMIT 1
-> hex map<float, int>
-> 0x000000050000000000000004000000000000000480000000000000040000000200000004000000000000000400000003000000047f800000000000040000000400000004ffc000010000000400000001
SELECT count(*) FROM t9 WHERE k = 1 AND a > ?
-- with empty
-> count bigint
-> 4
SELECT count(*) FROM t9 WHERE k = 2 AND a = ? AND d <= ?
-- with 0xffc00001, empty
-> count bigint
-> 1
SELECT a AS hex, m[?] AS entry FROM t9 WHERE k = 1 AND a = ?
-- with NaN, NaN
-> hex float | entry int
-> 0xffc00001 | 1
// double
CREATE TABLE t10 (k int, a double, d double, m map<double, int> static, PRIMARY KEY (k, a, d)) WITH CLUSTERING ORDER BY (a ASC, d DESC)
BEGIN BATCH INSERT INTO t10 (k, a, d) VALUES (1, ?, ?) INSERT INTO t10 (k, a, d) VALUES (2, ?, ?) UPDATE t10 SET m[?] = 0 WHERE k = 1 APPLY BATCH
-- with empty, 0x7ff0000000000001, 0x7ff0000000000001, empty, empty
BEGIN BATCH INSERT INTO t10 (k, a, d) VALUES (1, ?, ?) INSERT INTO t10 (k, a, d) VALUES (2, ?, ?) UPDATE t10 SET m[?] = 1 WHERE k = 1 APPLY BATCH
-- with 0x7ff0000000000001, 0x7ff0000000000001, 0x7ff0000000000001, 0x7ff0000000000001, 0x7ff0000000000001
BEGIN BATCH INSERT INTO t10 (k, a, d) VALUES (1, ?, ?) INSERT INTO t10 (k, a, d) VALUES (2, ?, ?) UPDATE t10 SET m[?] = 2 WHERE k = 1 APPLY BATCH
-- with 0x8000000000000000, 0x7ff0000000000001, 0x7ff0000000000001, 0x8000000000000000, 0x8000000000000000
BEGIN BATCH INSERT INTO t10 (k, a, d) VALUES (1, ?, ?) INSERT INTO t10 (k, a, d) VALUES (2, ?, ?) UPDATE t10 SET m[?] = 3 WHERE k = 1 APPLY BATCH
-- with 0x0000000000000000, 0x7ff0000000000001, 0x7ff0000000000001, 0x0000000000000000, 0x0000000000000000
SELECT a AS hex FROM t10 WHERE k = 1
-> hex double
-> 0x
-> 0x8000000000000000
-> 0x0000000000000000
-> 0x7ff0000000000001
SELECT d AS hex FROM t10 WHERE k = 2
-> hex double
-> 0x7ff0000000000001
-> 0x0000000000000000
-> 0x8000000000000000
-> 0x
SELECT m AS hex FROM t10 WHERE k = 1 LIMIT 1
-> hex map<double, int>
-> 0x0000000400000000000000040000000000000008800000000000000000000004000000020000000800000000000000000000000400000003000000087ff00000000000010000000400000001
SELECT count(*) FROM t10 WHERE k = 1 AND a > ?
-- with empty
-> count bigint
-> 3
SELECT count(*) FROM t10 WHERE k = 2 AND a = ? AND d <= ?
-- with 0x7ff0000000000001, empty
-> count bigint
-> 1
SELECT a AS hex, m[?] AS entry FROM t10 WHERE k = 1 AND a = ?
-- with NaN, NaN
-> hex double | entry int
-> 0x7ff0000000000001 | 1
// frozen<tuple<int, decimal>>
CREATE TABLE t11 (k int, a frozen<tuple<int, decimal>>, d frozen<tuple<int, decimal>>, m map<frozen<tuple<int, decimal>>, int> static, PRIMARY KEY (k, a, d)) WITH CLUSTERING ORDER BY (a ASC, d DESC)
BEGIN BATCH INSERT INTO t11 (k, a, d) VALUES (1, ?, ?) INSERT INTO t11 (k, a, d) VALUES (2, ?, ?) UPDATE t11 SET m[?] = 0 WHERE k = 1 APPLY BATCH
-- with empty, (1), (1), empty, empty
BEGIN BATCH INSERT INTO t11 (k, a, d) VALUES (1, ?, ?) INSERT INTO t11 (k, a, d) VALUES (2, ?, ?) UPDATE t11 SET m[?] = 1 WHERE k = 1 APPLY BATCH
-- with (1), (1), (1), (1), (1)
BEGIN BATCH INSERT INTO t11 (k, a, d) VALUES (1, ?, ?) INSERT INTO t11 (k, a, d) VALUES (2, ?, ?) UPDATE t11 SET m[?] = 2 WHERE k = 1 APPLY BATCH
-- with (null, null), (1), (1), (null, null), (null, null)
BEGIN BATCH INSERT INTO t11 (k, a, d) VALUES (1, ?, ?) INSERT INTO t11 (k, a, d) VALUES (2, ?, ?) UPDATE t11 SET m[?] = 3 WHERE k = 1 APPLY BATCH
-- with (empty), (1), (1), (empty), (empty)
BEGIN BATCH INSERT INTO t11 (k, a, d) VALUES (1, ?, ?) INSERT INTO t11 (k, a, d) VALUES (2, ?, ?) UPDATE t11 SET m[?] = 4 WHERE k = 1 APPLY BATCH
-- with (1, 1.0), (1), (1), (1, 1.0), (1, 1.0)
BEGIN BATCH INSERT INTO t11 (k, a, d) VALUES (1, ?, ?) INSERT INTO t11 (k, a, d) VALUES (2, ?, ?) UPDATE t11 SET m[?] = 5 WHERE k = 1 APPLY BATCH
-- with (1, empty), (1), (1), (1, empty), (1, empty)
BEGIN BATCH INSERT INTO t11 (k, a, d) VALUES (1, ?, ?) INSERT INTO t11 (k, a, d) VALUES (2, ?, ?) UPDATE t11 SET m[?] = 6 WHERE k = 1 APPLY BATCH
-- with 0xfffffffe000000050000000002, (1), (1), 0xfffffffe000000050000000002, 0xfffffffe000000050000000002
SELECT a AS hex FROM t11 WHERE k = 1
-> hex tuple<int, decimal>
-> 0x
-> 0xffffffffffffffff
-> 0xfffffffe000000050000000002
-> 0x00000000
-> 0x0000000400000001
-> 0x000000040000000100000000
-> 0x000000040000000100000005000000010a
SELECT d AS hex FROM t11 WHERE k = 2
-> hex tuple<int, decimal>
-> 0x000000040000000100000005000000010a
-> 0x000000040000000100000000
-> 0x0000000400000001
-> 0x00000000
-> 0xfffffffe000000050000000002
-> 0xffffffffffffffff
-> 0x
SELECT m AS hex FROM t11 WHERE k = 1 LIMIT 1
-> hex map<tuple<int, decimal>, int>
-> 0x0000000700000000000000040000000000000008ffffffffffffffff00000004000000020000000dfffffffe00000005000000000200000004000000060000000400000000000000040000000300000008000000040000000100000004000000010000000c000000040000000100000000000000040000000500000011000000040000000100000005000000010a0000000400000004
SELECT count(*) FROM t11 WHERE k = 1 AND a > ?
-- with empty
-> count bigint
-> 6
SELECT count(*) FROM t11 WHERE k = 2 AND a = ? AND d <= ?
-- with (1), empty
-> count bigint
-> 1
SELECT a AS hex, m[?] AS entry FROM t11 WHERE k = 1 AND a = ?
-- with (1, null), (1, null)
-> hex tuple<int, decimal> | entry int
-> 0x0000000400000001 | 1
SELECT a AS hex, m[?] AS entry FROM t11 WHERE k = 1 AND a = ?
-- with (null), (null)
-> hex tuple<int, decimal> | entry int
-> 0xffffffffffffffff | 2
// frozen<u>
CREATE TABLE t12 (k int, a frozen<u>, d frozen<u>, m map<frozen<u>, int> static, PRIMARY KEY (k, a, d)) WITH CLUSTERING ORDER BY (a ASC, d DESC)
BEGIN BATCH INSERT INTO t12 (k, a, d) VALUES (1, ?, ?) INSERT INTO t12 (k, a, d) VALUES (2, ?, ?) UPDATE t12 SET m[?] = 0 WHERE k = 1 APPLY BATCH
-- with empty, (1), (1), empty, empty
BEGIN BATCH INSERT INTO t12 (k, a, d) VALUES (1, ?, ?) INSERT INTO t12 (k, a, d) VALUES (2, ?, ?) UPDATE t12 SET m[?] = 1 WHERE k = 1 APPLY BATCH
-- with (1), (1), (1), (1), (1)
BEGIN BATCH INSERT INTO t12 (k, a, d) VALUES (1, ?, ?) INSERT INTO t12 (k, a, d) VALUES (2, ?, ?) UPDATE t12 SET m[?] = 2 WHERE k = 1 APPLY BATCH
-- with (null, null), (1), (1), (null, null), (null, null)
BEGIN BATCH INSERT INTO t12 (k, a, d) VALUES (1, ?, ?) INSERT INTO t12 (k, a, d) VALUES (2, ?, ?) UPDATE t12 SET m[?] = 3 WHERE k = 1 APPLY BATCH
-- with (1, ''), (1), (1), (1, ''), (1, '')
BEGIN BATCH INSERT INTO t12 (k, a, d) VALUES (1, ?, ?) INSERT INTO t12 (k, a, d) VALUES (2, ?, ?) UPDATE t12 SET m[?] = 4 WHERE k = 1 APPLY BATCH
-- with (2, null), (1), (1), (2, null), (2, null)
SELECT a AS hex FROM t12 WHERE k = 1
-> hex u
-> 0x
-> 0xffffffffffffffff
-> 0x0000000400000001
-> 0x000000040000000100000000
-> 0x0000000400000002ffffffff
SELECT d AS hex FROM t12 WHERE k = 2
-> hex u
-> 0x0000000400000002ffffffff
-> 0x000000040000000100000000
-> 0x0000000400000001
-> 0xffffffffffffffff
-> 0x
SELECT m AS hex FROM t12 WHERE k = 1 LIMIT 1
-> hex map<u, int>
-> 0x0000000500000000000000040000000000000008ffffffffffffffff000000040000000200000008000000040000000100000004000000010000000c00000004000000010000000000000004000000030000000c0000000400000002ffffffff0000000400000004
SELECT count(*) FROM t12 WHERE k = 1 AND a > ?
-- with empty
-> count bigint
-> 4
SELECT count(*) FROM t12 WHERE k = 2 AND a = ? AND d <= ?
-- with (1), empty
-> count bigint
-> 1
SELECT a AS hex, m[?] AS entry FROM t12 WHERE k = 1 AND a = ?
-- with (1, null), (1, null)
-> hex u | entry int
-> 0x0000000400000001 | 1
SELECT a AS hex, m[?] AS entry FROM t12 WHERE k = 1 AND a = ?
-- with (null), (null)
-> hex u | entry int
-> 0xffffffffffffffff | 2
// frozen<list<decimal>>
CREATE TABLE t13 (k int, a frozen<list<decimal>>, d frozen<list<decimal>>, m map<frozen<list<decimal>>, int> static, PRIMARY KEY (k, a, d)) WITH CLUSTERING ORDER BY (a ASC, d DESC)
BEGIN BATCH INSERT INTO t13 (k, a, d) VALUES (1, ?, ?) INSERT INTO t13 (k, a, d) VALUES (2, ?, ?) UPDATE t13 SET m[?] = 0 WHERE k = 1 APPLY BATCH
-- with [1.0, 1.00], [], [], [1.0, 1.00], [1.0, 1.00]
BEGIN BATCH INSERT INTO t13 (k, a, d) VALUES (1, ?, ?) INSERT INTO t13 (k, a, d) VALUES (2, ?, ?) UPDATE t13 SET m[?] = 1 WHERE k = 1 APPLY BATCH
-- with [], [], [], [], []
SELECT a AS hex FROM t13 WHERE k = 1
-> hex list<decimal>
-> 0x00000000
-> 0x0000000200000005000000010a000000050000000264
SELECT d AS hex FROM t13 WHERE k = 2
-> hex list<decimal>
-> 0x0000000200000005000000010a000000050000000264
-> 0x00000000
SELECT m AS hex FROM t13 WHERE k = 1 LIMIT 1
-> hex map<list<decimal>, int>
-> 0x0000000200000004000000000000000400000001000000160000000200000005000000010a0000000500000002640000000400000000
SELECT a AS hex, m[?] AS entry FROM t13 WHERE k = 1 AND a = ?
-- with [1, 1], [1, 1]
-> hex list<decimal> | entry int
-> 0x0000000200000005000000010a000000050000000264 | 0
// frozen<map<decimal, frozen<u>>>
CREATE TABLE t14 (k int, a frozen<map<decimal, frozen<u>>>, d frozen<map<decimal, frozen<u>>>, m map<frozen<map<decimal, frozen<u>>>, int> static, PRIMARY KEY (k, a, d)) WITH CLUSTERING ORDER BY (a ASC, d DESC)
BEGIN BATCH INSERT INTO t14 (k, a, d) VALUES (1, ?, ?) INSERT INTO t14 (k, a, d) VALUES (2, ?, ?) UPDATE t14 SET m[?] = 0 WHERE k = 1 APPLY BATCH
-- with {1.0: (2, null), 2.0: (1)}, {}, {}, {1.0: (2, null), 2.0: (1)}, {1.0: (2, null), 2.0: (1)}
BEGIN BATCH INSERT INTO t14 (k, a, d) VALUES (1, ?, ?) INSERT INTO t14 (k, a, d) VALUES (2, ?, ?) UPDATE t14 SET m[?] = 1 WHERE k = 1 APPLY BATCH
-- with {}, {}, {}, {}, {}
SELECT a AS hex FROM t14 WHERE k = 1
-> hex map<decimal, u>
-> 0x00000000
-> 0x0000000200000005000000010a0000000c0000000400000002ffffffff000000050000000114000000080000000400000001
SELECT d AS hex FROM t14 WHERE k = 2
-> hex map<decimal, u>
-> 0x0000000200000005000000010a0000000c0000000400000002ffffffff000000050000000114000000080000000400000001
-> 0x00000000
SELECT m AS hex FROM t14 WHERE k = 1 LIMIT 1
-> hex map<map<decimal, u>, int>
-> 0x0000000200000004000000000000000400000001000000320000000200000005000000010a0000000c0000000400000002ffffffff0000000500000001140000000800000004000000010000000400000000
SELECT a AS hex, m[?] AS entry FROM t14 WHERE k = 1 AND a = ?
-- with {1: (2), 2: (1, null)}, {1: (2), 2: (1, null)}
-> hex map<decimal, u> | entry int
-> 0x0000000200000005000000010a0000000c0000000400000002ffffffff000000050000000114000000080000000400000001 | 0
// vector<float, 2>
CREATE TABLE t15 (k int, a vector<float, 2>, d vector<float, 2>, m map<vector<float, 2>, int> static, PRIMARY KEY (k, a, d)) WITH CLUSTERING ORDER BY (a ASC, d DESC)
BEGIN BATCH INSERT INTO t15 (k, a, d) VALUES (1, ?, ?) INSERT INTO t15 (k, a, d) VALUES (2, ?, ?) UPDATE t15 SET m[?] = 0 WHERE k = 1 APPLY BATCH
-- with 0xffc0000180000000, [0, 0], [0, 0], 0xffc0000180000000, 0xffc0000180000000
BEGIN BATCH INSERT INTO t15 (k, a, d) VALUES (1, ?, ?) INSERT INTO t15 (k, a, d) VALUES (2, ?, ?) UPDATE t15 SET m[?] = 1 WHERE k = 1 APPLY BATCH
-- with [0, 0], [0, 0], [0, 0], [0, 0], [0, 0]
SELECT a AS hex FROM t15 WHERE k = 1
-> hex vector<float, 2>
-> 0x0000000000000000
-> 0xffc0000180000000
SELECT d AS hex FROM t15 WHERE k = 2
-> hex vector<float, 2>
-> 0xffc0000180000000
-> 0x0000000000000000
SELECT m AS hex FROM t15 WHERE k = 1 LIMIT 1
-> hex map<vector<float, 2>, int>
-> 0x00000002000000080000000000000000000000040000000100000008ffc00001800000000000000400000000
SELECT a AS hex, m[?] AS entry FROM t15 WHERE k = 1 AND a = ?
-- with 0x7fc0000080000000, 0x7fc0000080000000
-> hex vector<float, 2> | entry int
-> 0xffc0000180000000 | 0
// vector<decimal, 2>
CREATE TABLE t16 (k int, a vector<decimal, 2>, d vector<decimal, 2>, m map<vector<decimal, 2>, int> static, PRIMARY KEY (k, a, d)) WITH CLUSTERING ORDER BY (a ASC, d DESC)
BEGIN BATCH INSERT INTO t16 (k, a, d) VALUES (1, ?, ?) INSERT INTO t16 (k, a, d) VALUES (2, ?, ?) UPDATE t16 SET m[?] = 0 WHERE k = 1 APPLY BATCH
-- with [1.0, 2.00], [1, 1], [1, 1], [1.0, 2.00], [1.0, 2.00]
BEGIN BATCH INSERT INTO t16 (k, a, d) VALUES (1, ?, ?) INSERT INTO t16 (k, a, d) VALUES (2, ?, ?) UPDATE t16 SET m[?] = 1 WHERE k = 1 APPLY BATCH
-- with [1, 1], [1, 1], [1, 1], [1, 1], [1, 1]
SELECT a AS hex FROM t16 WHERE k = 1
-> hex vector<decimal, 2>
-> 0x050000000001050000000001
-> 0x05000000010a060000000200c8
SELECT d AS hex FROM t16 WHERE k = 2
-> hex vector<decimal, 2>
-> 0x05000000010a060000000200c8
-> 0x050000000001050000000001
SELECT m AS hex FROM t16 WHERE k = 1 LIMIT 1
-> hex map<vector<decimal, 2>, int>
-> 0x000000020000000c05000000000105000000000100000004000000010000000d05000000010a060000000200c80000000400000000
SELECT a AS hex, m[?] AS entry FROM t16 WHERE k = 1 AND a = ?
-- with [1, 2], [1, 2]
-> hex vector<decimal, 2> | entry int
-> 0x05000000010a060000000200c8 | 0
// Elements of sets.
CREATE TABLE s (k int PRIMARY KEY, i set<int>, t set<text>, u set<frozen<u>>, f set<float>, v set<varint>, b set<boolean>)
INSERT INTO s (k, i, t, u, f) VALUES (1, ?, ?, ?, ?)
-- with {1, empty}, {'a', empty}, {(1), (2, null), empty, (null)}, {0xffc00001}
SELECT i AS hex1, t AS hex2, u AS hex3, f AS hex4 FROM s
-> hex1 set<int> | hex2 set<text> | hex3 set<u> | hex4 set<float>
-> 0x00000002000000000000000400000001 | 0x00000002000000000000000161 | 0x000000040000000000000004ffffffff0000000800000004000000010000000c0000000400000002ffffffff | 0x0000000100000004ffc00001
UPDATE s SET i = i - ?, u = u - ? WHERE k = 1
-- with {empty}, {(1, null), (2)}
SELECT i AS hex1, u AS hex2 FROM s
-> hex1 set<int> | hex2 set<u>
-> 0x000000010000000400000001 | 0x000000020000000000000004ffffffff
// Cassandra rewrites these elements of a bound set, but not the same keys of a map.
INSERT INTO s (k, v, b) VALUES (1, ?, ?)
-- with {0x0001}, {0x02}
SELECT v AS hex1, b AS hex2 FROM s
-> hex1 set<varint> | hex2 set<boolean>
-> 0x000000010000000101 | 0x000000010000000101
=> hex1 set<varint> | hex2 set<boolean>
=> 0x00000001000000020001 | 0x000000010000000102
// A new field of a user type does not change the keys.
ALTER TYPE u ADD c int
SELECT a AS hex FROM t12 WHERE k = 1
-> hex u
-> 0x
-> 0xffffffffffffffff
-> 0x0000000400000001
-> 0x000000040000000100000000
-> 0x0000000400000002ffffffff
SELECT u AS hex FROM s
-> hex set<u>
-> 0x000000020000000000000004ffffffff
// A list has values, not keys. An element is removed if it has the same bytes.
CREATE TABLE l (k int PRIMARY KEY, d list<decimal>, t list<frozen<tuple<int, int>>>, v tuple<int, int>)
INSERT INTO l (k, d, t, v) VALUES (1, [1.0, 1.00], [(1), (1, null)], (1))
SELECT JSON * FROM l
-> SERVER_ERROR java.lang.IndexOutOfBoundsException
=> [json] text
=> '{"k": 1, "d": [1.0, 1.00], "t": [[1, null], [1, null]], "v": [1, null]}'
UPDATE l SET d = d - [1.0], t = t - [(1, null)] WHERE k = 1 IF v = (1, null)
-> [applied] boolean
-> true
SELECT d, t AS hex1, v AS hex2 FROM l
-> d list<decimal> | hex1 list<tuple<int, int>> | hex2 tuple<int, int>
-> [1.00] | 0x00000001000000080000000400000001 | 0x0000000400000001
// Partition keys are equal only if their bytes are.
CREATE TABLE p (k frozen<tuple<decimal, int>> PRIMARY KEY)
INSERT INTO p (k) VALUES (?)
-- with (1.0)
INSERT INTO p (k) VALUES (?)
-- with (1.0, null)
INSERT INTO p (k) VALUES (?)
-- with (1, null)
INSERT INTO p (k) VALUES ((2))
SELECT token(k), k AS hex FROM p
-> system.token(k) bigint | hex tuple<decimal, int>
-> -4222619542595667107 | 0x00000005000000010a
-> -2983688300936905824 | 0x00000005000000010affffffff
-> -2301210215676574412 | 0x000000050000000001ffffffff
-> 6457005981451650775 | 0x000000050000000002
SELECT k AS hex FROM p WHERE k = ?
-- with (1.0)
-> hex tuple<decimal, int>
-> 0x00000005000000010a
CREATE TABLE e (a int, b decimal, PRIMARY KEY ((a, b)))
INSERT INTO e (a, b) VALUES (?, ?)
-- with empty, empty
SELECT token(a, b), a AS hex1, b AS hex2 FROM e
-> system.token(a, b) bigint | hex1 int | hex2 decimal
-> 9027482631457916009 | 0x | 0x
