// Keys come back byte for byte as they were written, and are found by each equal value.
CREATE TABLE fee (id int, c decimal, s set<decimal>, m map<decimal, text>, PRIMARY KEY (id, c))
INSERT INTO fee (id, c, s, m) VALUES (1, 19.90, {19.90, 0.00, 1E+3}, {2.50: 'low', 3: 'high'})
UPDATE fee SET s = s + {-1.50}, m[100.0] = 'top' WHERE id = 1 AND c IN (?, ?, ?, ?, ?)
-- with 0.10, 1E+2, 7, 1E-2147483647, 0x8000000064
SELECT * FROM fee
-> id int | c decimal | m map<decimal, text> | s set<decimal>
-> 1 | 1E-2147483647 | {100.0: 'top'} | {-1.50}
-> 1 | 0.10 | {100.0: 'top'} | {-1.50}
-> 1 | 7 | {100.0: 'top'} | {-1.50}
-> 1 | 19.90 | {2.50: 'low', 3: 'high'} | {0.00, 19.90, 1E+3}
-> 1 | 1E+2 | {100.0: 'top'} | {-1.50}
-> 1 | 1.00E+2147483650 | {100.0: 'top'} | {-1.50}
SELECT c, s[19.9], m[2.5], m[2.0..3] FROM fee WHERE id = 1 AND c = 19.900
-> c decimal | s[19.9] decimal | m[2.5] text | m[2.0..3] map<decimal, text>
-> 19.90 | 19.90 | 'low' | {2.50: 'low', 3: 'high'}
SELECT c FROM fee WHERE id = 1 AND c > 0.1 AND c <= 100.00 ORDER BY c DESC
-> c decimal
-> 1E+2
-> 19.90
-> 7
SELECT JSON c, s, m FROM fee WHERE id = 1 AND c = 19.9
-> [json] text
-> '{"c": 19.90, "s": [0.00, 19.90, 1E+3], "m": {"2.50": "low", "3": "high"}}'
SELECT c, count(*) FROM fee WHERE id = 1 GROUP BY c
-> c decimal | count bigint
-> 1E-2147483647 | 1
-> 0.10 | 1
-> 7 | 1
-> 19.90 | 1
-> 1E+2 | 1
-> 1.00E+2147483650 | 1
SELECT c FROM fee WHERE m[2.5] = 'low' AND s CONTAINS 19.9 AND m CONTAINS KEY 3.0 ALLOW FILTERING
-> c decimal
-> 19.90
// Cassandra fails on this condition.
UPDATE fee SET m[4.0] = 'x' WHERE id = 1 AND c = 19.90 IF m[2.50] = 'high'
-> SERVER_ERROR java.lang.IndexOutOfBoundsException
=> [applied] boolean | m map<decimal, text>
=> false | {2.50: 'low', 3: 'high'}
UPDATE fee SET m[4.0] = 'x' WHERE id = 1 AND c = 19.90 IF m = {2.5: 'low', 3.0: 'high'}
-> [applied] boolean
-> true
INSERT INTO fee (id, c) VALUES (1, 19.9) IF NOT EXISTS
-> [applied] boolean | id int | c decimal | m map<decimal, text> | s set<decimal>
-> false | 1 | 19.90 | {2.50: 'low', 3: 'high', 4.0: 'x'} | {0.00, 19.90, 1E+3}
UPDATE fee SET s = s - {19.9}, m = m - {2.5} WHERE id = 1 AND c = 19.90
DELETE FROM fee WHERE id = 1 AND c IN (0.1, 100, 7.0)
SELECT * FROM fee
-> id int | c decimal | m map<decimal, text> | s set<decimal>
-> 1 | 1E-2147483647 | {100.0: 'top'} | {-1.50}
-> 1 | 19.90 | {3: 'high', 4.0: 'x'} | {0.00, 1E+3}
-> 1 | 1.00E+2147483650 | {100.0: 'top'} | {-1.50}
// Of equal elements, the later write stays.
UPDATE fee SET s = {1.0}, m = {1.0: 'a'} WHERE id = 2 AND c = 1
UPDATE fee SET s = s + {1.00}, m[1.00] = 'b' WHERE id = 2 AND c = 1
SELECT s, m FROM fee WHERE id = 2
-> s set<decimal> | m map<decimal, text>
-> {1.00} | {1.00: 'b'}
// A batch, a condition and a counter.
BEGIN BATCH INSERT INTO fee (id, c) VALUES (3, 1.0) UPDATE fee SET m[1.0] = 'a' WHERE id = 3 AND c = 2.0 APPLY BATCH
INSERT INTO fee (id, c, s) VALUES (3, 3.0, {3.0}) IF NOT EXISTS
-> [applied] boolean
-> true
SELECT * FROM fee WHERE id = 3
-> id int | c decimal | m map<decimal, text> | s set<decimal>
-> 3 | 1.0 | null | null
-> 3 | 2.0 | {1.0: 'a'} | null
-> 3 | 3.0 | null | {3.0}
CREATE TABLE sold (id int, price decimal, n counter, PRIMARY KEY (id, price))
UPDATE sold SET n = n + 1 WHERE id = 1 AND price IN (9.90, 5)
BEGIN COUNTER BATCH UPDATE sold SET n = n + 1 WHERE id = 1 AND price = 9.90 UPDATE sold SET n = n + 1 WHERE id = 1 AND price = 1.50 APPLY BATCH
SELECT * FROM sold
-> id int | price decimal | n counter
-> 1 | 1.50 | 1
-> 1 | 5 | 1
-> 1 | 9.90 | 2
// Indexes.
CREATE TABLE i (k int, c decimal, s set<decimal>, m map<decimal, int>, PRIMARY KEY (k, c))
CREATE INDEX ON i (c)
CREATE INDEX ON i (s)
CREATE INDEX ON i (KEYS(m))
CREATE INDEX ON i (VALUES(m))
CREATE INDEX ON i (ENTRIES(m))
INSERT INTO i (k, c, s, m) VALUES (1, 1.50, {2.50}, {3.50: 4, 5: 6})
SELECT * FROM i WHERE c = 1.50
-> k int | c decimal | m map<decimal, int> | s set<decimal>
-> 1 | 1.50 | {3.50: 4, 5: 6} | {2.50}
SELECT * FROM i WHERE s CONTAINS 2.50
-> k int | c decimal | m map<decimal, int> | s set<decimal>
-> 1 | 1.50 | {3.50: 4, 5: 6} | {2.50}
SELECT * FROM i WHERE m CONTAINS KEY 3.50
-> k int | c decimal | m map<decimal, int> | s set<decimal>
-> 1 | 1.50 | {3.50: 4, 5: 6} | {2.50}
SELECT * FROM i WHERE m CONTAINS 4
-> k int | c decimal | m map<decimal, int> | s set<decimal>
-> 1 | 1.50 | {3.50: 4, 5: 6} | {2.50}
SELECT * FROM i WHERE m CONTAINS 6
-> k int | c decimal | m map<decimal, int> | s set<decimal>
-> 1 | 1.50 | {3.50: 4, 5: 6} | {2.50}
SELECT * FROM i WHERE m[3.50] = 4
-> k int | c decimal | m map<decimal, int> | s set<decimal>
-> 1 | 1.50 | {3.50: 4, 5: 6} | {2.50}
SELECT * FROM i WHERE m[5] = 6
-> k int | c decimal | m map<decimal, int> | s set<decimal>
-> 1 | 1.50 | {3.50: 4, 5: 6} | {2.50}
