SET timezone = 'Asia/Kolkata';
CREATE TYPE address AS (street text, zip int, phones text[]);
CREATE TABLE p (k int, a address, b boolean, bl bytea, du interval, f float8, l text[], m jsonb,
    s int[], t text, ts timestamptz);
INSERT INTO p VALUES (1, ROW('Elm "5"', null, '{1,2 3}'), true, '\x00ff',
    '1 year 2 months 3 days 04:05:06.7', '-Infinity', ARRAY['a b', '''quoted''', '', 'NULL', '"\'],
    '{"a": "two\nlines"}', '{2,1}', 'say "hi"
C:\new\', '2026-12-01 10:00:00.123456Z');
INSERT INTO p (k, a, b, du, t) VALUES (2, ROW('null', 1, null), false, '-1 hour', '\\server');
INSERT INTO p (k, t) VALUES (3, ''), (4, 'a, b\');
\copy p TO 'postgres.csv' (FORMAT csv, HEADER)
\copy p TO 'postgres.txt'
