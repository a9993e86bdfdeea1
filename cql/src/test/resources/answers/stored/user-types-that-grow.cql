// A user type gets a field while sets, map keys and clustering columns hold its values.
CREATE TYPE addr (street text, nr int)
CREATE TYPE home (at frozen<addr>, floor int)
CREATE TABLE people (id int PRIMARY KEY, s set<frozen<addr>>, m map<frozen<addr>, int>, l list<frozen<addr>>, t tuple<frozen<addr>, int>, u addr, fs frozen<set<frozen<addr>>>, fm frozen<map<frozen<addr>, int>>, h set<frozen<home>>)
CREATE TABLE visits (id int, at frozen<addr>, n int, v text, PRIMARY KEY (id, at, n))
CREATE TABLE latest (id int, at frozen<addr>, n int, v text, st set<frozen<addr>> static, PRIMARY KEY (id, at, n)) WITH CLUSTERING ORDER BY (at DESC, n ASC)
CREATE TABLE nested (id int, l frozen<list<frozen<addr>>>, h frozen<home>, t tuple<frozen<addr>, int>, v text, PRIMARY KEY (id, l, h, t))
INSERT INTO people (id, s, m, l, t, u, fs, fm, h) VALUES (1, {{street: 'Elm', nr: 1}, {street: 'Oak'}, {nr: 7}}, {{street: 'Elm', nr: 1}: 1, {street: 'Oak'}: 2}, [{street: 'Elm', nr: 1}], ({street: 'Elm', nr: 1}, 1), {street: 'Elm', nr: 1}, {{street: 'Elm', nr: 1}, {street: 'Oak'}}, {{street: 'Elm', nr: 1}: 1}, {{at: {street: 'Elm', nr: 1}, floor: 1}, {at: {street: 'Oak'}}, {floor: 5}})
INSERT INTO visits (id, at, n, v) VALUES (1, {street: 'Elm', nr: 1}, 1, 'old')
INSERT INTO visits (id, at, n, v) VALUES (1, {street: 'Elm', nr: 1}, 2, 'old')
INSERT INTO visits (id, at, n, v) VALUES (1, {street: 'Elm'}, 1, 'old')
INSERT INTO visits (id, at, n, v) VALUES (1, {street: 'Oak'}, 1, 'old')
INSERT INTO visits (id, at, n, v) VALUES (1, {nr: 7}, 1, 'old')
INSERT INTO latest (id, at, n, v) VALUES (1, {street: 'Elm', nr: 1}, 1, 'old')
INSERT INTO latest (id, at, n, v) VALUES (1, {street: 'Elm', nr: 1}, 2, 'old')
INSERT INTO latest (id, at, n, v) VALUES (1, {street: 'Elm'}, 1, 'old')
INSERT INTO latest (id, at, n, v, st) VALUES (1, {street: 'Oak'}, 1, 'old', {{street: 'Elm', nr: 1}})
INSERT INTO nested (id, l, h, t, v) VALUES (1, [{street: 'Elm', nr: 1}, {street: 'Oak'}], {at: {street: 'Elm', nr: 1}, floor: 2}, ({street: 'Elm', nr: 1}, 1), 'old')
INSERT INTO nested (id, l, h, t, v) VALUES (1, [{street: 'Oak'}], {at: {street: 'Oak'}}, ({street: 'Oak'}, null), 'old')
ALTER TYPE addr ADD zip int
ALTER TYPE home ADD door int
// What was stored before is there, with null in the new field.
SELECT * FROM people
-> id int | fm map<addr, int> | fs set<addr> | h set<home> | l list<addr> | m map<addr, int> | s set<addr> | t tuple<addr, int> | u addr
-> 1 | {{street: 'Elm', nr: 1, zip: null}: 1} | {{street: 'Elm', nr: 1, zip: null}, {street: 'Oak', nr: null, zip: null}} | {{at: null, floor: 5, door: null}, {at: {street: 'Elm', nr: 1, zip: null}, floor: 1, door: null}, {at: {street: 'Oak', nr: null, zip: null}, floor: null, door: null}} | [{street: 'Elm', nr: 1, zip: null}] | {{street: 'Elm', nr: 1, zip: null}: 1, {street: 'Oak', nr: null, zip: null}: 2} | {{street: null, nr: 7, zip: null}, {street: 'Elm', nr: 1, zip: null}, {street: 'Oak', nr: null, zip: null}} | ({street: 'Elm', nr: 1, zip: null}, 1) | {street: 'Elm', nr: 1, zip: null}
SELECT * FROM visits
-> id int | at addr | n int | v text
-> 1 | {street: null, nr: 7, zip: null} | 1 | 'old'
-> 1 | {street: 'Elm', nr: null, zip: null} | 1 | 'old'
-> 1 | {street: 'Elm', nr: 1, zip: null} | 1 | 'old'
-> 1 | {street: 'Elm', nr: 1, zip: null} | 2 | 'old'
-> 1 | {street: 'Oak', nr: null, zip: null} | 1 | 'old'
SELECT * FROM latest
-> id int | at addr | n int | st set<addr> | v text
-> 1 | {street: 'Oak', nr: null, zip: null} | 1 | {{street: 'Elm', nr: 1, zip: null}} | 'old'
-> 1 | {street: 'Elm', nr: 1, zip: null} | 1 | {{street: 'Elm', nr: 1, zip: null}} | 'old'
-> 1 | {street: 'Elm', nr: 1, zip: null} | 2 | {{street: 'Elm', nr: 1, zip: null}} | 'old'
-> 1 | {street: 'Elm', nr: null, zip: null} | 1 | {{street: 'Elm', nr: 1, zip: null}} | 'old'
SELECT * FROM nested
-> id int | l list<addr> | h home | t tuple<addr, int> | v text
-> 1 | [{street: 'Elm', nr: 1, zip: null}, {street: 'Oak', nr: null, zip: null}] | {at: {street: 'Elm', nr: 1, zip: null}, floor: 2, door: null} | ({street: 'Elm', nr: 1, zip: null}, 1) | 'old'
-> 1 | [{street: 'Oak', nr: null, zip: null}] | {at: {street: 'Oak', nr: null, zip: null}, floor: null, door: null} | ({street: 'Oak', nr: null, zip: null}, null) | 'old'
// It is found by the same keys, with and without the new field.
SELECT v FROM visits WHERE id = 1 AND at = {street: 'Elm', nr: 1} AND n = 1
-> v text
-> 'old'
SELECT v FROM visits WHERE id = 1 AND at = {street: 'Elm', nr: 1, zip: null} AND n = 1
-> v text
-> 'old'
SELECT v FROM visits WHERE id = 1 AND at = ? AND n = 1
-- with ('Elm', 1)
-> v text
-> 'old'
SELECT n, v FROM latest WHERE id = 1 AND at IN ({street: 'Elm', nr: 1}, {street: 'Oak'})
-> n int | v text
-> 1 | 'old'
-> 1 | 'old'
-> 2 | 'old'
SELECT n, v FROM latest WHERE id = 1 AND at IN ?
-- with [('Elm', 1), ('Oak', null, null)]
-> n int | v text
-> 1 | 'old'
-> 1 | 'old'
-> 2 | 'old'
SELECT v FROM nested WHERE id = 1 AND l = [{street: 'Elm', nr: 1}, {street: 'Oak'}] AND h = {at: {street: 'Elm', nr: 1}, floor: 2} AND t = ({street: 'Elm', nr: 1}, 1)
-> v text
-> 'old'
SELECT v FROM nested WHERE id = 1 AND l = [{street: 'Oak'}] AND h = {at: {street: 'Oak'}} AND t = ({street: 'Oak'}, null)
-> v text
-> 'old'
// An INSERT replaces the row, and makes no twin.
INSERT INTO visits (id, at, n, v) VALUES (1, {street: 'Elm', nr: 1}, 1, 'new')
INSERT INTO latest (id, at, n, v) VALUES (1, {street: 'Elm', nr: 1}, 1, 'new')
INSERT INTO visits (id, at, n, v) VALUES (1, {street: 'Elm', nr: 1, zip: 9}, 1, 'zip')
INSERT INTO visits (id, at, n, v) VALUES (1, {street: 'Elm', nr: 1, zip: -9}, 1, 'zip')
INSERT INTO visits (id, at, n, v) VALUES (1, {street: 'Elm', zip: 9}, 1, 'zip')
INSERT INTO latest (id, at, n, v) VALUES (1, {street: 'Elm', nr: 1, zip: 9}, 1, 'zip')
INSERT INTO latest (id, at, n, v) VALUES (1, {street: 'Elm', zip: 9}, 1, 'zip')
SELECT * FROM visits
-> id int | at addr | n int | v text
-> 1 | {street: null, nr: 7, zip: null} | 1 | 'old'
-> 1 | {street: 'Elm', nr: null, zip: null} | 1 | 'old'
-> 1 | {street: 'Elm', nr: null, zip: 9} | 1 | 'zip'
-> 1 | {street: 'Elm', nr: 1, zip: null} | 1 | 'new'
-> 1 | {street: 'Elm', nr: 1, zip: null} | 2 | 'old'
-> 1 | {street: 'Elm', nr: 1, zip: -9} | 1 | 'zip'
-> 1 | {street: 'Elm', nr: 1, zip: 9} | 1 | 'zip'
-> 1 | {street: 'Oak', nr: null, zip: null} | 1 | 'old'
SELECT * FROM latest
-> id int | at addr | n int | st set<addr> | v text
-> 1 | {street: 'Oak', nr: null, zip: null} | 1 | {{street: 'Elm', nr: 1, zip: null}} | 'old'
-> 1 | {street: 'Elm', nr: 1, zip: 9} | 1 | {{street: 'Elm', nr: 1, zip: null}} | 'zip'
-> 1 | {street: 'Elm', nr: 1, zip: null} | 1 | {{street: 'Elm', nr: 1, zip: null}} | 'new'
-> 1 | {street: 'Elm', nr: 1, zip: null} | 2 | {{street: 'Elm', nr: 1, zip: null}} | 'old'
-> 1 | {street: 'Elm', nr: null, zip: 9} | 1 | {{street: 'Elm', nr: 1, zip: null}} | 'zip'
-> 1 | {street: 'Elm', nr: null, zip: null} | 1 | {{street: 'Elm', nr: 1, zip: null}} | 'old'
SELECT * FROM visits WHERE id = 1 AND at > {street: 'Elm', nr: 1}
-> id int | at addr | n int | v text
-> 1 | {street: 'Elm', nr: 1, zip: -9} | 1 | 'zip'
-> 1 | {street: 'Elm', nr: 1, zip: 9} | 1 | 'zip'
-> 1 | {street: 'Oak', nr: null, zip: null} | 1 | 'old'
SELECT * FROM visits WHERE id = 1 AND at >= {street: 'Elm', nr: 1} AND at <= {street: 'Elm', nr: 1, zip: 5}
-> id int | at addr | n int | v text
-> 1 | {street: 'Elm', nr: 1, zip: null} | 1 | 'new'
-> 1 | {street: 'Elm', nr: 1, zip: null} | 2 | 'old'
-> 1 | {street: 'Elm', nr: 1, zip: -9} | 1 | 'zip'
SELECT * FROM latest WHERE id = 1 AND at >= {street: 'Elm', nr: 1}
-> id int | at addr | n int | st set<addr> | v text
-> 1 | {street: 'Oak', nr: null, zip: null} | 1 | {{street: 'Elm', nr: 1, zip: null}} | 'old'
-> 1 | {street: 'Elm', nr: 1, zip: 9} | 1 | {{street: 'Elm', nr: 1, zip: null}} | 'zip'
-> 1 | {street: 'Elm', nr: 1, zip: null} | 1 | {{street: 'Elm', nr: 1, zip: null}} | 'new'
-> 1 | {street: 'Elm', nr: 1, zip: null} | 2 | {{street: 'Elm', nr: 1, zip: null}} | 'old'
SELECT * FROM visits WHERE id = 1 AND (at, n) > ({street: 'Elm', nr: 1}, 1)
-> id int | at addr | n int | v text
-> 1 | {street: 'Elm', nr: 1, zip: null} | 2 | 'old'
-> 1 | {street: 'Elm', nr: 1, zip: -9} | 1 | 'zip'
-> 1 | {street: 'Elm', nr: 1, zip: 9} | 1 | 'zip'
-> 1 | {street: 'Oak', nr: null, zip: null} | 1 | 'old'
DELETE FROM visits WHERE id = 1 AND at = {street: 'Elm', nr: 1} AND n = 2
DELETE FROM latest WHERE id = 1 AND at = {street: 'Oak'}
SELECT * FROM visits
-> id int | at addr | n int | v text
-> 1 | {street: null, nr: 7, zip: null} | 1 | 'old'
-> 1 | {street: 'Elm', nr: null, zip: null} | 1 | 'old'
-> 1 | {street: 'Elm', nr: null, zip: 9} | 1 | 'zip'
-> 1 | {street: 'Elm', nr: 1, zip: null} | 1 | 'new'
-> 1 | {street: 'Elm', nr: 1, zip: -9} | 1 | 'zip'
-> 1 | {street: 'Elm', nr: 1, zip: 9} | 1 | 'zip'
-> 1 | {street: 'Oak', nr: null, zip: null} | 1 | 'old'
SELECT * FROM latest
-> id int | at addr | n int | st set<addr> | v text
-> 1 | {street: 'Elm', nr: 1, zip: 9} | 1 | {{street: 'Elm', nr: 1, zip: null}} | 'zip'
-> 1 | {street: 'Elm', nr: 1, zip: null} | 1 | {{street: 'Elm', nr: 1, zip: null}} | 'new'
-> 1 | {street: 'Elm', nr: 1, zip: null} | 2 | {{street: 'Elm', nr: 1, zip: null}} | 'old'
-> 1 | {street: 'Elm', nr: null, zip: 9} | 1 | {{street: 'Elm', nr: 1, zip: null}} | 'zip'
-> 1 | {street: 'Elm', nr: null, zip: null} | 1 | {{street: 'Elm', nr: 1, zip: null}} | 'old'
// Filters, entries of maps, elements of sets.
SELECT id FROM people WHERE s CONTAINS {street: 'Elm', nr: 1} ALLOW FILTERING
-> id int
-> 1
SELECT id FROM people WHERE m CONTAINS KEY {street: 'Elm', nr: 1} ALLOW FILTERING
-> id int
-> 1
SELECT id FROM people WHERE l CONTAINS {street: 'Elm', nr: 1} ALLOW FILTERING
-> id int
-> 1
SELECT id FROM people WHERE m[{street: 'Elm', nr: 1}] = 1 ALLOW FILTERING
-> id int
-> 1
SELECT id FROM people WHERE t = ({street: 'Elm', nr: 1}, 1) ALLOW FILTERING
-> id int
-> 1
SELECT id FROM people WHERE fs = {{street: 'Elm', nr: 1}, {street: 'Oak'}} ALLOW FILTERING
-> id int
-> 1
SELECT id FROM people WHERE fm = {{street: 'Elm', nr: 1}: 1} ALLOW FILTERING
-> id int
-> 1
SELECT m[{street: 'Elm', nr: 1}], fm[{street: 'Elm', nr: 1}] FROM people
-> m[{street: 'Elm', nr: 1}] int | fm[{street: 'Elm', nr: 1}] int
-> 1 | 1
UPDATE people SET m[{street: 'Elm', nr: 1}] = 100, s = s + {{street: 'Elm', nr: 1}, {street: 'Elm', nr: 1, zip: 3}} WHERE id = 1
SELECT s, m FROM people
-> s set<addr> | m map<addr, int>
-> {{street: null, nr: 7, zip: null}, {street: 'Elm', nr: 1, zip: null}, {street: 'Elm', nr: 1, zip: 3}, {street: 'Oak', nr: null, zip: null}} | {{street: 'Elm', nr: 1, zip: null}: 100, {street: 'Oak', nr: null, zip: null}: 2}
DELETE m[{street: 'Elm', nr: 1}], s[{street: 'Oak'}] FROM people WHERE id = 1
UPDATE people SET s = s - {{street: 'Elm', nr: 1}}, h = h - {{at: {street: 'Oak'}}} WHERE id = 1
SELECT s, m, h FROM people
-> s set<addr> | m map<addr, int> | h set<home>
-> {{street: null, nr: 7, zip: null}, {street: 'Elm', nr: 1, zip: 3}} | {{street: 'Oak', nr: null, zip: null}: 2} | {{at: null, floor: 5, door: null}, {at: {street: 'Elm', nr: 1, zip: null}, floor: 1, door: null}}
SELECT JSON s, m, h, t, u FROM people
-> [json] text
-> '{"s": [{"street": null, "nr": 7, "zip": null}, {"street": "Elm", "nr": 1, "zip": 3}], "m": {"{\"street\": \"Oak\", \"nr\": null, \"zip\": null}": 2}, "h": [{"at": null, "floor": 5, "door": null}, {"at": {"street": "Elm", "nr": 1, "zip": null}, "floor": 1, "door": null}], "t": [{"street": "Elm", "nr": 1, "zip": null}, 1], "u": {"street": "Elm", "nr": 1, "zip": null}}'
// In a partition key a type keeps its fields; they may be renamed.
CREATE TABLE by_addr (at frozen<addr> PRIMARY KEY, v int)
CREATE TABLE by_homes (at frozen<list<frozen<home>>>, n int, v int, PRIMARY KEY ((at, n)))
ALTER TYPE addr ADD town text
-> INVALID Cannot add new field town of type text to user type answers.addr as the type is being used in partition key by the following tables: answers.by_addr, answers.by_homes
ALTER TYPE home ADD town text
-> INVALID Cannot add new field town of type text to user type answers.home as the type is being used in partition key by the following tables: answers.by_homes
ALTER TYPE addr RENAME nr TO number
DROP TABLE by_addr
DROP TABLE by_homes
ALTER TYPE addr ADD town text
SELECT * FROM visits LIMIT 1
-> id int | at addr | n int | v text
-> 1 | {street: null, number: 7, zip: null, town: null} | 1 | 'old'
