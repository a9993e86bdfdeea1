-- A query for each index of schema.cql. Each is refused without its index.

SELECT k, c FROM shop.indexed WHERE color = 'red';
SELECT k, c FROM shop.indexed WHERE c = 2;
SELECT k, c FROM shop.indexed WHERE area = 'north';
SELECT k, c FROM shop.indexed WHERE tags CONTAINS 'x';
SELECT k, c FROM shop.indexed WHERE path = [1, 2];
SELECT k, c FROM shop.indexed WHERE size > 2;
SELECT k, c FROM shop.indexed WHERE prices CONTAINS KEY 'tea';
SELECT k, c FROM shop.indexed WHERE prices['tea'] = 2;
SELECT k, c FROM shop.indexed WHERE name = 'ANNA';
SELECT k, c FROM shop.indexed WHERE title LIKE '%long%';
