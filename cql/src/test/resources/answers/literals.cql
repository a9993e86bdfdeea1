// The literals of all scalar types. Each is selected with a hint, and so converted to its type.
CREATE TABLE t (k int PRIMARY KEY)
INSERT INTO t (k) VALUES (1)

// Durations.
SELECT (duration) 1y2mo3w4d5h6m7s8ms9us10ns AS v FROM t
-> v duration
-> 1y2mo25d5h6m7s8ms9us10ns
SELECT (duration) -1Y2MO AS v FROM t
-> v duration
-> -1y2mo
SELECT (duration) 1µs AS v FROM t
-> v duration
-> 1us
SELECT (duration) 0s AS v FROM t
-> v duration
-> 0s
SELECT (duration) 90m AS v FROM t
-> v duration
-> 1h30m
SELECT (duration) P1Y2M3DT4H5M6S AS v FROM t
-> v duration
-> 1y2mo3d4h5m6s
SELECT (duration) -P2W AS v FROM t
-> v duration
-> -14d
SELECT (duration) PT0S AS v FROM t
-> v duration
-> 0s
SELECT (duration) PT30H AS v FROM t
-> v duration
-> 30h
SELECT (duration) P0001-02-03T04:05:06 AS v FROM t
-> v duration
-> 1y2mo3d4h5m6s
SELECT (duration) -P0000-00-02T00:00:00 AS v FROM t
-> v duration
-> -2d
SELECT (duration) 1d1d AS v FROM t
-> INVALID Invalid duration. The days are specified multiple times
SELECT (duration) 1s1h AS v FROM t
-> INVALID Invalid duration. The seconds should be after hours
SELECT (duration) 1mo1y AS v FROM t
-> INVALID Invalid duration. The months should be after years
SELECT (duration) 2147483647d AS v FROM t
-> v duration
-> 2147483647d
SELECT (duration) 2147483648d AS v FROM t
-> INVALID Invalid duration. The total number of days must be less or equal to 2147483647
SELECT (duration) 178956971y AS v FROM t
-> INVALID Invalid duration. The total number of months must be less or equal to 2147483647
SELECT (duration) 9223372036854775807ns AS v FROM t
-> v duration
-> 2562047h47m16s854ms775us807ns
// Cassandra names a wrong limit.
SELECT (duration) 2562048h AS v FROM t
-> INVALID Invalid duration. The total number of nanoseconds must be less or equal to 2147483647
=> INVALID Invalid duration. The total number of nanoseconds must be less or equal to 9223372036854775807
SELECT (duration) '1h' AS v FROM t
-> INVALID Cannot assign value (duration)'1h' to (duration)'1h' of type duration
SELECT (duration) 1 AS v FROM t
-> INVALID Unable to convert '1' to a duration
SELECT (duration) 1.5h AS v FROM t
-> SYNTAX_ERROR
SELECT (duration) P1W1D AS v FROM t
-> INVALID Undefined column name p1w1d in table answers.t
SELECT (duration) p1d AS v FROM t
-> INVALID Undefined column name p1d in table answers.t

// Timestamps.
SELECT (timestamp) 0 AS v FROM t
-> v timestamp
-> '1970-01-01 00:00:00.000Z'
SELECT (timestamp) -1 AS v FROM t
-> v timestamp
-> '1969-12-31 23:59:59.999Z'
SELECT (timestamp) '1300000000000' AS v FROM t
-> v timestamp
-> '2011-03-13 07:06:40.000Z'
SELECT (timestamp) '2011-02-03' AS v FROM t
-> v timestamp
-> '2011-02-03 00:00:00.000Z'
SELECT (timestamp) '2011-02-03+0100' AS v FROM t
-> v timestamp
-> '2011-02-02 23:00:00.000Z'
SELECT (timestamp) '2011-02-03 +01' AS v FROM t
-> v timestamp
-> '2011-02-02 23:00:00.000Z'
SELECT (timestamp) '2011-02-03Z' AS v FROM t
-> v timestamp
-> '2011-02-03 00:00:00.000Z'
SELECT (timestamp) '2011-02-03 04:05' AS v FROM t
-> v timestamp
-> '2011-02-03 04:05:00.000Z'
SELECT (timestamp) '2011-02-03T04:05' AS v FROM t
-> v timestamp
-> '2011-02-03 04:05:00.000Z'
SELECT (timestamp) '2011-02-03 04:05+0100' AS v FROM t
-> v timestamp
-> '2011-02-03 03:05:00.000Z'
SELECT (timestamp) '2011-02-03 04:05:06 -0130' AS v FROM t
-> v timestamp
-> '2011-02-03 05:35:06.000Z'
SELECT (timestamp) '2011-02-03T04:05:06+01:00' AS v FROM t
-> v timestamp
-> '2011-02-03 03:05:06.000Z'
SELECT (timestamp) '2011-02-03 04:05:06 +01:00' AS v FROM t
-> v timestamp
-> '2011-02-03 03:05:06.000Z'
SELECT (timestamp) '2011-02-03T04:05:06.7Z' AS v FROM t
-> v timestamp
-> '2011-02-03 04:05:06.700Z'
SELECT (timestamp) '2011-02-03 04:05:06.789123456+00' AS v FROM t
-> v timestamp
-> '2011-02-03 04:05:06.789Z'
SELECT (timestamp) '2011-2-3 4:5:6' AS v FROM t
-> v timestamp
-> '2011-02-03 04:05:06.000Z'
SELECT (timestamp) '2011-02-03 04:05:06 UTC' AS v FROM t
-> v timestamp
-> '2011-02-03 04:05:06.000Z'
SELECT (timestamp) '2011-02-03 04:05:06 PST' AS v FROM t
-> v timestamp
-> '2011-02-03 12:05:06.000Z'
SELECT (timestamp) '2011-07-03 04:05:06 Europe/Berlin' AS v FROM t
-> v timestamp
-> '2011-07-03 02:05:06.000Z'
SELECT (timestamp) '2011-02-03 04:05:06 GMT+02:00' AS v FROM t
-> v timestamp
-> '2011-02-03 02:05:06.000Z'
SELECT (timestamp) '2011-02-03 04:05:06 Pacific Standard Time' AS v FROM t
-> v timestamp
-> '2011-02-03 12:05:06.000Z'
SELECT (timestamp) '2011-02-03 04:05:06UTC' AS v FROM t
-> INVALID Unable to parse a date/time from '2011-02-03 04:05:06UTC'
SELECT (timestamp) '2011-02-30' AS v FROM t
-> v timestamp
-> '2011-02-28 00:00:00.000Z'
SELECT (timestamp) '2011-02-32' AS v FROM t
-> INVALID Unable to parse a date/time from '2011-02-32'
SELECT (timestamp) '2011-13-01' AS v FROM t
-> INVALID Unable to parse a date/time from '2011-13-01'
SELECT (timestamp) '2011-02-03 24:00' AS v FROM t
-> v timestamp
-> '2011-02-04 00:00:00.000Z'
SELECT (timestamp) '2011-02-03 25:00' AS v FROM t
-> INVALID Unable to parse a date/time from '2011-02-03 25:00'
SELECT (timestamp) '2011-02-03 04' AS v FROM t
-> INVALID Unable to parse a date/time from '2011-02-03 04'
SELECT (timestamp) '2011-02-0304:05' AS v FROM t
-> INVALID Unable to parse a date/time from '2011-02-0304:05'
SELECT (timestamp) '0001-01-01' AS v FROM t
-> v timestamp
-> '0001-01-01 00:00:00.000Z'
SELECT (timestamp) '12011-02-03 04:05' AS v FROM t
-> v timestamp
-> '+12011-02-03 04:05:00.000Z'
SELECT (timestamp) '1969-12-31 23:59:59.999' AS v FROM t
-> v timestamp
-> '1969-12-31 23:59:59.999Z'
SELECT (timestamp) '' AS v FROM t
-> v timestamp
-> null
SELECT (timestamp) 'x' AS v FROM t
-> INVALID Unable to parse a date/time from 'x'
SELECT (timestamp) ' 2011-02-03' AS v FROM t
-> INVALID Unable to parse a date/time from ' 2011-02-03'
SELECT (timestamp) 99999999999999999999 AS v FROM t
-> INVALID Unable to make long (for date) from: '99999999999999999999'
SELECT (timestamp) 1.5 AS v FROM t
-> INVALID Cannot assign value (timestamp)1.5 to (timestamp)1.5 of type timestamp

// Dates.
SELECT (date) '2011-02-03' AS v FROM t
-> v date
-> '2011-02-03'
SELECT (date) '-0001-01-01' AS v FROM t
-> v date
-> '-0001-01-01'
SELECT (date) '+5881580-07-11' AS v FROM t
-> v date
-> '+5881580-07-11'
SELECT (date) '+5881580-07-12' AS v FROM t
-> INVALID Input date +5881580-07-12 is greater than max supported date +5881580-07-11T00:00Z
SELECT (date) '-5877641-06-23' AS v FROM t
-> v date
-> '-5877641-06-23'
SELECT (date) '-5877641-06-22' AS v FROM t
-> INVALID Input date -5877641-06-22 is less than min supported date -5877641-06-23T00:00Z
SELECT (date) 2147483648 AS v FROM t
-> v date
-> '1970-01-01'
SELECT (date) '2147483649' AS v FROM t
-> v date
-> '1970-01-02'
SELECT (date) 0 AS v FROM t
-> v date
-> '-5877641-06-23'
SELECT (date) 4294967295 AS v FROM t
-> v date
-> '+5881580-07-11'
SELECT (date) 4294967296 AS v FROM t
-> INVALID Unable to make unsigned int (for date) from: '4294967296'
SELECT (date) -1 AS v FROM t
-> INVALID Unable to make unsigned int (for date) from: '-1'
SELECT (date) '2011-2-3' AS v FROM t
-> INVALID Unable to coerce '2011-2-3' to a formatted date (long)
SELECT (date) '2011-02-30' AS v FROM t
-> INVALID Unable to coerce '2011-02-30' to a formatted date (long)
SELECT (date) '2011-02-03 04:05' AS v FROM t
-> INVALID Unable to coerce '2011-02-03 04:05' to a formatted date (long)
SELECT (date) '' AS v FROM t
-> INVALID Unable to coerce '' to a formatted date (long)

// Times.
SELECT (time) '04:05:06' AS v FROM t
-> v time
-> '04:05:06.000000000'
SELECT (time) '4:5:6' AS v FROM t
-> v time
-> '04:05:06.000000000'
SELECT (time) '04:05:06.7' AS v FROM t
-> v time
-> '04:05:06.700000000'
SELECT (time) '23:59:59.999999999' AS v FROM t
-> v time
-> '23:59:59.999999999'
SELECT (time) ' 04:05:06 ' AS v FROM t
-> v time
-> '04:05:06.000000000'
SELECT (time) '04:05' AS v FROM t
-> INVALID (TimeType) Unable to coerce '04:05' to a formatted time (long)
SELECT (time) '24:00:00' AS v FROM t
-> INVALID (TimeType) Unable to coerce '24:00:00' to a formatted time (long)
SELECT (time) '04:60:00' AS v FROM t
-> INVALID (TimeType) Unable to coerce '04:60:00' to a formatted time (long)
SELECT (time) '04:05:06.' AS v FROM t
-> INVALID (TimeType) Unable to coerce '04:05:06.' to a formatted time (long)
SELECT (time) '04:05:06.1234567890' AS v FROM t
-> INVALID (TimeType) Unable to coerce '04:05:06.1234567890' to a formatted time (long)
SELECT (time) 0 AS v FROM t
-> v time
-> '00:00:00.000000000'
SELECT (time) '1' AS v FROM t
-> v time
-> '00:00:00.000000001'
SELECT (time) 86399999999999 AS v FROM t
-> v time
-> '23:59:59.999999999'
SELECT (time) 86400000000000 AS v FROM t
-> INVALID Unable to make long (for time) from: '86400000000000'
SELECT (time) -1 AS v FROM t
-> INVALID Unable to make long (for time) from: '-1'
SELECT (time) '' AS v FROM t
-> INVALID (TimeType) Unable to coerce '' to a formatted time (long)

// Addresses.
SELECT (inet) '1.2.3.4' AS v FROM t
-> v inet
-> '1.2.3.4'
SELECT (inet) '::' AS v FROM t
-> v inet
-> '0:0:0:0:0:0:0:0'
SELECT (inet) '2001:DB8::1' AS v FROM t
-> v inet
-> '2001:db8:0:0:0:0:0:1'
SELECT (inet) '::ffff:1.2.3.4' AS v FROM t
-> v inet
-> '1.2.3.4'
SELECT (inet) '1.2.3.256' AS v FROM t
-> INVALID Unable to make inet address from '1.2.3.256'
SELECT (inet) '1::2::3' AS v FROM t
-> INVALID Unable to make inet address from '1::2::3'
SELECT (inet) '' AS v FROM t
-> v inet
-> null
SELECT (inet) 1 AS v FROM t
-> INVALID Cannot assign value (inet)1 to (inet)1 of type inet

// Integers.
SELECT (tinyint) 127 AS v FROM t
-> v tinyint
-> 127
SELECT (tinyint) 128 AS v FROM t
-> INVALID Unable to make byte from '128'
SELECT (tinyint) -128 AS v FROM t
-> v tinyint
-> -128
SELECT (tinyint) -129 AS v FROM t
-> INVALID Unable to make byte from '-129'
SELECT (tinyint) 1.0 AS v FROM t
-> INVALID Cannot assign value (tinyint)1.0 to (tinyint)1.0 of type tinyint
SELECT (tinyint) '1' AS v FROM t
-> INVALID Cannot assign value (tinyint)'1' to (tinyint)'1' of type tinyint
SELECT (tinyint) 007 AS v FROM t
-> v tinyint
-> 7

// Larger integers.
SELECT (smallint) -0 AS v FROM t
-> v smallint
-> 0
SELECT (smallint) 32768 AS v FROM t
-> INVALID Unable to make short from '32768'
SELECT (smallint) 9223372036854775808 AS v FROM t
-> INVALID Unable to make short from '9223372036854775808'
SELECT (smallint) 1e3 AS v FROM t
-> INVALID Cannot assign value (smallint)1e3 to (smallint)1e3 of type smallint
SELECT (int) -0 AS v FROM t
-> v int
-> 0
SELECT (int) 32768 AS v FROM t
-> v int
-> 32768
SELECT (int) 9223372036854775808 AS v FROM t
-> INVALID Unable to make int from '9223372036854775808'
SELECT (int) 1e3 AS v FROM t
-> INVALID Cannot assign value (int)1e3 to (int)1e3 of type int
SELECT (bigint) -0 AS v FROM t
-> v bigint
-> 0
SELECT (bigint) 32768 AS v FROM t
-> v bigint
-> 32768
SELECT (bigint) 9223372036854775808 AS v FROM t
-> INVALID Unable to make long from '9223372036854775808'
SELECT (bigint) 1e3 AS v FROM t
-> INVALID Cannot assign value (bigint)1e3 to (bigint)1e3 of type bigint
SELECT (varint) -0 AS v FROM t
-> v varint
-> 0
SELECT (varint) 32768 AS v FROM t
-> v varint
-> 32768
SELECT (varint) 9223372036854775808 AS v FROM t
-> v varint
-> 9223372036854775808
SELECT (varint) 1e3 AS v FROM t
-> INVALID Cannot assign value (varint)1e3 to (varint)1e3 of type varint

// Fractions.
SELECT (float) 1 AS v FROM t
-> v float
-> 1.0
SELECT (float) 1. AS v FROM t
-> v float
-> 1.0
SELECT (float) -0.0 AS v FROM t
-> v float
-> -0.0
SELECT (float) 1.5E+3 AS v FROM t
-> v float
-> 1500.0
SELECT (float) 1e-3 AS v FROM t
-> v float
-> 0.001
SELECT (float) 1.0e300 AS v FROM t
-> v float
-> Infinity
SELECT (float) 0.1234567890123456789 AS v FROM t
-> v float
-> 0.12345679
SELECT (float) NaN AS v FROM t
-> v float
-> NaN
SELECT (float) -Infinity AS v FROM t
-> v float
-> -Infinity
SELECT (float) '1' AS v FROM t
-> INVALID Cannot assign value (float)'1' to (float)'1' of type float
SELECT (float) .5 AS v FROM t
-> SYNTAX_ERROR
SELECT (double) 1 AS v FROM t
-> v double
-> 1.0
SELECT (double) 1. AS v FROM t
-> v double
-> 1.0
SELECT (double) -0.0 AS v FROM t
-> v double
-> -0.0
SELECT (double) 1.5E+3 AS v FROM t
-> v double
-> 1500.0
SELECT (double) 1e-3 AS v FROM t
-> v double
-> 0.001
SELECT (double) 1.0e300 AS v FROM t
-> v double
-> 1.0E300
SELECT (double) 0.1234567890123456789 AS v FROM t
-> v double
-> 0.12345678901234568
SELECT (double) NaN AS v FROM t
-> v double
-> NaN
SELECT (double) -Infinity AS v FROM t
-> v double
-> -Infinity
SELECT (double) '1' AS v FROM t
-> INVALID Cannot assign value (double)'1' to (double)'1' of type double
SELECT (double) .5 AS v FROM t
-> SYNTAX_ERROR
SELECT (decimal) 1 AS v FROM t
-> v decimal
-> 1
SELECT (decimal) 1. AS v FROM t
-> v decimal
-> 1
SELECT (decimal) -0.0 AS v FROM t
-> v decimal
-> 0.0
SELECT (decimal) 1.5E+3 AS v FROM t
-> v decimal
-> 1.5E+3
SELECT (decimal) 1e-3 AS v FROM t
-> v decimal
-> 0.001
SELECT (decimal) 1.0e300 AS v FROM t
-> v decimal
-> 1.0E+300
SELECT (decimal) 0.1234567890123456789 AS v FROM t
-> v decimal
-> 0.1234567890123456789
SELECT (decimal) NaN AS v FROM t
-> INVALID unable to make BigDecimal from 'NaN'
SELECT (decimal) -Infinity AS v FROM t
-> INVALID unable to make BigDecimal from '-Infinity'
SELECT (decimal) '1' AS v FROM t
-> INVALID Cannot assign value (decimal)'1' to (decimal)'1' of type decimal
SELECT (decimal) .5 AS v FROM t
-> SYNTAX_ERROR

// Texts.
SELECT (text) '' AS v FROM t
-> v text
-> ''
SELECT (text) 'it''s' AS v FROM t
-> v text
-> 'it''s'
SELECT (text) $$it's$$ AS v FROM t
-> v text
-> 'it''s'
SELECT (text) $$$$ AS v FROM t
-> v text
-> ''
SELECT (text) $$a$b$$ AS v FROM t
-> v text
-> 'a$b'
SELECT (text) 'é' AS v FROM t
-> v text
-> 'é'
SELECT (text) 1 AS v FROM t
-> INVALID Cannot assign value (text)1 to (text)1 of type text
SELECT (text) 0x61 AS v FROM t
-> INVALID Cannot assign value (text)0x61 to (text)0x61 of type text
SELECT (text) true AS v FROM t
-> INVALID Cannot assign value (text)true to (text)true of type text
SELECT (ascii) '' AS v FROM t
-> v ascii
-> ''
SELECT (ascii) 'it''s' AS v FROM t
-> v ascii
-> 'it''s'
SELECT (ascii) $$it's$$ AS v FROM t
-> v ascii
-> 'it''s'
SELECT (ascii) $$$$ AS v FROM t
-> v ascii
-> ''
SELECT (ascii) $$a$b$$ AS v FROM t
-> v ascii
-> 'a$b'
// Cassandra names a Java exception.
SELECT (ascii) 'é' AS v FROM t
-> INVALID Invalid ASCII character in string literal: java.nio.charset.UnmappableCharacterException: Input length = 1
=> INVALID Invalid ASCII character in string literal
SELECT (ascii) 1 AS v FROM t
-> INVALID Cannot assign value (ascii)1 to (ascii)1 of type ascii
SELECT (ascii) 0x61 AS v FROM t
-> INVALID Cannot assign value (ascii)0x61 to (ascii)0x61 of type ascii
SELECT (ascii) true AS v FROM t
-> INVALID Cannot assign value (ascii)true to (ascii)true of type ascii

// Blobs.
SELECT (blob) 0x AS v FROM t
-> v blob
-> 0x
SELECT (blob) 0XaB AS v FROM t
-> v blob
-> 0xab
SELECT (blob) 0xabc AS v FROM t
-> INVALID cannot parse 'abc' as hex bytes
SELECT (blob) 'ab' AS v FROM t
-> INVALID Cannot assign value (blob)'ab' to (blob)'ab' of type blob
SELECT (blob) 1 AS v FROM t
-> INVALID Cannot assign value (blob)1 to (blob)1 of type blob

// Booleans.
SELECT (boolean) TRUE AS v FROM t
-> v boolean
-> true
SELECT (boolean) false AS v FROM t
-> v boolean
-> false
SELECT (boolean) 'true' AS v FROM t
-> INVALID Cannot assign value (boolean)'true' to (boolean)'true' of type boolean
SELECT (boolean) 1 AS v FROM t
-> INVALID Cannot assign value (boolean)1 to (boolean)1 of type boolean

// UUIDs.
SELECT (uuid) E6C2A2F0-FFA8-11E4-8080-808080808080 AS v FROM t
-> v uuid
-> e6c2a2f0-ffa8-11e4-8080-808080808080
SELECT (uuid) 123e4567-e89b-42d3-a456-426614174000 AS v FROM t
-> v uuid
-> 123e4567-e89b-42d3-a456-426614174000
SELECT (uuid) '123e4567-e89b-42d3-a456-426614174000' AS v FROM t
-> INVALID Cannot assign value (uuid)'123e4567-e89b-42d3-a456-426614174000' to (uuid)'123e4567-e89b-42d3-a456-426614174000' of type uuid
SELECT (timeuuid) E6C2A2F0-FFA8-11E4-8080-808080808080 AS v FROM t
-> v timeuuid
-> e6c2a2f0-ffa8-11e4-8080-808080808080
SELECT (timeuuid) 123e4567-e89b-42d3-a456-426614174000 AS v FROM t
-> INVALID TimeUUID supports only version 1 UUIDs
SELECT (timeuuid) '123e4567-e89b-42d3-a456-426614174000' AS v FROM t
-> INVALID Cannot assign value (timeuuid)'123e4567-e89b-42d3-a456-426614174000' to (timeuuid)'123e4567-e89b-42d3-a456-426614174000' of type timeuuid
