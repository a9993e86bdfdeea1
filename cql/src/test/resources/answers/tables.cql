// Commas at the end of a list of columns or fields.
CREATE TABLE a (k int PRIMARY KEY, v int,)
CREATE TABLE b (k int,, v int, PRIMARY KEY (k),)
CREATE TYPE c (x int, y int,)
CREATE TABLE d (, k int PRIMARY KEY)
-> SYNTAX_ERROR
// CLUSTERING ORDER may name only the first columns.
CREATE TABLE e (k int, c int, d int, PRIMARY KEY (k, c, d)) WITH CLUSTERING ORDER BY (c DESC)
SELECT column_name, clustering_order FROM system_schema.columns WHERE keyspace_name = 'answers' AND table_name = 'e'
-> column_name text | clustering_order text
-> 'c' | 'desc'
-> 'd' | 'asc'
-> 'k' | 'none'
CREATE TABLE f (k int, c int, d int, PRIMARY KEY (k, c, d)) WITH CLUSTERING ORDER BY (d DESC)
-> INVALID Missing CLUSTERING ORDER for column c
CREATE TABLE f (k int, c int, d int, PRIMARY KEY (k, c, d)) WITH CLUSTERING ORDER BY (d DESC, c ASC)
-> INVALID The order of columns in the CLUSTERING ORDER directive must match that of the clustering columns (c must appear before d)
CREATE TABLE f (k int, c int, d int, e int, PRIMARY KEY (k, c, d, e)) WITH CLUSTERING ORDER BY (c DESC, e ASC)
-> INVALID Missing CLUSTERING ORDER for column d
// Reserved words.
CREATE TABLE g (default int PRIMARY KEY, replace int, unset int)
CREATE TABLE h (entries int PRIMARY KEY)
-> SYNTAX_ERROR
CREATE TABLE h (execute int PRIMARY KEY)
-> SYNTAX_ERROR
CREATE TABLE h (modify int PRIMARY KEY)
-> SYNTAX_ERROR
CREATE TABLE h (on int PRIMARY KEY)
-> SYNTAX_ERROR
CREATE TABLE h (authorize int PRIMARY KEY)
-> SYNTAX_ERROR
CREATE TABLE h (norecursive int PRIMARY KEY)
-> SYNTAX_ERROR
// Long names.
CREATE TABLE ttttttttttttttttttttttttttttttttttttttttttttttttt (k int PRIMARY KEY)
CREATE TABLE tttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttt (k int PRIMARY KEY)
CREATE TABLE ttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttt (k int PRIMARY KEY)
-> CONFIG_ERROR answers.ttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttt: Table name must not be more than 222 characters long (got 223 characters for "ttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttttt")
CREATE TABLE "a-b" (k int PRIMARY KEY)
-> CONFIG_ERROR answers.a-b: Table name must not be empty or not contain non-alphanumeric-underscore characters (got "a-b")
CREATE KEYSPACE kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}
-> INVALID Keyspace name must not be more than 48 characters long (got 49 characters for "kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk")
CREATE KEYSPACE "a-b" WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}
-> INVALID Keyspace name must not be empty and must contain alphanumeric or underscore characters only (got "a-b")
CREATE TABLE compact (k int PRIMARY KEY, v int) WITH COMPACT STORAGE
=> INVALID COMPACT STORAGE is not supported, and not planned. Leave it out to get an ordinary table
