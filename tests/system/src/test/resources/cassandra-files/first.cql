-- The snapshot "first" has these writes. Their timestamps are from 1000 to 1999.

INSERT INTO old.scalars (k, c, a_ascii, a_bigint, a_blob, a_boolean, a_date, a_decimal, a_double,
    a_duration, a_float, a_inet, a_smallint, a_text, a_time, a_timestamp, a_timeuuid, a_tinyint,
    a_uuid, a_varint)
    VALUES (0, 0, 'a', 9223372036854775807, 0x00ff, true, '2026-12-01', 1234567890123456789012.50,
    1.5E300, 1y2mo3d4h, 3.25, '2001:db8::1', 32767, 'ä日😀', '23:59:59.999999999', 1700000000000,
    50554d6e-29bb-11e5-b345-feff819cdc9f, 127, ffffffff-ffff-4fff-bfff-ffffffffffff,
    123456789012345678901234567890) USING TIMESTAMP 1000;
INSERT INTO old.scalars (k, c, a_text, a_blob, a_bigint) VALUES (0, 1, '', 0x, blobAsBigint(0x))
    USING TIMESTAMP 1001 AND TTL 330000000;
UPDATE old.scalars USING TIMESTAMP 1002 SET a_text = 'no row marker' WHERE k = 1 AND c = 0;
INSERT INTO old.scalars (k, c, a_text) VALUES (1, 1, 'a row marker') USING TIMESTAMP 1003;
INSERT INTO old.scalars (k, c) VALUES (1, 2) USING TIMESTAMP 1004 AND TTL 320000000;
UPDATE old.scalars USING TIMESTAMP 1005 SET a_text = 'outlives the marker' WHERE k = 1 AND c = 2;
INSERT INTO old.scalars (k, c, a_text) VALUES (2, 0, 'row') USING TIMESTAMP 1006;
INSERT INTO old.scalars (k, c, a_text) VALUES (3, 0, 'partition') USING TIMESTAMP 1007;
INSERT INTO old.scalars (k, c, a_text) VALUES (4, 0, 'expires') USING TIMESTAMP 1008;
INSERT INTO old.scalars (k, c, a_text) VALUES (5, 0, 'never changes') USING TIMESTAMP 1009;

INSERT INTO old.nested (k, l, s, m, fl, home, fhome, homes, t)
    VALUES (0, ['b', '', 'a', 'b'], {'x', 'y'}, {'one': 1, 'two': 2}, [3, 1],
    {street: 'x', zip: 1}, {phones: [{kind: 'home', number: 7}]}, {{kind: 'a'}: {zip: 2}},
    (1, null, {number: 3})) USING TIMESTAMP 1100;
UPDATE old.nested USING TIMESTAMP 1101 AND TTL 310000000
    SET l = l + ['later'], m['later'] = 3, home.zip = 2 WHERE k = 0;
INSERT INTO old.nested (k, l, s, m, home) VALUES (1, ['a'], {'a'}, {'a': 1}, {zip: 1})
    USING TIMESTAMP 1102;
INSERT INTO old.nested (k, l) VALUES (2, ['a', 'b', 'c']) USING TIMESTAMP 1103;
INSERT INTO old.nested (k, l) VALUES (3, ['never', 'changes']) USING TIMESTAMP 1104;
INSERT INTO old.nested (k, l) VALUES (4, ['removed']) USING TIMESTAMP 1105;

BEGIN UNLOGGED BATCH USING TIMESTAMP 1200
  INSERT INTO old.ranges (a, b, c, d, e, v) VALUES (0, 'x', 1, 'a', 1, 1);
  INSERT INTO old.ranges (a, b, c, d, e, v) VALUES (0, 'x', 1, 'b', 1, 1);
  INSERT INTO old.ranges (a, b, c, d, e, v) VALUES (0, 'x', 1, 'b', 2, 1);
  INSERT INTO old.ranges (a, b, c, d, e, v) VALUES (0, 'x', 1, 'c', 1, 1);
  INSERT INTO old.ranges (a, b, c, d, e, v) VALUES (0, 'x', 2, 'a', 1, 2);
  INSERT INTO old.ranges (a, b, c, d, e, v) VALUES (0, 'x', 3, 'a', 1, 3);
  INSERT INTO old.ranges (a, b, c, d, e, v) VALUES (0, 'x', 3, 'b', 1, 3);
  INSERT INTO old.ranges (a, b, c, d, e, v) VALUES (0, 'x', 3, 'b', 2, 3);
  INSERT INTO old.ranges (a, b, c, d, e, v) VALUES (0, 'x', 3, 'c', 1, 3);
  INSERT INTO old.ranges (a, b, c, d, e, v) VALUES (0, 'x', 4, 'a', 1, 4);
  INSERT INTO old.ranges (a, b, c, d, e, v) VALUES (1, 'x', 1, 'a', 1, 1);
  INSERT INTO old.ranges (a, b, c, d, e, v) VALUES (1, 'x', 1, 'b', 1, 1);
  INSERT INTO old.ranges (a, b, c, d, e, v) VALUES (1, 'x', 1, 'b', 2, 1);
  INSERT INTO old.ranges (a, b, c, d, e, v) VALUES (1, 'x', 1, 'c', 1, 1);
  INSERT INTO old.ranges (a, b, c, d, e, v) VALUES (1, 'x', 2, 'a', 1, 2);
  INSERT INTO old.ranges (a, b, c, d, e, v) VALUES (1, 'x', 3, 'a', 1, 3);
  INSERT INTO old.ranges (a, b, c, d, e, v) VALUES (1, 'x', 3, 'b', 1, 3);
  INSERT INTO old.ranges (a, b, c, d, e, v) VALUES (1, 'x', 3, 'b', 2, 3);
  INSERT INTO old.ranges (a, b, c, d, e, v) VALUES (1, 'x', 3, 'c', 1, 3);
  INSERT INTO old.ranges (a, b, c, d, e, v) VALUES (1, 'x', 4, 'a', 1, 4);
  INSERT INTO old.ranges (a, b, c, d, e, v) VALUES (2, 'x', 1, 'a', 1, 1);
  INSERT INTO old.ranges (a, b, c, d, e, v) VALUES (2, 'x', 9, 'a', 1, 9);
  UPDATE old.ranges SET owner = 'anna', notes = [1, 2] WHERE a = 0 AND b = 'x';
  UPDATE old.ranges SET owner = 'ben' WHERE a = 2 AND b = 'x';
  UPDATE old.ranges SET owner = 'no rows' WHERE a = 3 AND b = '';
APPLY BATCH;

UPDATE old.visits SET n = n + 5, total = total + 5 WHERE k = 0 AND c = 0;
UPDATE old.visits SET n = n - 7, other = other + 1 WHERE k = 0 AND c = 1;
UPDATE old.visits SET n = n + 1 WHERE k = 1 AND c = 0;
UPDATE old.visits SET n = n + 2 WHERE k = 2 AND c = 0;
UPDATE old.visits SET n = n + 3 WHERE k = 2 AND c = 5;
UPDATE old.visits SET n = n + 4 WHERE k = 3 AND c = 0;

INSERT INTO old."History" (k, "Kept", gone, again) VALUES (0, 1, 2, 'hidden') USING TIMESTAMP 1300;
UPDATE old."History" USING TIMESTAMP 1301 SET gone = 1 WHERE k = 1;

UPDATE old.compact_static USING TIMESTAMP 1400 SET a = 1, b = 'b' WHERE k = 0;
UPDATE old.compact_static USING TIMESTAMP 1401 SET a = 2 WHERE k = 1;
UPDATE old.compact_dense USING TIMESTAMP 1402 SET v = 1 WHERE k = 0 AND c = 'a';
UPDATE old.compact_dense USING TIMESTAMP 1403 SET v = 2 WHERE k = 0 AND c = 'b';
INSERT INTO old.compact_keys (k, c) VALUES (0, 1) USING TIMESTAMP 1404;
INSERT INTO old.compact_keys (k, c) VALUES (0, 2) USING TIMESTAMP 1405;

INSERT INTO old.vectors (k, v, words) VALUES (0, [1.5, -2], ['', 'a']) USING TIMESTAMP 1500;
