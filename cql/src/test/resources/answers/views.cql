// The tables of system_views that show the work of a node.
SELECT column_name, kind, position, type FROM system_virtual_schema.columns WHERE keyspace_name = 'system_views' AND table_name = 'clients'
-> column_name text | kind text | position int | type text
-> 'address' | 'partition_key' | 0 | 'inet'
-> 'client_options' | 'regular' | -1 | 'frozen<map<text, text>>'
-> 'connection_stage' | 'regular' | -1 | 'text'
-> 'driver_name' | 'regular' | -1 | 'text'
-> 'driver_version' | 'regular' | -1 | 'text'
-> 'hostname' | 'regular' | -1 | 'text'
-> 'keyspace_name' | 'regular' | -1 | 'text'
-> 'port' | 'clustering' | 0 | 'int'
-> 'protocol_version' | 'regular' | -1 | 'int'
-> 'request_count' | 'regular' | -1 | 'bigint'
-> 'ssl_cipher_suite' | 'regular' | -1 | 'text'
-> 'ssl_enabled' | 'regular' | -1 | 'boolean'
-> 'ssl_protocol' | 'regular' | -1 | 'text'
-> 'username' | 'regular' | -1 | 'text'
SELECT column_name, kind, position, type FROM system_virtual_schema.columns WHERE keyspace_name = 'system_views' AND table_name = 'disk_usage'
-> column_name text | kind text | position int | type text
-> 'keyspace_name' | 'partition_key' | 0 | 'text'
-> 'mebibytes' | 'regular' | -1 | 'bigint'
-> 'table_name' | 'partition_key' | 1 | 'text'
SELECT column_name, kind, position, type FROM system_virtual_schema.columns WHERE keyspace_name = 'system_views' AND table_name = 'sstable_tasks'
-> column_name text | kind text | position int | type text
-> 'completion_ratio' | 'regular' | -1 | 'double'
-> 'keyspace_name' | 'partition_key' | 0 | 'text'
-> 'kind' | 'regular' | -1 | 'text'
-> 'progress' | 'regular' | -1 | 'bigint'
-> 'sstables' | 'regular' | -1 | 'int'
-> 'table_name' | 'clustering' | 0 | 'text'
-> 'target_directory' | 'regular' | -1 | 'text'
-> 'task_id' | 'clustering' | 1 | 'timeuuid'
-> 'total' | 'regular' | -1 | 'bigint'
-> 'total_compressed' | 'regular' | -1 | 'bigint'
-> 'unit' | 'regular' | -1 | 'text'
CREATE TABLE t (k int PRIMARY KEY)
SELECT * FROM system_views.disk_usage WHERE keyspace_name = 'answers' AND table_name = 't'
-> keyspace_name text | table_name text | mebibytes bigint
-> 'answers' | 't' | 0
SELECT * FROM system_views.disk_usage WHERE keyspace_name = 'answers'
-> keyspace_name text | table_name text | mebibytes bigint
-> 'answers' | 't' | 0
SELECT * FROM system_views.sstable_tasks WHERE keyspace_name = 'answers'
-> keyspace_name text | table_name text | task_id timeuuid | completion_ratio double | kind text | progress bigint | sstables int | target_directory text | total bigint | total_compressed bigint | unit text
SELECT * FROM system_views.clients WHERE address = '10.1.2.3'
-> address inet | port int | client_options map<text, text> | connection_stage text | driver_name text | driver_version text | hostname text | keyspace_name text | protocol_version int | request_count bigint | ssl_cipher_suite text | ssl_enabled boolean | ssl_protocol text | username text
