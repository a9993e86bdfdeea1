// Searches with each measure.
CREATE TABLE cosine (k int PRIMARY KEY, v vector<float, 3>)
CREATE CUSTOM INDEX ON cosine (v) USING 'StorageAttachedIndex' WITH OPTIONS = {'similarity_function': 'cosine'}
SELECT k FROM cosine ORDER BY v ANN OF [1, 1, 1] LIMIT 3
-> k int
INSERT INTO cosine (k, v) VALUES (0, [4.9375, -0.9375, 0.6875])
INSERT INTO cosine (k, v) VALUES (1, [3.4375, -4.5625, 2.4375])
INSERT INTO cosine (k, v) VALUES (2, [-1.0625, -4.1875, -2.4375])
INSERT INTO cosine (k, v) VALUES (3, [-3.1875, 0.9375, 2.5625])
INSERT INTO cosine (k, v) VALUES (4, [-1.0625, 1.0625, 3.6875])
INSERT INTO cosine (k, v) VALUES (5, [-3.3125, 4.1875, -1.0625])
INSERT INTO cosine (k, v) VALUES (6, [-4.8125, -1.5625, 1.5625])
INSERT INTO cosine (k, v) VALUES (7, [-0.5625, -2.0625, 1.1875])
SELECT k, similarity_cosine(v, [-2.4375, -3.8125, -2.8125]) AS score FROM cosine ORDER BY v ANN OF [-2.4375, -3.8125, -2.8125] LIMIT 1
-> k int | score float
-> 2 | 0.980733
// Cassandra misses one of the nearest rows.
SELECT k, similarity_cosine(v, [4.9375, 4.9375, 2.0625]) AS score FROM cosine ORDER BY v ANN OF [4.9375, 4.9375, 2.0625] LIMIT 3
-> k int | score float
-> 0 | 0.78657573
-> 4 | 0.63116574
-> 1 | 0.49416918
=> k int | score float
=> 0 | 0.78657573
=> 4 | 0.63116574
=> 5 | 0.52685505
// Cassandra adds the floats in another order.
SELECT k, similarity_cosine(v, [-2.9375, -2.9375, -4.9375]) AS score FROM cosine ORDER BY v ANN OF [-2.9375, -2.9375, -4.9375] LIMIT 20
-> k int | score float
-> 2 | 0.9289133
-> 6 | 0.6611294
-> 7 | 0.5585444
-> 5 | 0.5380862
-> 1 | 0.3910767
-> 3 | 0.3884015
-> 0 | 0.26865306
-> 4 | 0.1456917
=> k int | score float
=> 2 | 0.9289133
=> 6 | 0.6611294
=> 7 | 0.5585444
=> 5 | 0.5380862
=> 1 | 0.3910767
=> 3 | 0.3884015
=> 0 | 0.26865306
=> 4 | 0.14569166
DELETE FROM cosine WHERE k IN (0, 1)
DELETE v FROM cosine WHERE k = 2
UPDATE cosine SET v = [-4.9375, -1.6875, -1.5625] WHERE k = 3
SELECT * FROM cosine ORDER BY v ANN OF [-2.9375, -2.9375, -4.9375] LIMIT 20
-> k int | v vector<float, 3>
-> 3 | [-4.9375, -1.6875, -1.5625]
-> 6 | [-4.8125, -1.5625, 1.5625]
-> 7 | [-0.5625, -2.0625, 1.1875]
-> 5 | [-3.3125, 4.1875, -1.0625]
-> 4 | [-1.0625, 1.0625, 3.6875]
TRUNCATE cosine
SELECT * FROM cosine ORDER BY v ANN OF [-2.9375, -2.9375, -4.9375] LIMIT 20
-> k int | v vector<float, 3>
CREATE TABLE dot_product (k int PRIMARY KEY, v vector<float, 3>)
CREATE CUSTOM INDEX ON dot_product (v) USING 'StorageAttachedIndex' WITH OPTIONS = {'similarity_function': 'dot_product'}
SELECT k FROM dot_product ORDER BY v ANN OF [1, 1, 1] LIMIT 3
-> k int
INSERT INTO dot_product (k, v) VALUES (0, [-2.3125, -2.3125, -0.3125])
INSERT INTO dot_product (k, v) VALUES (1, [0.0625, -1.8125, 3.6875])
INSERT INTO dot_product (k, v) VALUES (2, [5.0625, -1.6875, -2.0625])
INSERT INTO dot_product (k, v) VALUES (3, [-1.8125, 1.1875, -0.1875])
INSERT INTO dot_product (k, v) VALUES (4, [-4.6875, 0.8125, 1.6875])
INSERT INTO dot_product (k, v) VALUES (5, [-2.3125, -2.6875, -0.8125])
INSERT INTO dot_product (k, v) VALUES (6, [-3.9375, 0.3125, -0.1875])
INSERT INTO dot_product (k, v) VALUES (7, [4.6875, 4.4375, -4.9375])
SELECT k, similarity_dot_product(v, [4.5625, 0.4375, -3.9375]) AS score FROM dot_product ORDER BY v ANN OF [4.5625, 0.4375, -3.9375] LIMIT 1
-> k int | score float
-> 7 | 21.884766
SELECT k, similarity_dot_product(v, [-0.0625, 0.6875, -0.0625]) AS score FROM dot_product ORDER BY v ANN OF [-0.0625, 0.6875, -0.0625] LIMIT 3
-> k int | score float
-> 7 | 2.0332031
-> 3 | 0.9707031
-> 4 | 0.8730469
SELECT k, similarity_dot_product(v, [2.6875, 0.0625, -2.0625]) AS score FROM dot_product ORDER BY v ANN OF [2.6875, 0.0625, -2.0625] LIMIT 20
-> k int | score float
-> 7 | 12.029297
-> 2 | 9.376953
-> 3 | -1.7050781
-> 5 | -1.8535156
-> 0 | -2.3574219
-> 1 | -3.2753906
-> 6 | -4.5878906
-> 4 | -7.513672
DELETE FROM dot_product WHERE k IN (0, 1)
DELETE v FROM dot_product WHERE k = 2
UPDATE dot_product SET v = [2.6875, 2.5625, -2.1875] WHERE k = 3
SELECT * FROM dot_product ORDER BY v ANN OF [2.6875, 0.0625, -2.0625] LIMIT 20
-> k int | v vector<float, 3>
-> 7 | [4.6875, 4.4375, -4.9375]
-> 3 | [2.6875, 2.5625, -2.1875]
-> 5 | [-2.3125, -2.6875, -0.8125]
-> 6 | [-3.9375, 0.3125, -0.1875]
-> 4 | [-4.6875, 0.8125, 1.6875]
TRUNCATE dot_product
SELECT * FROM dot_product ORDER BY v ANN OF [2.6875, 0.0625, -2.0625] LIMIT 20
-> k int | v vector<float, 3>
CREATE TABLE euclidean (k int PRIMARY KEY, v vector<float, 3>)
CREATE CUSTOM INDEX ON euclidean (v) USING 'StorageAttachedIndex' WITH OPTIONS = {'similarity_function': 'euclidean'}
SELECT k FROM euclidean ORDER BY v ANN OF [1, 1, 1] LIMIT 3
-> k int
INSERT INTO euclidean (k, v) VALUES (0, [-4.0625, -0.9375, -4.6875])
INSERT INTO euclidean (k, v) VALUES (1, [0.6875, 1.4375, -4.6875])
INSERT INTO euclidean (k, v) VALUES (2, [3.8125, 1.6875, 0.8125])
INSERT INTO euclidean (k, v) VALUES (3, [1.0625, 4.3125, -4.8125])
INSERT INTO euclidean (k, v) VALUES (4, [2.1875, -4.3125, -2.0625])
INSERT INTO euclidean (k, v) VALUES (5, [4.9375, -1.8125, -3.0625])
INSERT INTO euclidean (k, v) VALUES (6, [-1.0625, 2.4375, 0.5625])
INSERT INTO euclidean (k, v) VALUES (7, [3.1875, 0.6875, 3.4375])
SELECT k, similarity_euclidean(v, [-0.9375, 2.4375, -3.3125]) AS score FROM euclidean ORDER BY v ANN OF [-0.9375, 2.4375, -3.3125] LIMIT 1
-> k int | score float
-> 1 | 0.15311004
SELECT k, similarity_euclidean(v, [4.4375, 0.9375, -0.3125]) AS score FROM euclidean ORDER BY v ANN OF [4.4375, 0.9375, -0.3125] LIMIT 3
-> k int | score float
-> 2 | 0.3106796
-> 5 | 0.061068702
-> 7 | 0.059925094
SELECT k, similarity_euclidean(v, [-4.4375, 1.9375, -3.5625]) AS score FROM euclidean ORDER BY v ANN OF [-4.4375, 1.9375, -3.5625] LIMIT 20
-> k int | score float
-> 0 | 0.093704246
-> 1 | 0.034744844
-> 6 | 0.033719704
-> 3 | 0.026005689
-> 4 | 0.011600507
-> 2 | 0.011329439
-> 5 | 0.009689629
-> 7 | 0.009115511
DELETE FROM euclidean WHERE k IN (0, 1)
DELETE v FROM euclidean WHERE k = 2
UPDATE euclidean SET v = [-1.6875, 0.4375, 3.1875] WHERE k = 3
SELECT * FROM euclidean ORDER BY v ANN OF [-4.4375, 1.9375, -3.5625] LIMIT 20
-> k int | v vector<float, 3>
-> 6 | [-1.0625, 2.4375, 0.5625]
-> 3 | [-1.6875, 0.4375, 3.1875]
-> 4 | [2.1875, -4.3125, -2.0625]
-> 5 | [4.9375, -1.8125, -3.0625]
-> 7 | [3.1875, 0.6875, 3.4375]
TRUNCATE euclidean
SELECT * FROM euclidean ORDER BY v ANN OF [-4.4375, 1.9375, -3.5625] LIMIT 20
-> k int | v vector<float, 3>
// Filters.
CREATE TABLE t (k int, c int, v vector<float, 3>, w vector<float, 2>, a int, b text, u int, p int, m map<text, text>, tags set<text>, PRIMARY KEY (k, c))
CREATE CUSTOM INDEX ON t (v) USING 'StorageAttachedIndex'
CREATE INDEX ON t (a) USING 'sai'
CREATE INDEX ON t (b) USING 'sai'
CREATE INDEX ON t (entries(m)) USING 'sai'
CREATE INDEX ON t (tags) USING 'sai'
CREATE INDEX ON t (p)
INSERT INTO t (k, c, v, a, b, u, p, m, tags) VALUES (0, 0, [4.8125, 0.8125, -2.6875], 0, 'x', 0, 0, {'lang': 'en'}, {'t0', 'u0'})
INSERT INTO t (k, c, v, a, b, u, p, m, tags) VALUES (0, 1, [0.4375, -0.5625, 3.6875], 1, 'y', 1, 1, {'lang': 'fr'}, {'t0', 'u1'})
INSERT INTO t (k, c, v, a, b, u, p, m, tags) VALUES (0, 2, [-3.5625, -0.0625, 0.0625], 2, 'x', 2, 2, {'lang': 'de'}, {'t0', 'u2'})
INSERT INTO t (k, c, v, a, b, u, p, m, tags) VALUES (1, 0, [-0.0625, -2.1875, -3.6875], 3, 'y', 0, 0, {'lang': 'de'}, {'t1', 'u0'})
INSERT INTO t (k, c, v, a, b, u, p, m, tags) VALUES (1, 1, [5.0625, -2.5625, -0.0625], 4, 'x', 1, 1, {'lang': 'en'}, {'t1', 'u1'})
INSERT INTO t (k, c, v, a, b, u, p, m, tags) VALUES (1, 2, [2.6875, -2.4375, -4.1875], 0, 'y', 2, 2, {'lang': 'fr'}, {'t1', 'u2'})
INSERT INTO t (k, c, v, a, b, u, p, m, tags) VALUES (2, 0, [-3.6875, 4.5625, 3.5625], 1, 'x', 0, 0, {'lang': 'fr'}, {'t2', 'u0'})
INSERT INTO t (k, c, v, a, b, u, p, m, tags) VALUES (2, 1, [1.4375, -4.4375, -1.1875], 2, 'y', 1, 1, {'lang': 'de'}, {'t2', 'u1'})
INSERT INTO t (k, c, v, a, b, u, p, m, tags) VALUES (2, 2, [4.5625, 0.5625, -0.9375], 3, 'x', 2, 2, {'lang': 'en'}, {'t2', 'u2'})
INSERT INTO t (k, c, v, a, b, u, p, m, tags) VALUES (3, 0, [2.3125, 1.6875, -2.6875], 4, 'y', 0, 0, {'lang': 'en'}, {'t3', 'u0'})
INSERT INTO t (k, c, v, a, b, u, p, m, tags) VALUES (3, 1, [-4.0625, -4.4375, 2.9375], 0, 'x', 1, 1, {'lang': 'fr'}, {'t3', 'u1'})
INSERT INTO t (k, c, v, a, b, u, p, m, tags) VALUES (3, 2, [0.3125, -1.6875, -2.9375], 1, 'y', 2, 2, {'lang': 'de'}, {'t3', 'u2'})
INSERT INTO t (k, c, a, b) VALUES (1, 7, 1, 'x')
SELECT k, c FROM t WHERE a = 1 ORDER BY v ANN OF [4.0625, -2.9375, 5.0625] LIMIT 4
-> k int | c int
-> 0 | 1
-> 2 | 0
-> 3 | 2
SELECT k, c FROM t WHERE a = 9 ORDER BY v ANN OF [1.5625, -3.3125, -2.3125] LIMIT 4
-> k int | c int
SELECT k, c FROM t WHERE a > 2 ORDER BY v ANN OF [1.9375, 0.9375, -2.5625] LIMIT 4
-> k int | c int
-> 3 | 0
-> 2 | 2
-> 1 | 0
-> 1 | 1
SELECT k, c FROM t WHERE a >= 1 AND a < 3 ORDER BY v ANN OF [-4.0625, 1.6875, -0.3125] LIMIT 4
-> k int | c int
-> 0 | 2
-> 2 | 0
-> 3 | 2
-> 0 | 1
SELECT k, c FROM t WHERE b = 'x' ORDER BY v ANN OF [-2.6875, 2.3125, 4.9375] LIMIT 4
-> k int | c int
-> 2 | 0
-> 0 | 2
-> 3 | 1
-> 2 | 2
SELECT k, c FROM t WHERE b = 'x' AND a <= 2 ORDER BY v ANN OF [-2.3125, 3.3125, 2.3125] LIMIT 4
-> k int | c int
-> 2 | 0
-> 0 | 2
-> 3 | 1
-> 0 | 0
SELECT k, c FROM t WHERE m['lang'] = 'en' ORDER BY v ANN OF [2.8125, 0.0625, 2.6875] LIMIT 4
-> k int | c int
-> 1 | 1
-> 2 | 2
-> 0 | 0
-> 3 | 0
SELECT k, c FROM t WHERE m['lang'] = 'en' AND b = 'y' ORDER BY v ANN OF [-0.5625, -0.3125, 2.5625] LIMIT 4
-> k int | c int
-> 3 | 0
SELECT k, c FROM t WHERE m['none'] = 'en' ORDER BY v ANN OF [1.4375, -2.6875, -3.1875] LIMIT 4
-> k int | c int
SELECT k, c FROM t WHERE tags CONTAINS 'u1' ORDER BY v ANN OF [1.0625, 3.5625, -2.1875] LIMIT 4
-> k int | c int
-> 1 | 1
-> 2 | 1
-> 0 | 1
-> 3 | 1
SELECT k, c FROM t WHERE tags CONTAINS 'u1' AND tags CONTAINS 't2' ORDER BY v ANN OF [5.0625, 2.9375, 0.4375] LIMIT 4
-> k int | c int
-> 2 | 1
SELECT k, c FROM t WHERE k = 1 ORDER BY v ANN OF [3.0625, 0.8125, -3.9375] LIMIT 4
-> k int | c int
-> 1 | 2
-> 1 | 0
-> 1 | 1
SELECT k, c FROM t WHERE k = 8 ORDER BY v ANN OF [0.6875, 4.4375, -4.4375] LIMIT 4
-> k int | c int
SELECT k, c FROM t WHERE k = 9 ORDER BY v ANN OF [-0.0625, 0.8125, 3.9375] LIMIT 4
-> k int | c int
SELECT k, c FROM t WHERE k = 1 AND c = 1 ORDER BY v ANN OF [-0.5625, 2.8125, -0.8125] LIMIT 4
-> k int | c int
-> 1 | 1
SELECT k, c FROM t WHERE k = 1 AND c > 0 ORDER BY v ANN OF [-0.3125, 0.4375, -2.1875] LIMIT 4
-> k int | c int
-> 1 | 2
-> 1 | 1
SELECT k, c FROM t WHERE k = 1 AND c IN (0, 2) ORDER BY v ANN OF [4.3125, -4.8125, 2.5625] LIMIT 4
-> k int | c int
-> 1 | 2
-> 1 | 0
SELECT k, c FROM t WHERE k = 2 AND b = 'x' ORDER BY v ANN OF [3.8125, -0.9375, 0.1875] LIMIT 4
-> k int | c int
-> 2 | 2
-> 2 | 0
SELECT k, c FROM t WHERE k IN (1, 2) ORDER BY v ANN OF [-0.5625, 2.4375, -0.4375] LIMIT 4
-> INVALID Select on indexed columns and with IN clause for the PRIMARY KEY are not supported
SELECT k, c FROM t WHERE k IN (1) ORDER BY v ANN OF [3.0625, 0.6875, 0.5625] LIMIT 4
-> k int | c int
-> 1 | 1
-> 1 | 2
-> 1 | 0
SELECT k, c FROM t WHERE k IN (1, 2) AND a = 1 ORDER BY v ANN OF [-0.5625, 0.5625, 1.5625] LIMIT 4
-> INVALID Select on indexed columns and with IN clause for the PRIMARY KEY are not supported
SELECT k, c FROM t WHERE token(k) > 0 ORDER BY v ANN OF [0.5625, -2.1875, 2.1875] LIMIT 4
-> k int | c int
-> 3 | 1
-> 3 | 2
-> 3 | 0
SELECT k, c FROM t WHERE token(k) <= token(2) ORDER BY v ANN OF [0.8125, 0.3125, 3.3125] LIMIT 4
-> k int | c int
-> 0 | 1
-> 2 | 0
-> 1 | 1
-> 2 | 2
SELECT k, c FROM t WHERE token(k) > token(1) AND a > 0 ORDER BY v ANN OF [-2.6875, 3.4375, -2.3125] LIMIT 4
-> k int | c int
-> 0 | 2
-> 2 | 0
-> 3 | 0
-> 3 | 2
SELECT k, c FROM t WHERE c = 1 ORDER BY v ANN OF [-1.8125, 0.8125, 2.6875] LIMIT 4
-> INVALID ANN ordering by vector requires all restricted column(s) to be indexed
SELECT k, c FROM t WHERE u = 1 ORDER BY v ANN OF [-0.4375, -3.6875, 1.6875] LIMIT 4
-> INVALID ANN ordering by vector requires all restricted column(s) to be indexed
SELECT k, c FROM t WHERE a = 1 AND u = 1 ORDER BY v ANN OF [-2.3125, 4.8125, 4.3125] LIMIT 4
-> INVALID ANN ordering by vector requires all restricted column(s) to be indexed
SELECT k, c FROM t WHERE k = 1 AND u = 1 ORDER BY v ANN OF [3.3125, 1.6875, -0.1875] LIMIT 4
-> INVALID ANN ordering by vector requires all restricted column(s) to be indexed
SELECT k, c FROM t WHERE p = 1 ORDER BY v ANN OF [4.9375, 3.8125, -0.6875] LIMIT 4
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM t WHERE a IN (1, 2) ORDER BY v ANN OF [-4.5625, -1.8125, -2.4375] LIMIT 4
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
// Quorate has this operator, as a filter.
SELECT k, c FROM t WHERE a != 1 ORDER BY v ANN OF [4.4375, 2.0625, 4.9375] LIMIT 4
-> INVALID Unsupported "!=" relation: a != 1
=> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM t WHERE b > 'x' ORDER BY v ANN OF [-2.0625, -1.4375, -2.0625] LIMIT 4
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM t WHERE k > 1 ORDER BY v ANN OF [5.0625, -4.3125, 2.5625] LIMIT 4
-> INVALID ANN ordering by vector requires all restricted column(s) to be indexed
SELECT k, c FROM t WHERE v = [1, 2, 3] ORDER BY v ANN OF [-1.4375, -2.3125, -4.1875] LIMIT 4
-> INVALID v cannot be restricted by more than one relation if it includes an Equal
SELECT k, c FROM t WHERE v > [1, 2, 3] ORDER BY v ANN OF [-2.8125, -3.1875, 0.0625] LIMIT 4
-> INVALID Column "v" cannot be restricted by both an equality and an inequality relation
SELECT k, c FROM t WHERE m CONTAINS KEY 'lang' ORDER BY v ANN OF [-2.0625, 2.6875, -1.9375] LIMIT 4
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM t WHERE a = 1 ORDER BY v ANN OF [3.8125, -4.4375, 1.6875] LIMIT 4 ALLOW FILTERING
-> k int | c int
-> 0 | 1
-> 3 | 2
-> 2 | 0
SELECT k, c FROM t WHERE c = 1 ORDER BY v ANN OF [2.4375, 0.5625, 1.0625] LIMIT 4 ALLOW FILTERING
-> INVALID ANN ordering by vector requires all restricted column(s) to be indexed
SELECT k, c FROM t WHERE u = 1 ORDER BY v ANN OF [4.8125, -3.8125, 4.4375] LIMIT 4 ALLOW FILTERING
-> INVALID ANN ordering by vector requires all restricted column(s) to be indexed
SELECT k, c FROM t WHERE a = 1 AND u = 1 ORDER BY v ANN OF [-1.6875, -1.1875, 0.9375] LIMIT 4 ALLOW FILTERING
-> INVALID ANN ordering by vector requires all restricted column(s) to be indexed
SELECT k, c FROM t WHERE k = 1 AND u = 1 ORDER BY v ANN OF [-4.9375, 0.5625, 1.4375] LIMIT 4 ALLOW FILTERING
-> INVALID ANN ordering by vector requires all restricted column(s) to be indexed
// Cassandra filters only the four nearest rows, and so it returns too few.
SELECT k, c FROM t WHERE a IN (1, 2) ORDER BY v ANN OF [-0.5625, 1.5625, -3.1875] LIMIT 4 ALLOW FILTERING
-> k int | c int
-> 3 | 2
=> k int | c int
=> 3 | 2
=> 0 | 2
=> 2 | 0
=> 2 | 1
SELECT k, c FROM t WHERE b > 'x' ORDER BY v ANN OF [3.8125, 0.9375, -4.4375] LIMIT 4 ALLOW FILTERING
-> k int | c int
=> k int | c int
=> 3 | 0
=> 1 | 2
=> 3 | 2
=> 1 | 0
SELECT k, c FROM t WHERE k > 1 ORDER BY v ANN OF [3.8125, 4.8125, -0.1875] LIMIT 4 ALLOW FILTERING
-> INVALID ANN ordering by vector requires all restricted column(s) to be indexed
SELECT k, c FROM t WHERE v = [1, 2, 3] ORDER BY v ANN OF [-3.4375, -0.3125, 3.6875] LIMIT 4 ALLOW FILTERING
-> INVALID v cannot be restricted by more than one relation if it includes an Equal
SELECT k FROM t WHERE v = [1, 2, 3]
-> INVALID Vector indexes only support ANN queries
SELECT k FROM t WHERE v = [1, 2, 3] ALLOW FILTERING
-> INVALID Vector indexes only support ANN queries
// Selections and clauses.
SELECT * FROM t ORDER BY v ANN OF [1, 2, 3] LIMIT 2
-> k int | c int | a int | b text | m map<text, text> | p int | tags set<text> | u int | v vector<float, 3> | w vector<float, 2>
-> 0 | 1 | 1 | 'y' | {'lang': 'fr'} | 1 | {'t0', 'u1'} | 1 | [0.4375, -0.5625, 3.6875] | null
-> 2 | 0 | 1 | 'x' | {'lang': 'fr'} | 0 | {'t2', 'u0'} | 0 | [-3.6875, 4.5625, 3.5625] | null
SELECT JSON k, c, v FROM t ORDER BY v ANN OF [1, 2, 3] LIMIT 2
-> [json] text
-> '{"k": 0, "c": 1, "v": [0.4375, -0.5625, 3.6875]}'
-> '{"k": 2, "c": 0, "v": [-3.6875, 4.5625, 3.5625]}'
SELECT k AS key, a + 1, m['lang'] FROM t ORDER BY v ANN OF [1, 2, 3] LIMIT 2
-> key int | a + 1 int | m['lang'] text
-> 0 | 2 | 'fr'
-> 2 | 2 | 'fr'
SELECT ttl(v), token(k) FROM t ORDER BY v ANN OF [1, 2, 3] LIMIT 2
-> ttl(v) int | system.token(k) bigint
-> null | -3485513579396041028
-> null | -3248873570005575792
SELECT count(*) FROM t ORDER BY v ANN OF [1, 2, 3] LIMIT 2
-> INVALID Top-K queries can not be run with aggregation
SELECT max(a) FROM t ORDER BY v ANN OF [1, 2, 3] LIMIT 2
-> INVALID Top-K queries can not be run with aggregation
SELECT DISTINCT k FROM t ORDER BY v ANN OF [1, 2, 3] LIMIT 2
-> INVALID SELECT DISTINCT with WHERE clause only supports restriction by partition key and/or static columns.
SELECT missing FROM t ORDER BY v ANN OF [1, 2, 3] LIMIT 2
-> INVALID Undefined column name missing in table answers.t
SELECT k, c FROM t ORDER BY v ANN OF [1, 2, 3]
-> INVALID Top-K queries must have a limit specified and the limit must be less than the query page size
SELECT k, c FROM t ORDER BY v ANN OF [1, 2, 3] LIMIT 0
-> INVALID LIMIT must be strictly positive
SELECT k, c FROM t ORDER BY v ANN OF [1, 2, 3] LIMIT -1
-> INVALID LIMIT must be strictly positive
SELECT k, c FROM t ORDER BY v ANN OF [1, 2, 3] LIMIT 1000
-> k int | c int
-> 0 | 1
-> 2 | 0
-> 2 | 2
-> 1 | 1
-> 0 | 0
-> 3 | 0
-> 3 | 1
-> 0 | 2
-> 2 | 1
-> 1 | 2
-> 3 | 2
-> 1 | 0
SELECT k, c FROM t ORDER BY v ANN OF [1, 2, 3] LIMIT 1001
-> INVALID Use of ANN OF in an ORDER BY clause requires a LIMIT that is not greater than 1000. LIMIT was 1001
SELECT k, c FROM t ORDER BY v ANN OF [1, 2, 3] ASC LIMIT 2
-> k int | c int
-> 0 | 1
-> 2 | 0
SELECT k, c FROM t ORDER BY v ANN OF [1, 2, 3] DESC LIMIT 2
-> INVALID Descending ANN ordering is not supported
SELECT k, c FROM t ORDER BY v ANN OF [1, 2, 3], c LIMIT 2
-> INVALID ANN ordering does not support any other ordering
SELECT k, c FROM t WHERE k = 1 ORDER BY c, v ANN OF [1, 2, 3] LIMIT 2
-> INVALID ANN ordering does not support any other ordering
SELECT k, c FROM t ORDER BY v ANN OF [1, 2, 3], v ANN OF [3, 2, 1] LIMIT 2
-> INVALID Cannot specify more than one ANN ordering
SELECT k, c FROM t ORDER BY v ANN OF [1, 2, 3], w ANN OF [3, 2] LIMIT 2
-> INVALID Cannot specify more than one ANN ordering
SELECT k, c FROM t ORDER BY v ANN OF [1, 2, 3] PER PARTITION LIMIT 1 LIMIT 2
-> INVALID Top-K queries do not support per-partition limits
SELECT k, c FROM t ORDER BY v ANN OF [1, 2, 3] PER PARTITION LIMIT 1
-> INVALID Top-K queries do not support per-partition limits
SELECT k, c FROM t GROUP BY k ORDER BY v ANN OF [1, 2, 3] LIMIT 2
-> INVALID Top-K queries can not be run with aggregation
SELECT k, c FROM t ORDER BY w ANN OF [1, 2] LIMIT 2
-> INVALID ANN ordering by vector requires the column to be indexed
SELECT k, c FROM t ORDER BY a ANN OF [1, 2] LIMIT 2
-> INVALID Unexpected receiver type 'int'; only list and vector are expected
SELECT k, c FROM t ORDER BY a ANN OF 1 LIMIT 2
-> INVALID ANN ordering is only supported on float vector indexes
SELECT k, c FROM t ORDER BY c ANN OF 1 LIMIT 2
-> INVALID ANN ordering is only supported on float vector indexes
SELECT k, c FROM t ORDER BY missing ANN OF [1, 2] LIMIT 2
-> INVALID Undefined column name missing in table answers.t
SELECT k, c FROM t ORDER BY v LIMIT 2
-> INVALID ORDER BY is only supported when the partition key is restricted by an EQ or an IN.
SELECT k, c FROM t ORDER BY v ANN [1, 2, 3] LIMIT 2
-> SYNTAX_ERROR
SELECT k, c FROM t ORDER BY v ANN OF [1, 2] LIMIT 2
-> INVALID Invalid vector literal for v of type vector<float, 3>; expected 3 elements, but given 2
SELECT k, c FROM t ORDER BY v ANN OF [1, 2, 3, 4] LIMIT 2
-> INVALID Invalid vector literal for v of type vector<float, 3>; expected 3 elements, but given 4
SELECT k, c FROM t ORDER BY v ANN OF [] LIMIT 2
-> INVALID Invalid vector literal for v of type vector<float, 3>; expected 3 elements, but given 0
SELECT k, c FROM t ORDER BY v ANN OF null LIMIT 2
-> INVALID Unsupported null value for column v
SELECT k, c FROM t ORDER BY v ANN OF 'a' LIMIT 2
-> INVALID Invalid STRING constant (a) for "v" of type vector<float, 3>
SELECT k, c FROM t ORDER BY v ANN OF 1 LIMIT 2
-> INVALID Invalid INTEGER constant (1) for "v" of type vector<float, 3>
SELECT k, c FROM t ORDER BY v ANN OF ['a', 'b', 'c'] LIMIT 2
-> INVALID Invalid vector literal for v: value 'a' is not of type float
SELECT k, c FROM t ORDER BY v ANN OF [1, null, 3] LIMIT 2
-> INVALID null is not supported inside vectors
SELECT k, c FROM t ORDER BY v ANN OF {1, 2, 3} LIMIT 2
-> INVALID Invalid set literal for v of type vector<float, 3>
// Quorate says why it refuses these vectors.
SELECT k, c FROM t ORDER BY v ANN OF [0, 0, 0] LIMIT 2
-> READ_FAILURE Operation failed - received 0 responses and 1 failures: UNKNOWN from /127.0.0.1:7000
=> INVALID Zero vectors cannot be indexed or queried with cosine similarity
SELECT k, c FROM t ORDER BY v ANN OF [1, NaN, 3] LIMIT 2
-> READ_FAILURE Operation failed - received 0 responses and 1 failures: UNKNOWN from /127.0.0.1:7000
=> INVALID non-finite value at vector[1]=NaN
SELECT k, c FROM t ORDER BY v ANN OF [Infinity, 1, 3] LIMIT 2
-> READ_FAILURE Operation failed - received 0 responses and 1 failures: UNKNOWN from /127.0.0.1:7000
=> INVALID non-finite value at vector[0]=Infinity
SELECT k, c FROM t ORDER BY v ANN OF [1e30, 1, 3] LIMIT 2
-> READ_FAILURE Operation failed - received 0 responses and 1 failures: UNKNOWN from /127.0.0.1:7000
=> INVALID Out-of-bounds value at vector[0]=1.0E30
SELECT k, c FROM t ORDER BY v ANN OF (vector<float, 3>) [1, 2, 3] LIMIT 2
-> k int | c int
-> 0 | 1
-> 2 | 0
SELECT k, c FROM t ORDER BY v ANN OF [1 + 1, -2, 3e-1] LIMIT 2
-> k int | c int
-> 1 | 1
-> 2 | 1
// Markers.
SELECT k, c FROM t ORDER BY v ANN OF ? LIMIT ?
-- prepare
-> markers v vector<float, 3> | [limit] int
-> result k int | c int
SELECT k, c FROM t ORDER BY v ANN OF ? LIMIT ?
-- with [1, 2, 3], 2
-> k int | c int
-> 0 | 1
-> 2 | 0
SELECT k, c FROM t ORDER BY v ANN OF ? LIMIT ?
-- with null, 2
-> INVALID Unsupported null value for column v
SELECT k, c FROM t ORDER BY v ANN OF ? LIMIT ?
-- with unset, 2
-> INVALID Unsupported unset value for column v
SELECT k, c FROM t ORDER BY v ANN OF ? LIMIT ?
-- with [0, 0, 0], 2
-> READ_FAILURE Operation failed - received 0 responses and 1 failures: UNKNOWN from /127.0.0.1:7000
=> INVALID Zero vectors cannot be indexed or queried with cosine similarity
SELECT k, c FROM t ORDER BY v ANN OF ? LIMIT ?
-- with 0x3f800000, 2
-> INVALID Not enough bytes to read a vector<float, 3>
SELECT k, c FROM t ORDER BY v ANN OF ? LIMIT ?
-- with [1, 2, 3], null
-> INVALID Invalid null value of limit
SELECT k, c FROM t ORDER BY v ANN OF ? LIMIT ?
-- with [1, 2, 3], unset
-> INVALID Top-K queries must have a limit specified and the limit must be less than the query page size
SELECT k, c FROM t ORDER BY v ANN OF ? LIMIT ?
-- with [1, 2, 3], 1001
-> INVALID Use of ANN OF in an ORDER BY clause requires a LIMIT that is not greater than 1000. LIMIT was 1001
SELECT k, similarity_cosine(v, :q) FROM t WHERE k = :k AND a > :a ORDER BY v ANN OF :r LIMIT :n
-- prepare
-> markers q vector<float, 3> | k int | a int | r vector<float, 3> | n int; key 1
-> result k int | system.similarity_cosine(v, ?) float
SELECT k, similarity_cosine(v, :q) FROM t WHERE k = :k AND a > :a ORDER BY v ANN OF :r LIMIT :n
-- with [1, 2, 3], 1, 0, [1, 2, 3], 2
-> k int | system.similarity_cosine(v, ?) float
-> 1 | 0.4941126
-> 1 | 0.016957253
SELECT k, c FROM t ORDER BY v ANN OF [?, ?, 1] LIMIT 2
-- prepare
-> markers value(v) float | value(v) float
-> result k int | c int
SELECT k, c FROM t ORDER BY v ANN OF [?, ?, 1] LIMIT 2
-- with 1, 2
-> k int | c int
-> 2 | 0
-> 2 | 2
// Levels and pages.
SELECT k, c FROM t ORDER BY v ANN OF [1, 2, 3] LIMIT 2
-- at LOCAL_ONE
-> k int | c int
-> 0 | 1
-> 2 | 0
// Quorate searches at each level.
SELECT k, c FROM t ORDER BY v ANN OF [1, 2, 3] LIMIT 2
-- at QUORUM
-> k int | c int
-> 0 | 1
-> 2 | 0
-> WARNING Top-K queries can only be run with consistency level ONE / LOCAL_ONE / NODE_LOCAL. Consistency level QUORUM was requested. Downgrading the consistency level to ONE.
=> k int | c int
=> 0 | 1
=> 2 | 0
SELECT k, c FROM t ORDER BY v ANN OF [1, 2, 3] LIMIT 2
-- at LOCAL_QUORUM
-> k int | c int
-> 0 | 1
-> 2 | 0
-> WARNING Top-K queries can only be run with consistency level ONE / LOCAL_ONE / NODE_LOCAL. Consistency level LOCAL_QUORUM was requested. Downgrading the consistency level to LOCAL_ONE.
=> k int | c int
=> 0 | 1
=> 2 | 0
SELECT k, c FROM t ORDER BY v ANN OF [1, 2, 3] LIMIT 2
-- at ALL
-> k int | c int
-> 0 | 1
-> 2 | 0
-> WARNING Top-K queries can only be run with consistency level ONE / LOCAL_ONE / NODE_LOCAL. Consistency level ALL was requested. Downgrading the consistency level to ONE.
=> k int | c int
=> 0 | 1
=> 2 | 0
SELECT k, c FROM t ORDER BY v ANN OF [1, 2, 3] LIMIT 2
-- at ANY
-> INVALID ANY ConsistencyLevel is only supported for writes
SELECT k, c FROM t ORDER BY v ANN OF [1, 2, 3] LIMIT 2
-- at SERIAL
-> INVALID Top-K queries can only be run with consistency level ONE/LOCAL_ONE. Consistency level SERIAL was used.
=> INVALID SERIAL/LOCAL_SERIAL consistency may only be requested for one partition at a time
SELECT k, c FROM t WHERE k = 1 ORDER BY v ANN OF [1, 2, 3] LIMIT 2
-- at SERIAL
-> INVALID Top-K queries can only be run with consistency level ONE/LOCAL_ONE. Consistency level SERIAL was used.
=> k int | c int
=> 1 | 1
=> 1 | 2
// Quorate returns a search in pages.
SELECT k, c FROM t ORDER BY v ANN OF [1, 2, 3] LIMIT 5
-- pages of 2
-> pages 5
-> WARNING Top-K queries do not support paging and the page size is set to 2, which is less than LIMIT 5. The page size has been set to 5 to match the LIMIT.
=> pages 2, 2, 1
SELECT k, c FROM t ORDER BY v ANN OF [1, 2, 3] LIMIT 5
-- pages of 5
-> pages 5
SELECT k, c FROM t ORDER BY v ANN OF [1, 2, 3] LIMIT 5
-- pages of 9
-> pages 5
// Deletions of ranges and partitions.
DELETE FROM t WHERE k = 0
DELETE FROM t WHERE k = 2 AND c >= 1
UPDATE t SET a = 4 WHERE k = 3 AND c = 2
SELECT k, c FROM t ORDER BY v ANN OF [1, 2, 3] LIMIT 20
-> k int | c int
-> 2 | 0
-> 1 | 1
-> 3 | 0
-> 3 | 1
-> 1 | 2
-> 3 | 2
-> 1 | 0
SELECT k, c FROM t WHERE a = 1 ORDER BY v ANN OF [1, 2, 3] LIMIT 20
-> k int | c int
-> 2 | 0
SELECT k, c FROM t WHERE a = 4 ORDER BY v ANN OF [1, 2, 3] LIMIT 20
-> k int | c int
-> 1 | 1
-> 3 | 0
-> 3 | 2
// Vectors in static columns and in keys.
CREATE TABLE st (k int, c int, v vector<float, 2> static, PRIMARY KEY (k, c))
CREATE INDEX ON st (v) USING 'sai' WITH OPTIONS = {'similarity_function': 'euclidean'}
INSERT INTO st (k, c, v) VALUES (0, 0, [3.1875, 0.4375])
INSERT INTO st (k, c, v) VALUES (1, 0, [4.3125, -0.3125])
INSERT INTO st (k, c, v) VALUES (2, 0, [0.6875, -2.9375])
INSERT INTO st (k, v) VALUES (5, [1.6875, 1.5625])
SELECT * FROM st ORDER BY v ANN OF [1, 1] LIMIT 2
-> k int | c int | v vector<float, 2>
-> 0 | 0 | [3.1875, 0.4375]
-> 1 | 0 | [4.3125, -0.3125]
SELECT * FROM st ORDER BY v ANN OF [1, 1] LIMIT 9
-> k int | c int | v vector<float, 2>
-> 0 | 0 | [3.1875, 0.4375]
-> 1 | 0 | [4.3125, -0.3125]
-> 2 | 0 | [0.6875, -2.9375]
CREATE TABLE ck (k int, v vector<float, 2>, PRIMARY KEY (k, v))
CREATE INDEX ON ck (v) USING 'sai' WITH OPTIONS = {'similarity_function': 'euclidean'}
INSERT INTO ck (k, v) VALUES (0, [4.0625, 3.5625])
INSERT INTO ck (k, v) VALUES (1, [0.9375, 2.4375])
INSERT INTO ck (k, v) VALUES (0, [-2.6875, -2.4375])
INSERT INTO ck (k, v) VALUES (1, [4.5625, 1.0625])
SELECT * FROM ck ORDER BY v ANN OF [1, 1] LIMIT 3
-> k int | v vector<float, 2>
-> 1 | [0.9375, 2.4375]
-> 1 | [4.5625, 1.0625]
-> 0 | [4.0625, 3.5625]
CREATE TABLE pk (a int, b int, v vector<float, 2>, PRIMARY KEY ((a, b)))
CREATE INDEX ON pk (v) USING 'sai' WITH OPTIONS = {'similarity_function': 'euclidean'}
INSERT INTO pk (a, b, v) VALUES (0, 0, [4.0625, 2.6875])
INSERT INTO pk (a, b, v) VALUES (1, 1, [-1.8125, -2.8125])
INSERT INTO pk (a, b, v) VALUES (0, 2, [4.6875, -3.5625])
INSERT INTO pk (a, b, v) VALUES (1, 3, [0.5625, -4.9375])
SELECT * FROM pk WHERE a = 1 ORDER BY v ANN OF [1, 1] LIMIT 3
-> INVALID ANN ordering by vector requires all restricted column(s) to be indexed
CREATE INDEX ON pk (a) USING 'sai'
INSERT INTO pk (a, b, v) VALUES (7, 7, [1, 2])
SELECT * FROM pk WHERE a = 1 AND b = 1 ORDER BY v ANN OF [1, 1] LIMIT 3
-> a int | b int | v vector<float, 2>
-> 1 | 1 | [-1.8125, -2.8125]
// Quorate uses the index of a part of the partition key.
SELECT * FROM pk WHERE a = 7 ORDER BY v ANN OF [1, 1] LIMIT 3
-> INVALID ANN ordering by vector requires all restricted column(s) to be indexed
=> a int | b int | v vector<float, 2>
=> 7 | 7 | [1.0, 2.0]
// Filters on a static column.
CREATE TABLE u (k int, c int, s int static, v vector<float, 2>, PRIMARY KEY (k, c))
CREATE INDEX ON u (v) USING 'sai'
CREATE INDEX ON u (s) USING 'sai'
INSERT INTO u (k, c, s, v) VALUES (1, 1, 1, [1, 1])
INSERT INTO u (k, c, s, v) VALUES (1, 2, 1, [1, 3])
INSERT INTO u (k, c, s, v) VALUES (2, 1, 0, [1, 2])
INSERT INTO u (k, s) VALUES (3, 1)
SELECT * FROM u ORDER BY v ANN OF [0, 1] LIMIT 5
-> k int | c int | s int | v vector<float, 2>
-> 1 | 2 | 1 | [1.0, 3.0]
-> 2 | 1 | 0 | [1.0, 2.0]
-> 1 | 1 | 1 | [1.0, 1.0]
// Cassandra misses the matching rows.
SELECT * FROM u WHERE s = 1 ORDER BY v ANN OF [0, 1] LIMIT 5
-> k int | c int | s int | v vector<float, 2>
=> k int | c int | s int | v vector<float, 2>
=> 1 | 2 | 1 | [1.0, 3.0]
=> 1 | 1 | 1 | [1.0, 1.0]
SELECT * FROM u WHERE k = 3 ORDER BY v ANN OF [0, 1] LIMIT 5
-> k int | c int | s int | v vector<float, 2>
