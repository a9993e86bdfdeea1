// One value has a timestamp in nanoseconds by mistake. Conditional updates of other values must not
// take it over, or later writes of these values would be lost.
CREATE TABLE t (k int, c int, s int static, note text, state text, m map<int, int>, l list<int>, PRIMARY KEY (k, c))
UPDATE t USING TIMESTAMP 1700000000000000000 SET note = 'wrong', s = 1, m[1] = 1 WHERE k = 1 AND c = 1
UPDATE t SET state = 'open' WHERE k = 1 AND c = 1 IF state = null
-> [applied] boolean
-> true
UPDATE t SET state = 'closed' WHERE k = 1 AND c = 1
SELECT state FROM t WHERE k = 1 AND c = 1
-> state text
-> 'closed'
UPDATE t SET state = 'open', m[2] = 2, l = l + [1] WHERE k = 1 AND c = 1 IF note = 'wrong' AND s = 1
-> [applied] boolean
-> true
UPDATE t SET state = 'done', m[2] = 3, l = l + [2] WHERE k = 1 AND c = 1
SELECT state, m, l FROM t WHERE k = 1 AND c = 1
-> state text | m map<int, int> | l list<int>
-> 'done' | {1: 1, 2: 3} | [1, 2]
DELETE state FROM t WHERE k = 1 AND c = 1 IF EXISTS
-> [applied] boolean
-> true
UPDATE t SET state = 'again' WHERE k = 1 AND c = 1
SELECT state FROM t WHERE k = 1 AND c = 1
-> state text
-> 'again'
// The static value does not spread to new rows, or to their deletions.
INSERT INTO t (k, c, state) VALUES (1, 2, 'new') IF NOT EXISTS
-> [applied] boolean
-> true
DELETE FROM t WHERE k = 1 AND c = 2 IF state = 'new'
-> [applied] boolean
-> true
INSERT INTO t (k, c, state) VALUES (1, 2, 'plain')
SELECT state FROM t WHERE k = 1 AND c = 2
-> state text
-> 'plain'
BEGIN BATCH UPDATE t SET state = 'one' WHERE k = 1 AND c = 1 IF note = 'wrong'; UPDATE t SET note = 'two' WHERE k = 1 AND c = 2; APPLY BATCH
-> [applied] boolean
-> true
UPDATE t SET state = 'last', note = 'last' WHERE k = 1 AND c IN (1, 2)
SELECT c, note, state FROM t WHERE k = 1
-> c int | note text | state text
-> 1 | 'wrong' | 'last'
-> 2 | 'last' | 'last'
// The greatest timestamp does not stop updates of other values.
UPDATE t USING TIMESTAMP 9223372036854775807 SET note = 'greatest' WHERE k = 2 AND c = 1
UPDATE t SET state = 'open' WHERE k = 2 AND c = 1 IF note = 'greatest'
-> [applied] boolean
-> true
UPDATE t SET note = 'other' WHERE k = 2 AND c = 1 IF state = 'closed'
-> [applied] boolean | state text
-> false | 'open'
