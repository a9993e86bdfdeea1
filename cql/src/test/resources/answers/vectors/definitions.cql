// The definitions of vector indexes.
CREATE TABLE t (k int PRIMARY KEY, v vector<float, 3>, w vector<float, 2>, one vector<float, 1>, i vector<int, 2>, d vector<double, 2>, n int, l list<frozen<vector<float, 2>>>)
CREATE CUSTOM INDEX i ON t (v) USING 'StorageAttachedIndex'
SELECT index_name, kind, options FROM system_schema.indexes WHERE keyspace_name = 'answers' AND table_name = 't'
-> index_name text | kind text | options map<text, text>
-> 'i' | 'CUSTOM' | {'class_name': 'StorageAttachedIndex', 'target': 'v'}
DESCRIBE INDEX i
-> keyspace_name text | type text | name text | create_statement text
-> 'answers' | 'index' | 'i' | 'CREATE CUSTOM INDEX i ON answers.t (v) USING ''StorageAttachedIndex'';'
DROP INDEX i
CREATE CUSTOM INDEX i ON t (v) USING 'StorageAttachedIndex' WITH OPTIONS = {'similarity_function': 'COSINE'}
SELECT index_name, kind, options FROM system_schema.indexes WHERE keyspace_name = 'answers' AND table_name = 't'
-> index_name text | kind text | options map<text, text>
-> 'i' | 'CUSTOM' | {'class_name': 'StorageAttachedIndex', 'similarity_function': 'COSINE', 'target': 'v'}
DESCRIBE INDEX i
-> keyspace_name text | type text | name text | create_statement text
-> 'answers' | 'index' | 'i' | 'CREATE CUSTOM INDEX i ON answers.t (v) USING ''StorageAttachedIndex'' WITH OPTIONS = {''similarity_function'': ''COSINE''};'
DROP INDEX i
CREATE CUSTOM INDEX i ON t (v) USING 'StorageAttachedIndex' WITH OPTIONS = {'similarity_function': 'dot_product'}
SELECT index_name, kind, options FROM system_schema.indexes WHERE keyspace_name = 'answers' AND table_name = 't'
-> index_name text | kind text | options map<text, text>
-> 'i' | 'CUSTOM' | {'class_name': 'StorageAttachedIndex', 'similarity_function': 'dot_product', 'target': 'v'}
DESCRIBE INDEX i
-> keyspace_name text | type text | name text | create_statement text
-> 'answers' | 'index' | 'i' | 'CREATE CUSTOM INDEX i ON answers.t (v) USING ''StorageAttachedIndex'' WITH OPTIONS = {''similarity_function'': ''dot_product''};'
DROP INDEX i
CREATE CUSTOM INDEX i ON t (v) USING 'StorageAttachedIndex' WITH OPTIONS = {'similarity_function': 'Euclidean'}
SELECT index_name, kind, options FROM system_schema.indexes WHERE keyspace_name = 'answers' AND table_name = 't'
-> index_name text | kind text | options map<text, text>
-> 'i' | 'CUSTOM' | {'class_name': 'StorageAttachedIndex', 'similarity_function': 'Euclidean', 'target': 'v'}
DESCRIBE INDEX i
-> keyspace_name text | type text | name text | create_statement text
-> 'answers' | 'index' | 'i' | 'CREATE CUSTOM INDEX i ON answers.t (v) USING ''StorageAttachedIndex'' WITH OPTIONS = {''similarity_function'': ''Euclidean''};'
DROP INDEX i
CREATE CUSTOM INDEX i ON t (v) USING 'StorageAttachedIndex' WITH OPTIONS = {'optimize_for': 'recall'}
SELECT index_name, kind, options FROM system_schema.indexes WHERE keyspace_name = 'answers' AND table_name = 't'
-> index_name text | kind text | options map<text, text>
-> 'i' | 'CUSTOM' | {'class_name': 'StorageAttachedIndex', 'optimize_for': 'recall', 'target': 'v'}
DESCRIBE INDEX i
-> keyspace_name text | type text | name text | create_statement text
-> 'answers' | 'index' | 'i' | 'CREATE CUSTOM INDEX i ON answers.t (v) USING ''StorageAttachedIndex'' WITH OPTIONS = {''optimize_for'': ''recall''};'
DROP INDEX i
CREATE CUSTOM INDEX i ON t (v) USING 'StorageAttachedIndex' WITH OPTIONS = {'optimize_for': 'LATENCY', 'similarity_function': 'cosine'}
SELECT index_name, kind, options FROM system_schema.indexes WHERE keyspace_name = 'answers' AND table_name = 't'
-> index_name text | kind text | options map<text, text>
-> 'i' | 'CUSTOM' | {'class_name': 'StorageAttachedIndex', 'optimize_for': 'LATENCY', 'similarity_function': 'cosine', 'target': 'v'}
DESCRIBE INDEX i
-> keyspace_name text | type text | name text | create_statement text
-> 'answers' | 'index' | 'i' | 'CREATE CUSTOM INDEX i ON answers.t (v) USING ''StorageAttachedIndex'' WITH OPTIONS = {''optimize_for'': ''LATENCY'', ''similarity_function'': ''cosine''};'
DROP INDEX i
// Quorate names the index.
CREATE CUSTOM INDEX i ON t (v) USING 'StorageAttachedIndex' WITH OPTIONS = {'similarity_function': 'manhattan'}
-> INVALID Similarity function MANHATTAN was not recognized for index null. Valid values are: EUCLIDEAN, DOT_PRODUCT, COSINE
=> INVALID Similarity function MANHATTAN was not recognized for index i. Valid values are: EUCLIDEAN, DOT_PRODUCT, COSINE
DROP INDEX IF EXISTS i
CREATE CUSTOM INDEX i ON t (v) USING 'StorageAttachedIndex' WITH OPTIONS = {'similarity_function': ''}
-> INVALID Similarity function  was not recognized for index null. Valid values are: EUCLIDEAN, DOT_PRODUCT, COSINE
=> INVALID Similarity function  was not recognized for index i. Valid values are: EUCLIDEAN, DOT_PRODUCT, COSINE
DROP INDEX IF EXISTS i
CREATE CUSTOM INDEX i ON t (v) USING 'StorageAttachedIndex' WITH OPTIONS = {'optimize_for': 'size'}
-> INVALID optimize_for 'SIZE' was not recognized for index null. Valid values are: LATENCY, RECALL
=> INVALID optimize_for 'SIZE' was not recognized for index i. Valid values are: LATENCY, RECALL
DROP INDEX IF EXISTS i
CREATE CUSTOM INDEX i ON t (v) USING 'StorageAttachedIndex' WITH OPTIONS = {'case_sensitive': 'false'}
-> INVALID CQL type vector<float, 3> cannot be analyzed.
DROP INDEX IF EXISTS i
CREATE CUSTOM INDEX i ON t (v) USING 'StorageAttachedIndex' WITH OPTIONS = {'dimension': '3'}
-> CONFIG_ERROR Properties specified [dimension] are not understood by StorageAttachedIndex
DROP INDEX IF EXISTS i
// Quorate accepts the options of graphs, and warns that they have no effect.
CREATE CUSTOM INDEX i ON t (v) USING 'StorageAttachedIndex' WITH OPTIONS = {'maximum_node_connections': '32'}
-> INVALID Maximum node connections cannot be set without enabling SAI_VECTOR_ALLOW_CUSTOM_PARAMETERS
=> done
DROP INDEX IF EXISTS i
CREATE CUSTOM INDEX i ON t (v) USING 'StorageAttachedIndex' WITH OPTIONS = {'construction_beam_width': '200'}
-> INVALID Construction beam width cannot be set without enabling SAI_VECTOR_ALLOW_CUSTOM_PARAMETERS
=> done
DROP INDEX IF EXISTS i
CREATE CUSTOM INDEX i ON t (v) USING 'StorageAttachedIndex' WITH OPTIONS = {'source_model': 'bert'}
-> CONFIG_ERROR Properties specified [source_model] are not understood by StorageAttachedIndex
=> done
DROP INDEX IF EXISTS i
CREATE CUSTOM INDEX i ON t (one) USING 'StorageAttachedIndex'
-> INVALID Cosine similarity is not supported for single-dimension vectors
DROP INDEX IF EXISTS i
CREATE CUSTOM INDEX i ON t (one) USING 'StorageAttachedIndex' WITH OPTIONS = {'similarity_function': 'cosine'}
-> INVALID Cosine similarity is not supported for single-dimension vectors
DROP INDEX IF EXISTS i
CREATE CUSTOM INDEX i ON t (one) USING 'StorageAttachedIndex' WITH OPTIONS = {'similarity_function': 'euclidean'}
DROP INDEX IF EXISTS i
CREATE CUSTOM INDEX i ON t (i) USING 'StorageAttachedIndex'
-> INVALID SAI ANN indexes are only allowed on vector columns with float elements
DROP INDEX IF EXISTS i
CREATE CUSTOM INDEX i ON t (d) USING 'StorageAttachedIndex'
-> INVALID SAI ANN indexes are only allowed on vector columns with float elements
DROP INDEX IF EXISTS i
CREATE CUSTOM INDEX i ON t (i) USING 'StorageAttachedIndex' WITH OPTIONS = {'similarity_function': 'cosine'}
-> INVALID SAI ANN indexes are only allowed on vector columns with float elements
DROP INDEX IF EXISTS i
CREATE CUSTOM INDEX i ON t (i) USING 'StorageAttachedIndex' WITH OPTIONS = {'similarity_function': 'x'}
-> INVALID Similarity function X was not recognized for index null. Valid values are: EUCLIDEAN, DOT_PRODUCT, COSINE
=> INVALID Similarity function X was not recognized for index i. Valid values are: EUCLIDEAN, DOT_PRODUCT, COSINE
DROP INDEX IF EXISTS i
CREATE CUSTOM INDEX i ON t (n) USING 'StorageAttachedIndex' WITH OPTIONS = {'similarity_function': 'cosine'}
-> INVALID CQL type int cannot have vector options
DROP INDEX IF EXISTS i
CREATE CUSTOM INDEX i ON t (keys(v)) USING 'StorageAttachedIndex'
-> INVALID Cannot create keys() index on v. Non-collection columns only support simple indexes
DROP INDEX IF EXISTS i
CREATE CUSTOM INDEX i ON t (values(v)) USING 'StorageAttachedIndex'
-> INVALID Cannot create values() index on v. Non-collection columns only support simple indexes
DROP INDEX IF EXISTS i
CREATE CUSTOM INDEX i ON t (full(v)) USING 'StorageAttachedIndex'
-> INVALID full() indexes can only be created on frozen collections
DROP INDEX IF EXISTS i
CREATE CUSTOM INDEX i ON t (entries(v)) USING 'StorageAttachedIndex'
-> INVALID Cannot create entries() index on v. Non-collection columns only support simple indexes
DROP INDEX IF EXISTS i
CREATE CUSTOM INDEX i ON t (v, w) USING 'StorageAttachedIndex'
-> INVALID A storage-attached index cannot be created over multiple columns: v, w
DROP INDEX IF EXISTS i
CREATE CUSTOM INDEX i ON t (missing) USING 'StorageAttachedIndex'
-> INVALID Undefined column name missing in table answers.t
DROP INDEX IF EXISTS i
CREATE CUSTOM INDEX i ON t (l) USING 'StorageAttachedIndex'
DROP INDEX IF EXISTS i
CREATE INDEX ON t (v) USING 'sai'
CREATE INDEX ON t (v) USING 'sai'
-> INVALID Index t_v_idx_1 is a duplicate of existing index t_v_idx
CREATE INDEX IF NOT EXISTS ON t (v) USING 'sai'
CREATE INDEX other ON t (v) USING 'sai' WITH OPTIONS = {'similarity_function': 'euclidean'}
-> INVALID Cannot create more than one storage-attached index on the same column: v
CREATE INDEX ON t (w) USING 'sai' WITH OPTIONS = {'similarity_function': 'euclidean'}
SELECT index_name, kind, options FROM system_schema.indexes WHERE keyspace_name = 'answers' AND table_name = 't'
-> index_name text | kind text | options map<text, text>
-> 't_v_idx' | 'CUSTOM' | {'class_name': 'sai', 'target': 'v'}
-> 't_w_idx' | 'CUSTOM' | {'class_name': 'sai', 'similarity_function': 'euclidean', 'target': 'w'}
ALTER TABLE t DROP v
-> INVALID Cannot drop column v because it has dependent secondary indexes (t_v_idx)
// The values that an index refuses.
// Quorate refuses these values before it sends them, and says why.
INSERT INTO t (k, v) VALUES (1, [0, 0, 0])
-> WRITE_FAILURE Operation failed - received 0 responses and 1 failures: UNKNOWN from /127.0.0.1:7000
=> INVALID Zero vectors cannot be indexed or queried with cosine similarity
INSERT INTO t (k, v) VALUES (1, [0, -0.0, 0])
-> WRITE_FAILURE Operation failed - received 0 responses and 1 failures: UNKNOWN from /127.0.0.1:7000
=> INVALID Zero vectors cannot be indexed or queried with cosine similarity
INSERT INTO t (k, w) VALUES (1, [0, 0])
INSERT INTO t (k, v) VALUES (2, [1, NaN, 0])
-> WRITE_FAILURE Operation failed - received 0 responses and 1 failures: UNKNOWN from /127.0.0.1:7000
=> INVALID non-finite value at vector[1]=NaN
INSERT INTO t (k, v) VALUES (2, [1, 2, Infinity])
-> WRITE_FAILURE Operation failed - received 0 responses and 1 failures: UNKNOWN from /127.0.0.1:7000
=> INVALID non-finite value at vector[2]=Infinity
INSERT INTO t (k, w) VALUES (2, [-Infinity, 2])
-> WRITE_FAILURE Operation failed - received 0 responses and 1 failures: UNKNOWN from /127.0.0.1:7000
=> INVALID non-finite value at vector[0]=-Infinity
INSERT INTO t (k, w) VALUES (2, [1e18, 2])
-> WRITE_FAILURE Operation failed - received 0 responses and 1 failures: UNKNOWN from /127.0.0.1:7000
=> INVALID Out-of-bounds value at vector[0]=1.0E18
INSERT INTO t (k, w) VALUES (2, [1e16, 2])
INSERT INTO t (k, v) VALUES (3, null)
INSERT INTO t (k, v) VALUES (3, [1, 2])
-> INVALID Invalid vector literal for v of type vector<float, 3>; expected 3 elements, but given 2
UPDATE t SET v = [0, 0, 0] WHERE k = 3
-> WRITE_FAILURE Operation failed - received 0 responses and 1 failures: UNKNOWN from /127.0.0.1:7000
=> INVALID Zero vectors cannot be indexed or queried with cosine similarity
UPDATE t SET v = ? WHERE k = 3
-- with [0, 0, 0]
-> WRITE_FAILURE Operation failed - received 0 responses and 1 failures: UNKNOWN from /127.0.0.1:7000
=> INVALID Zero vectors cannot be indexed or queried with cosine similarity
UPDATE t SET v = ? WHERE k = 3
-- with unset
UPDATE t SET v = [0, 0, 0] WHERE k = 3 IF EXISTS
-> WRITE_FAILURE Operation failed - received 0 responses and 1 failures: UNKNOWN from /127.0.0.1:7000
=> INVALID Zero vectors cannot be indexed or queried with cosine similarity
INSERT INTO t JSON '{"k": 4, "v": [0, 0, 0]}'
-> WRITE_FAILURE Operation failed - received 0 responses and 1 failures: UNKNOWN from /127.0.0.1:7000
=> INVALID Zero vectors cannot be indexed or queried with cosine similarity
BEGIN BATCH INSERT INTO t (k, v) VALUES (5, [1, 0, 0]); INSERT INTO t (k, v) VALUES (6, [0, 0, 0]); APPLY BATCH
-> WRITE_FAILURE Operation failed - received 0 responses and 1 failures: UNKNOWN from /127.0.0.1:7000
=> INVALID Zero vectors cannot be indexed or queried with cosine similarity
// Cassandra has applied a part of the batch above.
SELECT k, v, w FROM t
-> k int | v vector<float, 3> | w vector<float, 2>
-> 5 | [1.0, 0.0, 0.0] | null
-> 1 | null | [0.0, 0.0]
-> 2 | null | [1.0E16, 2.0]
-> 3 | null | null
=> k int | v vector<float, 3> | w vector<float, 2>
=> 1 | null | [0.0, 0.0]
=> 2 | null | [1.0E16, 2.0]
=> 3 | null | null
SELECT k FROM t ORDER BY w ANN OF [0, 0] LIMIT 1
-> k int
-> 1
SELECT k FROM t ORDER BY v ANN OF [1, 0, 0] LIMIT 1
-> k int
-> 5
=> k int
DROP INDEX t_v_idx
INSERT INTO t (k, v) VALUES (1, [0, 0, 0])
SELECT k FROM t ORDER BY v ANN OF [1, 0, 0] LIMIT 1
-> INVALID ANN ordering by vector requires the column to be indexed
// A plain index finds equal vectors, and no near ones.
CREATE INDEX ON t (v)
// Quorate names the missing index.
SELECT k FROM t ORDER BY v ANN OF [1, 0, 0] LIMIT 1
-> INVALID Cannot execute this query as it might involve data filtering and thus may have unpredictable performance. If you want to execute this query despite the performance unpredictability, use ALLOW FILTERING
=> INVALID ANN ordering by vector requires the column to be indexed
