-- A query for each index and view of schema.cql. Each is refused without its index or view.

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
SELECT k, c FROM shop.indexed ORDER BY meaning ANN OF [0.25, 1] LIMIT 1000;

SELECT k, c, note FROM shop.of_item WHERE item = 'lamp';
SELECT k, c, n FROM shop."Some_Orders";
SELECT k, c, n FROM shop.late_orders WHERE k = 0 ORDER BY n DESC;
SELECT k FROM shop.empty_keys;
