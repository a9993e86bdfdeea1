// User types, frozen or not.
CREATE TYPE address (street text, "Zip" int, tags frozen<set<text>>)
CREATE TYPE person (name text, home frozen<address>, past frozen<list<address>>)
CREATE TABLE t (k int PRIMARY KEY, a address, f frozen<address>, p person, l list<frozen<address>>, m map<frozen<address>, frozen<person>>)
INSERT INTO t (k, a, f) VALUES (1, {street: 'Elm', "Zip": 1, tags: {'b', 'a'}}, {"Zip": 2, STREET: 'Oak'})
INSERT INTO t (k, p, l, m) VALUES (2, {name: 'n', home: {street: 'Elm'}, past: [{"Zip": 3}]}, [{street: 'a'}, {tags: {}}], {{street: 'b'}: {home: {"Zip": 4}}, {"Zip": 9}: {name: ''}})
SELECT * FROM t
-> k int | a address | f address | l list<address> | m map<address, person> | p person
-> 1 | {street: 'Elm', "Zip": 1, tags: {'a', 'b'}} | {street: 'Oak', "Zip": 2, tags: null} | null | null | null
-> 2 | null | null | [{street: 'a', "Zip": null, tags: null}, {street: null, "Zip": null, tags: {}}] | {{street: null, "Zip": 9, tags: null}: {name: '', home: null, past: null}, {street: 'b', "Zip": null, tags: null}: {name: null, home: {street: null, "Zip": 4, tags: null}, past: null}} | {name: 'n', home: {street: 'Elm', "Zip": null, tags: null}, past: [{street: null, "Zip": 3, tags: null}]}
SELECT JSON * FROM t
-> [json] text
-> '{"k": 1, "a": {"street": "Elm", "\"Zip\"": 1, "tags": ["a", "b"]}, "f": {"street": "Oak", "\"Zip\"": 2, "tags": null}, "l": null, "m": null, "p": null}'
-> '{"k": 2, "a": null, "f": null, "l": [{"street": "a", "\"Zip\"": null, "tags": null}, {"street": null, "\"Zip\"": null, "tags": []}], "m": {"{\"street\": null, \"\\\"Zip\\\"\": 9, \"tags\": null}": {"name": "", "home": null, "past": null}, "{\"street\": \"b\", \"\\\"Zip\\\"\": null, \"tags\": null}": {"name": null, "home": {"street": null, "\"Zip\"": 4, "tags": null}, "past": null}}, "p": {"name": "n", "home": {"street": "Elm", "\"Zip\"": null, "tags": null}, "past": [{"street": null, "\"Zip\"": 3, "tags": null}]}}'
SELECT a.street, a."Zip", f.tags, p.home.street, p.past, p.home."Zip" AS z, m[{street: 'b'}].home."Zip" FROM t
-> a.street text | a.Zip int | f.tags set<text> | p.home.street text | p.past list<address> | z int | m[{street: 'b'}].home.Zip int
-> 'Elm' | 1 | null | null | null | null | null
-> null | null | null | 'Elm' | [{street: null, "Zip": 3, tags: null}] | null | 4
SELECT a.zip FROM t
-> INVALID a of type address has no field zip
SELECT a.street.x FROM t
-> INVALID Invalid field selection: a.street of type text is not a user type
INSERT INTO t (k, a) VALUES (3, {zip: 1})
-> INVALID Unknown field 'zip' in value of user defined type address
INSERT INTO t (k, p) VALUES (3, {home: {zip: 1}})
-> INVALID Unknown field 'zip' in value of user defined type address
INSERT INTO t (k, p) VALUES (3, {home: {street: 1}})
-> INVALID Invalid user type literal for p: field home is not of type frozen<address>
INSERT INTO t (k, l) VALUES (3, [{street: 1}])
-> INVALID Invalid list literal for l: value {street: 1} is not of type frozen<address>
INSERT INTO t (k, a) VALUES (3, {street: ?, "Zip": :z, tags: ?})
-- prepare
-> markers a.street text | z int | a.tags set<text>
-> result none
INSERT INTO t (k, a) VALUES (3, {street: ?, "Zip": :z, tags: ?})
-- with 's', null, {'t'}
INSERT INTO t (k, p) VALUES (3, {home: {street: ?}})
-- prepare
-> markers p.home.street text
-> result none
INSERT INTO t (k, f) VALUES (3, (frozen<address>) {street: 'h'})
INSERT INTO t (k, p) VALUES (3, (person) {name: 'a' + 'b'})
SELECT a, f, p FROM t WHERE k = 3
-> a address | f address | p person
-> {street: 's', "Zip": null, tags: {'t'}} | {street: 'h', "Zip": null, tags: null} | {name: 'ab', home: null, past: null}

// A new value replaces all fields.
UPDATE t SET a = {"Zip": 5} WHERE k = 1
UPDATE t SET p.home = {"Zip": 6}, p.past = [] WHERE k = 2
UPDATE t SET a.tags = {'x'}, a.street = '' WHERE k = 2
SELECT a, p FROM t WHERE k IN (1, 2)
-> a address | p person
-> {street: null, "Zip": 5, tags: null} | null
-> {street: '', "Zip": null, tags: {'x'}} | {name: 'n', home: {street: null, "Zip": 6, tags: null}, past: []}
UPDATE t SET p.home.street = 'x' WHERE k = 2
-> SYNTAX_ERROR
UPDATE t SET a.tags = a.tags + {'y'} WHERE k = 2
-> SYNTAX_ERROR
UPDATE t SET a = ? WHERE k = 1
-- with ('only')
UPDATE t SET a = ? WHERE k = 1
-- with ()
UPDATE t SET a = ? WHERE k = 1
-- with (null, null, null)
SELECT a FROM t WHERE k = 1
-> a address
-> null
DELETE a.street, a.tags, p FROM t WHERE k = 2
SELECT a, p FROM t WHERE k = 2
-> a address | p person
-> null | null

// Comparisons.
SELECT k FROM t WHERE f = {street: 'Oak', "Zip": 2} ALLOW FILTERING
-> k int
-> 1
SELECT k FROM t WHERE f > {street: 'Oak'} ALLOW FILTERING
-> k int
-> 1
-> 3
SELECT k FROM t WHERE a = {street: 'Oak'} ALLOW FILTERING
-> INVALID Non-frozen UDT column 'a' (address) cannot be restricted by any relation
SELECT k FROM t WHERE a.street = 'Oak' ALLOW FILTERING
-> SYNTAX_ERROR
SELECT k FROM t WHERE l CONTAINS {street: 'a'} ALLOW FILTERING
-> k int
-> 2
SELECT min(f), max(f), max(a) FROM t
-> system.min(f) address | system.max(f) address | system.max(a) address
-> {street: 'Oak', "Zip": 2, tags: null} | {street: 'h', "Zip": null, tags: null} | {street: 's', "Zip": null, tags: {'t'}}
-> WARNING Aggregation query used without partition key

// User types in keys.
CREATE TABLE k (p frozen<address>, c frozen<address>, v int, PRIMARY KEY (p, c)) WITH CLUSTERING ORDER BY (c DESC)
INSERT INTO k (p, c, v) VALUES ({street: 'a'}, {street: 'b'}, 1)
INSERT INTO k (p, c, v) VALUES ({street: 'a'}, {street: 'b', "Zip": -1}, 2)
INSERT INTO k (p, c, v) VALUES ({street: 'a'}, {"Zip": 7}, 3)
SELECT token(p), p.street, c, c."Zip", v FROM k
-> system.token(p) bigint | p.street text | c address | c.Zip int | v int
-> -6816639304115739218 | 'a' | {street: 'b', "Zip": -1, tags: null} | -1 | 2
-> -6816639304115739218 | 'a' | {street: 'b', "Zip": null, tags: null} | null | 1
-> -6816639304115739218 | 'a' | {street: null, "Zip": 7, tags: null} | 7 | 3
SELECT v FROM k WHERE p = {street: 'a'} AND c >= {street: 'b'}
-> v int
-> 2
-> 1
SELECT DISTINCT p.street FROM k
-> p.street text
-> 'a'

// A user type can also be written as a tuple.
SELECT v FROM k WHERE p = ('a', null, null) AND c = ('b', -1, null)
-> v int
-> 2
UPDATE t SET l = [('x', 1, {'y'})] WHERE k = 2
SELECT l FROM t WHERE k = 2
-> l list<address>
-> [{street: 'x', "Zip": 1, tags: {'y'}}]
UPDATE t SET l = [(1, 1)] WHERE k = 2
-> INVALID Invalid list literal for l: value (1, 1) is not of type frozen<address>

// Fields that are added or renamed later.
CREATE TYPE pair (a int)
CREATE TABLE u (k int PRIMARY KEY, p pair, f frozen<pair>, l list<frozen<pair>>, s set<frozen<pair>>, t tuple<int, frozen<pair>>)
INSERT INTO u (k, p, f, l, s, t) VALUES (1, {a: 1}, {a: 1}, [{a: 1}, {a: 2}], {{a: 1}}, (1, {a: 1})) USING TIMESTAMP 5
ALTER TYPE pair ADD b text
ALTER TYPE pair RENAME a TO c
UPDATE u USING TIMESTAMP 6 SET p.b = 'x', s = s + {{c: 1, b: 'y'}}, l[1] = {b: 'z'} WHERE k = 1
SELECT p, f, l, s, t, f.b, p.c, writetime(p), writetime(f.b) FROM u
-> p pair | f pair | l list<pair> | s set<pair> | t tuple<int, pair> | f.b text | p.c int | writetime(p) list<bigint> | writetime(f.b) bigint
-> {c: 1, b: 'x'} | {c: 1, b: null} | [{c: 1, b: null}, {c: null, b: 'z'}] | {{c: 1, b: null}, {c: 1, b: 'y'}} | (1, {c: 1, b: null}) | null | 1 | [5, 6] | null
SELECT JSON * FROM u
-> [json] text
-> '{"k": 1, "f": {"c": 1, "b": null}, "l": [{"c": 1, "b": null}, {"c": null, "b": "z"}], "p": {"c": 1, "b": "x"}, "s": [{"c": 1, "b": null}, {"c": 1, "b": "y"}], "t": [1, {"c": 1, "b": null}]}'
SELECT k FROM u WHERE f = {c: 1} ALLOW FILTERING
-> k int
-> 1
SELECT p.a FROM u
-> INVALID p of type pair has no field a
