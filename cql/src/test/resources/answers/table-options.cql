// Options are checked, and stored in their full form.
CREATE TABLE o (k int PRIMARY KEY, v int)
SELECT additional_write_policy, allow_auto_snapshot, bloom_filter_fp_chance, caching, cdc, comment, crc_check_chance, dclocal_read_repair_chance, default_time_to_live, extensions, flags, gc_grace_seconds, incremental_backups, max_index_interval, memtable, memtable_flush_period_in_ms, min_index_interval, read_repair, read_repair_chance, speculative_retry FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> additional_write_policy text | allow_auto_snapshot boolean | bloom_filter_fp_chance double | caching map<text, text> | cdc boolean | comment text | crc_check_chance double | dclocal_read_repair_chance double | default_time_to_live int | extensions map<text, blob> | flags set<text> | gc_grace_seconds int | incremental_backups boolean | max_index_interval int | memtable text | memtable_flush_period_in_ms int | min_index_interval int | read_repair text | read_repair_chance double | speculative_retry text
-> '99p' | null | 0.01 | {'keys': 'ALL', 'rows_per_partition': 'NONE'} | null | '' | 1.0 | 0.0 | 0 | {} | {'compound'} | 864000 | null | 2048 | null | 0 | 128 | 'BLOCKING' | 0.0 | '99p'

// Compaction.
ALTER TABLE o WITH compaction = {'class': 'SizeTieredCompactionStrategy'}
SELECT compaction FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> compaction map<text, text>
-> {'class': 'org.apache.cassandra.db.compaction.SizeTieredCompactionStrategy', 'max_threshold': '32', 'min_threshold': '4'}
ALTER TABLE o WITH compaction = {'class': 'SizeTieredCompactionStrategy', 'min_threshold': 2, 'enabled': false}
SELECT compaction FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> compaction map<text, text>
-> {'class': 'org.apache.cassandra.db.compaction.SizeTieredCompactionStrategy', 'enabled': 'false', 'max_threshold': '32', 'min_threshold': '2'}
ALTER TABLE o WITH compaction = {'class': 'LeveledCompactionStrategy', 'sstable_size_in_mb': 5, 'fanout_size': 5, 'min_threshold': 6, 'bucket_low': 0.4}
SELECT compaction FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> compaction map<text, text>
-> {'bucket_low': '0.4', 'class': 'org.apache.cassandra.db.compaction.LeveledCompactionStrategy', 'fanout_size': '5', 'max_threshold': '32', 'min_threshold': '6', 'sstable_size_in_mb': '5'}
ALTER TABLE o WITH compaction = {'class': 'TimeWindowCompactionStrategy', 'compaction_window_unit': 'HOURS', 'compaction_window_size': 2}
SELECT compaction FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> compaction map<text, text>
-> {'class': 'org.apache.cassandra.db.compaction.TimeWindowCompactionStrategy', 'compaction_window_size': '2', 'compaction_window_unit': 'HOURS', 'max_threshold': '32', 'min_threshold': '4'}
ALTER TABLE o WITH compaction = {'class': 'UnifiedCompactionStrategy', 'scaling_parameters': 'L10'}
SELECT compaction FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> compaction map<text, text>
-> {'class': 'org.apache.cassandra.db.compaction.UnifiedCompactionStrategy', 'scaling_parameters': 'L10'}
ALTER TABLE o WITH compaction = {'class': 'org.apache.cassandra.db.compaction.LeveledCompactionStrategy', 'tombstone_threshold': 0.5, 'provide_overlapping_tombstones': 'row'}
SELECT compaction FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> compaction map<text, text>
-> {'class': 'org.apache.cassandra.db.compaction.LeveledCompactionStrategy', 'max_threshold': '32', 'min_threshold': '4', 'provide_overlapping_tombstones': 'row', 'tombstone_threshold': '0.5'}
ALTER TABLE o WITH compaction = { }
-> CONFIG_ERROR Missing sub-option 'class' for the 'compaction' option
ALTER TABLE o WITH compaction = {'min_threshold': 4}
-> CONFIG_ERROR Missing sub-option 'class' for the 'compaction' option
ALTER TABLE o WITH compaction = {'class': 'Nothing'}
-> CONFIG_ERROR Unable to find compaction strategy class 'org.apache.cassandra.db.compaction.Nothing'
ALTER TABLE o WITH compaction = {'class': 'a.b.LeveledCompactionStrategy'}
-> CONFIG_ERROR Unable to find compaction strategy class 'a.b.LeveledCompactionStrategy'
ALTER TABLE o WITH compaction = {'class': 'SizeTieredCompactionStrategy', 'x': 1}
-> CONFIG_ERROR Properties specified [x] are not understood by SizeTieredCompactionStrategy
ALTER TABLE o WITH compaction = {'class': 'SizeTieredCompactionStrategy', 'sstable_size_in_mb': 1}
-> CONFIG_ERROR Properties specified [sstable_size_in_mb] are not understood by SizeTieredCompactionStrategy
ALTER TABLE o WITH compaction = {'class': 'SizeTieredCompactionStrategy', 'min_threshold': 1}
-> CONFIG_ERROR Min compaction threshold cannot be less than 2 (got 1)
ALTER TABLE o WITH compaction = {'class': 'SizeTieredCompactionStrategy', 'min_threshold': 0}
-> CONFIG_ERROR Disabling compaction by setting compaction thresholds to 0 has been removed, set the compaction option 'enabled' to false instead.
ALTER TABLE o WITH compaction = {'class': 'SizeTieredCompactionStrategy', 'min_threshold': 'x'}
-> CONFIG_ERROR Invalid value x for 'min_threshold' compaction sub-option - must be an integer
ALTER TABLE o WITH compaction = {'class': 'SizeTieredCompactionStrategy', 'min_threshold': 33}
-> CONFIG_ERROR Min compaction threshold (got 33) cannot be greater than max compaction threshold (got 32)
ALTER TABLE o WITH compaction = {'class': 'SizeTieredCompactionStrategy', 'min_threshold': 8, 'max_threshold': 4}
-> CONFIG_ERROR Min compaction threshold (got 8) cannot be greater than max compaction threshold (got 4)
ALTER TABLE o WITH compaction = {'class': 'SizeTieredCompactionStrategy', 'min_sstable_size': -1}
-> CONFIG_ERROR min_sstable_size must be non negative: -1
ALTER TABLE o WITH compaction = {'class': 'SizeTieredCompactionStrategy', 'bucket_low': 1, 'bucket_high': 1}
-> CONFIG_ERROR bucket_high value (1.0) is less than or equal to the bucket_low value (1.0)
ALTER TABLE o WITH compaction = {'class': 'SizeTieredCompactionStrategy', 'enabled': 'x'}
-> CONFIG_ERROR enabled should either be 'true' or 'false', not x
ALTER TABLE o WITH compaction = {'class': 'SizeTieredCompactionStrategy', 'tombstone_threshold': -1}
-> CONFIG_ERROR tombstone_threshold must be greater than 0, but was -1.000000
=> CONFIG_ERROR tombstone_threshold must be greater than 0, but was -1
ALTER TABLE o WITH compaction = {'class': 'LeveledCompactionStrategy', 'sstable_size_in_mb': 0}
-> CONFIG_ERROR sstable_size_in_mb must be larger than 0, but was 0
ALTER TABLE o WITH compaction = {'class': 'TimeWindowCompactionStrategy', 'compaction_window_unit': 'WEEKS'}
-> CONFIG_ERROR WEEKS is not valid for compaction_window_unit
ALTER TABLE o WITH compaction = {'class': 'TimeWindowCompactionStrategy', 'compaction_window_size': 0}
-> CONFIG_ERROR 0 must be greater than 1 for compaction_window_size
ALTER TABLE o WITH compaction = {'class': 'UnifiedCompactionStrategy', 'min_threshold': 2}
-> CONFIG_ERROR Properties specified [min_threshold] are not understood by UnifiedCompactionStrategy
ALTER TABLE o WITH compaction = {'class': 'UnifiedCompactionStrategy', 'scaling_parameters': 'x'}
-> CONFIG_ERROR Scaling parameter x must match N|L[0-9]+|T[0-9]+|[+-]?[0-9]+
=> CONFIG_ERROR 'x' is not allowed for scaling_parameters; expected are numbers, or T and L with a number of 2 or more, or N, with commas between
ALTER TABLE o WITH compaction = 'x'
-> SYNTAX_ERROR

// Compression.
ALTER TABLE o WITH compression = {'class': 'LZ4Compressor', 'chunk_length_in_kb': 16}
SELECT compression FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> compression map<text, text>
-> {'chunk_length_in_kb': '16', 'class': 'org.apache.cassandra.io.compress.LZ4Compressor'}
ALTER TABLE o WITH compression = {'class': 'ZstdCompressor', 'chunk_length_in_kb': 32, 'compression_level': 5}
SELECT compression FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> compression map<text, text>
-> {'chunk_length_in_kb': '32', 'class': 'org.apache.cassandra.io.compress.ZstdCompressor', 'compression_level': '5'}
ALTER TABLE o WITH compression = {'class': 'SnappyCompressor', 'chunk_length_in_kb': 32}
SELECT compression FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> compression map<text, text>
-> {'chunk_length_in_kb': '32', 'class': 'org.apache.cassandra.io.compress.SnappyCompressor'}
ALTER TABLE o WITH compression = {'class': 'DeflateCompressor', 'chunk_length_in_kb': 64, 'enabled': true}
SELECT compression FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> compression map<text, text>
-> {'chunk_length_in_kb': '64', 'class': 'org.apache.cassandra.io.compress.DeflateCompressor'}
ALTER TABLE o WITH compression = {'class': 'LZ4Compressor', 'chunk_length_in_kb': 16, 'min_compress_ratio': 2}
SELECT compression FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> compression map<text, text>
-> {'chunk_length_in_kb': '16', 'class': 'org.apache.cassandra.io.compress.LZ4Compressor', 'min_compress_ratio': '2.0'}
ALTER TABLE o WITH compression = {'enabled': false}
SELECT compression FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> compression map<text, text>
-> {'enabled': 'false'}
ALTER TABLE o WITH compression = {}
SELECT compression FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> compression map<text, text>
-> {'enabled': 'false'}
ALTER TABLE o WITH compression = {'chunk_length_in_kb': 4}
-> CONFIG_ERROR Missing sub-option 'class' for the 'compression' option.
ALTER TABLE o WITH compression = {'class': ''}
-> CONFIG_ERROR The 'class' option must not be empty. To disable compression use 'enabled' : false
ALTER TABLE o WITH compression = {'class': 'Nothing'}
-> CONFIG_ERROR Could not create Compression for type org.apache.cassandra.io.compress.Nothing
ALTER TABLE o WITH compression = {'class': 'LZ4Compressor', 'enabled': false}
-> CONFIG_ERROR If the 'enabled' option is set to false no other options must be specified
ALTER TABLE o WITH compression = {'class': 'LZ4Compressor', 'chunk_length_in_kb': 16, 'x': 1}
-> CONFIG_ERROR Unknown compression options x
ALTER TABLE o WITH compression = {'class': 'LZ4Compressor', 'chunk_length_in_kb': 16, 'compression_level': 3}
-> CONFIG_ERROR Unknown compression options compression_level
ALTER TABLE o WITH compression = {'class': 'LZ4Compressor', 'chunk_length_in_kb': 3}
-> CONFIG_ERROR chunk_length_in_kb must be a power of 2
ALTER TABLE o WITH compression = {'class': 'LZ4Compressor', 'chunk_length_in_kb': 0}
-> CONFIG_ERROR Invalid negative or null chunk_length_in_kb
ALTER TABLE o WITH compression = {'class': 'LZ4Compressor', 'chunk_length_in_kb': 'x'}
-> CONFIG_ERROR Invalid value for chunk_length_in_kb
ALTER TABLE o WITH compression = {'class': 'LZ4Compressor', 'chunk_length_in_kb': 16, 'min_compress_ratio': 0.5}
-> CONFIG_ERROR min_compress_ratio can either be 0 or greater than or equal to 1
ALTER TABLE o WITH compression = {'class': 'LZ4Compressor', 'chunk_length_in_kb': 16, 'min_compress_ratio': -1}
-> CONFIG_ERROR Invalid negative min_compress_ratio
// Quorate accepts the old spelling.
ALTER TABLE o WITH compression = {'sstable_compression': 'LZ4Compressor'}
-> CONFIG_ERROR Missing sub-option 'class' for the 'compression' option.
=> done
// Quorate accepts the old spelling.
ALTER TABLE o WITH compression = {'class': 'LZ4Compressor', 'chunk_length_kb': 4}
-> CONFIG_ERROR Unknown compression options chunk_length_kb
=> done
// Quorate accepts the old spelling.
ALTER TABLE o WITH compression = {'class': 'LZ4Compressor', 'chunk_length_in_kb': 16, 'crc_check_chance': 0.5}
-> CONFIG_ERROR Unknown compression options crc_check_chance
=> done

// Caching.
ALTER TABLE o WITH caching = {'keys': 'none', 'rows_per_partition': 10}
SELECT caching FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> caching map<text, text>
-> {'keys': 'NONE', 'rows_per_partition': '10'}
ALTER TABLE o WITH caching = {'rows_per_partition': 'all'}
SELECT caching FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> caching map<text, text>
-> {'keys': 'NONE', 'rows_per_partition': 'ALL'}
ALTER TABLE o WITH caching = {'keys': 'ALL', 'rows_per_partition': 0}
SELECT caching FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> caching map<text, text>
-> {'keys': 'ALL', 'rows_per_partition': 'NONE'}
ALTER TABLE o WITH caching = {'keys': 'some'}
-> CONFIG_ERROR Invalid value 'some' for caching sub-option 'keys': only 'ALL' and 'NONE' are allowed
ALTER TABLE o WITH caching = {'rows_per_partition': -1}
-> CONFIG_ERROR Invalid value '-1' for caching sub-option 'rows_per_partition': only 'ALL', 'NONE', and integer values are allowed
ALTER TABLE o WITH caching = {'rows': 1}
-> CONFIG_ERROR Invalid caching sub-options [rows]: only 'keys' and 'rows_per_partition' are allowed
// Quorate accepts the old spelling.
ALTER TABLE o WITH caching = 'ALL'
-> SYNTAX_ERROR
=> done

// Speculative retries.
ALTER TABLE o WITH speculative_retry = 'NONE'
SELECT speculative_retry FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> speculative_retry text
-> 'NEVER'
ALTER TABLE o WITH speculative_retry = 'always'
SELECT speculative_retry FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> speculative_retry text
-> 'ALWAYS'
ALTER TABLE o WITH speculative_retry = '95PERCENTILE'
SELECT speculative_retry FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> speculative_retry text
-> '95p'
ALTER TABLE o WITH speculative_retry = '99.90p'
SELECT speculative_retry FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> speculative_retry text
-> '99.9p'
ALTER TABLE o WITH speculative_retry = '10.5MS'
SELECT speculative_retry FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> speculative_retry text
-> '10ms'
ALTER TABLE o WITH speculative_retry = 'min(50ms, 99percentile)'
SELECT speculative_retry FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> speculative_retry text
-> 'MIN(99p,50ms)'
ALTER TABLE o WITH speculative_retry = 'MAX(90.5p,1ms)'
SELECT speculative_retry FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> speculative_retry text
-> 'MAX(90.5p,1ms)'
ALTER TABLE o WITH speculative_retry = 'x'
-> CONFIG_ERROR Invalid value x for option 'speculative_retry'
ALTER TABLE o WITH speculative_retry = ''
-> CONFIG_ERROR Invalid value  for option 'speculative_retry'
ALTER TABLE o WITH speculative_retry = '100p'
-> CONFIG_ERROR Invalid value 100p for PERCENTILE option 'speculative_retry': must be between (0.0 and 100.0)
ALTER TABLE o WITH speculative_retry = '0p'
-> CONFIG_ERROR Invalid value 0p for PERCENTILE option 'speculative_retry': must be between (0.0 and 100.0)
ALTER TABLE o WITH speculative_retry = '1.2.3ms'
-> CONFIG_ERROR Invalid value 1.2.3ms for option 'speculative_retry'
ALTER TABLE o WITH speculative_retry = '10'
-> CONFIG_ERROR Invalid value 10 for option 'speculative_retry'
ALTER TABLE o WITH speculative_retry = '-1ms'
-> CONFIG_ERROR Invalid value -1ms for option 'speculative_retry'
ALTER TABLE o WITH speculative_retry = 'MIN(1ms,2ms)'
-> CONFIG_ERROR Invalid value MIN(1ms,2ms) for option 'speculative_retry': MIN()/MAX() arguments should be of different types, but both are of type FIXED
ALTER TABLE o WITH speculative_retry = 'MAX(100p,1ms)'
-> CONFIG_ERROR Invalid value MAX(100p,1ms) for option 'speculative_retry'
ALTER TABLE o WITH additional_write_policy = 'never'
SELECT additional_write_policy FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> additional_write_policy text
-> 'NEVER'
ALTER TABLE o WITH additional_write_policy = 'x'
-> CONFIG_ERROR Invalid value x for option 'speculative_retry'

// The other options.
ALTER TABLE o WITH read_repair = 'none'
SELECT read_repair FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> read_repair text
-> 'NONE'
ALTER TABLE o WITH read_repair = 'Blocking'
SELECT read_repair FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> read_repair text
-> 'BLOCKING'
ALTER TABLE o WITH read_repair = 'x'
-> SERVER_ERROR java.lang.IllegalArgumentException: No enum constant org.apache.cassandra.service.reads.repair.ReadRepairStrategy.X
=> CONFIG_ERROR Invalid value x for option 'read_repair': must be BLOCKING or NONE
ALTER TABLE o WITH bloom_filter_fp_chance = 1
SELECT bloom_filter_fp_chance FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> bloom_filter_fp_chance double
-> 1.0
ALTER TABLE o WITH bloom_filter_fp_chance = '0.5'
SELECT bloom_filter_fp_chance FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> bloom_filter_fp_chance double
-> 0.5
ALTER TABLE o WITH bloom_filter_fp_chance = 0
-> CONFIG_ERROR bloom_filter_fp_chance must be larger than 6.71E-5 and less than or equal to 1.0 (got 0.0)
ALTER TABLE o WITH bloom_filter_fp_chance = 1.5
-> CONFIG_ERROR bloom_filter_fp_chance must be larger than 6.71E-5 and less than or equal to 1.0 (got 1.5)
ALTER TABLE o WITH bloom_filter_fp_chance = 'x'
-> SYNTAX_ERROR
ALTER TABLE o WITH bloom_filter_fp_chance = 0.00000001
-> CONFIG_ERROR bloom_filter_fp_chance must be larger than 6.71E-5 and less than or equal to 1.0 (got 1.0E-8)
ALTER TABLE o WITH crc_check_chance = 0
SELECT crc_check_chance FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> crc_check_chance double
-> 0.0
ALTER TABLE o WITH crc_check_chance = 2
-> CONFIG_ERROR crc_check_chance must be larger than or equal to 0 and smaller than or equal to 1.0 (got 2.0)
ALTER TABLE o WITH crc_check_chance = -0.5
-> CONFIG_ERROR crc_check_chance must be larger than or equal to 0 and smaller than or equal to 1.0 (got -0.5)
ALTER TABLE o WITH default_time_to_live = 630720000
SELECT default_time_to_live FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> default_time_to_live int
-> 630720000
ALTER TABLE o WITH default_time_to_live = 0
SELECT default_time_to_live FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> default_time_to_live int
-> 0
ALTER TABLE o WITH default_time_to_live = -1
-> CONFIG_ERROR default_time_to_live must be greater than or equal to 0 (got -1)
ALTER TABLE o WITH default_time_to_live = 630720001
-> CONFIG_ERROR default_time_to_live must be less than or equal to 630720000 (got 630720001)
ALTER TABLE o WITH default_time_to_live = 1.5
-> SYNTAX_ERROR
ALTER TABLE o WITH default_time_to_live = 'x'
-> SYNTAX_ERROR
ALTER TABLE o WITH gc_grace_seconds = 0
SELECT gc_grace_seconds FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> gc_grace_seconds int
-> 0
ALTER TABLE o WITH gc_grace_seconds = -1
-> CONFIG_ERROR gc_grace_seconds must be greater than or equal to 0 (got -1)
ALTER TABLE o WITH gc_grace_seconds = 2147483648
-> SYNTAX_ERROR
ALTER TABLE o WITH min_index_interval = 128
SELECT min_index_interval FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> min_index_interval int
-> 128
ALTER TABLE o WITH min_index_interval = 0
-> CONFIG_ERROR min_index_interval must be greater than or equal to 1 (got 0)
ALTER TABLE o WITH min_index_interval = 2049
-> CONFIG_ERROR max_index_interval must be greater than or equal to min_index_interval (2049) (got 2048)
ALTER TABLE o WITH max_index_interval = 4096
SELECT max_index_interval FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> max_index_interval int
-> 4096
ALTER TABLE o WITH max_index_interval = 127
-> CONFIG_ERROR max_index_interval must be greater than or equal to min_index_interval (128) (got 127)
ALTER TABLE o WITH memtable_flush_period_in_ms = 60000
SELECT memtable_flush_period_in_ms FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> memtable_flush_period_in_ms int
-> 60000
ALTER TABLE o WITH memtable_flush_period_in_ms = -1
-> CONFIG_ERROR memtable_flush_period_in_ms must be greater than or equal to 0 (got -1)
ALTER TABLE o WITH memtable = 'default'
SELECT memtable FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> memtable text
-> null
ALTER TABLE o WITH memtable = 'x'
-> CONFIG_ERROR Memtable configuration "x" not found.
ALTER TABLE o WITH comment = 'it''s'
SELECT comment FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> comment text
-> 'it''s'
ALTER TABLE o WITH comment = 5
SELECT comment FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> comment text
-> '5'
ALTER TABLE o WITH comment = {'a': 'b'}
-> SYNTAX_ERROR
ALTER TABLE o WITH cdc = false
SELECT cdc FROM system_schema.tables WHERE keyspace_name = 'answers' AND table_name = 'o'
-> cdc boolean
-> null
ALTER TABLE o WITH cdc = 'x'
-> SYNTAX_ERROR
ALTER TABLE o WITH incremental_backups = 'x'
-> SYNTAX_ERROR
ALTER TABLE o WITH allow_auto_snapshot = 5
-> SYNTAX_ERROR
ALTER TABLE o WITH id = 5a1c395e-b41f-11e5-9f22-ba0be0483c18
-> CONFIG_ERROR Cannot alter table id.
ALTER TABLE o WITH x = 1
-> SYNTAX_ERROR
// Quorate accepts the old spelling.
ALTER TABLE o WITH read_repair_chance = 0.1
-> SYNTAX_ERROR
=> done
ALTER TABLE o WITH comment = 'a' AND comment = 'b'
-> SYNTAX_ERROR
ALTER TABLE o WITH CLUSTERING ORDER BY (k ASC)
-> SYNTAX_ERROR
CREATE TABLE i (k int PRIMARY KEY) WITH id = 'x'
-> CONFIG_ERROR Invalid table id
CREATE TABLE i (k int PRIMARY KEY) WITH default_time_to_live = -1
-> CONFIG_ERROR default_time_to_live must be greater than or equal to 0 (got -1)

// DESCRIBE shows all options.
CREATE TABLE d (z int, y text, c int, b int, s int static, "A" list<int>, a int, PRIMARY KEY ((z, y), c, b)) WITH CLUSTERING ORDER BY (c DESC) AND compaction = {'class': 'LeveledCompactionStrategy'} AND compression = {'class': 'LZ4Compressor', 'chunk_length_in_kb': 16} AND comment = 'it''s'
DESCRIBE TABLE d
-> keyspace_name text | type text | name text | create_statement text
-> 'answers' | 'table' | 'd' | 'CREATE TABLE answers.d (\n    z int,\n    y text,\n    c int,\n    b int,\n    s int static,\n    a int,\n    "A" list<int>,\n    PRIMARY KEY ((z, y), c, b)\n) WITH CLUSTERING ORDER BY (c DESC, b ASC)\n    AND additional_write_policy = ''99p''\n    AND allow_auto_snapshot = true\n    AND bloom_filter_fp_chance = 0.1\n    AND caching = {''keys'': ''ALL'', ''rows_per_partition'': ''NONE''}\n    AND cdc = false\n    AND comment = ''it''''s''\n    AND compaction = {''class'': ''org.apache.cassandra.db.compaction.LeveledCompactionStrategy'', ''max_threshold'': ''32'', ''min_threshold'': ''4''}\n    AND compression = {''chunk_length_in_kb'': ''16'', ''class'': ''org.apache.cassandra.io.compress.LZ4Compressor''}\n    AND memtable = ''default''\n    AND crc_check_chance = 1.0\n    AND default_time_to_live = 0\n    AND extensions = {}\n    AND gc_grace_seconds = 864000\n    AND incremental_backups = true\n    AND max_index_interval = 2048\n    AND memtable_flush_period_in_ms = 0\n    AND min_index_interval = 128\n    AND read_repair = ''BLOCKING''\n    AND speculative_retry = ''99p'';'

// Units of timestamps, and the ranges of further options
ALTER TABLE o WITH compaction = {'class': 'TimeWindowCompactionStrategy', 'timestamp_resolution': 'MILLISECONDS'}
ALTER TABLE o WITH compaction = {'class': 'TimeWindowCompactionStrategy', 'timestamp_resolution': 'DAYS'}
-> CONFIG_ERROR DAYS is not valid for timestamp_resolution
ALTER TABLE o WITH compaction = {'class': 'TimeWindowCompactionStrategy', 'expired_sstable_check_frequency_seconds': '-1'}
-> CONFIG_ERROR expired_sstable_check_frequency_seconds must not be negative, but was -1
ALTER TABLE o WITH compaction = {'class': 'SizeTieredCompactionStrategy', 'tombstone_compaction_interval': '0'}
ALTER TABLE o WITH compaction = {'class': 'SizeTieredCompactionStrategy', 'tombstone_compaction_interval': '-1'}
-> CONFIG_ERROR tombstone_compaction_interval must be greater than 0, but was -1
ALTER TABLE o WITH compaction = {'class': 'SizeTieredCompactionStrategy', 'tombstone_threshold': '2'}
ALTER TABLE o WITH compaction = {'class': 'SizeTieredCompactionStrategy', 'unchecked_tombstone_compaction': '1'}
-> CONFIG_ERROR 'unchecked_tombstone_compaction' should be either 'true' or 'false', not '1'
ALTER TABLE o WITH compaction = {'class': 'LeveledCompactionStrategy', 'fanout_size': '0'}
-> CONFIG_ERROR fanout_size must be larger than 0, but was 0
