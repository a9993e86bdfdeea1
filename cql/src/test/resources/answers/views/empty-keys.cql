// The key '' has the least token.
CREATE TABLE people (id int PRIMARY KEY, town text)
CREATE MATERIALIZED VIEW by_town AS SELECT * FROM people WHERE town IS NOT NULL AND id IS NOT NULL PRIMARY KEY (town, id)
INSERT INTO people (id, town) VALUES (1, '')
INSERT INTO people (id, town) VALUES (2, 'Oslo')
SELECT id, token(town) FROM by_town
-> id int | system.token(town) bigint
-> 1 | -9223372036854775808
-> 2 | -7305162629687802328
SELECT id FROM by_town WHERE town = ''
-> INVALID Key may not be empty
SELECT id FROM by_town WHERE token(town) > -9223372036854775808
-> id int
-> 1
-> 2
SELECT id FROM by_town WHERE token(town) > -9223372036854775807
-> id int
-> 2
SELECT id FROM by_town WHERE token(town) > token('')
-> id int
-> 1
-> 2
SELECT id FROM by_town WHERE token(town) >= -9223372036854775808
-> id int
-> 1
-> 2
SELECT id FROM by_town WHERE token(town) >= -9223372036854775807
-> id int
-> 2
SELECT id FROM by_town WHERE token(town) >= token('')
-> id int
-> 1
-> 2
SELECT id FROM by_town WHERE token(town) < -9223372036854775808
-> id int
-> 1
-> 2
SELECT id FROM by_town WHERE token(town) < -9223372036854775807
-> id int
-> 1
SELECT id FROM by_town WHERE token(town) < token('')
-> id int
-> 1
-> 2
SELECT id FROM by_town WHERE token(town) <= -9223372036854775808
-> id int
-> 1
-> 2
SELECT id FROM by_town WHERE token(town) <= -9223372036854775807
-> id int
-> 1
SELECT id FROM by_town WHERE token(town) <= token('')
-> id int
-> 1
-> 2
SELECT id FROM by_town WHERE token(town) = -9223372036854775808
-> id int
-> 1
-> 2
SELECT id FROM by_town WHERE token(town) = -9223372036854775807
-> id int
SELECT id FROM by_town WHERE token(town) = token('')
-> id int
-> 1
-> 2
SELECT id FROM by_town WHERE token(town) > -9223372036854775808 AND token(town) <= 9223372036854775807
-> id int
-> 1
-> 2
SELECT id FROM by_town WHERE token(town) > -9223372036854775808 AND token(town) <= -9223372036854775808
-> id int
-> 1
-> 2
SELECT id FROM by_town WHERE token(town) > 0 AND token(town) <= -9223372036854775808
-> id int
