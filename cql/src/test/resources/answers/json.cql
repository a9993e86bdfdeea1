// INSERT JSON and from_json: the JSON that each type accepts.
CREATE TYPE place (street text, "Zip" int, tags frozen<set<text>>)
CREATE TABLE v (k int PRIMARY KEY, ascii_v ascii, text_v text, int_v int, bigint_v bigint, smallint_v smallint, tinyint_v tinyint, varint_v varint, decimal_v decimal, double_v double, float_v float, boolean_v boolean, blob_v blob, uuid_v uuid, timeuuid_v timeuuid, inet_v inet, date_v date, time_v time, timestamp_v timestamp, duration_v duration, list_int_v list<int>, set_text_v set<text>, map_text_int_v map<text, int>, map_int_text_v map<int, text>, map_frozen_list_int_boolean_v map<frozen<list<int>>, boolean>, frozen_list_frozen_set_int_v frozen<list<frozen<set<int>>>>, tuple_int_text_v tuple<int, text>, frozen_place_v frozen<place>, place_v place, vector_float_2_v vector<float, 2>)
INSERT INTO v JSON '{"k": 1, "ascii_v": "abc"}'
SELECT ascii_v, to_json(ascii_v) FROM v WHERE k = 1
-> ascii_v ascii | system.to_json(ascii_v) text
-> 'abc' | '"abc"'
INSERT INTO v JSON '{"k": 1, "ascii_v": "é"}'
-> INVALID Error decoding JSON value for ascii_v: Invalid ASCII character in string literal: java.nio.charset.UnmappableCharacterException: Input length = 1
=> INVALID Error decoding JSON value for ascii_v: Invalid ASCII character in string literal
INSERT INTO v JSON '{"k": 1, "ascii_v": 1}'
-> INVALID Error decoding JSON value for ascii_v: Expected an ascii string, but got a Integer: 1
INSERT INTO v JSON '{"k": 1, "text_v": "a\"b\u00e9\n"}'
SELECT text_v, to_json(text_v) FROM v WHERE k = 1
-> text_v text | system.to_json(text_v) text
-> 'a"bé\n' | '"a\"bé\n"'
INSERT INTO v JSON '{"k": 1, "text_v": ""}'
SELECT text_v, to_json(text_v) FROM v WHERE k = 1
-> text_v text | system.to_json(text_v) text
-> '' | '""'
INSERT INTO v JSON '{"k": 1, "text_v": 1}'
-> INVALID Error decoding JSON value for text_v: Expected a UTF-8 string, but got a Integer: 1
INSERT INTO v JSON '{"k": 1, "text_v": true}'
-> INVALID Error decoding JSON value for text_v: Expected a UTF-8 string, but got a Boolean: true
INSERT INTO v JSON '{"k": 1, "text_v": ["a"]}'
-> INVALID Error decoding JSON value for text_v: Expected a UTF-8 string, but got a ArrayList: [a]
INSERT INTO v JSON '{"k": 1, "int_v": 1}'
SELECT int_v, to_json(int_v) FROM v WHERE k = 1
-> int_v int | system.to_json(int_v) text
-> 1 | '1'
INSERT INTO v JSON '{"k": 1, "int_v": "-2"}'
SELECT int_v, to_json(int_v) FROM v WHERE k = 1
-> int_v int | system.to_json(int_v) text
-> -2 | '-2'
INSERT INTO v JSON '{"k": 1, "int_v": 1.5}'
-> INVALID Error decoding JSON value for int_v: Expected an int value, but got a Double: 1.5
INSERT INTO v JSON '{"k": 1, "int_v": 2147483648}'
-> INVALID Error decoding JSON value for int_v: Expected an int value, but got a Long: 2147483648
INSERT INTO v JSON '{"k": 1, "int_v": "x"}'
-> INVALID Error decoding JSON value for int_v: Unable to make int from 'x'
INSERT INTO v JSON '{"k": 1, "int_v": true}'
-> INVALID Error decoding JSON value for int_v: Expected an int value, but got a Boolean: true
INSERT INTO v JSON '{"k": 1, "int_v": ""}'
SELECT int_v, to_json(int_v) FROM v WHERE k = 1
-> int_v int | system.to_json(int_v) text
-> null | 'null'
INSERT INTO v JSON '{"k": 1, "bigint_v": 9223372036854775807}'
SELECT bigint_v, to_json(bigint_v) FROM v WHERE k = 1
-> bigint_v bigint | system.to_json(bigint_v) text
-> 9223372036854775807 | '9223372036854775807'
INSERT INTO v JSON '{"k": 1, "bigint_v": "5"}'
SELECT bigint_v, to_json(bigint_v) FROM v WHERE k = 1
-> bigint_v bigint | system.to_json(bigint_v) text
-> 5 | '5'
INSERT INTO v JSON '{"k": 1, "bigint_v": 1.0}'
-> INVALID Error decoding JSON value for bigint_v: Expected a bigint value, but got a Double: 1.0
INSERT INTO v JSON '{"k": 1, "bigint_v": 9223372036854775808}'
-> INVALID Error decoding JSON value for bigint_v: Expected a bigint value, but got a BigInteger: 9223372036854775808
INSERT INTO v JSON '{"k": 1, "bigint_v": []}'
-> INVALID Error decoding JSON value for bigint_v: Expected a bigint value, but got a ArrayList: []
INSERT INTO v JSON '{"k": 1, "smallint_v": 7}'
SELECT smallint_v, to_json(smallint_v) FROM v WHERE k = 1
-> smallint_v smallint | system.to_json(smallint_v) text
-> 7 | '7'
INSERT INTO v JSON '{"k": 1, "smallint_v": "7"}'
SELECT smallint_v, to_json(smallint_v) FROM v WHERE k = 1
-> smallint_v smallint | system.to_json(smallint_v) text
-> 7 | '7'
INSERT INTO v JSON '{"k": 1, "smallint_v": 40000}'
-> INVALID Error decoding JSON value for smallint_v: Unable to make short from '40000'
INSERT INTO v JSON '{"k": 1, "smallint_v": 1.5}'
-> INVALID Error decoding JSON value for smallint_v: Unable to make short from '1.5'
INSERT INTO v JSON '{"k": 1, "tinyint_v": -128}'
SELECT tinyint_v, to_json(tinyint_v) FROM v WHERE k = 1
-> tinyint_v tinyint | system.to_json(tinyint_v) text
-> -128 | '-128'
INSERT INTO v JSON '{"k": 1, "tinyint_v": "1"}'
SELECT tinyint_v, to_json(tinyint_v) FROM v WHERE k = 1
-> tinyint_v tinyint | system.to_json(tinyint_v) text
-> 1 | '1'
INSERT INTO v JSON '{"k": 1, "tinyint_v": 300}'
-> INVALID Error decoding JSON value for tinyint_v: Unable to make byte from '300'
INSERT INTO v JSON '{"k": 1, "varint_v": 123456789012345678901234567890}'
SELECT varint_v, to_json(varint_v) FROM v WHERE k = 1
-> varint_v varint | system.to_json(varint_v) text
-> 123456789012345678901234567890 | '123456789012345678901234567890'
INSERT INTO v JSON '{"k": 1, "varint_v": "12"}'
SELECT varint_v, to_json(varint_v) FROM v WHERE k = 1
-> varint_v varint | system.to_json(varint_v) text
-> 12 | '12'
INSERT INTO v JSON '{"k": 1, "varint_v": 1.5}'
-> INVALID Error decoding JSON value for varint_v: Value '1.5' is not a valid representation of a varint value
INSERT INTO v JSON '{"k": 1, "varint_v": true}'
-> INVALID Error decoding JSON value for varint_v: Value 'true' is not a valid representation of a varint value
INSERT INTO v JSON '{"k": 1, "decimal_v": 1.25}'
SELECT decimal_v, to_json(decimal_v) FROM v WHERE k = 1
-> decimal_v decimal | system.to_json(decimal_v) text
-> 1.25 | '1.25'
INSERT INTO v JSON '{"k": 1, "decimal_v": "1.250"}'
SELECT decimal_v, to_json(decimal_v) FROM v WHERE k = 1
-> decimal_v decimal | system.to_json(decimal_v) text
-> 1.250 | '1.250'
INSERT INTO v JSON '{"k": 1, "decimal_v": 7}'
SELECT decimal_v, to_json(decimal_v) FROM v WHERE k = 1
-> decimal_v decimal | system.to_json(decimal_v) text
-> 7 | '7'
INSERT INTO v JSON '{"k": 1, "decimal_v": 1e3}'
SELECT decimal_v, to_json(decimal_v) FROM v WHERE k = 1
-> decimal_v decimal | system.to_json(decimal_v) text
-> 1000.0 | '1000.0'
=> decimal_v decimal | system.to_json(decimal_v) text
=> 1E+3 | '1E+3'
INSERT INTO v JSON '{"k": 1, "decimal_v": 0.1234567890123456789012}'
SELECT decimal_v, to_json(decimal_v) FROM v WHERE k = 1
-> decimal_v decimal | system.to_json(decimal_v) text
-> 0.12345678901234568 | '0.12345678901234568'
=> decimal_v decimal | system.to_json(decimal_v) text
=> 0.1234567890123456789012 | '0.1234567890123456789012'
INSERT INTO v JSON '{"k": 1, "decimal_v": "x"}'
-> INVALID Error decoding JSON value for decimal_v: Value 'x' is not a valid representation of a decimal value
INSERT INTO v JSON '{"k": 1, "decimal_v": true}'
-> INVALID Error decoding JSON value for decimal_v: Value 'true' is not a valid representation of a decimal value
INSERT INTO v JSON '{"k": 1, "double_v": 1.5}'
SELECT double_v, to_json(double_v) FROM v WHERE k = 1
-> double_v double | system.to_json(double_v) text
-> 1.5 | '1.5'
INSERT INTO v JSON '{"k": 1, "double_v": 2}'
SELECT double_v, to_json(double_v) FROM v WHERE k = 1
-> double_v double | system.to_json(double_v) text
-> 2.0 | '2.0'
INSERT INTO v JSON '{"k": 1, "double_v": "1e300"}'
SELECT double_v, to_json(double_v) FROM v WHERE k = 1
-> double_v double | system.to_json(double_v) text
-> 1.0E300 | '1.0E300'
INSERT INTO v JSON '{"k": 1, "double_v": "NaN"}'
SELECT double_v, to_json(double_v) FROM v WHERE k = 1
-> double_v double | system.to_json(double_v) text
-> NaN | 'null'
INSERT INTO v JSON '{"k": 1, "double_v": "-Infinity"}'
SELECT double_v, to_json(double_v) FROM v WHERE k = 1
-> double_v double | system.to_json(double_v) text
-> -Infinity | 'null'
INSERT INTO v JSON '{"k": 1, "double_v": "x"}'
-> INVALID Error decoding JSON value for double_v: Unable to make double from 'x'
INSERT INTO v JSON '{"k": 1, "double_v": true}'
-> INVALID Error decoding JSON value for double_v: Expected a double value, but got a Boolean: true
INSERT INTO v JSON '{"k": 1, "float_v": 1.5}'
SELECT float_v, to_json(float_v) FROM v WHERE k = 1
-> float_v float | system.to_json(float_v) text
-> 1.5 | '1.5'
INSERT INTO v JSON '{"k": 1, "float_v": 3}'
SELECT float_v, to_json(float_v) FROM v WHERE k = 1
-> float_v float | system.to_json(float_v) text
-> 3.0 | '3.0'
INSERT INTO v JSON '{"k": 1, "float_v": "0.1"}'
SELECT float_v, to_json(float_v) FROM v WHERE k = 1
-> float_v float | system.to_json(float_v) text
-> 0.1 | '0.1'
INSERT INTO v JSON '{"k": 1, "float_v": "NaN"}'
SELECT float_v, to_json(float_v) FROM v WHERE k = 1
-> float_v float | system.to_json(float_v) text
-> NaN | 'null'
INSERT INTO v JSON '{"k": 1, "float_v": {}}'
-> INVALID Error decoding JSON value for float_v: Expected a float value, but got a LinkedHashMap: {}
INSERT INTO v JSON '{"k": 1, "boolean_v": true}'
SELECT boolean_v, to_json(boolean_v) FROM v WHERE k = 1
-> boolean_v boolean | system.to_json(boolean_v) text
-> true | 'true'
INSERT INTO v JSON '{"k": 1, "boolean_v": "false"}'
SELECT boolean_v, to_json(boolean_v) FROM v WHERE k = 1
-> boolean_v boolean | system.to_json(boolean_v) text
-> false | 'false'
INSERT INTO v JSON '{"k": 1, "boolean_v": "TRUE"}'
SELECT boolean_v, to_json(boolean_v) FROM v WHERE k = 1
-> boolean_v boolean | system.to_json(boolean_v) text
-> true | 'true'
INSERT INTO v JSON '{"k": 1, "boolean_v": 1}'
-> INVALID Error decoding JSON value for boolean_v: Expected a boolean value, but got a Integer: 1
INSERT INTO v JSON '{"k": 1, "boolean_v": "yes"}'
-> INVALID Error decoding JSON value for boolean_v: Unable to make boolean from 'yes'
INSERT INTO v JSON '{"k": 1, "blob_v": "0xCAFE"}'
SELECT blob_v, to_json(blob_v) FROM v WHERE k = 1
-> blob_v blob | system.to_json(blob_v) text
-> 0xcafe | '"0xcafe"'
INSERT INTO v JSON '{"k": 1, "blob_v": "0x"}'
SELECT blob_v, to_json(blob_v) FROM v WHERE k = 1
-> blob_v blob | system.to_json(blob_v) text
-> 0x | '"0x"'
INSERT INTO v JSON '{"k": 1, "blob_v": "cafe"}'
-> INVALID Error decoding JSON value for blob_v: Value 'cafe' is not a valid blob representation: String representation of blob is missing 0x prefix: cafe
INSERT INTO v JSON '{"k": 1, "blob_v": "0xc"}'
-> INVALID Error decoding JSON value for blob_v: Value '0xc' is not a valid blob representation: cannot parse 'c' as hex bytes
INSERT INTO v JSON '{"k": 1, "blob_v": "0xzz"}'
-> INVALID Error decoding JSON value for blob_v: Value '0xzz' is not a valid blob representation: cannot parse 'zz' as hex bytes
INSERT INTO v JSON '{"k": 1, "blob_v": 1}'
-> INVALID Error decoding JSON value for blob_v: Value '1' is not a valid blob representation: class java.lang.Integer cannot be cast to class java.lang.String (java.lang.Integer and java.lang.String are in module java.base of loader 'bootstrap')
=> INVALID Error decoding JSON value for blob_v: Value '1' is not a valid blob representation
INSERT INTO v JSON '{"k": 1, "uuid_v": "6bddc89a-5644-41e4-97fc-56847afe9799"}'
SELECT uuid_v, to_json(uuid_v) FROM v WHERE k = 1
-> uuid_v uuid | system.to_json(uuid_v) text
-> 6bddc89a-5644-41e4-97fc-56847afe9799 | '"6bddc89a-5644-41e4-97fc-56847afe9799"'
INSERT INTO v JSON '{"k": 1, "uuid_v": "x"}'
-> INVALID Error decoding JSON value for uuid_v: Unable to make UUID from 'x'
INSERT INTO v JSON '{"k": 1, "uuid_v": 1}'
-> INVALID Error decoding JSON value for uuid_v: Expected a string representation of a uuid, but got a Integer: 1
INSERT INTO v JSON '{"k": 1, "timeuuid_v": "6bddc89a-5644-11e4-97fc-56847afe9799"}'
SELECT timeuuid_v, to_json(timeuuid_v) FROM v WHERE k = 1
-> timeuuid_v timeuuid | system.to_json(timeuuid_v) text
-> 6bddc89a-5644-11e4-97fc-56847afe9799 | '"6bddc89a-5644-11e4-97fc-56847afe9799"'
INSERT INTO v JSON '{"k": 1, "timeuuid_v": "6bddc89a-5644-41e4-97fc-56847afe9799"}'
-> INVALID Error decoding JSON value for timeuuid_v: TimeUUID supports only version 1 UUIDs
INSERT INTO v JSON '{"k": 1, "timeuuid_v": 1}'
-> INVALID Error decoding JSON value for timeuuid_v: Expected a string representation of a timeuuid, but got a Integer: 1
INSERT INTO v JSON '{"k": 1, "inet_v": "10.0.0.1"}'
SELECT inet_v, to_json(inet_v) FROM v WHERE k = 1
-> inet_v inet | system.to_json(inet_v) text
-> '10.0.0.1' | '"10.0.0.1"'
INSERT INTO v JSON '{"k": 1, "inet_v": "::1"}'
SELECT inet_v, to_json(inet_v) FROM v WHERE k = 1
-> inet_v inet | system.to_json(inet_v) text
-> '0:0:0:0:0:0:0:1' | '"0:0:0:0:0:0:0:1"'
INSERT INTO v JSON '{"k": 1, "inet_v": 1}'
-> INVALID Error decoding JSON value for inet_v: Expected a string representation of an inet value, but got a Integer: 1
INSERT INTO v JSON '{"k": 1, "date_v": "2024-02-29"}'
SELECT date_v, to_json(date_v) FROM v WHERE k = 1
-> date_v date | system.to_json(date_v) text
-> '2024-02-29' | '"2024-02-29"'
INSERT INTO v JSON '{"k": 1, "date_v": "2023-02-29"}'
-> INVALID Error decoding JSON value for date_v: Unable to coerce '2023-02-29' to a formatted date (long)
INSERT INTO v JSON '{"k": 1, "date_v": 1}'
-> INVALID Error decoding JSON value for date_v: Expected a string representation of a date value, but got a Integer: 1
INSERT INTO v JSON '{"k": 1, "time_v": "01:02:03.004"}'
SELECT time_v, to_json(time_v) FROM v WHERE k = 1
-> time_v time | system.to_json(time_v) text
-> '01:02:03.004000000' | '"01:02:03.004000000"'
INSERT INTO v JSON '{"k": 1, "time_v": "25:00:00"}'
-> INVALID Error decoding JSON value for time_v: (TimeType) Unable to coerce '25:00:00' to a formatted time (long)
INSERT INTO v JSON '{"k": 1, "time_v": 1}'
-> INVALID Error decoding JSON value for time_v: Expected a string representation of a time value, but got a Integer: 1
INSERT INTO v JSON '{"k": 1, "timestamp_v": "2024-01-02 03:04:05.678Z"}'
SELECT timestamp_v, to_json(timestamp_v) FROM v WHERE k = 1
-> timestamp_v timestamp | system.to_json(timestamp_v) text
-> '2024-01-02 03:04:05.678Z' | '"2024-01-02 03:04:05.678Z"'
INSERT INTO v JSON '{"k": 1, "timestamp_v": "2024-01-02T03:04:05+0100"}'
SELECT timestamp_v, to_json(timestamp_v) FROM v WHERE k = 1
-> timestamp_v timestamp | system.to_json(timestamp_v) text
-> '2024-01-02 02:04:05.000Z' | '"2024-01-02 02:04:05.000Z"'
INSERT INTO v JSON '{"k": 1, "timestamp_v": 1700000000000}'
SELECT timestamp_v, to_json(timestamp_v) FROM v WHERE k = 1
-> timestamp_v timestamp | system.to_json(timestamp_v) text
-> '2023-11-14 22:13:20.000Z' | '"2023-11-14 22:13:20.000Z"'
INSERT INTO v JSON '{"k": 1, "timestamp_v": "1700000000000"}'
SELECT timestamp_v, to_json(timestamp_v) FROM v WHERE k = 1
-> timestamp_v timestamp | system.to_json(timestamp_v) text
-> '2023-11-14 22:13:20.000Z' | '"2023-11-14 22:13:20.000Z"'
INSERT INTO v JSON '{"k": 1, "timestamp_v": 1.5}'
-> INVALID Error decoding JSON value for timestamp_v: Expected a long or a datestring representation of a timestamp value, but got a Double: 1.5
INSERT INTO v JSON '{"k": 1, "timestamp_v": "x"}'
-> INVALID Error decoding JSON value for timestamp_v: Unable to parse a date/time from 'x'
INSERT INTO v JSON '{"k": 1, "duration_v": "1h30m"}'
SELECT duration_v, to_json(duration_v) FROM v WHERE k = 1
-> duration_v duration | system.to_json(duration_v) text
-> 1h30m | '"1h30m"'
INSERT INTO v JSON '{"k": 1, "duration_v": "P1Y2M"}'
SELECT duration_v, to_json(duration_v) FROM v WHERE k = 1
-> duration_v duration | system.to_json(duration_v) text
-> 1y2mo | '"1y2mo"'
INSERT INTO v JSON '{"k": 1, "duration_v": "-2d"}'
SELECT duration_v, to_json(duration_v) FROM v WHERE k = 1
-> duration_v duration | system.to_json(duration_v) text
-> -2d | '"-2d"'
INSERT INTO v JSON '{"k": 1, "duration_v": 1}'
-> INVALID Error decoding JSON value for duration_v: Expected a string representation of a duration, but got a Integer: 1
INSERT INTO v JSON '{"k": 1, "duration_v": "x"}'
-> INVALID Unable to convert 'x' to a duration
=> INVALID Error decoding JSON value for duration_v: Unable to convert 'x' to a duration
INSERT INTO v JSON '{"k": 1, "list_int_v": [3, 1, 3]}'
SELECT list_int_v, to_json(list_int_v) FROM v WHERE k = 1
-> list_int_v list<int> | system.to_json(list_int_v) text
-> [3, 1, 3] | '[3, 1, 3]'
INSERT INTO v JSON '{"k": 1, "list_int_v": []}'
SELECT list_int_v, to_json(list_int_v) FROM v WHERE k = 1
-> list_int_v list<int> | system.to_json(list_int_v) text
-> null | 'null'
INSERT INTO v JSON '{"k": 1, "list_int_v": "[1, 2]"}'
SELECT list_int_v, to_json(list_int_v) FROM v WHERE k = 1
-> list_int_v list<int> | system.to_json(list_int_v) text
-> [1, 2] | '[1, 2]'
INSERT INTO v JSON '{"k": 1, "list_int_v": [1, null]}'
-> INVALID Error decoding JSON value for list_int_v: Invalid null element in list
INSERT INTO v JSON '{"k": 1, "list_int_v": ["x"]}'
-> INVALID Error decoding JSON value for list_int_v: Unable to make int from 'x'
INSERT INTO v JSON '{"k": 1, "list_int_v": 1}'
-> INVALID Error decoding JSON value for list_int_v: Expected a list, but got a Integer: 1
INSERT INTO v JSON '{"k": 1, "list_int_v": {}}'
-> INVALID Error decoding JSON value for list_int_v: Expected a list, but got a LinkedHashMap: {}
INSERT INTO v JSON '{"k": 1, "set_text_v": ["b", "a", "b"]}'
SELECT set_text_v, to_json(set_text_v) FROM v WHERE k = 1
-> set_text_v set<text> | system.to_json(set_text_v) text
-> {'a', 'b'} | '["a", "b"]'
INSERT INTO v JSON '{"k": 1, "set_text_v": []}'
SELECT set_text_v, to_json(set_text_v) FROM v WHERE k = 1
-> set_text_v set<text> | system.to_json(set_text_v) text
-> null | 'null'
INSERT INTO v JSON '{"k": 1, "set_text_v": [null]}'
-> INVALID Error decoding JSON value for set_text_v: Invalid null element in set
INSERT INTO v JSON '{"k": 1, "set_text_v": [1]}'
-> INVALID Error decoding JSON value for set_text_v: Expected a UTF-8 string, but got a Integer: 1
INSERT INTO v JSON '{"k": 1, "set_text_v": {"a": 1}}'
-> INVALID Error decoding JSON value for set_text_v: Expected a list (representing a set), but got a LinkedHashMap: {a=1}
INSERT INTO v JSON '{"k": 1, "map_text_int_v": {"b": 1, "a": 2}}'
SELECT map_text_int_v, to_json(map_text_int_v) FROM v WHERE k = 1
-> map_text_int_v map<text, int> | system.to_json(map_text_int_v) text
-> {'a': 2, 'b': 1} | '{"a": 2, "b": 1}'
INSERT INTO v JSON '{"k": 1, "map_text_int_v": {}}'
SELECT map_text_int_v, to_json(map_text_int_v) FROM v WHERE k = 1
-> map_text_int_v map<text, int> | system.to_json(map_text_int_v) text
-> null | 'null'
INSERT INTO v JSON '{"k": 1, "map_text_int_v": {"a": null}}'
-> INVALID Error decoding JSON value for map_text_int_v: Invalid null value in map
INSERT INTO v JSON '{"k": 1, "map_text_int_v": []}'
-> INVALID Error decoding JSON value for map_text_int_v: Expected a map, but got a ArrayList: []
INSERT INTO v JSON '{"k": 1, "map_text_int_v": {"a": "x"}}'
-> INVALID Error decoding JSON value for map_text_int_v: Unable to make int from 'x'
INSERT INTO v JSON '{"k": 1, "map_int_text_v": {"2": "b", "1": "a"}}'
SELECT map_int_text_v, to_json(map_int_text_v) FROM v WHERE k = 1
-> map_int_text_v map<int, text> | system.to_json(map_int_text_v) text
-> {1: 'a', 2: 'b'} | '{"1": "a", "2": "b"}'
INSERT INTO v JSON '{"k": 1, "map_int_text_v": {"x": "a"}}'
-> INVALID Error decoding JSON value for map_int_text_v: Unable to make int from 'x'
INSERT INTO v JSON '{"k": 1, "map_frozen_list_int_boolean_v": {"[1, 2]": true, "[]": false}}'
SELECT map_frozen_list_int_boolean_v, to_json(map_frozen_list_int_boolean_v) FROM v WHERE k = 1
-> map_frozen_list_int_boolean_v map<list<int>, boolean> | system.to_json(map_frozen_list_int_boolean_v) text
-> {[]: false, [1, 2]: true} | '{"[]": false, "[1, 2]": true}'
INSERT INTO v JSON '{"k": 1, "frozen_list_frozen_set_int_v": [[2, 1], []]}'
SELECT frozen_list_frozen_set_int_v, to_json(frozen_list_frozen_set_int_v) FROM v WHERE k = 1
-> frozen_list_frozen_set_int_v list<set<int>> | system.to_json(frozen_list_frozen_set_int_v) text
-> [{1, 2}, {}] | '[[1, 2], []]'
INSERT INTO v JSON '{"k": 1, "frozen_list_frozen_set_int_v": []}'
SELECT frozen_list_frozen_set_int_v, to_json(frozen_list_frozen_set_int_v) FROM v WHERE k = 1
-> frozen_list_frozen_set_int_v list<set<int>> | system.to_json(frozen_list_frozen_set_int_v) text
-> [] | '[]'
INSERT INTO v JSON '{"k": 1, "tuple_int_text_v": [1, "a"]}'
SELECT tuple_int_text_v, to_json(tuple_int_text_v) FROM v WHERE k = 1
-> tuple_int_text_v tuple<int, text> | system.to_json(tuple_int_text_v) text
-> (1, 'a') | '[1, "a"]'
INSERT INTO v JSON '{"k": 1, "tuple_int_text_v": [null, "a"]}'
SELECT tuple_int_text_v, to_json(tuple_int_text_v) FROM v WHERE k = 1
-> tuple_int_text_v tuple<int, text> | system.to_json(tuple_int_text_v) text
-> (null, 'a') | '[null, "a"]'
INSERT INTO v JSON '{"k": 1, "tuple_int_text_v": [1]}'
-> INVALID Error decoding JSON value for tuple_int_text_v: Tuple is missing items (expected 2): [1]
INSERT INTO v JSON '{"k": 1, "tuple_int_text_v": [1, "a", 2]}'
-> INVALID Error decoding JSON value for tuple_int_text_v: Tuple contains extra items (expected 2): [1, a, 2]
INSERT INTO v JSON '{"k": 1, "tuple_int_text_v": 1}'
-> INVALID Error decoding JSON value for tuple_int_text_v: Expected a list representation of a tuple, but got a Integer: 1
INSERT INTO v JSON '{"k": 1, "frozen_place_v": {"street": "Elm", "\"Zip\"": 5, "tags": ["b", "a"]}}'
SELECT frozen_place_v, to_json(frozen_place_v) FROM v WHERE k = 1
-> frozen_place_v place | system.to_json(frozen_place_v) text
-> {street: 'Elm', "Zip": 5, tags: {'a', 'b'}} | '{"street": "Elm", "\"Zip\"": 5, "tags": ["a", "b"]}'
INSERT INTO v JSON '{"k": 1, "frozen_place_v": {"STREET": "Elm"}}'
SELECT frozen_place_v, to_json(frozen_place_v) FROM v WHERE k = 1
-> frozen_place_v place | system.to_json(frozen_place_v) text
-> {street: 'Elm', "Zip": null, tags: null} | '{"street": "Elm", "\"Zip\"": null, "tags": null}'
INSERT INTO v JSON '{"k": 1, "frozen_place_v": {}}'
SELECT frozen_place_v, to_json(frozen_place_v) FROM v WHERE k = 1
-> frozen_place_v place | system.to_json(frozen_place_v) text
-> {street: null, "Zip": null, tags: null} | '{"street": null, "\"Zip\"": null, "tags": null}'
INSERT INTO v JSON '{"k": 1, "frozen_place_v": {"Zip": 5}}'
-> INVALID Error decoding JSON value for frozen_place_v: Unknown field 'zip' in value of user defined type place
INSERT INTO v JSON '{"k": 1, "frozen_place_v": {"street": null}}'
SELECT frozen_place_v, to_json(frozen_place_v) FROM v WHERE k = 1
-> frozen_place_v place | system.to_json(frozen_place_v) text
-> {street: null, "Zip": null, tags: null} | '{"street": null, "\"Zip\"": null, "tags": null}'
INSERT INTO v JSON '{"k": 1, "frozen_place_v": []}'
-> INVALID Error decoding JSON value for frozen_place_v: Expected a map, but got a ArrayList: []
INSERT INTO v JSON '{"k": 1, "frozen_place_v": {"street": 1}}'
-> INVALID Error decoding JSON value for frozen_place_v: Expected a UTF-8 string, but got a Integer: 1
INSERT INTO v JSON '{"k": 1, "place_v": {"street": "Elm"}}'
SELECT place_v, to_json(place_v) FROM v WHERE k = 1
-> place_v place | system.to_json(place_v) text
-> {street: 'Elm', "Zip": null, tags: null} | '{"street": "Elm", "\"Zip\"": null, "tags": null}'
INSERT INTO v JSON '{"k": 1, "place_v": {}}'
SELECT place_v, to_json(place_v) FROM v WHERE k = 1
-> place_v place | system.to_json(place_v) text
-> null | 'null'
INSERT INTO v JSON '{"k": 1, "vector_float_2_v": [1, 2.5]}'
SELECT vector_float_2_v, to_json(vector_float_2_v) FROM v WHERE k = 1
-> vector_float_2_v vector<float, 2> | system.to_json(vector_float_2_v) text
-> [1.0, 2.5] | '[1.0, 2.5]'
INSERT INTO v JSON '{"k": 1, "vector_float_2_v": [1]}'
-> INVALID Error decoding JSON value for vector_float_2_v: List had incorrect size: expected 2 but given 1; [1]
INSERT INTO v JSON '{"k": 1, "vector_float_2_v": [1, null]}'
-> INVALID Error decoding JSON value for vector_float_2_v: Invalid null element in list
INSERT INTO v JSON '{"k": 1, "vector_float_2_v": 1}'
-> INVALID Error decoding JSON value for vector_float_2_v: Expected a list, but got a Integer: 1
// The row as a whole.
CREATE TABLE t (k int, c int, s int static, v int, "Mixed" text, l list<int>, PRIMARY KEY (k, c))
INSERT INTO t JSON '{"k": 1, "c": 1, "s": 5, "v": 1, "\"Mixed\"": "m", "l": [1]}'
SELECT JSON * FROM t
-> [json] text
-> '{"k": 1, "c": 1, "s": 5, "\"Mixed\"": "m", "l": [1], "v": 1}'
INSERT INTO t JSON '{"K": 1, "C": 1, "v": 2}' DEFAULT UNSET
SELECT * FROM t
-> k int | c int | s int | Mixed text | l list<int> | v int
-> 1 | 1 | 5 | 'm' | [1] | 2
INSERT INTO t JSON '{"k": 1, "c": 1, "l": null}' DEFAULT UNSET
SELECT * FROM t
-> k int | c int | s int | Mixed text | l list<int> | v int
-> 1 | 1 | 5 | 'm' | null | 2
INSERT INTO t JSON '{"k": 1, "c": 1, "v": 3}' DEFAULT NULL
SELECT * FROM t
-> k int | c int | s int | Mixed text | l list<int> | v int
-> 1 | 1 | null | null | null | 3
INSERT INTO t JSON '{"k": 1, "c": 2}' USING TIMESTAMP 5
INSERT INTO t JSON '{"k": 1, "c": 3, "v": 1}' USING TIMESTAMP 7 AND TTL 1000
SELECT c, writetime(v) FROM t WHERE k = 1 AND c > 1
-> c int | writetime(v) bigint
-> 2 | null
-> 3 | 7
INSERT INTO t JSON '{"k": 1, "c": 1, "v": 9}' IF NOT EXISTS
-> [applied] boolean | k int | c int | s int | Mixed text | l list<int> | v int
-> false | 1 | 1 | null | null | null | 3
INSERT INTO t JSON '{"k": 2, "c": 1, "v": 9}' IF NOT EXISTS
-> [applied] boolean
-> true
INSERT INTO t JSON ?
-- prepare
-> markers [json] text
-> result none
INSERT INTO t JSON :row USING TTL ?
-- prepare
-> markers row text | [ttl] int
-> result none
INSERT INTO t JSON ?
-- with '{"k": 3, "c": 1, "v": 4, "l": [7]}'
INSERT INTO t JSON ? DEFAULT UNSET
-- with '{"k": 3, "c": 1, "s": 4}'
INSERT INTO t JSON ? IF NOT EXISTS
-- with '{"k": 3, "c": 1}'
-> [applied] boolean | k int | c int | s int | Mixed text | l list<int> | v int
-> false | 3 | 1 | 4 | null | [7] | 4
BEGIN BATCH INSERT INTO t JSON ?; INSERT INTO t JSON ?; INSERT INTO t JSON '{"k": 4, "c": 3}'; APPLY BATCH
-- with '{"k": 4, "c": 1, "v": 1}', '{"k": 4, "c": 2, "v": 2}'
SELECT * FROM t
-> k int | c int | s int | Mixed text | l list<int> | v int
-> 1 | 1 | null | null | null | 3
-> 1 | 2 | null | null | null | null
-> 1 | 3 | null | null | null | 1
-> 2 | 1 | null | null | null | 9
-> 4 | 1 | null | null | null | 1
-> 4 | 2 | null | null | null | 2
-> 4 | 3 | null | null | null | null
-> 3 | 1 | 4 | null | [7] | 4
INSERT INTO t JSON ?
-- with null
-> INVALID Got null for INSERT JSON values
INSERT INTO t JSON ?
-- with '{"k": 3, "c": 1, "x": 4}'
-> INVALID JSON values map contains unrecognized column: x
INSERT INTO t JSON ?
-- with '{"k": 3}'
-> INVALID Invalid null value in condition for column c
INSERT INTO t JSON '{"k": 1, "s": 1}'
-> INVALID Invalid null value in condition for column c
INSERT INTO t JSON '{"k": 1, "s": 1}' DEFAULT UNSET
-> INVALID Invalid unset value for column c
INSERT INTO t JSON '{"c": 1}'
-> INVALID Invalid null value in condition for column k
INSERT INTO t JSON '{"k": null, "c": 1}'
-> INVALID Invalid null value in condition for column k
INSERT INTO t JSON '{"k": 1, "c": 1, "Mixed": "m"}'
-> INVALID JSON values map contains unrecognized column: mixed
INSERT INTO t JSON '{"k": 1, "c": 1, "x": 1}'
-> INVALID JSON values map contains unrecognized column: x
INSERT INTO t JSON '{"k": 9, "c": 1, "v": 1, "v": 2}'
SELECT v FROM t WHERE k = 9
-> v int
-> 2
INSERT INTO t JSON 'null'
-> INVALID Got null for INSERT JSON values
INSERT INTO t JSON '[1]'
-> INVALID Could not decode JSON string as a map: com.fasterxml.jackson.databind.exc.MismatchedInputException: Cannot deserialize value of type `java.util.LinkedHashMap<java.lang.Object,java.lang.Object>` from Array value (token `JsonToken.START_ARRAY`)\n at [Source: REDACTED (`StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION` disabled); line: 1, column: 1]. (String was: [1])
=> INVALID Could not decode JSON string as a map: [1]
INSERT INTO t JSON '{"k": 1'
-> INVALID Could not decode JSON string as a map: com.fasterxml.jackson.core.io.JsonEOFException: Unexpected end-of-input: expected close marker for Object (start marker at [Source: REDACTED (`StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION` disabled); line: 1, column: 1])\n at [Source: REDACTED (`StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION` disabled); line: 1, column: 8]. (String was: {"k": 1)
=> INVALID Could not decode JSON string as a map: error at line 1, column 8
INSERT INTO t JSON ''
-> INVALID Could not decode JSON string as a map: com.fasterxml.jackson.databind.exc.MismatchedInputException: No content to map due to end-of-input\n at [Source: REDACTED (`StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION` disabled); line: 1]. (String was: )
=> INVALID Could not decode JSON string as a map: it is empty
INSERT INTO t JSON 1
-> SYNTAX_ERROR
INSERT INTO t JSON null
-> SYNTAX_ERROR
CREATE TABLE only_static (k int, c int, s int static, PRIMARY KEY (k, c))
INSERT INTO only_static JSON '{"k": 1, "s": 1}'
-> INVALID Invalid null value in condition for column c
INSERT INTO only_static JSON '{"k": 1, "c": 1, "s": 1}'
SELECT * FROM only_static
-> k int | c int | s int
-> 1 | 1 | 1
CREATE TABLE n (k int PRIMARY KEY, n counter)
INSERT INTO n JSON '{"k": 1, "n": 1}'
-> INVALID INSERT statements are not allowed on counter tables, use UPDATE instead
// from_json
INSERT INTO t (k, c, v, l) VALUES (from_json('5'), fromJson('"1"'), from_json('null'), from_json('[2, 1]'))
UPDATE t SET l = l + from_json('[3]') WHERE k = from_json('5') AND c = 1
UPDATE t SET v = from_json(?) WHERE k = 5 AND c = 1
-- with '8'
UPDATE t SET v = from_json(?) WHERE k = 5 AND c = 1
-- prepare
-> markers arg0(system.from_json) text
-> result none
SELECT * FROM t WHERE k = from_json('5') AND c IN (from_json('1'))
-> k int | c int | s int | Mixed text | l list<int> | v int
-> 5 | 1 | null | null | [2, 1, 3] | 8
UPDATE t SET v = from_json(null) WHERE k = 5 AND c = 1 IF v = from_json('8')
-> [applied] boolean
-> true
DELETE FROM t WHERE k = from_json('5')
SELECT * FROM t WHERE k = 5
-> k int | c int | s int | Mixed text | l list<int> | v int
UPDATE t SET v = from_json('"x"') WHERE k = 5 AND c = 1
-> FUNCTION_FAILURE org.apache.cassandra.serializers.MarshalException: Unable to make int from 'x'
=> FUNCTION_FAILURE execution of 'system.from_json[text]' failed: Unable to make int from 'x'
UPDATE t SET v = from_json('{') WHERE k = 5 AND c = 1
-> FUNCTION_FAILURE execution of 'system.from_json[text]' failed: Could not decode JSON string '{': com.fasterxml.jackson.core.io.JsonEOFException: Unexpected end-of-input: expected close marker for Object (start marker at [Source: REDACTED (`StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION` disabled); line: 1, column: 1])\n at [Source: REDACTED (`StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION` disabled); line: 1, column: 2]
=> FUNCTION_FAILURE execution of 'system.from_json[text]' failed: Could not decode JSON string '{': error at line 1, column 2
UPDATE t SET v = from_json(1) WHERE k = 5 AND c = 1
-> INVALID Function system.from_json requires an argument of type text, but found argument 1 of type int
UPDATE t SET v = from_json() WHERE k = 5 AND c = 1
-> INVALID Invalid number of arguments for function system.from_json(text)
SELECT from_json("Mixed") FROM t
-> INVALID from_json() cannot be used in the selection clause of a SELECT statement
