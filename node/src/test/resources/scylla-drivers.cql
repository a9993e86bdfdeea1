// Sent by scylla-driver 3.29.11 for Python: at the start, after changes of the schema, for a trace.
SELECT peer, data_center, host_id, rack, release_version, rpc_address, schema_version, tokens FROM system.peers USING TIMEOUT 2000ms
SELECT broadcast_address, cluster_name, data_center, host_id, listen_address, partitioner, rack, release_version, rpc_address, schema_version, tokens FROM system.local WHERE key='local' USING TIMEOUT 2000ms
SELECT * FROM system_schema.keyspaces USING TIMEOUT 2000ms
SELECT * FROM system_schema.tables USING TIMEOUT 2000ms
SELECT * FROM system_schema.columns USING TIMEOUT 2000ms
SELECT * FROM system_schema.types USING TIMEOUT 2000ms
SELECT * FROM system_schema.functions USING TIMEOUT 2000ms
SELECT * FROM system_schema.aggregates USING TIMEOUT 2000ms
SELECT * FROM system_schema.indexes USING TIMEOUT 2000ms
SELECT * FROM system_schema.views USING TIMEOUT 2000ms
SELECT * from system_virtual_schema.keyspaces USING TIMEOUT 2000ms
SELECT * from system_virtual_schema.tables USING TIMEOUT 2000ms
SELECT * from system_virtual_schema.columns USING TIMEOUT 2000ms
SELECT peer, host_id, rpc_address, schema_version FROM system.peers USING TIMEOUT 2000ms
SELECT schema_version FROM system.local WHERE key='local' USING TIMEOUT 2000ms
SELECT * FROM system_schema.keyspaces WHERE keyspace_name = 'app' USING TIMEOUT 2000ms
SELECT * FROM system_schema.types WHERE keyspace_name = 'app' AND type_name = 'point' USING TIMEOUT 2000ms
SELECT * FROM system_schema.tables WHERE keyspace_name = 'app' AND table_name = 't' USING TIMEOUT 2000ms
SELECT * FROM system_schema.columns WHERE keyspace_name = 'app' AND table_name = 't' USING TIMEOUT 2000ms
SELECT * FROM system_schema.indexes WHERE keyspace_name = 'app' AND table_name = 't' USING TIMEOUT 2000ms
SELECT * FROM system_schema.views WHERE keyspace_name = 'app' AND view_name = 't' USING TIMEOUT 2000ms
SELECT * FROM system_traces.sessions WHERE session_id = 8db942ce-00fe-11f2-ad99-0f8a0ef1fb1c USING TIMEOUT 2000ms
SELECT * FROM system_traces.events WHERE session_id = 8db942ce-00fe-11f2-ad99-0f8a0ef1fb1c USING TIMEOUT 2000ms
SELECT * FROM system_schema.functions WHERE keyspace_name = 'app' AND function_name = 'f' AND argument_types = ['int'] USING TIMEOUT 2000ms
SELECT * FROM system_schema.aggregates WHERE keyspace_name = 'app' AND aggregate_name = 'a' AND argument_types = ['int'] USING TIMEOUT 2000ms
// Sent by the driver 4.18.0 for Java, beside some of those above.
SELECT * FROM system.local
SELECT * FROM system.peers_v2
SELECT schema_version FROM system.local WHERE key='local'
SELECT * FROM system.peers
SELECT * FROM system_virtual_schema.keyspaces USING TIMEOUT 2000ms
SELECT * FROM system_virtual_schema.tables USING TIMEOUT 2000ms
SELECT * FROM system_virtual_schema.columns USING TIMEOUT 2000ms
