-- What commit 42462dbb could store in addition.
CREATE TABLE shop.visits (k int PRIMARY KEY, n counter);
CREATE TABLE shop.cards (k int PRIMARY KEY, owner text, number text MASKED WITH mask_inner(0, 4));
CREATE INDEX ON shop.cards (owner) USING 'sai';
CREATE ROLE readers;
CREATE ROLE anna WITH LOGIN = true AND PASSWORD = 'the secret of anna';
GRANT SELECT ON shop.cards TO readers;
GRANT readers TO anna;

UPDATE shop.visits SET n = n + 5 WHERE k = 1;
INSERT INTO shop.cards (k, owner, number) VALUES (1, 'anna', '4000123412341234') IF NOT EXISTS;

SELECT * FROM shop.visits;
SELECT * FROM shop.cards WHERE owner = 'anna';
SELECT k, writetime(tags), writetime(prices) FROM shop.nested;
SELECT * FROM system_schema.column_masks;
SELECT role, member_of, salted_hash FROM system_auth.roles WHERE role = 'anna';
SELECT * FROM system_auth.role_permissions WHERE role = 'readers';
