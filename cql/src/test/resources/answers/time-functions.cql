// Conversions between timeuuids, timestamps and dates.
CREATE TABLE t (k int, u timeuuid, at timestamp, day date, t time, b bigint, id uuid, d duration, PRIMARY KEY (k, u))
INSERT INTO t (k, u, at, day, t, b, d) VALUES (1, e6c2a2f0-ffa8-11e4-8080-808080808080, '2016-09-27 16:12:34.567+0000', '2016-09-27', '16:12:34.567', 1474992754567, 2h)
INSERT INTO t (k, u) VALUES (2, min_timeuuid(0))
SELECT to_date(u), to_date(at), to_timestamp(u), to_timestamp(day), to_unix_timestamp(u), to_unix_timestamp(at), to_unix_timestamp(day) FROM t
-> system.to_date(u) date | system.to_date(at) date | system.to_timestamp(u) timestamp | system.to_timestamp(day) timestamp | system.to_unix_timestamp(u) bigint | system.to_unix_timestamp(at) bigint | system.to_unix_timestamp(day) bigint
-> '2015-05-21' | '2016-09-27' | '2015-05-21 11:02:41.906Z' | '2016-09-27 00:00:00.000Z' | 1432206161906 | 1474992754567 | 1474934400000
-> '1970-01-01' | null | '1970-01-01 00:00:00.000Z' | null | 0 | null | null
SELECT toDate(u), toDate(at), toTimestamp(u), toTimestamp(day), toUnixTimestamp(u), toUnixTimestamp(at), toUnixTimestamp(day) FROM t
-> system.todate(u) date | system.todate(at) date | system.totimestamp(u) timestamp | system.totimestamp(day) timestamp | system.tounixtimestamp(u) bigint | system.tounixtimestamp(at) bigint | system.tounixtimestamp(day) bigint
-> '2015-05-21' | '2016-09-27' | '2015-05-21 11:02:41.906Z' | '2016-09-27 00:00:00.000Z' | 1432206161906 | 1474992754567 | 1474934400000
-> '1970-01-01' | null | '1970-01-01 00:00:00.000Z' | null | 0 | null | null
SELECT min_timeuuid(at), max_timeuuid(at), minTimeuuid(b), maxTimeuuid('2020-01-01'), min_timeuuid(1) FROM t
-> system.min_timeuuid(at) timeuuid | system.max_timeuuid(at) timeuuid | system.mintimeuuid(b) timeuuid | system.maxtimeuuid('2020-01-01') timeuuid | system.min_timeuuid(1) timeuuid
-> 3353c970-84cd-11e6-8080-808080808080 | 3353f07f-84cd-11e6-7f7f-7f7f7f7f7f7f | 3353c970-84cd-11e6-8080-808080808080 | a747e70f-2c29-11ea-7f7f-7f7f7f7f7f7f | 13816710-1dd2-11b2-8080-808080808080
-> null | null | null | a747e70f-2c29-11ea-7f7f-7f7f7f7f7f7f | 13816710-1dd2-11b2-8080-808080808080
SELECT to_date(b), to_unix_timestamp(b), to_timestamp(k) FROM t
-> system.to_date(b) date | system.to_unix_timestamp(b) bigint | system.to_timestamp(k) timestamp
-> '2016-09-27' | 1474992754567 | '-5877641-06-24 00:00:00.000Z'
-> null | null | '-5877641-06-25 00:00:00.000Z'
SELECT to_timestamp(at) FROM t
-> INVALID Invalid call to function to_timestamp, none of its type signatures match (known type signatures: system.to_timestamp : (date) -> timestamp, system.to_timestamp : (timeuuid) -> timestamp)
SELECT to_timestamp(b) FROM t
-> INVALID Invalid call to function to_timestamp, none of its type signatures match (known type signatures: system.to_timestamp : (date) -> timestamp, system.to_timestamp : (timeuuid) -> timestamp)
SELECT to_date(day) FROM t
-> INVALID Invalid call to function to_date, none of its type signatures match (known type signatures: system.to_date : (timestamp) -> date, system.to_date : (timeuuid) -> date)
SELECT to_date(id) FROM t
-> INVALID Invalid call to function to_date, none of its type signatures match (known type signatures: system.to_date : (timestamp) -> date, system.to_date : (timeuuid) -> date)
SELECT to_date('2020-01-01 10:00'), to_timestamp('2020-01-01'), to_date(e6c2a2f0-ffa8-11e4-8080-808080808080) FROM t WHERE k = 1
-> system.to_date('2020-01-01 10:00') date | system.to_timestamp('2020-01-01') timestamp | system.to_date(e6c2a2f0-ffa8-11e4-8080-808080808080) date
-> '2020-01-01' | '2020-01-01 00:00:00.000Z' | '2015-05-21'
SELECT to_unix_timestamp('2020-01-01') FROM t
-> INVALID Ambiguous call to function to_unix_timestamp (can be matched by following signatures: system.to_unix_timestamp : (date) -> bigint, system.to_unix_timestamp : (timestamp) -> bigint): use type casts to disambiguate
SELECT to_date(?) FROM t
-- prepare
-> INVALID Ambiguous call to function to_date (can be matched by following signatures: system.to_date : (timestamp) -> date, system.to_date : (timeuuid) -> date): use type casts to disambiguate
SELECT to_date(null) FROM t
-> INVALID Ambiguous call to function to_date (can be matched by following signatures: system.to_date : (timestamp) -> date, system.to_date : (timeuuid) -> date): use type casts to disambiguate
SELECT to_date() FROM t
-> INVALID Invalid call to function to_date, none of its type signatures match (known type signatures: system.to_date : (timestamp) -> date, system.to_date : (timeuuid) -> date)
SELECT min_timeuuid(day) FROM t
-> INVALID Type error: day cannot be passed as argument 0 of function system.min_timeuuid of type timestamp
SELECT min_timeuuid() FROM t
-> INVALID Invalid number of arguments in call to function system.min_timeuuid: 1 required but 0 provided
SELECT now(1) FROM t
-> INVALID Invalid number of arguments in call to function system.now: 0 required but 1 provided
SELECT now(), uuid(), current_timestamp(), current_date(), current_time(), current_timeuuid(), currentTimestamp(), currentDate(), currentTime(), currentTimeUUID() FROM t WHERE k = 9
-> system.now() timeuuid | system.uuid() uuid | system.current_timestamp() timestamp | system.current_date() date | system.current_time() time | system.current_timeuuid() timeuuid | system.currenttimestamp() timestamp | system.currentdate() date | system.currenttime() time | system.currenttimeuuid() timeuuid
SELECT k FROM t WHERE k = 1 AND u > min_timeuuid('2015-05-21') AND u < max_timeuuid('2015-05-22')
-> k int
-> 1
SELECT k FROM t WHERE k = 1 AND u > minTimeuuid(?) AND u < maxTimeuuid(? + 1d)
-- prepare
-> markers arg0(system.mintimeuuid) timestamp | arg0(system._add) timestamp
-> result k int
SELECT k FROM t WHERE k = 1 AND u < now()
-> k int
-> 1
SELECT k FROM t WHERE k = 1 AND u < uuid()
-> INVALID Type error: cannot assign result of function system.uuid (type uuid) to u (type timeuuid)
SELECT k FROM t WHERE k = now()
-> INVALID Type error: cannot assign result of function system.now (type timeuuid) to k (type int)
SELECT k FROM t WHERE k = 1 AND u = min_timeuuid(null)
-> INVALID Invalid null value in condition for column u
INSERT INTO t (k, u, id, at, day, t, b) VALUES (3, now(), now(), to_timestamp(now()), to_date(now()), current_time(), current_timestamp())
INSERT INTO t (k, u, at) VALUES (3, now(), to_unix_timestamp(now()))
INSERT INTO t (k, u, at) VALUES (3, now(), now())
-> INVALID Type error: cannot assign result of function system.now (type timeuuid) to at (type timestamp)
INSERT INTO t (k, u, day) VALUES (3, now(), to_timestamp(now()))
-> INVALID Invalid call to function to_timestamp, none of its type signatures match (known type signatures: system.to_timestamp : (date) -> timestamp, system.to_timestamp : (timeuuid) -> timestamp)
INSERT INTO t (k, u, at) VALUES (3, now(), 'now')
SELECT count(*), count(at) FROM t WHERE k = 3 AND at > '2020-01-01' - 100y ALLOW FILTERING
-> count bigint | system.count(at) bigint
-> 3 | 3

// Cassandra gives a time before 1970 the date of the next day.
SELECT to_date((timestamp) '1969-12-31 12:00') AS day FROM t WHERE k = 1
-> day date
-> '1970-01-01'
=> day date
=> '1969-12-31'

// Cassandra 5.0 no longer has these two functions.
SELECT dateOf(u), unixTimestampOf(u) FROM t WHERE k = 1
-> INVALID Unknown function 'dateof'
=> system.dateof(u) timestamp | system.unixtimestampof(u) bigint
=> '2015-05-21 11:02:41.906Z' | 1432206161906

// Rounding down.
SELECT floor(at, 1h), floor(at, 5m), floor(at, 1d), floor(at, 1w), floor(at, 1mo), floor(at, 1y), floor(at, d), floor(at, 0s) FROM t WHERE k IN (1, 2)
-> system.floor(at, 1h) timestamp | system.floor(at, 5m) timestamp | system.floor(at, 1d) timestamp | system.floor(at, 1w) timestamp | system.floor(at, 1mo) timestamp | system.floor(at, 1y) timestamp | system.floor(at, d) timestamp | system.floor(at, 0s) timestamp
-> '2016-09-27 16:00:00.000Z' | '2016-09-27 16:10:00.000Z' | '2016-09-27 00:00:00.000Z' | '2016-09-22 00:00:00.000Z' | '2016-09-01 00:00:00.000Z' | '2016-01-01 00:00:00.000Z' | '2016-09-27 16:00:00.000Z' | '2016-09-27 16:12:34.567Z'
-> null | null | null | null | null | null | null | null
SELECT floor(at, 2h, '2016-09-27 01:30'), floor(at, 5mo, '2015-01-15'), floor(at, 1mo1d, '2016-01-01'), floor(at, 1y1h, '2000-01-01'), floor(at, 1h, at) FROM t WHERE k = 1
-> system.floor(at, 2h, '2016-09-27 01:30') timestamp | system.floor(at, 5mo, '2015-01-15') timestamp | system.floor(at, 1mo1d, '2016-01-01') timestamp | system.floor(at, 1y1h, '2000-01-01') timestamp | system.floor(at, 1h, at) timestamp
-> '2016-09-27 15:30:00.000Z' | '2016-09-15 00:00:00.000Z' | '2016-09-09 00:00:00.000Z' | '2016-01-01 16:00:00.000Z' | '2016-09-27 16:12:34.567Z'
SELECT floor(u, 1h), floor(u, 1d, '2015-01-01 12:00'), floor(day, 1mo), floor(day, 10d, '2016-09-01'), floor(t, 15m), floor(t, 24h), floor(t, 0s) FROM t WHERE k = 1
-> system.floor(u, 1h) timestamp | system.floor(u, 1d, '2015-01-01 12:00') timestamp | system.floor(day, 1mo) date | system.floor(day, 10d, '2016-09-01') date | system.floor(t, 15m) time | system.floor(t, 24h) time | system.floor(t, 0s) time
-> '2015-05-21 11:00:00.000Z' | '2015-05-20 12:00:00.000Z' | '2016-09-01' | '2016-09-21' | '16:00:00.000000000' | '00:00:00.000000000' | '16:12:34.567000000'
SELECT floor(at, ?, ?), floor(t, ?) FROM t WHERE k = 1
-- prepare
-> markers [selection] duration | [selection] timestamp | [selection] duration
-> result system.floor(at, ?, ?) timestamp | system.floor(t, ?) time
SELECT floor(at, ?, ?), floor(t, ?) FROM t WHERE k = 1
-- with 1h, '2016-01-01', 1s
-> system.floor(at, ?, ?) timestamp | system.floor(t, ?) time
-> '2016-09-27 16:00:00.000Z' | '16:12:34.000000000'
SELECT floor(at, ?, ?), floor(t, ?) FROM t WHERE k = 1
-- with null, '2016-01-01', null
-> system.floor(at, ?, ?) timestamp | system.floor(t, ?) time
-> null | null
SELECT floor(at, ?, ?), floor(t, ?) FROM t WHERE k = 1
-- with 1h, null, 1s
-> system.floor(at, ?, ?) timestamp | system.floor(t, ?) time
-> null | '16:12:34.000000000'
SELECT floor(at, ?, ?), floor(t, ?) FROM t WHERE k = 1
-- with unset, null, 1s
-> INVALID Invalid unset value for argument in call to function floor
SELECT floor(at, 1ns) FROM t WHERE k = 1
-> INVALID The floor cannot be computed for the 1ns duration as precision is below 1 millisecond
SELECT floor(at, -1h) FROM t WHERE k = 1
-> INVALID Negative durations are not supported by the floor function
SELECT floor(at, 1h, '2020-01-01') FROM t WHERE k = 1
-> INVALID The floor function starting time is greater than the provided time
SELECT floor(day, 1h) FROM t WHERE k = 1
-> INVALID The floor on date values cannot be computed for the 1h duration as precision is below 1 day
SELECT floor(t, 1d) FROM t WHERE k = 1
-> INVALID For time values, the floor can only be computed for durations smaller that a day
SELECT floor(t, -1h) FROM t WHERE k = 1
-> INVALID Negative durations are not supported by the floor function
SELECT floor(at) FROM t
-> INVALID Invalid call to function floor, none of its type signatures match (known type signatures: system.floor : (date, duration) -> date, system.floor : (date, duration, date) -> date, system.floor : (time, duration) -> time, system.floor : (timestamp, duration) -> timestamp, system.floor : (timestamp, duration, timestamp) -> timestamp, system.floor : (timeuuid, duration) -> timestamp, system.floor : (timeuuid, duration, timestamp) -> timestamp)
SELECT floor(1.5) FROM t
-> INVALID Invalid call to function floor, none of its type signatures match (known type signatures: system.floor : (date, duration) -> date, system.floor : (date, duration, date) -> date, system.floor : (time, duration) -> time, system.floor : (timestamp, duration) -> timestamp, system.floor : (timestamp, duration, timestamp) -> timestamp, system.floor : (timeuuid, duration) -> timestamp, system.floor : (timeuuid, duration, timestamp) -> timestamp)
SELECT floor(t, 1h, t) FROM t
-> INVALID Invalid call to function floor, none of its type signatures match (known type signatures: system.floor : (date, duration) -> date, system.floor : (date, duration, date) -> date, system.floor : (time, duration) -> time, system.floor : (timestamp, duration) -> timestamp, system.floor : (timestamp, duration, timestamp) -> timestamp, system.floor : (timeuuid, duration) -> timestamp, system.floor : (timeuuid, duration, timestamp) -> timestamp)

// Groups by a function of the last clustering column.
CREATE TABLE e (k int, c int, at timestamp, v int, s int static, PRIMARY KEY (k, c, at))
INSERT INTO e (k, c, at, v) VALUES (1, 1, '2016-09-27 16:10', 1)
INSERT INTO e (k, c, at, v) VALUES (1, 1, '2016-09-27 16:12', 2)
INSERT INTO e (k, c, at, v) VALUES (1, 1, '2016-09-27 16:15', 3)
INSERT INTO e (k, c, at, v) VALUES (1, 1, '2016-09-28 16:21', 4)
INSERT INTO e (k, c, at, v) VALUES (1, 2, '2016-09-28 16:22', 5)
INSERT INTO e (k, c, at, v) VALUES (2, 2, '2016-09-28 16:23', 6)
INSERT INTO e (k, s) VALUES (3, 1)
SELECT k, c, floor(at, 5m), min(v), max(v), count(*) FROM e GROUP BY k, c, floor(at, 5m)
-> k int | c int | system.floor(at, 5m) timestamp | system.min(v) int | system.max(v) int | count bigint
-> 1 | 1 | '2016-09-27 16:10:00.000Z' | 1 | 2 | 2
-> 1 | 1 | '2016-09-27 16:15:00.000Z' | 3 | 3 | 1
-> 1 | 1 | '2016-09-28 16:20:00.000Z' | 4 | 4 | 1
-> 1 | 2 | '2016-09-28 16:20:00.000Z' | 5 | 5 | 1
-> 2 | 2 | '2016-09-28 16:20:00.000Z' | 6 | 6 | 1
-> 3 | null | null | null | null | 1
-> WARNING Aggregation query used without partition key
SELECT k, c, at, sum(v) FROM e GROUP BY k, c, floor(at, 10m, '2016-09-27 16:01')
-> k int | c int | at timestamp | system.sum(v) int
-> 1 | 1 | '2016-09-27 16:10:00.000Z' | 1
-> 1 | 1 | '2016-09-27 16:12:00.000Z' | 5
-> 1 | 1 | '2016-09-28 16:21:00.000Z' | 4
-> 1 | 2 | '2016-09-28 16:22:00.000Z' | 5
-> 2 | 2 | '2016-09-28 16:23:00.000Z' | 6
-> 3 | null | null | 0
-> WARNING Aggregation query used without partition key
SELECT k, c, to_date(at), sum(v) FROM e GROUP BY k, c, to_date(at)
-> k int | c int | system.to_date(at) date | system.sum(v) int
-> 1 | 1 | '2016-09-27' | 6
-> 1 | 1 | '2016-09-28' | 4
-> 1 | 2 | '2016-09-28' | 5
-> 2 | 2 | '2016-09-28' | 6
-> 3 | null | null | 0
-> WARNING Aggregation query used without partition key
SELECT c, sum(v) FROM e WHERE k = 1 GROUP BY c, to_unix_timestamp(floor(at, 1h))
-> c int | system.sum(v) int
-> 1 | 6
-> 1 | 4
-> 2 | 5
SELECT floor(at, 5m), sum(v) FROM e WHERE k = 1 AND c = 1 GROUP BY floor(at, 5m) ORDER BY c DESC, at DESC
-> system.floor(at, 5m) timestamp | system.sum(v) int
-> '2016-09-28 16:20:00.000Z' | 4
-> '2016-09-27 16:15:00.000Z' | 3
-> '2016-09-27 16:10:00.000Z' | 3
SELECT k, c, sum(v) FROM e GROUP BY k, c, floor(at, 5m) LIMIT 2
-> k int | c int | system.sum(v) int
-> 1 | 1 | 3
-> 1 | 1 | 3
-> WARNING Aggregation query used without partition key
SELECT k, c, sum(v) FROM e GROUP BY k, c, floor(at, 5m) PER PARTITION LIMIT 2
-> k int | c int | system.sum(v) int
-> 1 | 1 | 3
-> 1 | 1 | 3
-> 2 | 2 | 6
-> 3 | null | 0
-> WARNING Aggregation query used without partition key
SELECT c, sum(v) FROM e WHERE k = ? GROUP BY c, floor(at, ?)
-- prepare
-> markers k int | [selection] duration; key 0
-> result c int | system.sum(v) int
SELECT c, sum(v) FROM e WHERE k = ? GROUP BY c, floor(at, ?)
-- with 1, 1d
-> c int | system.sum(v) int
-> 1 | 6
-> 1 | 4
-> 2 | 5
SELECT sum(v) FROM e GROUP BY k, floor(at, 5m)
-> INVALID Group by currently only support groups of columns following their declared order in the PRIMARY KEY
SELECT sum(v) FROM e GROUP BY k, c, floor(at, 5m), v
-> INVALID Group by is currently only supported on the columns of the PRIMARY KEY, got v
SELECT sum(v) FROM e GROUP BY k, c, floor(at, 5m), at
-> INVALID Functions are only supported on the last element of the GROUP BY clause
SELECT sum(v) FROM e GROUP BY k, c, at, floor(at, 5m)
-> INVALID Group by currently only support groups of columns following their declared order in the PRIMARY KEY
SELECT sum(v) FROM e GROUP BY k, c, floor(at, 5m, at)
-> INVALID Only monotonic functions are supported in the GROUP BY clause. Got: system.floor : (timestamp, duration(constant), timestamp) -> timestamp 
SELECT sum(v) FROM e GROUP BY k, c, min_timeuuid(at)
-> INVALID Only monotonic functions are supported in the GROUP BY clause. Got: system.min_timeuuid : (timestamp) -> timeuuid 
SELECT sum(v) FROM e GROUP BY k, abs(c)
-> INVALID Only monotonic functions are supported in the GROUP BY clause. Got: system.abs : (int) -> int 
SELECT sum(v) FROM e GROUP BY k, c + 1
-> INVALID Only monotonic functions are supported in the GROUP BY clause. Got: system."_add" : (int, int(constant)) -> int 
SELECT sum(v) FROM e GROUP BY k, c + v
-> INVALID GROUP BY functions accept only one clustering column as parameter, got: c,v
SELECT sum(v) FROM e GROUP BY k, max(c)
-> INVALID Aggregate functions are not supported within the GROUP BY clause, got: system.max
SELECT sum(v) FROM e GROUP BY abs(k)
-> INVALID Group by functions are only supported on clustering columns, got k
SELECT sum(v) FROM e GROUP BY k, now()
-> INVALID GROUP BY functions must have one clustering column name as parameter
SELECT sum(v) FROM e GROUP BY k, nothing(c)
-> INVALID Unknown function 'nothing'
SELECT DISTINCT k FROM e GROUP BY k, c, floor(at, 5m)
-> INVALID Grouping on clustering columns is not allowed for SELECT DISTINCT queries
