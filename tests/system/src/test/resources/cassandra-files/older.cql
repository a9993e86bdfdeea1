-- Writes that arrive after the copy, but are older than the files. Tombstones hide most of them.

BEGIN UNLOGGED BATCH USING TIMESTAMP 500
  UPDATE old.scalars SET a_float = 1 WHERE k = 0 AND c = 0;
  UPDATE old.scalars SET a_tinyint = 1 WHERE k = 0 AND c = 1;
  UPDATE old.scalars SET a_text = 'a deleted cell' WHERE k = 1 AND c = 0;
  UPDATE old.scalars SET a_tinyint = 1 WHERE k = 2 AND c = 0;
  UPDATE old.scalars SET a_tinyint = 1 WHERE k = 3 AND c = 7;
  UPDATE old.scalars SET a_text = 'an expired cell' WHERE k = 4 AND c = 0;
  UPDATE old.nested SET l = l + ['old'], s = s + {'x', 'old'}, m['one'] = 0, home.zip = 0
      WHERE k IN (0, 1);
  INSERT INTO old.ranges (a, b, c, d, e) VALUES (0, 'x', 1, 'b', 0);
  INSERT INTO old.ranges (a, b, c, d, e) VALUES (0, 'x', 1, 'b', 9);
  INSERT INTO old.ranges (a, b, c, d, e) VALUES (0, 'x', 1, '', 9);
  INSERT INTO old.ranges (a, b, c, d, e) VALUES (0, 'x', 1, 'aa', 9);
  INSERT INTO old.ranges (a, b, c, d, e) VALUES (0, 'x', 2, 'z', 9);
  INSERT INTO old.ranges (a, b, c, d, e) VALUES (0, 'x', 3, 'z', 9);
  INSERT INTO old.ranges (a, b, c, d, e) VALUES (0, 'x', 3, 'b', 0);
  INSERT INTO old.ranges (a, b, c, d, e) VALUES (0, 'x', 3, 'b', 9);
  INSERT INTO old.ranges (a, b, c, d, e) VALUES (2, 'x', -2147483648, '', 0);
APPLY BATCH;

-- These are at the very time of a deletion, or one microsecond later.
UPDATE old.nested USING TIMESTAMP 2100 SET s = s + {'at the deletion'} WHERE k = 1;
UPDATE old.nested USING TIMESTAMP 2101 SET s = s + {'after the deletion'} WHERE k = 1;
INSERT INTO old.ranges (a, b, c, d, e) VALUES (1, 'x', 3, 'b', 5) USING TIMESTAMP 2203;
INSERT INTO old.ranges (a, b, c, d, e) VALUES (1, 'x', 3, 'b', 6) USING TIMESTAMP 2204;
INSERT INTO old.ranges (a, b, c, d, e) VALUES (1, 'x', 3, 'c', 5) USING TIMESTAMP 2202;
