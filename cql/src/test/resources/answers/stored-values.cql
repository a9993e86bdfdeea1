// Statements that stored other values than in Cassandra, or were refused.
// An UPDATE adds to a static counter or list once for each row.
CREATE TABLE n (k int, c int, s counter static, n counter, m counter, PRIMARY KEY (k, c))
UPDATE n SET s = s + 1, n = n + 1 WHERE k = 1 AND c IN (1, 2, 2, 3)
SELECT c, s, n FROM n WHERE k = 1
-> c int | s counter | n counter
-> 1 | 3 | 1
-> 2 | 3 | 1
-> 3 | 3 | 1
CREATE TABLE t (k int, c int, s list<int> static, x set<int> static, l list<int>, v int, PRIMARY KEY (k, c))
UPDATE t SET s = s + [1], s = s + [2], x = x + {1}, v = 1 WHERE k = 1 AND c IN (1, 2)
SELECT c, s, x FROM t WHERE k = 1
-> c int | s list<int> | x set<int>
-> 1 | [1, 2, 1, 2] | {1}
-> 2 | [1, 2, 1, 2] | {1}
UPDATE t SET s = [7, 8] + s, v = 1 WHERE k = 1 AND c IN (1, 2)
SELECT c, s FROM t WHERE k = 1
-> c int | s list<int>
-> 1 | [7, 8, 7, 8, 1, 2, 1, 2]
-> 2 | [7, 8, 7, 8, 1, 2, 1, 2]
// A deletion of counters wins against the additions of its batch.
BEGIN COUNTER BATCH DELETE FROM n WHERE k = 2 AND c = 1 UPDATE n SET n = n + 1, s = s + 1 WHERE k = 2 AND c IN (1, 2) APPLY BATCH
SELECT c, s, n FROM n WHERE k = 2
-> c int | s counter | n counter
-> 2 | 2 | 1
BEGIN COUNTER BATCH UPDATE n SET n = n + 1, m = m + 2 WHERE k = 3 AND c = 1 DELETE n FROM n WHERE k = 3 AND c = 1 UPDATE n SET m = m + 3 WHERE k = 3 AND c = 1 APPLY BATCH
SELECT c, n, m FROM n WHERE k = 3
-> c int | n counter | m counter
-> 1 | null | 5
BEGIN COUNTER BATCH DELETE FROM n WHERE k = 4 UPDATE n SET n = n + 1, s = s + 1 WHERE k IN (4, 5) AND c = 1 APPLY BATCH
SELECT k, s, n FROM n WHERE k IN (4, 5)
-> k int | s counter | n counter
-> 5 | 1 | 1
BEGIN COUNTER BATCH DELETE FROM n WHERE k = 6 AND c > 1 UPDATE n SET n = n + 1 WHERE k = 6 AND c IN (1, 2, 3) APPLY BATCH
SELECT c, n FROM n WHERE k = 6
-> c int | n counter
-> 1 | 1
// A batch replaces a list, and changes its elements.
UPDATE t SET l = [1, 2, 3] WHERE k IN (2, 3, 4, 5, 6) AND c = 1
BEGIN BATCH UPDATE t SET l = [7, 8] WHERE k = 2 AND c = 1 UPDATE t SET l[0] = 5 WHERE k = 2 AND c = 1 APPLY BATCH
BEGIN BATCH UPDATE t SET l = [7, 8] WHERE k = 3 AND c = 1 DELETE l[1] FROM t WHERE k = 3 AND c = 1 APPLY BATCH
BEGIN BATCH UPDATE t SET l = l + [5] WHERE k = 4 AND c = 1 UPDATE t SET l = [7, 8] WHERE k = 4 AND c = 1 UPDATE t SET l = [6] + l WHERE k = 4 AND c = 1 APPLY BATCH
BEGIN BATCH UPDATE t SET l = [7, 8] WHERE k = 5 AND c = 1 UPDATE t SET l = l - [1] WHERE k = 5 AND c = 1 APPLY BATCH
BEGIN BATCH UPDATE t SET l = [7, 8] WHERE k = 6 AND c = 1 IF EXISTS UPDATE t SET l[0] = 5 WHERE k = 6 AND c = 1 APPLY BATCH
-> [applied] boolean
-> true
SELECT k, l FROM t WHERE k IN (2, 3, 4, 5, 6)
-> k int | l list<int>
-> 2 | [5, 7, 8]
-> 3 | [7, 8]
-> 4 | [6, 5, 7, 8]
-> 5 | [7, 8]
-> 6 | [5, 7, 8]
// Forms of addresses.
CREATE TABLE a (k int PRIMARY KEY, a list<inet>, n list<int>, m map<int, double>)
INSERT INTO a (k, a) VALUES (1, ['1.2.3', '1.2', '16909060', '0001.02.3.4', '1.2.65535', '[::1]', 'fe80::1%1', 'localhost'])
INSERT INTO a JSON '{"k": 2, "a": ["127.1"]}'
SELECT a FROM a WHERE k IN (1, 2)
-> a list<inet>
-> ['1.2.0.3', '1.0.0.2', '1.2.3.4', '1.2.3.4', '1.2.255.255', '0:0:0:0:0:0:0:1', 'fe80:0:0:0:0:0:0:1', '127.0.0.1']
-> ['127.0.0.1']
INSERT INTO a (k, a) VALUES (1, ['1.2.65536'])
-> INVALID Unable to make inet address from '1.2.65536'
INSERT INTO a (k, a) VALUES (1, ['256.1'])
-> INVALID Unable to make inet address from '256.1'
INSERT INTO a (k, a) VALUES (1, ['[1.2.3.4]'])
-> INVALID Unable to make inet address from '[1.2.3.4]'
// SELECT JSON writes an empty number so that INSERT JSON reads it.
INSERT INTO a JSON '{"k": 4, "n": ["", 1], "m": {"1": ""}}'
SELECT JSON n, m FROM a WHERE k = 4
-> [json] text
-> '{"n": ["", 1], "m": {"1": ""}}'
CREATE TABLE e (k int PRIMARY KEY, t tuple<int, uuid, int>, u list<uuid>, ts list<timestamp>, de list<decimal>, bi list<bigint>, f list<float>, m map<int, frozen<map<int, int>>>)
INSERT INTO e JSON '{"k": 1, "t": ["", "", null], "u": [""], "ts": [""], "de": [""], "bi": [""], "f": [""], "m": {"1": {"": 1}}}'
SELECT JSON t FROM e
-> [json] text
-> '{"t": ["", "", null]}'
SELECT JSON u FROM e
-> [json] text
-> '{"u": [""]}'
SELECT JSON ts FROM e
-> [json] text
-> '{"ts": [""]}'
SELECT JSON de FROM e
-> [json] text
-> '{"de": [""]}'
SELECT JSON bi, f FROM e
-> [json] text
-> '{"bi": [""], "f": [""]}'
SELECT JSON m FROM e
-> [json] text
-> '{"m": {"1": {"": 1}}}'
