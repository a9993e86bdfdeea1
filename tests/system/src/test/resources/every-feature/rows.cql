-- Rows for schema.cql. All statements are run several times, each time with another key for $k.

INSERT INTO shop.scalars (k, c, a_ascii, a_bigint, a_blob, a_boolean, a_date, a_decimal, a_double,
    a_duration, a_float, a_inet, a_smallint, a_text, a_time, a_timestamp, a_timeuuid, a_tinyint,
    a_uuid, a_varint)
    VALUES ($k, 0, 'null', 9223372036854775807, 0x00ff5c22, true, '4294967295',
    123456789012345678901234567890.1234567890, 1.7976931348623157E308, 1y2mo3d4h5m6s7ms8us9ns,
    3.4028235E38, '2001:db8::1', 32767, 'say "hi", it''s C:\dir\
\.
\\n ä日😀\', '23:59:59.999999999', 9223372036854775807, 50554d6e-29bb-11e5-b345-feff819cdc9f, 127,
    ffffffff-ffff-4fff-bfff-ffffffffffff, 123456789012345678901234567890);
INSERT INTO shop.scalars (k, c, a_ascii, a_bigint, a_blob, a_boolean, a_date, a_decimal, a_double,
    a_duration, a_float, a_inet, a_smallint, a_text, a_time, a_timestamp, a_tinyint, a_varint)
    VALUES ($k, -2147483648, '', -9223372036854775808, 0x, false, '0', -1E+1000, -0.0, -1mo1ns, NaN,
    '0.0.0.0', -32768, ' ', 0, -9223372036854775808, -128, -1) USING TTL 100000 AND TIMESTAMP 1;
INSERT INTO shop.scalars (k, c, a_bigint, a_double, a_duration, a_float, a_inet, a_text, a_decimal)
    VALUES ($k, 1, blob_as_bigint(0x), 4.9E-324, 0d, -Infinity,
    blob_as_inet(0x00000000000000000000ffff0a000001), blob_as_text(0x00090d7f), 19.90);
INSERT INTO shop.scalars (k, c, a_text) VALUES ($k, 2, 'deleted');
INSERT INTO shop.scalars (k, c, a_text) VALUES ($k, 5, 'in a deleted range');
DELETE FROM shop.scalars WHERE k = $k AND c = 2;
DELETE FROM shop.scalars WHERE k = $k AND c > 3;
UPDATE shop.scalars USING TTL 200000 SET a_text = 'no row marker' WHERE k = $k AND c = 3;

INSERT INTO shop.nested (k, c, l, s, m, fl, fs, fm, home, fhome, homes, t, v, words)
    VALUES ($k, 0, ['b', '', 'null', 'a, ''b'']', 'b'], {'"', '\', '}'}, {'a: b': 1, '': -1},
    [9223372036854775807, -9223372036854775808, 0], {'0', '2026-12-01'},
    {'10:00:00': {'::1', '10.0.0.1'}, '00:00:00': {}},
    {street: 'x', phones: null, zip: 1},
    {street: null, phones: [{kind: '', "Number: (full)": null}, {kind: null}], since: -1,
     pair: (null, 1, null)},
    {{kind: 'null'}: {street: '', main: {"Number: (full)": 7}}, {kind: null}: {zip: null}},
    (null, null, null), [1.5, NaN], ['', 'a', ',']);
INSERT INTO shop.nested (k, c, fl, fs, fm, fhome, t) VALUES ($k, 1, [], {}, {}, {street: null}, (1));
UPDATE shop.nested USING TTL 300000 SET l = l + ['later'], m['later'] = 2, home.zip = 2
    WHERE k = $k AND c = 0;
DELETE s['"'] FROM shop.nested WHERE k = $k AND c = 0;

BEGIN BATCH
  INSERT INTO shop.keys (a, b, c, d, e, owner, tags, v)
      VALUES ($k, '', {kind: 'a'}, 0, {}, 'anna', {1, 2}, 0x01);
  INSERT INTO shop.keys (a, b, c, d, e) VALUES ($k, '', {kind: 'a'}, 1, {2, 1});
  INSERT INTO shop.keys (a, b, owner) VALUES ($k, 'without rows', 'ben');
  INSERT INTO shop.keys (a, b, owner) VALUES ($k, 'deleted', 'eve') USING TIMESTAMP 5;
APPLY BATCH;
DELETE FROM shop.keys WHERE a = $k AND b = 'deleted';
INSERT INTO shop.only_keys (k, c) VALUES ($k, '');

UPDATE shop.visits SET n = n + 5, total = total + 5 WHERE k = $k AND c = 0;
UPDATE shop.visits SET n = n - 7, other = other + 0, total = total + 1 WHERE k = $k AND c = 1;
UPDATE shop.visits SET n = n + 9223372036854775800 WHERE k = $k AND c = 0;

INSERT INTO shop.locks (k, owner, version) VALUES ($k, 'anna', 1) IF NOT EXISTS;
UPDATE shop.locks USING TTL 400000 SET owner = 'ben', version = 2 WHERE k = $k IF version = 1;

INSERT INTO shop.people (k, phone, again, name, card, age, code)
    VALUES ($k, '555-$k', 'shown', 'anna', '1234', 30, 'abc');

INSERT INTO shop.indexed (k, c, color, size, name, title, tags, prices, path, area)
    VALUES ($k, 1, 'red', $k, 'Anna', 'a long title', {'x', 'y'}, {'tea': 2}, [1, 2], 'north');
INSERT INTO shop.indexed (k, c, color, size) VALUES ($k, 2, 'red', -1);
UPDATE shop.indexed SET color = 'blue' WHERE k = $k AND c = 2;
UPDATE shop.indexed SET meaning = [$k, 0.5] WHERE k = $k AND c = 1;

INSERT INTO shop.orders (k, c, tags, item, n, note) VALUES ($k, 1, {'it''s': 1}, 'lamp', $k, 'a');
INSERT INTO shop.orders (k, c, tags, item, n) VALUES ($k, 2, {}, 'lamp', -1);
INSERT INTO shop.orders (k, c, tags, n) VALUES ($k, 3, {'it''s': 1}, 5);
UPDATE shop.orders SET item = 'desk' WHERE k = $k AND c = 2 AND tags = {};

INSERT INTO shop.checked (k, c, region, amount, "Due", note)
    VALUES ($k, 'a', 'DE', 1.5, '2026-01-01', '{"n": $k}');
UPDATE shop.checked SET amount = 2, size = 3 WHERE k = $k AND c IN ('a', 'b');

INSERT INTO "Other"."Quoted" ("Key", "a ""b"", (c); -- d", "from", "ä日")
    VALUES ($k, 'a', {"Width": 1, "select": 'b'}, 2);
INSERT INTO "Other".windows (k, v) VALUES ($k, 1);
INSERT INTO "Other".tiers JSON '{"k": $k, "v": 2}';
