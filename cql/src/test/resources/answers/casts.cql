// Casts between all scalar types.
CREATE TABLE t (k int PRIMARY KEY, ascii_v ascii, bigint_v bigint, blob_v blob, boolean_v boolean, date_v date, decimal_v decimal, double_v double, duration_v duration, float_v float, inet_v inet, int_v int, smallint_v smallint, text_v text, time_v time, timestamp_v timestamp, timeuuid_v timeuuid, tinyint_v tinyint, uuid_v uuid, varint_v varint, l list<int>)
INSERT INTO t (k, ascii_v, bigint_v, blob_v, boolean_v, date_v, decimal_v, double_v, duration_v, float_v, inet_v, int_v, smallint_v, text_v, time_v, timestamp_v, timeuuid_v, tinyint_v, uuid_v, varint_v) VALUES (1, 'a', 5000000000, 0x01, true, '2015-05-21', -300.75, 70000.9, 1h, 5.2, '::1', -129, 300, 'é', '11:03:02.5', '2015-05-21 11:03:02+0000', e6c2a2f0-ffa8-11e4-8080-808080808080, -7, 123e4567-e89b-42d3-a456-426614174000, 70000)
INSERT INTO t (k) VALUES (2)
SELECT CAST(tinyint_v AS tinyint), CAST(tinyint_v AS smallint), CAST(tinyint_v AS int), CAST(tinyint_v AS bigint), CAST(tinyint_v AS float), CAST(tinyint_v AS double), CAST(tinyint_v AS varint), CAST(tinyint_v AS decimal), CAST(tinyint_v AS text), CAST(tinyint_v AS ascii) FROM t
-> tinyint_v tinyint | cast(tinyint_v as smallint) smallint | cast(tinyint_v as int) int | cast(tinyint_v as bigint) bigint | cast(tinyint_v as float) float | cast(tinyint_v as double) double | cast(tinyint_v as varint) varint | cast(tinyint_v as decimal) decimal | cast(tinyint_v as text) text | cast(tinyint_v as ascii) ascii
-> -7 | -7 | -7 | -7 | -7.0 | -7.0 | -7 | -7 | '-7' | '-7'
-> null | null | null | null | null | null | null | null | null | null
SELECT CAST(smallint_v AS tinyint), CAST(smallint_v AS smallint), CAST(smallint_v AS int), CAST(smallint_v AS bigint), CAST(smallint_v AS float), CAST(smallint_v AS double), CAST(smallint_v AS varint), CAST(smallint_v AS decimal), CAST(smallint_v AS text), CAST(smallint_v AS ascii) FROM t
-> cast(smallint_v as tinyint) tinyint | smallint_v smallint | cast(smallint_v as int) int | cast(smallint_v as bigint) bigint | cast(smallint_v as float) float | cast(smallint_v as double) double | cast(smallint_v as varint) varint | cast(smallint_v as decimal) decimal | cast(smallint_v as text) text | cast(smallint_v as ascii) ascii
-> 44 | 300 | 300 | 300 | 300.0 | 300.0 | 300 | 300 | '300' | '300'
-> null | null | null | null | null | null | null | null | null | null
SELECT CAST(int_v AS tinyint), CAST(int_v AS smallint), CAST(int_v AS int), CAST(int_v AS bigint), CAST(int_v AS float), CAST(int_v AS double), CAST(int_v AS varint), CAST(int_v AS decimal), CAST(int_v AS text), CAST(int_v AS ascii) FROM t
-> cast(int_v as tinyint) tinyint | cast(int_v as smallint) smallint | int_v int | cast(int_v as bigint) bigint | cast(int_v as float) float | cast(int_v as double) double | cast(int_v as varint) varint | cast(int_v as decimal) decimal | cast(int_v as text) text | cast(int_v as ascii) ascii
-> 127 | -129 | -129 | -129 | -129.0 | -129.0 | -129 | -129 | '-129' | '-129'
-> null | null | null | null | null | null | null | null | null | null
SELECT CAST(bigint_v AS tinyint), CAST(bigint_v AS smallint), CAST(bigint_v AS int), CAST(bigint_v AS bigint), CAST(bigint_v AS float), CAST(bigint_v AS double), CAST(bigint_v AS varint), CAST(bigint_v AS decimal), CAST(bigint_v AS text), CAST(bigint_v AS ascii) FROM t
-> cast(bigint_v as tinyint) tinyint | cast(bigint_v as smallint) smallint | cast(bigint_v as int) int | bigint_v bigint | cast(bigint_v as float) float | cast(bigint_v as double) double | cast(bigint_v as varint) varint | cast(bigint_v as decimal) decimal | cast(bigint_v as text) text | cast(bigint_v as ascii) ascii
-> 0 | -3584 | 705032704 | 5000000000 | 5.0E9 | 5.0E9 | 5000000000 | 5000000000 | '5000000000' | '5000000000'
-> null | null | null | null | null | null | null | null | null | null
SELECT CAST(float_v AS tinyint), CAST(float_v AS smallint), CAST(float_v AS int), CAST(float_v AS bigint), CAST(float_v AS float), CAST(float_v AS double), CAST(float_v AS varint), CAST(float_v AS decimal), CAST(float_v AS text), CAST(float_v AS ascii) FROM t
-> cast(float_v as tinyint) tinyint | cast(float_v as smallint) smallint | cast(float_v as int) int | cast(float_v as bigint) bigint | float_v float | cast(float_v as double) double | cast(float_v as varint) varint | cast(float_v as decimal) decimal | cast(float_v as text) text | cast(float_v as ascii) ascii
-> 5 | 5 | 5 | 5 | 5.2 | 5.199999809265137 | 5 | 5.2 | '5.2' | '5.2'
-> null | null | null | null | null | null | null | null | null | null
SELECT CAST(double_v AS tinyint), CAST(double_v AS smallint), CAST(double_v AS int), CAST(double_v AS bigint), CAST(double_v AS float), CAST(double_v AS double), CAST(double_v AS varint), CAST(double_v AS decimal), CAST(double_v AS text), CAST(double_v AS ascii) FROM t
-> cast(double_v as tinyint) tinyint | cast(double_v as smallint) smallint | cast(double_v as int) int | cast(double_v as bigint) bigint | cast(double_v as float) float | double_v double | cast(double_v as varint) varint | cast(double_v as decimal) decimal | cast(double_v as text) text | cast(double_v as ascii) ascii
-> 112 | 4464 | 70000 | 70000 | 70000.9 | 70000.9 | 70000 | 70000.9 | '70000.9' | '70000.9'
-> null | null | null | null | null | null | null | null | null | null
SELECT CAST(varint_v AS tinyint), CAST(varint_v AS smallint), CAST(varint_v AS int), CAST(varint_v AS bigint), CAST(varint_v AS float), CAST(varint_v AS double), CAST(varint_v AS varint), CAST(varint_v AS decimal), CAST(varint_v AS text), CAST(varint_v AS ascii) FROM t
-> cast(varint_v as tinyint) tinyint | cast(varint_v as smallint) smallint | cast(varint_v as int) int | cast(varint_v as bigint) bigint | cast(varint_v as float) float | cast(varint_v as double) double | varint_v varint | cast(varint_v as decimal) decimal | cast(varint_v as text) text | cast(varint_v as ascii) ascii
-> 112 | 4464 | 70000 | 70000 | 70000.0 | 70000.0 | 70000 | 70000 | '70000' | '70000'
-> null | null | null | null | null | null | null | null | null | null
SELECT CAST(decimal_v AS tinyint), CAST(decimal_v AS smallint), CAST(decimal_v AS int), CAST(decimal_v AS bigint), CAST(decimal_v AS float), CAST(decimal_v AS double), CAST(decimal_v AS varint), CAST(decimal_v AS decimal), CAST(decimal_v AS text), CAST(decimal_v AS ascii) FROM t
-> cast(decimal_v as tinyint) tinyint | cast(decimal_v as smallint) smallint | cast(decimal_v as int) int | cast(decimal_v as bigint) bigint | cast(decimal_v as float) float | cast(decimal_v as double) double | cast(decimal_v as varint) varint | decimal_v decimal | cast(decimal_v as text) text | cast(decimal_v as ascii) ascii
-> -44 | -300 | -300 | -300 | -300.75 | -300.75 | -300 | -300.75 | '-300.75' | '-300.75'
-> null | null | null | null | null | null | null | null | null | null
SELECT CAST(ascii_v AS text) FROM t
-> cast(ascii_v as text) text
-> 'a'
-> null
SELECT CAST(ascii_v AS ascii) FROM t
-> ascii_v ascii
-> 'a'
-> null
SELECT CAST(blob_v AS text) FROM t
-> INVALID Invalid call to function system.cast_as_text, none of its type signatures match (known type signatures: system.cast_as_text : (ascii) -> text, system.cast_as_text : (bigint) -> text, system.cast_as_text : (boolean) -> text, system.cast_as_text : (counter) -> text, system.cast_as_text : (date) -> text, system.cast_as_text : (decimal) -> text, system.cast_as_text : (double) -> text, system.cast_as_text : (float) -> text, system.cast_as_text : (inet) -> text, system.cast_as_text : (int) -> text, system.cast_as_text : (smallint) -> text, system.cast_as_text : (time) -> text, system.cast_as_text : (timestamp) -> text, system.cast_as_text : (timeuuid) -> text, system.cast_as_text : (tinyint) -> text, system.cast_as_text : (uuid) -> text, system.cast_as_text : (varint) -> text)
SELECT CAST(blob_v AS ascii) FROM t
-> INVALID Invalid call to function system.cast_as_ascii, none of its type signatures match (known type signatures: system.cast_as_ascii : (bigint) -> ascii, system.cast_as_ascii : (boolean) -> ascii, system.cast_as_ascii : (counter) -> ascii, system.cast_as_ascii : (date) -> ascii, system.cast_as_ascii : (decimal) -> ascii, system.cast_as_ascii : (double) -> ascii, system.cast_as_ascii : (float) -> ascii, system.cast_as_ascii : (inet) -> ascii, system.cast_as_ascii : (int) -> ascii, system.cast_as_ascii : (smallint) -> ascii, system.cast_as_ascii : (time) -> ascii, system.cast_as_ascii : (timestamp) -> ascii, system.cast_as_ascii : (timeuuid) -> ascii, system.cast_as_ascii : (tinyint) -> ascii, system.cast_as_ascii : (uuid) -> ascii, system.cast_as_ascii : (varint) -> ascii)
SELECT CAST(boolean_v AS text) FROM t
-> cast(boolean_v as text) text
-> 'true'
-> null
SELECT CAST(boolean_v AS ascii) FROM t
-> cast(boolean_v as ascii) ascii
-> 'true'
-> null
SELECT CAST(date_v AS text) FROM t
-> cast(date_v as text) text
-> '2015-05-21'
-> null
SELECT CAST(date_v AS ascii) FROM t
-> cast(date_v as ascii) ascii
-> '2015-05-21'
-> null
SELECT CAST(duration_v AS text) FROM t
-> INVALID Invalid call to function system.cast_as_text, none of its type signatures match (known type signatures: system.cast_as_text : (ascii) -> text, system.cast_as_text : (bigint) -> text, system.cast_as_text : (boolean) -> text, system.cast_as_text : (counter) -> text, system.cast_as_text : (date) -> text, system.cast_as_text : (decimal) -> text, system.cast_as_text : (double) -> text, system.cast_as_text : (float) -> text, system.cast_as_text : (inet) -> text, system.cast_as_text : (int) -> text, system.cast_as_text : (smallint) -> text, system.cast_as_text : (time) -> text, system.cast_as_text : (timestamp) -> text, system.cast_as_text : (timeuuid) -> text, system.cast_as_text : (tinyint) -> text, system.cast_as_text : (uuid) -> text, system.cast_as_text : (varint) -> text)
SELECT CAST(duration_v AS ascii) FROM t
-> INVALID Invalid call to function system.cast_as_ascii, none of its type signatures match (known type signatures: system.cast_as_ascii : (bigint) -> ascii, system.cast_as_ascii : (boolean) -> ascii, system.cast_as_ascii : (counter) -> ascii, system.cast_as_ascii : (date) -> ascii, system.cast_as_ascii : (decimal) -> ascii, system.cast_as_ascii : (double) -> ascii, system.cast_as_ascii : (float) -> ascii, system.cast_as_ascii : (inet) -> ascii, system.cast_as_ascii : (int) -> ascii, system.cast_as_ascii : (smallint) -> ascii, system.cast_as_ascii : (time) -> ascii, system.cast_as_ascii : (timestamp) -> ascii, system.cast_as_ascii : (timeuuid) -> ascii, system.cast_as_ascii : (tinyint) -> ascii, system.cast_as_ascii : (uuid) -> ascii, system.cast_as_ascii : (varint) -> ascii)
SELECT CAST(inet_v AS text) FROM t
-> cast(inet_v as text) text
-> '0:0:0:0:0:0:0:1'
-> null
SELECT CAST(inet_v AS ascii) FROM t
-> cast(inet_v as ascii) ascii
-> '0:0:0:0:0:0:0:1'
-> null
SELECT CAST(text_v AS text) FROM t
-> text_v text
-> 'é'
-> null
SELECT CAST(text_v AS ascii) FROM t
-> INVALID Invalid call to function system.cast_as_ascii, none of its type signatures match (known type signatures: system.cast_as_ascii : (bigint) -> ascii, system.cast_as_ascii : (boolean) -> ascii, system.cast_as_ascii : (counter) -> ascii, system.cast_as_ascii : (date) -> ascii, system.cast_as_ascii : (decimal) -> ascii, system.cast_as_ascii : (double) -> ascii, system.cast_as_ascii : (float) -> ascii, system.cast_as_ascii : (inet) -> ascii, system.cast_as_ascii : (int) -> ascii, system.cast_as_ascii : (smallint) -> ascii, system.cast_as_ascii : (time) -> ascii, system.cast_as_ascii : (timestamp) -> ascii, system.cast_as_ascii : (timeuuid) -> ascii, system.cast_as_ascii : (tinyint) -> ascii, system.cast_as_ascii : (uuid) -> ascii, system.cast_as_ascii : (varint) -> ascii)
SELECT CAST(time_v AS text) FROM t
-> cast(time_v as text) text
-> '11:03:02.500000000'
-> null
SELECT CAST(time_v AS ascii) FROM t
-> cast(time_v as ascii) ascii
-> '11:03:02.500000000'
-> null
SELECT CAST(timestamp_v AS text) FROM t
-> cast(timestamp_v as text) text
-> '2015-05-21T11:03:02.000Z'
-> null
SELECT CAST(timestamp_v AS ascii) FROM t
-> cast(timestamp_v as ascii) ascii
-> '2015-05-21T11:03:02.000Z'
-> null
SELECT CAST(timeuuid_v AS text) FROM t
-> cast(timeuuid_v as text) text
-> 'e6c2a2f0-ffa8-11e4-8080-808080808080'
-> null
SELECT CAST(timeuuid_v AS ascii) FROM t
-> cast(timeuuid_v as ascii) ascii
-> 'e6c2a2f0-ffa8-11e4-8080-808080808080'
-> null
SELECT CAST(uuid_v AS text) FROM t
-> cast(uuid_v as text) text
-> '123e4567-e89b-42d3-a456-426614174000'
-> null
SELECT CAST(uuid_v AS ascii) FROM t
-> cast(uuid_v as ascii) ascii
-> '123e4567-e89b-42d3-a456-426614174000'
-> null
SELECT CAST(timeuuid_v AS date) FROM t
-> cast(timeuuid_v as date) date
-> '2015-05-21'
-> null
SELECT CAST(timeuuid_v AS timestamp) FROM t
-> cast(timeuuid_v as timestamp) timestamp
-> '2015-05-21 11:02:41.906Z'
-> null
SELECT CAST(timestamp_v AS date) FROM t
-> cast(timestamp_v as date) date
-> '2015-05-21'
-> null
SELECT CAST(timestamp_v AS timestamp) FROM t
-> timestamp_v timestamp
-> '2015-05-21 11:03:02.000Z'
-> null
SELECT CAST(date_v AS date) FROM t
-> date_v date
-> '2015-05-21'
-> null
SELECT CAST(date_v AS timestamp) FROM t
-> cast(date_v as timestamp) timestamp
-> '2015-05-21 00:00:00.000Z'
-> null
SELECT CAST(time_v AS date) FROM t
-> INVALID Invalid call to function system.cast_as_date, none of its type signatures match (known type signatures: system.cast_as_date : (timestamp) -> date, system.cast_as_date : (timeuuid) -> date)
SELECT CAST(time_v AS timestamp) FROM t
-> INVALID Invalid call to function system.cast_as_timestamp, none of its type signatures match (known type signatures: system.cast_as_timestamp : (date) -> timestamp, system.cast_as_timestamp : (timeuuid) -> timestamp)
SELECT CAST(uuid_v AS date) FROM t
-> INVALID Invalid call to function system.cast_as_date, none of its type signatures match (known type signatures: system.cast_as_date : (timestamp) -> date, system.cast_as_date : (timeuuid) -> date)
SELECT CAST(uuid_v AS timestamp) FROM t
-> INVALID Invalid call to function system.cast_as_timestamp, none of its type signatures match (known type signatures: system.cast_as_timestamp : (date) -> timestamp, system.cast_as_timestamp : (timeuuid) -> timestamp)
SELECT CAST(bigint_v AS date) FROM t
-> cast(bigint_v as date) date
-> '1970-02-27'
-> null
SELECT CAST(bigint_v AS timestamp) FROM t
-> INVALID Invalid call to function system.cast_as_timestamp, none of its type signatures match (known type signatures: system.cast_as_timestamp : (date) -> timestamp, system.cast_as_timestamp : (timeuuid) -> timestamp)
SELECT CAST(int_v AS date) FROM t
-> INVALID Invalid call to function system.cast_as_date, none of its type signatures match (known type signatures: system.cast_as_date : (timestamp) -> date, system.cast_as_date : (timeuuid) -> date)
SELECT CAST(int_v AS timestamp) FROM t
-> cast(int_v as timestamp) timestamp
-> '+5881580-03-05 00:00:00.000Z'
-> null
SELECT CAST(text_v AS date) FROM t
-> INVALID Invalid call to function system.cast_as_date, none of its type signatures match (known type signatures: system.cast_as_date : (timestamp) -> date, system.cast_as_date : (timeuuid) -> date)
SELECT CAST(text_v AS timestamp) FROM t
-> INVALID Invalid call to function system.cast_as_timestamp, none of its type signatures match (known type signatures: system.cast_as_timestamp : (date) -> timestamp, system.cast_as_timestamp : (timeuuid) -> timestamp)

// Casts that do not exist.
SELECT CAST(int_v AS blob) FROM t
-> INVALID int_v cannot be cast to blob
SELECT CAST(int_v AS boolean) FROM t
-> INVALID int_v cannot be cast to boolean
SELECT CAST(int_v AS counter) FROM t
-> INVALID int_v cannot be cast to counter
SELECT CAST(int_v AS duration) FROM t
-> INVALID int_v cannot be cast to duration
SELECT CAST(int_v AS inet) FROM t
-> INVALID int_v cannot be cast to inet
SELECT CAST(int_v AS time) FROM t
-> INVALID int_v cannot be cast to time
SELECT CAST(int_v AS timeuuid) FROM t
-> INVALID int_v cannot be cast to timeuuid
SELECT CAST(int_v AS uuid) FROM t
-> INVALID int_v cannot be cast to uuid
SELECT CAST(int_v AS varchar) FROM t
-> INVALID int_v cannot be cast to varchar
SELECT CAST(l AS text) FROM t
-> INVALID Invalid call to function system.cast_as_text, none of its type signatures match (known type signatures: system.cast_as_text : (ascii) -> text, system.cast_as_text : (bigint) -> text, system.cast_as_text : (boolean) -> text, system.cast_as_text : (counter) -> text, system.cast_as_text : (date) -> text, system.cast_as_text : (decimal) -> text, system.cast_as_text : (double) -> text, system.cast_as_text : (float) -> text, system.cast_as_text : (inet) -> text, system.cast_as_text : (int) -> text, system.cast_as_text : (smallint) -> text, system.cast_as_text : (time) -> text, system.cast_as_text : (timestamp) -> text, system.cast_as_text : (timeuuid) -> text, system.cast_as_text : (tinyint) -> text, system.cast_as_text : (uuid) -> text, system.cast_as_text : (varint) -> text)
SELECT CAST(int_v AS list<int>) FROM t
-> SYNTAX_ERROR
SELECT CAST(text_v AS int) FROM t
-> INVALID Invalid call to function system.cast_as_int, none of its type signatures match (known type signatures: system.cast_as_int : (bigint) -> int, system.cast_as_int : (counter) -> int, system.cast_as_int : (decimal) -> int, system.cast_as_int : (double) -> int, system.cast_as_int : (float) -> int, system.cast_as_int : (smallint) -> int, system.cast_as_int : (tinyint) -> int, system.cast_as_int : (varint) -> int)
SELECT CAST(boolean_v AS int) FROM t
-> INVALID Invalid call to function system.cast_as_int, none of its type signatures match (known type signatures: system.cast_as_int : (bigint) -> int, system.cast_as_int : (counter) -> int, system.cast_as_int : (decimal) -> int, system.cast_as_int : (double) -> int, system.cast_as_int : (float) -> int, system.cast_as_int : (smallint) -> int, system.cast_as_int : (tinyint) -> int, system.cast_as_int : (varint) -> int)
SELECT CAST(nothing AS int) FROM t
-> INVALID Undefined column name nothing in table answers.t

// Casts of other selectors.
SELECT CAST(1 AS text) FROM t WHERE k = 1
-> INVALID Cannot infer type for term 1 in selection clause (try using a cast to force a type)
SELECT CAST((int) 1 AS text), CAST((int) ? AS double) FROM t WHERE k = 1
-- prepare
-> markers [selection] int
-> result cast((int)1 as text) text | cast((int)? as double) double
SELECT CAST((int) 1 AS text), CAST((int) ? AS double) FROM t WHERE k = 1
-- with 4
-> cast((int)1 as text) text | cast((int)? as double) double
-> '1' | 4.0
SELECT CAST(CAST(double_v AS int) AS text), CAST(int_v + 1 AS float) / 2 FROM t WHERE k = 1
-> cast(cast(double_v as int) as text) text | cast(int_v + 1 as float) / 2 float
-> '70000' | -64.0
SELECT avg(CAST(int_v AS double)), CAST(avg(int_v) AS text), CAST(count(*) AS int) FROM t
-> system.avg(cast(int_v as double)) double | cast(system.avg(int_v) as text) text | cast(count as int) int
-> -129.0 | '-129' | 2
-> WARNING Aggregation query used without partition key
SELECT CAST(int_v AS int) AS same, CAST(blob_v AS blob), CAST(text_v AS varchar), CAST(int_v AS DOUBLE) FROM t WHERE k = 1
-> same int | blob_v blob | text_v text | cast(int_v as double) double
-> -129 | 0x01 | 'é' | -129.0
SELECT CAST(writetime(int_v) AS double) AS w, CAST(ttl(int_v) AS text) FROM t WHERE k = 2
-> w double | cast(ttl(int_v) as text) text
-> null | null
SELECT CAST((double) NaN AS int), CAST((double) Infinity AS bigint), CAST((float) -Infinity AS text), CAST((double) 1e20 AS int) FROM t WHERE k = 1
-> cast((double)NaN as int) int | cast((double)Infinity as bigint) bigint | cast((float)-Infinity as text) text | cast((double)1e20 as int) int
-> 0 | 9223372036854775807 | '-Infinity' | 2147483647
SELECT CAST((float) 5.2 AS decimal), CAST((double) 1e20 AS decimal), CAST((decimal) 1e3 AS text), CAST((double) 1e-7 AS text) FROM t WHERE k = 1
-> cast((float)5.2 as decimal) decimal | cast((double)1e20 as decimal) decimal | cast((decimal)1e3 as text) text | cast((double)1e-7 as text) text
-> 5.2 | 1.0E+20 | '1E+3' | '1.0E-7'
SELECT JSON CAST(int_v AS double), CAST(int_v AS text) AS "T" FROM t WHERE k = 1
-> [json] text
-> '{"cast(int_v as double)": -129.0, "\"T\"": "-129"}'

// Cassandra converts to a varint by way of a bigint, and loses the higher digits.
SELECT CAST((decimal) 123456789012345678901234567890.5 AS varint) AS v FROM t WHERE k = 1
-> v varint
-> -4362896299872285998
=> v varint
=> 123456789012345678901234567890

// Casts in terms.
INSERT INTO t (k, int_v, text_v, double_v) VALUES (CAST(3.7 AS int), CAST(5000000000 AS int), CAST(1 AS text), CAST(2 AS double))
SELECT k, int_v, text_v, double_v FROM t WHERE k = CAST(3.2 AS int)
-> k int | int_v int | text_v text | double_v double
-> 3 | 705032704 | '1' | 2.0
UPDATE t SET text_v = CAST(true AS text), date_v = CAST((timestamp) '2020-02-03 04:05' AS date), decimal_v = CAST(1.5 AS decimal) WHERE k = CAST((bigint) 3 AS int)
SELECT text_v, date_v, decimal_v FROM t WHERE k IN (CAST(3.0 AS int), 9)
-> text_v text | date_v date | decimal_v decimal
-> 'true' | '2020-02-03' | 1.5
INSERT INTO t (k, int_v) VALUES (4, CAST(1 AS int))
-> INVALID Ambiguous call to function system.cast_as_int (can be matched by following signatures: system.cast_as_int : (bigint) -> int, system.cast_as_int : (counter) -> int, system.cast_as_int : (decimal) -> int, system.cast_as_int : (double) -> int, system.cast_as_int : (float) -> int, system.cast_as_int : (smallint) -> int, system.cast_as_int : (tinyint) -> int, system.cast_as_int : (varint) -> int): use type casts to disambiguate
INSERT INTO t (k, int_v) VALUES (4, CAST('a' AS int))
-> INVALID Invalid call to function system.cast_as_int, none of its type signatures match (known type signatures: system.cast_as_int : (bigint) -> int, system.cast_as_int : (counter) -> int, system.cast_as_int : (decimal) -> int, system.cast_as_int : (double) -> int, system.cast_as_int : (float) -> int, system.cast_as_int : (smallint) -> int, system.cast_as_int : (tinyint) -> int, system.cast_as_int : (varint) -> int)
INSERT INTO t (k, int_v) VALUES (4, CAST(1 AS double))
-> INVALID Invalid call to function system.cast_as_double, none of its type signatures match (known type signatures: system.cast_as_double : (bigint) -> double, system.cast_as_double : (counter) -> double, system.cast_as_double : (decimal) -> double, system.cast_as_double : (float) -> double, system.cast_as_double : (int) -> double, system.cast_as_double : (smallint) -> double, system.cast_as_double : (tinyint) -> double, system.cast_as_double : (varint) -> double)
INSERT INTO t (k, int_v) VALUES (4, CAST(1 AS boolean))
-> INVALID Unknown function system.cast_as_boolean called
INSERT INTO t (k, int_v) VALUES (4, CAST(? AS int))
-- prepare
-> INVALID Ambiguous call to function system.cast_as_int (can be matched by following signatures: system.cast_as_int : (bigint) -> int, system.cast_as_int : (counter) -> int, system.cast_as_int : (decimal) -> int, system.cast_as_int : (double) -> int, system.cast_as_int : (float) -> int, system.cast_as_int : (smallint) -> int, system.cast_as_int : (tinyint) -> int, system.cast_as_int : (varint) -> int): use type casts to disambiguate
INSERT INTO t (k, int_v) VALUES (4, CAST((float) ? AS int))
-- prepare
-> markers arg0(system.cast_as_int) float
-> result none
INSERT INTO t (k, int_v) VALUES (4, CAST((float) ? AS int))
-- with 2.9
INSERT INTO t (k, int_v) VALUES (4, CAST((float) ? AS int))
-- with unset
-> INVALID Invalid unset value for argument in call to function cast_as_int
INSERT INTO t (k, text_v) VALUES (4, CAST(CAST(2.9 AS int) AS text))
INSERT INTO t (k, l) VALUES (4, [CAST(1.5 AS int), 2])
SELECT int_v, text_v, l FROM t WHERE k = 4
-> int_v int | text_v text | l list<int>
-> 2 | '2' | [1, 2]
UPDATE t SET int_v = 1 WHERE k = 4 IF int_v = CAST(2.5 AS int)
-> [applied] boolean
-> true
SELECT k FROM t WHERE double_v > CAST(5 AS double) ALLOW FILTERING
-> k int
-> 1
DELETE FROM t WHERE k = CAST(4.5 AS int)
SELECT k FROM t WHERE k = 4
-> k int

// Type hints in terms.
INSERT INTO t (k, int_v) VALUES ((int) 5, (int) (int) 1)
INSERT INTO t (k, varint_v) VALUES (5, (int) 1)
INSERT INTO t (k, varint_v) VALUES (5, (bigint) ?)
-- prepare
-> markers varint_v varint
-> result none
INSERT INTO t (k, bigint_v) VALUES (5, (int) 1)
-> INVALID Cannot assign value (int)1 to bigint_v of type bigint
INSERT INTO t (k, bigint_v) VALUES (5, (timestamp) 1)
INSERT INTO t (k, timestamp_v) VALUES (5, (bigint) 1)
INSERT INTO t (k, int_v) VALUES (5, (text) 'a')
-> INVALID Cannot assign value (text)'a' to int_v of type int
INSERT INTO t (k, int_v) VALUES (5, (int) 'a')
-> INVALID Cannot cast value 'a' to type int
INSERT INTO t (k, int_v) VALUES (5, (int) null)
INSERT INTO t (k, text_v) VALUES (5, (ascii) 'a')
INSERT INTO t (k, ascii_v) VALUES (5, (text) 'a')
-> INVALID Cannot assign value (text)'a' to ascii_v of type ascii
INSERT INTO t (k, blob_v) VALUES (5, (int) 1)
-> INVALID Invalid INTEGER constant (1) for "blob_v" of type blob
INSERT INTO t (k, uuid_v) VALUES (5, (timeuuid) e6c2a2f0-ffa8-11e4-8080-808080808080)
INSERT INTO t (k, l) VALUES (5, (list<int>) [1])
INSERT INTO t (k, l) VALUES (5, (set<int>) {1})
-> INVALID Cannot assign value (set<int>){1} to l of type list<int>
INSERT INTO t (k, int_v) VALUES (5, (nothing) 1)
-> INVALID Unknown type answers.nothing
INSERT INTO t (k, double_v) VALUES (5, (double) 3)
INSERT INTO t (k, double_v) VALUES (5, (float) 3)
-> INVALID Cannot assign value (float)3 to double_v of type double
SELECT int_v, varint_v, bigint_v, timestamp_v, text_v, uuid_v, l, double_v FROM t WHERE k = 5
-> int_v int | varint_v varint | bigint_v bigint | timestamp_v timestamp | text_v text | uuid_v uuid | l list<int> | double_v double
-> null | 1 | 1 | '1970-01-01 00:00:00.001Z' | 'a' | e6c2a2f0-ffa8-11e4-8080-808080808080 | [1] | 3.0

// Counters and clustering columns in descending order.
CREATE TABLE c (k int, c int, n counter, PRIMARY KEY (k, c)) WITH CLUSTERING ORDER BY (c DESC)
UPDATE c SET n = n + 2 WHERE k = 1 AND c = 7
SELECT CAST(n AS tinyint), CAST(n AS int), CAST(n AS bigint), CAST(n AS double), CAST(n AS decimal), CAST(n AS varint), CAST(n AS text), CAST(n AS counter) FROM c
-> cast(n as tinyint) tinyint | cast(n as int) int | cast(n as bigint) bigint | cast(n as double) double | cast(n as decimal) decimal | cast(n as varint) varint | cast(n as text) text | n counter
-> 2 | 2 | 2 | 2.0 | 2 | 2 | '2' | 2
SELECT CAST(c AS tinyint), CAST(c AS text), CAST(c AS double) FROM c
-> cast(c as tinyint) tinyint | cast(c as text) text | cast(c as double) double
-> 7 | '7' | 7.0
