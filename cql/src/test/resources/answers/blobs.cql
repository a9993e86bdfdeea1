// Conversions to and from blobs, with the new and the old names.
CREATE TABLE t (k int PRIMARY KEY, b blob, ascii_v ascii, bigint_v bigint, boolean_v boolean, date_v date, decimal_v decimal, double_v double, duration_v duration, float_v float, inet_v inet, int_v int, smallint_v smallint, text_v text, time_v time, timestamp_v timestamp, timeuuid_v timeuuid, tinyint_v tinyint, uuid_v uuid, varint_v varint)
INSERT INTO t (k, ascii_v, bigint_v, boolean_v, date_v, decimal_v, double_v, duration_v, float_v, inet_v, int_v, smallint_v, text_v, time_v, timestamp_v, timeuuid_v, tinyint_v, uuid_v, varint_v) VALUES (1, 'a', 5000000000, true, '2015-05-21', -300.75, 70000.9, 1h, 5.2, '::1', -129, 300, 'é', '11:03:02.5', '2015-05-21 11:03:02+0000', e6c2a2f0-ffa8-11e4-8080-808080808080, -7, 123e4567-e89b-42d3-a456-426614174000, 70000)
INSERT INTO t (k) VALUES (2)
SELECT ascii_as_blob(ascii_v), blobAsAscii(asciiAsBlob(ascii_v)) FROM t
-> system.ascii_as_blob(ascii_v) blob | system.blobasascii(system.asciiasblob(ascii_v)) ascii
-> 0x61 | 'a'
-> null | null
SELECT bigint_as_blob(bigint_v), blobAsBigint(bigintAsBlob(bigint_v)) FROM t
-> system.bigint_as_blob(bigint_v) blob | system.blobasbigint(system.bigintasblob(bigint_v)) bigint
-> 0x000000012a05f200 | 5000000000
-> null | null
SELECT boolean_as_blob(boolean_v), blobAsBoolean(booleanAsBlob(boolean_v)) FROM t
-> system.boolean_as_blob(boolean_v) blob | system.blobasboolean(system.booleanasblob(boolean_v)) boolean
-> 0x01 | true
-> null | null
SELECT date_as_blob(date_v), blobAsDate(dateAsBlob(date_v)) FROM t
-> system.date_as_blob(date_v) blob | system.blobasdate(system.dateasblob(date_v)) date
-> 0x800040c0 | '2015-05-21'
-> null | null
SELECT decimal_as_blob(decimal_v), blobAsDecimal(decimalAsBlob(decimal_v)) FROM t
-> system.decimal_as_blob(decimal_v) blob | system.blobasdecimal(system.decimalasblob(decimal_v)) decimal
-> 0x000000028a85 | -300.75
-> null | null
SELECT double_as_blob(double_v), blobAsDouble(doubleAsBlob(double_v)) FROM t
-> system.double_as_blob(double_v) blob | system.blobasdouble(system.doubleasblob(double_v)) double
-> 0x40f1170e66666666 | 70000.9
-> null | null
SELECT duration_as_blob(duration_v), blobAsDuration(durationAsBlob(duration_v)) FROM t
-> system.duration_as_blob(duration_v) blob | system.blobasduration(system.durationasblob(duration_v)) duration
-> 0x0000fc068c61714000 | 1h
-> null | null
SELECT float_as_blob(float_v), blobAsFloat(floatAsBlob(float_v)) FROM t
-> system.float_as_blob(float_v) blob | system.blobasfloat(system.floatasblob(float_v)) float
-> 0x40a66666 | 5.2
-> null | null
SELECT inet_as_blob(inet_v), blobAsInet(inetAsBlob(inet_v)) FROM t
-> system.inet_as_blob(inet_v) blob | system.blobasinet(system.inetasblob(inet_v)) inet
-> 0x00000000000000000000000000000001 | '0:0:0:0:0:0:0:1'
-> null | null
SELECT int_as_blob(int_v), blobAsInt(intAsBlob(int_v)) FROM t
-> system.int_as_blob(int_v) blob | system.blobasint(system.intasblob(int_v)) int
-> 0xffffff7f | -129
-> null | null
SELECT smallint_as_blob(smallint_v), blobAsSmallint(smallintAsBlob(smallint_v)) FROM t
-> system.smallint_as_blob(smallint_v) blob | system.blobassmallint(system.smallintasblob(smallint_v)) smallint
-> 0x012c | 300
-> null | null
SELECT text_as_blob(text_v), blobAsText(textAsBlob(text_v)) FROM t
-> system.text_as_blob(text_v) blob | system.blobastext(system.textasblob(text_v)) text
-> 0xc3a9 | 'é'
-> null | null
SELECT time_as_blob(time_v), blobAsTime(timeAsBlob(time_v)) FROM t
-> system.time_as_blob(time_v) blob | system.blobastime(system.timeasblob(time_v)) time
-> 0x0000242e95c7e100 | '11:03:02.500000000'
-> null | null
SELECT timestamp_as_blob(timestamp_v), blobAsTimestamp(timestampAsBlob(timestamp_v)) FROM t
-> system.timestamp_as_blob(timestamp_v) blob | system.blobastimestamp(system.timestampasblob(timestamp_v)) timestamp
-> 0x0000014d76240670 | '2015-05-21 11:03:02.000Z'
-> null | null
SELECT timeuuid_as_blob(timeuuid_v), blobAsTimeuuid(timeuuidAsBlob(timeuuid_v)) FROM t
-> system.timeuuid_as_blob(timeuuid_v) blob | system.blobastimeuuid(system.timeuuidasblob(timeuuid_v)) timeuuid
-> 0xe6c2a2f0ffa811e48080808080808080 | e6c2a2f0-ffa8-11e4-8080-808080808080
-> null | null
SELECT tinyint_as_blob(tinyint_v), blobAsTinyint(tinyintAsBlob(tinyint_v)) FROM t
-> system.tinyint_as_blob(tinyint_v) blob | system.blobastinyint(system.tinyintasblob(tinyint_v)) tinyint
-> 0xf9 | -7
-> null | null
SELECT uuid_as_blob(uuid_v), blobAsUuid(uuidAsBlob(uuid_v)) FROM t
-> system.uuid_as_blob(uuid_v) blob | system.blobasuuid(system.uuidasblob(uuid_v)) uuid
-> 0x123e4567e89b42d3a456426614174000 | 123e4567-e89b-42d3-a456-426614174000
-> null | null
SELECT varint_as_blob(varint_v), blobAsVarint(varintAsBlob(varint_v)) FROM t
-> system.varint_as_blob(varint_v) blob | system.blobasvarint(system.varintasblob(varint_v)) varint
-> 0x011170 | 70000
-> null | null

// Bytes that are not a value of the type.
SELECT blob_as_ascii(0xff0102) FROM t WHERE k = 1
-> INVALID In call to function system.blob_as_ascii, value 0xff0102 is not a valid binary representation for type ascii
SELECT blob_as_bigint(0xff0102) FROM t WHERE k = 1
-> INVALID In call to function system.blob_as_bigint, value 0xff0102 is not a valid binary representation for type bigint
SELECT blob_as_boolean(0xff0102) FROM t WHERE k = 1
-> INVALID In call to function system.blob_as_boolean, value 0xff0102 is not a valid binary representation for type boolean
SELECT blob_as_date(0xff0102) FROM t WHERE k = 1
-> INVALID In call to function system.blob_as_date, value 0xff0102 is not a valid binary representation for type date
SELECT blob_as_decimal(0xff0102) FROM t WHERE k = 1
-> INVALID In call to function system.blob_as_decimal, value 0xff0102 is not a valid binary representation for type decimal
SELECT blob_as_double(0xff0102) FROM t WHERE k = 1
-> INVALID In call to function system.blob_as_double, value 0xff0102 is not a valid binary representation for type double
// Cassandra fails with a Java exception.
SELECT blob_as_duration(0xff0102) FROM t WHERE k = 1
-> SERVER_ERROR java.lang.AssertionError: Unexpected error
=> INVALID In call to function system.blob_as_duration, value 0xff0102 is not a valid binary representation for type duration
SELECT blob_as_float(0xff0102) FROM t WHERE k = 1
-> INVALID In call to function system.blob_as_float, value 0xff0102 is not a valid binary representation for type float
SELECT blob_as_inet(0xff0102) FROM t WHERE k = 1
-> INVALID In call to function system.blob_as_inet, value 0xff0102 is not a valid binary representation for type inet
SELECT blob_as_int(0xff0102) FROM t WHERE k = 1
-> INVALID In call to function system.blob_as_int, value 0xff0102 is not a valid binary representation for type int
SELECT blob_as_smallint(0xff0102) FROM t WHERE k = 1
-> INVALID In call to function system.blob_as_smallint, value 0xff0102 is not a valid binary representation for type smallint
SELECT blob_as_text(0xff0102) FROM t WHERE k = 1
-> INVALID In call to function system.blob_as_text, value 0xff0102 is not a valid binary representation for type text
SELECT blob_as_time(0xff0102) FROM t WHERE k = 1
-> INVALID In call to function system.blob_as_time, value 0xff0102 is not a valid binary representation for type time
SELECT blob_as_timestamp(0xff0102) FROM t WHERE k = 1
-> INVALID In call to function system.blob_as_timestamp, value 0xff0102 is not a valid binary representation for type timestamp
SELECT blob_as_timeuuid(0xff0102) FROM t WHERE k = 1
-> INVALID In call to function system.blob_as_timeuuid, value 0xff0102 is not a valid binary representation for type timeuuid
SELECT blob_as_tinyint(0xff0102) FROM t WHERE k = 1
-> INVALID In call to function system.blob_as_tinyint, value 0xff0102 is not a valid binary representation for type tinyint
SELECT blob_as_uuid(0xff0102) FROM t WHERE k = 1
-> INVALID In call to function system.blob_as_uuid, value 0xff0102 is not a valid binary representation for type uuid
SELECT blob_as_varint(0xff0102) FROM t WHERE k = 1
-> system.blob_as_varint(0xff0102) varint
-> -65278

// Values without bytes.
UPDATE t SET ascii_v = blob_as_ascii(0x) WHERE k = 3
SELECT ascii_as_blob(ascii_v) AS b, to_json(ascii_v) AS j FROM t WHERE k = 3
-> b blob | j text
-> 0x | '""'
UPDATE t SET bigint_v = blob_as_bigint(0x) WHERE k = 3
SELECT bigint_as_blob(bigint_v) AS b, to_json(bigint_v) AS j FROM t WHERE k = 3
-> b blob | j text
-> 0x | 'null'
UPDATE t SET boolean_v = blob_as_boolean(0x) WHERE k = 3
SELECT boolean_as_blob(boolean_v) AS b, to_json(boolean_v) AS j FROM t WHERE k = 3
-> b blob | j text
-> 0x | 'null'
UPDATE t SET date_v = blob_as_date(0x) WHERE k = 3
-> INVALID In call to function system.blob_as_date, value 0x is not a valid binary representation for type date
SELECT date_as_blob(date_v) AS b, to_json(date_v) AS j FROM t WHERE k = 3
-> b blob | j text
-> null | 'null'
UPDATE t SET decimal_v = blob_as_decimal(0x) WHERE k = 3
SELECT decimal_as_blob(decimal_v) AS b, to_json(decimal_v) AS j FROM t WHERE k = 3
-> b blob | j text
-> 0x | 'null'
UPDATE t SET double_v = blob_as_double(0x) WHERE k = 3
SELECT double_as_blob(double_v) AS b, to_json(double_v) AS j FROM t WHERE k = 3
-> b blob | j text
-> 0x | 'null'
UPDATE t SET duration_v = blob_as_duration(0x) WHERE k = 3
-> INVALID In call to function system.blob_as_duration, value 0x is not a valid binary representation for type duration
SELECT duration_as_blob(duration_v) AS b, to_json(duration_v) AS j FROM t WHERE k = 3
-> b blob | j text
-> null | 'null'
UPDATE t SET float_v = blob_as_float(0x) WHERE k = 3
SELECT float_as_blob(float_v) AS b, to_json(float_v) AS j FROM t WHERE k = 3
-> b blob | j text
-> 0x | 'null'
UPDATE t SET inet_v = blob_as_inet(0x) WHERE k = 3
SELECT inet_as_blob(inet_v) AS b, to_json(inet_v) AS j FROM t WHERE k = 3
-> b blob | j text
-> 0x | 'null'
UPDATE t SET int_v = blob_as_int(0x) WHERE k = 3
SELECT int_as_blob(int_v) AS b, to_json(int_v) AS j FROM t WHERE k = 3
-> b blob | j text
-> 0x | 'null'
UPDATE t SET smallint_v = blob_as_smallint(0x) WHERE k = 3
-> INVALID In call to function system.blob_as_smallint, value 0x is not a valid binary representation for type smallint
SELECT smallint_as_blob(smallint_v) AS b, to_json(smallint_v) AS j FROM t WHERE k = 3
-> b blob | j text
-> null | 'null'
UPDATE t SET text_v = blob_as_text(0x) WHERE k = 3
SELECT text_as_blob(text_v) AS b, to_json(text_v) AS j FROM t WHERE k = 3
-> b blob | j text
-> 0x | '""'
UPDATE t SET time_v = blob_as_time(0x) WHERE k = 3
-> INVALID In call to function system.blob_as_time, value 0x is not a valid binary representation for type time
SELECT time_as_blob(time_v) AS b, to_json(time_v) AS j FROM t WHERE k = 3
-> b blob | j text
-> null | 'null'
UPDATE t SET timestamp_v = blob_as_timestamp(0x) WHERE k = 3
SELECT timestamp_as_blob(timestamp_v) AS b, to_json(timestamp_v) AS j FROM t WHERE k = 3
-> b blob | j text
-> 0x | 'null'
UPDATE t SET timeuuid_v = blob_as_timeuuid(0x) WHERE k = 3
SELECT timeuuid_as_blob(timeuuid_v) AS b, to_json(timeuuid_v) AS j FROM t WHERE k = 3
-> b blob | j text
-> 0x | 'null'
UPDATE t SET tinyint_v = blob_as_tinyint(0x) WHERE k = 3
-> INVALID In call to function system.blob_as_tinyint, value 0x is not a valid binary representation for type tinyint
SELECT tinyint_as_blob(tinyint_v) AS b, to_json(tinyint_v) AS j FROM t WHERE k = 3
-> b blob | j text
-> null | 'null'
UPDATE t SET uuid_v = blob_as_uuid(0x) WHERE k = 3
SELECT uuid_as_blob(uuid_v) AS b, to_json(uuid_v) AS j FROM t WHERE k = 3
-> b blob | j text
-> 0x | 'null'
UPDATE t SET varint_v = blob_as_varint(0x) WHERE k = 3
SELECT varint_as_blob(varint_v) AS b, to_json(varint_v) AS j FROM t WHERE k = 3
-> b blob | j text
-> 0x | 'null'

// Bound values of a wrong length.
UPDATE t SET ascii_v = ? WHERE k = 4
-- with 0xff0102
-> INVALID Invalid byte for ascii: -1
UPDATE t SET bigint_v = ? WHERE k = 4
-- with 0xff0102
-> INVALID Expected 8 or 0 byte long (3)
UPDATE t SET boolean_v = ? WHERE k = 4
-- with 0xff0102
-> INVALID Expected 1 or 0 byte value (3)
UPDATE t SET date_v = ? WHERE k = 4
-- with 0xff0102
-> INVALID Expected 4 byte long for date (3)
UPDATE t SET decimal_v = ? WHERE k = 4
-- with 0xff0102
-> INVALID Expected 0 or at least 4 bytes (3)
UPDATE t SET double_v = ? WHERE k = 4
-- with 0xff0102
-> INVALID Expected 8 or 0 byte value for a double (3)
// Cassandra fails with a Java exception.
UPDATE t SET duration_v = ? WHERE k = 4
-- with 0xff0102
-> SERVER_ERROR java.lang.AssertionError: Unexpected error
=> INVALID Not enough bytes to read a duration
UPDATE t SET float_v = ? WHERE k = 4
-- with 0xff0102
-> INVALID Expected 4 or 0 byte value for a float (3)
UPDATE t SET inet_v = ? WHERE k = 4
-- with 0xff0102
-> INVALID Expected 4 or 16 byte inetaddress; got ff0102
UPDATE t SET int_v = ? WHERE k = 4
-- with 0xff0102
-> INVALID Expected 4 or 0 byte int (3)
UPDATE t SET smallint_v = ? WHERE k = 4
-- with 0xff0102
-> INVALID Expected 2 bytes for a smallint (3)
UPDATE t SET text_v = ? WHERE k = 4
-- with 0xff0102
-> INVALID String didn't validate.
UPDATE t SET time_v = ? WHERE k = 4
-- with 0xff0102
-> INVALID Expected 8 byte long for time (3)
UPDATE t SET timestamp_v = ? WHERE k = 4
-- with 0xff0102
-> INVALID Expected 8 or 0 byte long for date (3)
UPDATE t SET timeuuid_v = ? WHERE k = 4
-- with 0xff0102
-> INVALID UUID should be 16 or 0 bytes (3)
UPDATE t SET tinyint_v = ? WHERE k = 4
-- with 0xff0102
-> INVALID Expected 1 byte for a tinyint (3)
UPDATE t SET uuid_v = ? WHERE k = 4
-- with 0xff0102
-> INVALID UUID should be 16 or 0 bytes (3)
UPDATE t SET varint_v = ? WHERE k = 4
-- with 0xff0102

// Every type can be passed as a blob.
SELECT blob_as_int(int_v), blobAsText(ascii_v), blob_as_bigint(timestamp_v), varchar_as_blob(text_v), blobAsVarchar(0x61) FROM t WHERE k = 1
-> system.blob_as_int(int_v) int | system.blobastext(ascii_v) text | system.blob_as_bigint(timestamp_v) bigint | system.varchar_as_blob(text_v) blob | system.blobasvarchar(0x61) text
-> -129 | 'a' | 1432206182000 | 0xc3a9 | 'a'
SELECT int_as_blob(text_v) FROM t
-> INVALID Type error: text_v cannot be passed as argument 0 of function system.int_as_blob of type int
SELECT int_as_blob(1, 2) FROM t
-> INVALID Invalid number of arguments in call to function system.int_as_blob: 1 required but 2 provided
SELECT text_as_blob(ascii_v), varint_as_blob(int_v), uuid_as_blob(timeuuid_v), bigint_as_blob(timestamp_v) FROM t WHERE k = 1
-> system.text_as_blob(ascii_v) blob | system.varint_as_blob(int_v) blob | system.uuid_as_blob(timeuuid_v) blob | system.bigint_as_blob(timestamp_v) blob
-> 0x61 | 0xffffff7f | 0xe6c2a2f0ffa811e48080808080808080 | 0x0000014d76240670
SELECT blob_as_blob(b) FROM t
-> INVALID Unknown function 'blob_as_blob'
SELECT int_as_blob(?) FROM t
-- prepare
-> markers [selection] int
-> result system.int_as_blob(?) blob
SELECT counter_as_blob(5), blob_as_counter(0x0000000000000007) FROM t WHERE k = 1
-> system.counter_as_blob(5) blob | system.blob_as_counter(0x0000000000000007) counter
-> 0x0000000000000005 | 7
INSERT INTO t (k, b) VALUES (5, int_as_blob(?))
-- prepare
-> markers arg0(system.int_as_blob) int
-> result none
INSERT INTO t (k, b) VALUES (5, int_as_blob(?))
-- with 7
INSERT INTO t (k, b) VALUES (5, int_as_blob(?))
-- with null
INSERT INTO t (k, b) VALUES (5, int_as_blob(?))
-- with unset
-> INVALID Invalid unset value for argument in call to function int_as_blob
INSERT INTO t (k, b) VALUES (5, intAsBlob('a'))
-> INVALID Type error: 'a' cannot be passed as argument 0 of function system.intasblob of type int
INSERT INTO t (k, int_v) VALUES (5, int_as_blob(1))
-> INVALID Type error: cannot assign result of function system.int_as_blob (type blob) to int_v (type int)
INSERT INTO t (k, b) VALUES (5, nothing(1))
-> INVALID Unknown function nothing called
INSERT INTO t (k, b) VALUES (5, answers.nothing(1))
-> INVALID Unknown function answers.nothing called
INSERT INTO t (k, b) VALUES (5, system.text_as_blob('a'))
INSERT INTO t (k, varint_v, text_v) VALUES (5, blob_as_int(0x00000005), blob_as_ascii(0x61))
SELECT b, varint_v, text_v FROM t WHERE k = 5
-> b blob | varint_v varint | text_v text
-> 0x61 | 5 | 'a'
SELECT nothing(k) FROM t
-> INVALID Unknown function 'nothing'
SELECT answers.nothing(k) FROM t
-> INVALID Unknown function 'answers.nothing'
SELECT "INT_AS_BLOB"(k) FROM t
-> INVALID Unknown function 'INT_AS_BLOB'
