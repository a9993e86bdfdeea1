-- Writes that the target has before the copy, but that are newer than the files.

BEGIN UNLOGGED BATCH USING TIMESTAMP 9000
  UPDATE old.scalars SET a_text = 'newer', a_float = 2 WHERE k = 0 AND c = 0;
  INSERT INTO old.scalars (k, c) VALUES (3, 2);
  INSERT INTO old.scalars (k, c) VALUES (77, 0);
  DELETE FROM old.scalars WHERE k = 3 AND c = 1;
  UPDATE old.nested SET l = l + ['newer', 'c'] WHERE k = 2;
  INSERT INTO old.ranges (a, b, c, d, e) VALUES (0, 'x', 2, 'n', 1);
APPLY BATCH;
