INSERT INTO k.scalars (k, a, b, c, d, e, f, g, h, i, j, l, m, n, o, p, q, r, s) VALUES (1, 'a', 2,
    0x00ff, true, '2026-12-01', 1.5E+3, -0.25, 1y2mo3d4h5ns, 1.5, '2001:db8::1', 3, 'ä "日",',
    '23:59:59.999', '2026-12-01 10:00:00+0100', 50554d6e-29bb-11e5-b345-feff819cdc9f, 4,
    ffffffff-ffff-4fff-bfff-ffffffffffff, 123456789012345678901234567890);
INSERT INTO k.t (k, c, d, s, v, w, l, e, m, u, t, f, g) VALUES (1, 1, 'a', 1, 1, 'w', [1, 2],
    {'a', 'b'}, {'a': 1}, {x: 1, y: ['a']}, (1.5, {1, 2}), [1, 0.5], ['a', '']);
INSERT INTO k.t JSON '{"k": 1, "c": 2, "d": "b", "v": 1, "f": [0.5, 1]}' DEFAULT UNSET;
UPDATE k.t USING TTL 100000 SET l = [0] + l, e = e - {'c'}, m['b'] = 2, u.x = 3, v = 1
    WHERE k IN (2, 3) AND c = 1 AND d = 'a';
DELETE m['c'], w FROM k.t USING TIMESTAMP 5 WHERE k = 2 AND c = 1 AND d = 'a';
DELETE FROM k.t WHERE k = 1 AND c > 5 AND c <= 9;
BEGIN BATCH INSERT INTO k.b (a, b, c, v) VALUES (1, 'a', {x: 1}, 1);
    INSERT INTO k.b (a, b, c, v) VALUES (2, 'b', {x: 2}, 1); DELETE FROM k.t WHERE k = 9;
    APPLY BATCH;
UPDATE k.n SET n = n + 5 WHERE k IN (1, 2, 3, 4, 5);
