// Drivers send the elements of sets and maps in any order, and some send them twice.
CREATE TABLE rows_by_map (id int, k frozen<map<text, int>>, v int, PRIMARY KEY (id, k))
CREATE TABLE rows_by_set (id int, k frozen<set<int>>, v int, PRIMARY KEY (id, k))
CREATE TABLE by_set (k frozen<set<int>> PRIMARY KEY, v int)
CREATE TABLE by_sets (k frozen<list<frozen<set<int>>>>, m frozen<map<text, int>>, v int, PRIMARY KEY ((k, m)))
INSERT INTO rows_by_map (id, k, v) VALUES (1, ?, 1)
-- with {'b': 2, 'a': 1}
INSERT INTO rows_by_map (id, k, v) VALUES (1, ?, 2)
-- with {'a': 1, 'b': 2}
SELECT v FROM rows_by_map WHERE id = 1 AND k = {'a': 1, 'b': 2}
-> v int
-> 2
SELECT v FROM rows_by_map WHERE id = 1 AND k = ?
-- with {'b': 2, 'a': 1}
-> v int
-> 2
SELECT v FROM rows_by_map WHERE id = 1 AND k IN (?)
-- with {'b': 2, 'a': 1}
-> v int
-> 2
SELECT v FROM rows_by_map WHERE id = 1 AND k IN ?
-- with [{'b': 2, 'a': 1}]
-> v int
-> 2
SELECT * FROM rows_by_map
-> id int | k map<text, int> | v int
-> 1 | {'a': 1, 'b': 2} | 2
// Of equal keys the last value counts.
INSERT INTO rows_by_map (id, k, v) VALUES (2, ?, 1)
-- with {'a': 2, 'b': 3, 'a': 1}
// In a literal, Cassandra keeps one of the two values at random.
INSERT INTO rows_by_map (id, k, v) VALUES (3, {'a': 2, 'b': 3, 'a': 1}, 1)
INSERT INTO rows_by_set (id, k, v) VALUES (1, ?, 1)
-- with {2, 1, 2, -5}
INSERT INTO rows_by_set (id, k, v) VALUES (2, {2, 1, 2, -5}, 1)
SELECT * FROM rows_by_map
-> id int | k map<text, int> | v int
-> 1 | {'a': 1, 'b': 2} | 2
-> 2 | {'a': 1, 'b': 3} | 1
-> 3 | {'a': 1, 'b': 3} | 1
SELECT * FROM rows_by_set
-> id int | k set<int> | v int
-> 1 | {-5, 1, 2} | 1
-> 2 | {-5, 1, 2} | 1
SELECT v FROM rows_by_set WHERE id = 1 AND k = ?
-- with {-5, 2, 1}
-> v int
-> 1
SELECT v FROM rows_by_set WHERE id = 1 AND k > ?
-- with {1, -6}
-> v int
-> 1
UPDATE rows_by_set SET v = 7 WHERE id = 1 AND k = ?
-- with {1, 2, -5}
DELETE FROM rows_by_set WHERE id = 2 AND k = ?
-- with {1, 2, -5}
SELECT * FROM rows_by_set
-> id int | k set<int> | v int
-> 1 | {-5, 1, 2} | 7
// Partition keys: a set has one place on the ring.
INSERT INTO by_set (k, v) VALUES (?, 1)
-- with {2, 1}
INSERT INTO by_set (k, v) VALUES (?, 2)
-- with {1, 2, 1}
SELECT k, v, token(k) FROM by_set
-> k set<int> | v int | system.token(k) bigint
-> {1, 2} | 2 | -7321538233726735308
SELECT v FROM by_set WHERE k = {1, 2}
-> v int
-> 2
SELECT v FROM by_set WHERE k = ?
-- with {2, 1}
-> v int
-> 2
SELECT v FROM by_set WHERE k IN ?
-- with [{2, 1}, {1, 2}]
-> v int
-> 2
SELECT v FROM by_set WHERE token(k) = token(?)
-- with {2, 1}
-> v int
-> 2
INSERT INTO by_sets (k, m, v) VALUES (?, ?, 1)
-- with [{2, 1}, {3}], {'b': 2, 'a': 1}
SELECT v FROM by_sets WHERE k = [{1, 2}, {3}] AND m = {'a': 1, 'b': 2}
-> v int
-> 1
SELECT v FROM by_sets WHERE k = ? AND m = ?
-- with [{2, 1}, {3}], {'b': 2, 'a': 1}
-> v int
-> 1
// Columns, elements, filters.
CREATE TABLE t (id int PRIMARY KEY, s set<int>, m map<text, int>, fs frozen<set<int>>, fm frozen<map<text, int>>, n set<frozen<set<int>>>, nm map<frozen<set<int>>, int>, l list<frozen<set<int>>>)
INSERT INTO t (id, s, m, fs, fm, n, nm, l) VALUES (1, ?, ?, ?, ?, ?, ?, ?)
-- with {2, 1, 2}, {'b': 2, 'a': 1, 'b': 3}, {2, 1, 2}, {'b': 2, 'a': 1, 'b': 3}, {{2, 1}}, {{2, 1}: 1}, [{2, 1}]
SELECT * FROM t
-> id int | fm map<text, int> | fs set<int> | l list<set<int>> | m map<text, int> | n set<set<int>> | nm map<set<int>, int> | s set<int>
-> 1 | {'a': 1, 'b': 3} | {1, 2} | [{1, 2}] | {'a': 1, 'b': 3} | {{1, 2}} | {{1, 2}: 1} | {1, 2}
SELECT id FROM t WHERE fs = {1, 2} ALLOW FILTERING
-> id int
-> 1
SELECT id FROM t WHERE fs = ? ALLOW FILTERING
-- with {2, 1}
-> id int
-> 1
SELECT id FROM t WHERE fm = ? ALLOW FILTERING
-- with {'b': 3, 'a': 1}
-> id int
-> 1
SELECT id FROM t WHERE n CONTAINS ? ALLOW FILTERING
-- with {2, 1}
-> id int
-> 1
SELECT id FROM t WHERE nm CONTAINS KEY ? ALLOW FILTERING
-- with {2, 1}
-> id int
-> 1
SELECT id FROM t WHERE nm[?] = 1 ALLOW FILTERING
-- with {2, 1}
-> id int
-> 1
SELECT id FROM t WHERE l CONTAINS {1, 2} ALLOW FILTERING
-> id int
-> 1
UPDATE t SET nm[?] = 5, n = n + ? WHERE id = 1
-- with {2, 1}, {{2, 1}}
UPDATE t SET nm[{1, 2}] = 6, n = n + {{1, 2}} WHERE id = 1
SELECT n, nm FROM t
-> n set<set<int>> | nm map<set<int>, int>
-> {{1, 2}} | {{1, 2}: 6}
DELETE nm[?] FROM t WHERE id = 1
-- with {2, 1}
UPDATE t SET n = n - ? WHERE id = 1
-- with {{2, 1}}
SELECT n, nm FROM t
-> n set<set<int>> | nm map<set<int>, int>
-> null | null
// Several columns at once.
CREATE TABLE two (id int, a frozen<set<int>>, b frozen<map<text, int>>, v int, PRIMARY KEY (id, a, b))
INSERT INTO two (id, a, b, v) VALUES (1, {1, 2}, {'a': 1, 'b': 2}, 1)
SELECT v FROM two WHERE id = 1 AND (a, b) = (?, ?)
-- with {2, 1}, {'b': 2, 'a': 1}
-> v int
-> 1
SELECT v FROM two WHERE id = 1 AND (a, b) >= (?, ?)
-- with {2, 1}, {'b': 2, 'a': 1}
-> v int
-> 1
