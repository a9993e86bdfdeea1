-- The snapshot "second" also has these writes. Their timestamps are from 2000.

DELETE a_float FROM old.scalars USING TIMESTAMP 2000 WHERE k = 0 AND c = 0;
DELETE a_text FROM old.scalars USING TIMESTAMP 2001 WHERE k = 1 AND c IN (0, 1);
DELETE FROM old.scalars USING TIMESTAMP 2002 WHERE k = 2 AND c = 0;
DELETE FROM old.scalars USING TIMESTAMP 2003 WHERE k = 3;
INSERT INTO old.scalars (k, c, a_text) VALUES (3, 1, 'after the deletion') USING TIMESTAMP 2004;
INSERT INTO old.scalars (k, c, a_text) VALUES (4, 0, 'expired') USING TIMESTAMP 2005 AND TTL 1;

ALTER TYPE old.address ADD since timestamp;
UPDATE old.nested USING TIMESTAMP 2100 SET l = ['first'] + l, s = s - {'x'}, m = m - {'one'},
    home.street = null, home.since = 5 WHERE k = 0;
UPDATE old.nested USING TIMESTAMP 2101 SET l = ['z'], s = {'z'}, m = {}, home = {street: 'z'}
    WHERE k = 1;
UPDATE old.nested USING TIMESTAMP 2102 SET l = l - ['a'] WHERE k = 2;
UPDATE old.nested USING TIMESTAMP 2103 SET l[1] = 'C' WHERE k = 2;
UPDATE old.nested USING TIMESTAMP 2104 SET l = l - ['removed'] WHERE k = 4;

-- Equal timestamps join these ranges to one whose bounds have several columns.
BEGIN UNLOGGED BATCH USING TIMESTAMP 2200
  DELETE FROM old.ranges WHERE a = 0 AND b = 'x' AND c = 1 AND d = 'b' AND e > 1;
  DELETE FROM old.ranges WHERE a = 0 AND b = 'x' AND c = 1 AND d < 'b';
  DELETE FROM old.ranges WHERE a = 0 AND b = 'x' AND c > 1 AND c < 3;
  DELETE FROM old.ranges WHERE a = 0 AND b = 'x' AND c = 3 AND d > 'b';
  DELETE FROM old.ranges WHERE a = 0 AND b = 'x' AND c = 3 AND d = 'b' AND e <= 1;
  DELETE FROM old.ranges WHERE a = 2 AND b = 'x' AND c >= 5;
  DELETE FROM old.ranges WHERE a = 2 AND b = 'x' AND c < 5;
APPLY BATCH;
DELETE FROM old.ranges USING TIMESTAMP 2201 WHERE a = 1 AND b = 'x' AND c >= 3;
DELETE FROM old.ranges USING TIMESTAMP 2203 WHERE a = 1 AND b = 'x' AND c = 3 AND d = 'b';
DELETE FROM old.ranges USING TIMESTAMP 2204 WHERE a = 1 AND b = 'x' AND c = 1 AND d >= 'b';
INSERT INTO old.ranges (a, b, c, d, e) VALUES (1, 'x', 3, 'a', 7) USING TIMESTAMP 2202;
UPDATE old.ranges USING TIMESTAMP 2205 SET notes = notes + [3] WHERE a = 0 AND b = 'x';

UPDATE old.visits SET n = n + 10 WHERE k = 0 AND c = 0;
DELETE other FROM old.visits WHERE k = 0 AND c = 1;
DELETE FROM old.visits WHERE k = 1;
DELETE FROM old.visits WHERE k = 2 AND c > 3;
DELETE FROM old.visits WHERE k = 3 AND c = 0;

ALTER TABLE old."History" DROP gone;
ALTER TABLE old."History" DROP again;
ALTER TABLE old."History" ADD again text;
-- A write to a column must be later than its drop.
UPDATE old."History" USING TIMESTAMP 4000000000000000 SET again = 'shown' WHERE k = 2;

DELETE b FROM old.compact_static USING TIMESTAMP 2400 WHERE k = 0;
DELETE FROM old.compact_static USING TIMESTAMP 2401 WHERE k = 1;
DELETE FROM old.compact_dense USING TIMESTAMP 2402 WHERE k = 0 AND c = 'a';
DELETE FROM old.compact_keys USING TIMESTAMP 2403 WHERE k = 0 AND c = 1;
