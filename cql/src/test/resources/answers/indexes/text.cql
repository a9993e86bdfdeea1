// The options of a storage-attached index for text.
CREATE TABLE t (k int, c text, a text, b text, n text, st set<text>, m map<text, text>, PRIMARY KEY (k, c))
CREATE INDEX ON t (c) USING 'sai' WITH OPTIONS = {'case_sensitive': 'false'}
-> INVALID Analysis options are not supported on primary key columns, but found {'case_sensitive': 'false'}
CREATE INDEX ON t (a) USING 'sai' WITH OPTIONS = {'case_sensitive': 'false'}
CREATE INDEX ON t (b) USING 'sai' WITH OPTIONS = {'ascii': 'true'}
CREATE INDEX ON t (n) USING 'sai' WITH OPTIONS = {'normalize': 'true'}
CREATE INDEX ON t (st) USING 'sai' WITH OPTIONS = {'case_sensitive': 'false', 'ascii': 'true'}
CREATE INDEX ON t (keys(m)) USING 'sai' WITH OPTIONS = {'case_sensitive': 'false'}
INSERT INTO t (k, c, a, b, n, st, m) VALUES (1, 'One', 'Straße', 'Größe', 'Camél', {'Émile'}, {'Key': 'Value'})
INSERT INTO t (k, c, a, b, n, st, m) VALUES (2, 'ONE', 'STRASSE', 'Łódź', 'Camél', {'emile', 'x'}, {'other': 'value'})
SELECT k, c FROM t WHERE c = 'one'
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM t WHERE k = 1 AND c = 'one'
-> k int | c text
SELECT k, c FROM t WHERE k = 1 AND c = 'One'
-> k int | c text
-> 1 | 'One'
SELECT k, c FROM t WHERE a = 'straße'
-> k int | c text
-> 1 | 'One'
SELECT k, c FROM t WHERE a = 'Strasse'
-> k int | c text
-> 2 | 'ONE'
SELECT k, c FROM t WHERE k = 2 AND a = 'strasse'
-> k int | c text
-> 2 | 'ONE'
SELECT k, c FROM t WHERE b = 'Grosse'
-> k int | c text
-> 1 | 'One'
SELECT k, c FROM t WHERE b = 'grosse'
-> k int | c text
SELECT k, c FROM t WHERE b = 'Lodz'
-> k int | c text
-> 2 | 'ONE'
SELECT k, c FROM t WHERE b = 'Łodz'
-> k int | c text
-> 2 | 'ONE'
SELECT k, c FROM t WHERE n = 'Camél'
-> k int | c text
-> 1 | 'One'
-> 2 | 'ONE'
SELECT k, c FROM t WHERE n = 'Camél'
-> k int | c text
-> 1 | 'One'
-> 2 | 'ONE'
SELECT k, c FROM t WHERE n = 'Camel'
-> k int | c text
SELECT k, c FROM t WHERE st CONTAINS 'EMILE'
-> k int | c text
-> 1 | 'One'
-> 2 | 'ONE'
SELECT k, c FROM t WHERE m CONTAINS KEY 'KEY'
-> k int | c text
-> 1 | 'One'
SELECT k, c FROM t WHERE a = 'strasse' AND c = 'one'
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM t WHERE m CONTAINS KEY 'KEY' AND m CONTAINS 'value'
-> k int | c text
SELECT k, c FROM t WHERE m CONTAINS KEY 'KEY' AND m CONTAINS 'value' ALLOW FILTERING
-> k int | c text
SELECT k, c FROM t WHERE a IN ('strasse', 'x')
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM t WHERE a IN ('strasse', 'x') ALLOW FILTERING
-> k int | c text
// SASI: prefixes, ranges and LIKE.
CREATE TABLE s (k int, c int, p text, q text, i text, d text, words text, n bigint, u text, PRIMARY KEY (k, c)) WITH CLUSTERING ORDER BY (c DESC)
CREATE CUSTOM INDEX ON s (p) USING 'org.apache.cassandra.index.sasi.SASIIndex'
CREATE CUSTOM INDEX ON s (q) USING 'org.apache.cassandra.index.sasi.SASIIndex' WITH OPTIONS = {'mode': 'CONTAINS'}
CREATE CUSTOM INDEX ON s (i) USING 'org.apache.cassandra.index.sasi.SASIIndex' WITH OPTIONS = {'mode': 'CONTAINS', 'analyzer_class': 'org.apache.cassandra.index.sasi.analyzer.NonTokenizingAnalyzer', 'case_sensitive': 'false'}
CREATE CUSTOM INDEX ON s (d) USING 'org.apache.cassandra.index.sasi.SASIIndex' WITH OPTIONS = {'mode': 'PREFIX', 'analyzed': 'true', 'analyzer_class': 'org.apache.cassandra.index.sasi.analyzer.DelimiterAnalyzer', 'delimiter': '░'}
CREATE CUSTOM INDEX ON s (words) USING 'org.apache.cassandra.index.sasi.SASIIndex' WITH OPTIONS = {'analyzer_class': 'org.apache.cassandra.index.sasi.analyzer.StandardAnalyzer', 'tokenization_normalize_lowercase': 'true'}
CREATE CUSTOM INDEX ON s (n) USING 'org.apache.cassandra.index.sasi.SASIIndex' WITH OPTIONS = {'mode': 'SPARSE'}
INSERT INTO s (k, c, p, q, i, d, words, n, u) VALUES (1, 1, 'web', 'walter', 'Walter', '░error░http.path░http.path=/a%b░', 'Big red cat', 10, 'x')
INSERT INTO s (k, c, p, q, i, d, words, n, u) VALUES (1, 2, 'website', 'alt', 'ALT', '░errors░', 'red dog', 20, 'y')
INSERT INTO s (k, c, p, q, i, d, words, n, u) VALUES (2, 1, 'Web', 'salt', 'Salt', 'error', 'a Dog, a cat!', 30, 'x')
SELECT k, c FROM s WHERE p LIKE 'we%'
-> k int | c int
-> 1 | 2
-> 1 | 1
SELECT k, c FROM s WHERE p LIKE 'web'
-> k int | c int
-> 1 | 1
SELECT k, c FROM s WHERE p LIKE 'we'
-> k int | c int
SELECT k, c FROM s WHERE p LIKE 'W%'
-> k int | c int
-> 2 | 1
SELECT k, c FROM s WHERE p LIKE '%eb'
-> INVALID p LIKE '%<term>' eb is only supported on properly indexed columns
SELECT k, c FROM s WHERE p LIKE '%e%'
-> INVALID p LIKE '%<term>%' e is only supported on properly indexed columns
SELECT k, c FROM s WHERE p LIKE '%'
-> INVALID LIKE value can't be empty.
SELECT k, c FROM s WHERE p LIKE '%%'
-> INVALID LIKE value can't be empty.
SELECT k, c FROM s WHERE p LIKE ''
-> INVALID LIKE value can't be empty.
SELECT k, c FROM s WHERE p LIKE 'w%b'
-> k int | c int
SELECT k, c FROM s WHERE p LIKE 'web%'
-> k int | c int
-> 1 | 2
-> 1 | 1
SELECT k, c FROM s WHERE p = 'web'
-> k int | c int
-> 1 | 1
SELECT k, c FROM s WHERE p = 'we'
-> k int | c int
SELECT k, c FROM s WHERE q LIKE 'al%'
-> k int | c int
-> 1 | 2
SELECT k, c FROM s WHERE q LIKE '%alt'
-> k int | c int
-> 1 | 2
-> 2 | 1
SELECT k, c FROM s WHERE q LIKE '%alt%'
-> k int | c int
-> 1 | 2
-> 1 | 1
-> 2 | 1
SELECT k, c FROM s WHERE q LIKE 'alt'
-> k int | c int
-> 1 | 2
SELECT k, c FROM s WHERE q LIKE '%x%'
-> k int | c int
SELECT k, c FROM s WHERE q = 'alt'
-> k int | c int
-> 1 | 2
SELECT k, c FROM s WHERE i = 'WALTER'
-> k int | c int
-> 1 | 1
SELECT k, c FROM s WHERE i LIKE '%ALT%'
-> k int | c int
-> 1 | 2
-> 1 | 1
-> 2 | 1
SELECT k, c FROM s WHERE i LIKE 'al%'
-> k int | c int
-> 1 | 2
SELECT k, c FROM s WHERE i LIKE '%TER'
-> k int | c int
-> 1 | 1
SELECT k, c FROM s WHERE d LIKE 'error'
-> k int | c int
-> 1 | 1
-> 2 | 1
SELECT k, c FROM s WHERE d LIKE 'err'
-> k int | c int
SELECT k, c FROM s WHERE d LIKE 'err%'
-> k int | c int
-> 1 | 2
-> 1 | 1
-> 2 | 1
SELECT k, c FROM s WHERE d LIKE '%rror'
-> INVALID d LIKE '%<term>' rror is only supported on properly indexed columns
SELECT k, c FROM s WHERE d LIKE 'http.path'
-> k int | c int
-> 1 | 1
SELECT k, c FROM s WHERE d LIKE 'http.path=/a%b'
-> k int | c int
-> 1 | 1
SELECT k, c FROM s WHERE d LIKE 'ERROR'
-> k int | c int
SELECT k, c FROM s WHERE words LIKE 'red'
-> k int | c int
-> 1 | 2
-> 1 | 1
SELECT k, c FROM s WHERE words LIKE 'RED'
-> k int | c int
-> 1 | 2
-> 1 | 1
SELECT k, c FROM s WHERE words LIKE 're'
-> k int | c int
SELECT k, c FROM s WHERE words LIKE 're%'
-> k int | c int
-> 1 | 2
-> 1 | 1
SELECT k, c FROM s WHERE words LIKE 'dog'
-> k int | c int
-> 1 | 2
-> 2 | 1
SELECT k, c FROM s WHERE words LIKE 'big'
-> k int | c int
-> 1 | 1
SELECT k, c FROM s WHERE n = 20
-> k int | c int
-> 1 | 2
SELECT k, c FROM s WHERE n > 10
-> k int | c int
-> 1 | 2
-> 2 | 1
SELECT k, c FROM s WHERE n >= 10 AND n < 30
-> k int | c int
-> 1 | 2
-> 1 | 1
SELECT k, c FROM s WHERE n LIKE 1
-> INVALID LIKE restriction is only supported on properly indexed columns. n LIKE 1 is not valid.
// LIKE without an index is a filter, as in Cassandra 6.
SELECT k, c FROM s WHERE u LIKE 'x%'
-> INVALID LIKE restriction is only supported on properly indexed columns. u LIKE 'x%' is not valid.
=> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM s WHERE p LIKE null
-> SERVER_ERROR java.lang.NullPointerException: Cannot invoke "java.nio.ByteBuffer.position()" because "value" is null
=> INVALID Unsupported null value for column p
SELECT k, c FROM s WHERE p LIKE 'w%' AND p LIKE 'we%'
-> INVALID p cannot be restricted by more than one relation if it includes a LIKE
SELECT k, c FROM s WHERE p LIKE 'w%' AND p = 'web'
-> INVALID p cannot be restricted by more than one relation if it includes a LIKE
SELECT k, c FROM s WHERE p LIKE 'we%' LIMIT 1
-> k int | c int
-> 1 | 2
SELECT k, c FROM s WHERE k = 1 AND c >= 0 AND c <= 3 AND n >= 1 AND n <= 25 LIMIT 3
-> k int | c int
-> 1 | 2
-> 1 | 1
SELECT k, c FROM s WHERE k = 1 AND p LIKE 'we%'
-> k int | c int
-> 1 | 2
-> 1 | 1
SELECT k, c FROM s WHERE d = 'error'
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM s WHERE d = 'error' ALLOW FILTERING
-> k int | c int
-> 2 | 1
SELECT k, c FROM s WHERE words = 'red'
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM s WHERE words = 'red' ALLOW FILTERING
-> k int | c int
SELECT k, c FROM s WHERE p > 'web'
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM s WHERE p > 'web' ALLOW FILTERING
-> k int | c int
-> 1 | 2
SELECT k, c FROM s WHERE q > 'b'
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM s WHERE q > 'b' ALLOW FILTERING
-> k int | c int
-> 1 | 1
-> 2 | 1
SELECT k, c FROM s WHERE p LIKE 'we%' AND n > 10
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM s WHERE p LIKE 'we%' AND n > 10 ALLOW FILTERING
-> k int | c int
-> 1 | 2
SELECT k, c FROM s WHERE p LIKE 'we%' AND u = 'x'
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM s WHERE p LIKE 'we%' AND u = 'x' ALLOW FILTERING
-> k int | c int
-> 1 | 1
SELECT k, c FROM s WHERE p = 'web' AND d LIKE 'error' AND c >= 0 AND c <= 3
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
SELECT k, c FROM s WHERE p = 'web' AND d LIKE 'error' AND c >= 0 AND c <= 3 ALLOW FILTERING
-> k int | c int
-> 1 | 1
// LIKE without an index is a filter, as in Cassandra 6.
SELECT k, c FROM s WHERE u LIKE 'x%' AND p = 'web'
-> INVALID LIKE restriction is only supported on properly indexed columns. u LIKE 'x%' is not valid.
=> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
// LIKE without an index is a filter, as in Cassandra 6.
SELECT k, c FROM s WHERE u LIKE 'x%' AND p = 'web' ALLOW FILTERING
-> INVALID LIKE restriction is only supported on properly indexed columns. u LIKE 'x%' is not valid.
=> k int | c int
=> 1 | 1
SELECT k, c FROM s WHERE k = 1 AND n > 0 ORDER BY c ASC
-> INVALID ORDER BY with 2ndary indexes is not supported, except for ANN queries.
SELECT k, c FROM s WHERE k = 1 AND n > 0 ORDER BY c ASC ALLOW FILTERING
-> INVALID ORDER BY with 2ndary indexes is not supported, except for ANN queries.
SELECT k, c FROM s WHERE p LIKE ?
-- prepare
-> markers p text
-> result k int | c int
SELECT k, c FROM s WHERE p LIKE ?
-- with 'web%'
-> k int | c int
-> 1 | 2
-> 1 | 1
SELECT k, c FROM s WHERE p LIKE ?
-- with '%web'
-> INVALID p LIKE '%<term>' web is only supported on properly indexed columns
UPDATE s SET u = 'z' WHERE k = 1 AND c = 1 AND p LIKE 'w%'
-> INVALID LIKE restriction is only supported on properly indexed columns. p LIKE 'w%' is not valid.
UPDATE s SET p = 'mail' WHERE k = 1 AND c = 1
SELECT k, c FROM s WHERE p LIKE 'we%'
-> k int | c int
-> 1 | 2
SELECT k, c FROM s WHERE p LIKE 'm%'
-> k int | c int
-> 1 | 1
