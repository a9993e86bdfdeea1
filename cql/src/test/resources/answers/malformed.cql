// Bound collections, tuples and user types whose bytes are malformed.
// Quorate gives an error where Cassandra fails with an exception, or stores null in a list.
CREATE TYPE u (a int, b text)
CREATE TABLE t (k int PRIMARY KEY, l list<int>, s set<int>, m map<int, int>, fl frozen<list<int>>, fs frozen<set<int>>, fm frozen<map<int, int>>, n list<frozen<set<int>>>, t tuple<int, text>, u u, fu frozen<u>, v vector<int, 2>, w vector<text, 2>)
UPDATE t SET l = ? WHERE k = 1
-- with empty
-> INVALID Not enough bytes to read a list
UPDATE t SET l = ? WHERE k = 1
-- with 0x0000
-> INVALID Not enough bytes to read a list
UPDATE t SET l = ? WHERE k = 1
-- with 0xffffffff
-> INVALID The data cannot be deserialized as a list
UPDATE t SET l = ? WHERE k = 1
-- with 0x7fffffff
-> INVALID Not enough bytes to read a list
UPDATE t SET l = ? WHERE k = 1
-- with 0x000000020000000400000007
-> INVALID Not enough bytes to read a list
UPDATE t SET l = ? WHERE k = 1
-- with 0x0000000100000004000000
-> INVALID Not enough bytes to read a list
UPDATE t SET l = ? WHERE k = 1
-- with 0x00000001000000040000000700
-> INVALID Unexpected extraneous bytes after list value
UPDATE t SET l = ? WHERE k = 1
-- with 0x00000001ffffffff
-> SERVER_ERROR java.lang.NullPointerException: Cannot invoke "java.nio.ByteBuffer.remaining()" because "value" is null
=> INVALID Null value read when not allowed
UPDATE t SET l = ? WHERE k = 1
-- with 0x000000010000000107
-> INVALID Expected 4 or 0 byte int (1)
UPDATE t SET l = ? WHERE k = 1
-- with 0x00000001fffffffe
-> SERVER_ERROR java.lang.NullPointerException: Cannot invoke "java.nio.ByteBuffer.remaining()" because "value" is null
=> INVALID Null value read when not allowed
UPDATE t SET l = ? WHERE k = 1
-- with 0x000000017fffffff
-> INVALID Not enough bytes to read a list
UPDATE t SET s = ? WHERE k = 1
-- with empty
-> INVALID Not enough bytes to read a set
UPDATE t SET s = ? WHERE k = 1
-- with 0x0000
-> INVALID Not enough bytes to read a set
UPDATE t SET s = ? WHERE k = 1
-- with 0xffffffff
-> INVALID The data cannot be deserialized as a set
UPDATE t SET s = ? WHERE k = 1
-- with 0x7fffffff
-> INVALID Not enough bytes to read a set
UPDATE t SET s = ? WHERE k = 1
-- with 0x000000020000000400000007
-> INVALID Not enough bytes to read a set
UPDATE t SET s = ? WHERE k = 1
-- with 0x0000000100000004000000
-> INVALID Not enough bytes to read a set
UPDATE t SET s = ? WHERE k = 1
-- with 0x00000001000000040000000700
-> INVALID Unexpected extraneous bytes after set value
UPDATE t SET s = ? WHERE k = 1
-- with 0x00000001ffffffff
-> INVALID Null value read when not allowed
UPDATE t SET s = ? WHERE k = 1
-- with 0x000000010000000107
-> INVALID Expected 4 or 0 byte int (1)
UPDATE t SET m = ? WHERE k = 1
-- with empty
-> INVALID Not enough bytes to read a map
UPDATE t SET m = ? WHERE k = 1
-- with 0x0000
-> INVALID Not enough bytes to read a map
UPDATE t SET m = ? WHERE k = 1
-- with 0xffffffff
-> INVALID The data cannot be deserialized as a map
UPDATE t SET m = ? WHERE k = 1
-- with 0x7fffffff
-> INVALID Not enough bytes to read a map
UPDATE t SET m = ? WHERE k = 1
-- with 0x0000000200000004000000070000000400000007
-> INVALID Not enough bytes to read a map
UPDATE t SET m = ? WHERE k = 1
-- with 0x00000001000000040000000700000004000000
-> INVALID Not enough bytes to read a map
UPDATE t SET m = ? WHERE k = 1
-- with 0x000000010000000400000007000000040000000700
-> INVALID Unexpected extraneous bytes after map value
UPDATE t SET m = ? WHERE k = 1
-- with 0x00000001ffffffff0000000400000007
-> INVALID Null value read when not allowed
UPDATE t SET m = ? WHERE k = 1
-- with 0x0000000100000004000000070000000107
-> INVALID Expected 4 or 0 byte int (1)
UPDATE t SET m = ? WHERE k = 1
-- with 0x000000010000000400000007
-> INVALID Not enough bytes to read a map
UPDATE t SET m = ? WHERE k = 1
-- with 0x000000010000000400000007ffffffff
-> INVALID Null value read when not allowed
UPDATE t SET fl = ? WHERE k = 1
-- with empty
-> INVALID Not enough bytes to read a list
UPDATE t SET fl = ? WHERE k = 1
-- with 0x0000
-> INVALID Not enough bytes to read a list
UPDATE t SET fl = ? WHERE k = 1
-- with 0xffffffff
-> INVALID The data cannot be deserialized as a list
UPDATE t SET fl = ? WHERE k = 1
-- with 0x7fffffff
-> INVALID Not enough bytes to read a list
UPDATE t SET fl = ? WHERE k = 1
-- with 0x000000020000000400000007
-> INVALID Not enough bytes to read a list
UPDATE t SET fl = ? WHERE k = 1
-- with 0x0000000100000004000000
-> INVALID Not enough bytes to read a list
UPDATE t SET fl = ? WHERE k = 1
-- with 0x00000001000000040000000700
-> INVALID Unexpected extraneous bytes after list value
UPDATE t SET fl = ? WHERE k = 1
-- with 0x00000001ffffffff
=> INVALID Null value read when not allowed
UPDATE t SET fl = ? WHERE k = 1
-- with 0x000000010000000107
-> INVALID Expected 4 or 0 byte int (1)
UPDATE t SET fs = ? WHERE k = 1
-- with empty
-> INVALID Not enough bytes to read a set
UPDATE t SET fs = ? WHERE k = 1
-- with 0x0000
-> INVALID Not enough bytes to read a set
UPDATE t SET fs = ? WHERE k = 1
-- with 0xffffffff
-> INVALID The data cannot be deserialized as a set
UPDATE t SET fs = ? WHERE k = 1
-- with 0x7fffffff
-> INVALID Not enough bytes to read a set
UPDATE t SET fs = ? WHERE k = 1
-- with 0x000000020000000400000007
-> INVALID Not enough bytes to read a set
UPDATE t SET fs = ? WHERE k = 1
-- with 0x0000000100000004000000
-> INVALID Not enough bytes to read a set
UPDATE t SET fs = ? WHERE k = 1
-- with 0x00000001000000040000000700
-> INVALID Unexpected extraneous bytes after set value
UPDATE t SET fs = ? WHERE k = 1
-- with 0x00000001ffffffff
-> INVALID Null value read when not allowed
UPDATE t SET fs = ? WHERE k = 1
-- with 0x000000010000000107
-> INVALID Expected 4 or 0 byte int (1)
UPDATE t SET fm = ? WHERE k = 1
-- with empty
-> INVALID Not enough bytes to read a map
UPDATE t SET fm = ? WHERE k = 1
-- with 0x0000
-> INVALID Not enough bytes to read a map
UPDATE t SET fm = ? WHERE k = 1
-- with 0xffffffff
-> INVALID The data cannot be deserialized as a map
UPDATE t SET fm = ? WHERE k = 1
-- with 0x7fffffff
-> INVALID Not enough bytes to read a map
UPDATE t SET fm = ? WHERE k = 1
-- with 0x0000000200000004000000070000000400000007
-> INVALID Not enough bytes to read a map
UPDATE t SET fm = ? WHERE k = 1
-- with 0x00000001000000040000000700000004000000
-> INVALID Not enough bytes to read a map
UPDATE t SET fm = ? WHERE k = 1
-- with 0x000000010000000400000007000000040000000700
-> INVALID Unexpected extraneous bytes after map value
UPDATE t SET fm = ? WHERE k = 1
-- with 0x00000001ffffffff0000000400000007
-> INVALID Null value read when not allowed
UPDATE t SET fm = ? WHERE k = 1
-- with 0x0000000100000004000000070000000107
-> INVALID Expected 4 or 0 byte int (1)
UPDATE t SET fm = ? WHERE k = 1
-- with 0x000000010000000400000007
-> INVALID Not enough bytes to read a map
UPDATE t SET fm = ? WHERE k = 1
-- with 0x000000010000000400000007ffffffff
-> INVALID Null value read when not allowed
UPDATE t SET n = ? WHERE k = 1
-- with 0x000000010000000400000001
-> INVALID Not enough bytes to read a set
UPDATE t SET l = l + ? WHERE k = 1
-- with 0x000000020000000400000007
-> INVALID Not enough bytes to read a list
UPDATE t SET s = s - ? WHERE k = 1
-- with 0x000000020000000400000007
-> INVALID Not enough bytes to read a set
UPDATE t SET m = m + ? WHERE k = 1
-- with 0x000000020000000400000007
-> INVALID Not enough bytes to read a map
UPDATE t SET m = m - ? WHERE k = 1
-- with 0x000000020000000400000007
-> INVALID Not enough bytes to read a set
SELECT k FROM t WHERE k IN ?
-- with 0x000000020000000400000007
-> INVALID Not enough bytes to read a list
SELECT k FROM t WHERE fs = ? ALLOW FILTERING
-- with 0x000000020000000400000007
-> INVALID Not enough bytes to read a set
DELETE FROM t WHERE k = 1 IF l = ?
-- with 0x000000020000000400000007
-> INVALID Not enough bytes to read a list
UPDATE t SET t = ? WHERE k = 1
-- with 0x0000
-> INVALID Not enough bytes to read size of 0th component
UPDATE t SET t = ? WHERE k = 1
-- with 0x000000040000
-> INVALID Not enough bytes to read 0th component
UPDATE t SET t = ? WHERE k = 1
-- with 0x00000004000000070000
-> INVALID Not enough bytes to read size of 1th component
UPDATE t SET t = ? WHERE k = 1
-- with 0x00000004000000070000000261
-> INVALID Not enough bytes to read 1th component
UPDATE t SET t = ? WHERE k = 1
-- with 0x0000000400000007000000016100
-> INVALID Invalid remaining data after end of tuple value
UPDATE t SET t = ? WHERE k = 1
-- with 0x0000000107
-> INVALID Expected 4 or 0 byte int (1)
UPDATE t SET u = ? WHERE k = 1
-- with 0x0000
-> SERVER_ERROR org.apache.cassandra.serializers.MarshalException: Not enough bytes to read size of 0th field a
=> INVALID Not enough bytes to read size of 0th component
UPDATE t SET u = ? WHERE k = 1
-- with 0x000000040000
-> SERVER_ERROR org.apache.cassandra.serializers.MarshalException: Not enough bytes to read 0th field a
=> INVALID Not enough bytes to read 0th component
UPDATE t SET u = ? WHERE k = 1
-- with 0x00000004000000070000
-> SERVER_ERROR org.apache.cassandra.serializers.MarshalException: Not enough bytes to read size of 1th field b
=> INVALID Not enough bytes to read size of 1th component
UPDATE t SET u = ? WHERE k = 1
-- with 0x00000004000000070000000261
-> SERVER_ERROR org.apache.cassandra.serializers.MarshalException: Not enough bytes to read 1th field b
=> INVALID Not enough bytes to read 1th component
UPDATE t SET u = ? WHERE k = 1
-- with 0x0000000400000007000000016100
-> SERVER_ERROR org.apache.cassandra.serializers.MarshalException: Invalid remaining data after end of UDT value
=> INVALID Invalid remaining data after end of UDT value
UPDATE t SET u = ? WHERE k = 1
-- with 0x0000000107
-> SERVER_ERROR org.apache.cassandra.serializers.MarshalException: Failure validating the 0th field a; Expected 4 or 0 byte int (1)
=> INVALID Expected 4 or 0 byte int (1)
UPDATE t SET fu = ? WHERE k = 1
-- with 0x0000
-> SERVER_ERROR org.apache.cassandra.serializers.MarshalException: Not enough bytes to read size of 0th field a
=> INVALID Not enough bytes to read size of 0th component
UPDATE t SET fu = ? WHERE k = 1
-- with 0x000000040000
-> SERVER_ERROR org.apache.cassandra.serializers.MarshalException: Not enough bytes to read 0th field a
=> INVALID Not enough bytes to read 0th component
UPDATE t SET fu = ? WHERE k = 1
-- with 0x00000004000000070000
-> SERVER_ERROR org.apache.cassandra.serializers.MarshalException: Not enough bytes to read size of 1th field b
=> INVALID Not enough bytes to read size of 1th component
UPDATE t SET fu = ? WHERE k = 1
-- with 0x00000004000000070000000261
-> SERVER_ERROR org.apache.cassandra.serializers.MarshalException: Not enough bytes to read 1th field b
=> INVALID Not enough bytes to read 1th component
UPDATE t SET fu = ? WHERE k = 1
-- with 0x0000000400000007000000016100
-> SERVER_ERROR org.apache.cassandra.serializers.MarshalException: Invalid remaining data after end of UDT value
=> INVALID Invalid remaining data after end of UDT value
UPDATE t SET fu = ? WHERE k = 1
-- with 0x0000000107
-> SERVER_ERROR org.apache.cassandra.serializers.MarshalException: Failure validating the 0th field a; Expected 4 or 0 byte int (1)
=> INVALID Expected 4 or 0 byte int (1)
UPDATE t SET v = ? WHERE k = 1
-- with 0x00000001
-> INVALID Not enough bytes to read a vector<int, 2>
UPDATE t SET v = ? WHERE k = 1
-- with 0x000000010000000200
-> INVALID Unexpected 1 extraneous bytes after vector<int, 2> value
UPDATE t SET w = ? WHERE k = 1
-- with 0x0161
-> INVALID Not enough bytes to read a vector<text, 2>
UPDATE t SET w = ? WHERE k = 1
-- with 0x01610561
-> SERVER_ERROR java.lang.IndexOutOfBoundsException: Attempted to read 5, but the size is 1
=> INVALID Not enough bytes to read a vector<text, 2>
UPDATE t SET w = ? WHERE k = 1
-- with 0x0161016200
-> INVALID Unexpected 1 extraneous bytes after vector<text, 2> value
