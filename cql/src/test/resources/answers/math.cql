// The mathematical functions. Their result has the type of their argument.
CREATE TABLE n (k int PRIMARY KEY, t tinyint, s smallint, i int, b bigint, f float, d double, v varint, e decimal)
INSERT INTO n (k, t, s, i, b, f, d, v, e) VALUES (1, 5, 10, 20, 40, 2.5, 2.5, 100, 2.5)
INSERT INTO n (k, t, s, i, b, f, d, v, e) VALUES (2, -128, -3, -2147483648, -4, -2.5, -2.5, -7, -2.5)
INSERT INTO n (k, t, s, i, b, f, d, v, e) VALUES (3, 1, 1, 1, 1, 0, 0, 1, 1234.5678)
INSERT INTO n (k) VALUES (4)
SELECT abs(t), abs(s), abs(i), abs(b), abs(f), abs(d) FROM n
-> system.abs(t) tinyint | system.abs(s) smallint | system.abs(i) int | system.abs(b) bigint | system.abs(f) float | system.abs(d) double
-> 5 | 10 | 20 | 40 | 2.5 | 2.5
-> -128 | 3 | -2147483648 | 4 | 2.5 | 2.5
-> null | null | null | null | null | null
-> 1 | 1 | 1 | 1 | 0.0 | 0.0
SELECT abs(v), abs(e) FROM n WHERE k IN (1, 2, 3, 4)
-> system.abs(v) varint | system.abs(e) decimal
-> 100 | 2.5
-> 7 | 2.5
-> 1 | 1234.5678
-> null | null
SELECT round(t), round(s), round(i), round(b), round(f), round(d) FROM n
-> system.round(t) tinyint | system.round(s) smallint | system.round(i) int | system.round(b) bigint | system.round(f) float | system.round(d) double
-> 5 | 10 | 20 | 40 | 3.0 | 3.0
-> -128 | -3 | -2147483648 | -4 | -2.0 | -2.0
-> null | null | null | null | null | null
-> 1 | 1 | 1 | 1 | 0.0 | 0.0
SELECT round(v), round(e) FROM n WHERE k IN (1, 2, 3, 4)
-> system.round(v) varint | system.round(e) decimal
-> 100 | 3
-> -7 | -3
-> 1 | 1235
-> null | null
SELECT exp(t), exp(s), exp(i), exp(b), exp(f), exp(d) FROM n
-> system.exp(t) tinyint | system.exp(s) smallint | system.exp(i) int | system.exp(b) bigint | system.exp(f) float | system.exp(d) double
-> -108 | 22026 | 485165195 | 235385266837020000 | 12.182494 | 12.182493960703473
-> 0 | 0 | 0 | 0 | 0.082085 | 0.0820849986238988
-> null | null | null | null | null | null
-> 2 | 2 | 2 | 2 | 1.0 | 1.0
SELECT exp(v), exp(e) FROM n WHERE k IN (1, 2, 3, 4)
-> system.exp(v) varint | system.exp(e) decimal
-> 26881171418161354484126255515800000000000000 | 12.182493960703473438070175951168
-> 0 | 0.082084998623898795169528674467160
-> 2 | 1.4654907293095947998348213850398E+536
-> null | null
SELECT log(t), log(s), log(i), log(b), log(f), log(d) FROM n
-> system.log(t) tinyint | system.log(s) smallint | system.log(i) int | system.log(b) bigint | system.log(f) float | system.log(d) double
-> 1 | 2 | 2 | 3 | 0.91629076 | 0.9162907318741551
-> 0 | 0 | 0 | 0 | NaN | NaN
-> null | null | null | null | null | null
-> 0 | 0 | 0 | 0 | -Infinity | -Infinity
SELECT log(v), log(e) FROM n WHERE k IN (1, 3, 4)
-> system.log(v) varint | system.log(e) decimal
-> 4 | 0.91629073187415506518352721176801
-> 0 | 7.1184762282977862925087925363871
-> null | null
SELECT log10(t), log10(s), log10(i), log10(b), log10(f), log10(d) FROM n
-> system.log10(t) tinyint | system.log10(s) smallint | system.log10(i) int | system.log10(b) bigint | system.log10(f) float | system.log10(d) double
-> 0 | 1 | 1 | 1 | 0.39794 | 0.3979400086720376
-> 0 | 0 | 0 | 0 | NaN | NaN
-> null | null | null | null | null | null
-> 0 | 0 | 0 | 0 | -Infinity | -Infinity
SELECT log10(v), log10(e) FROM n WHERE k IN (1, 3, 4)
-> system.log10(v) varint | system.log10(e) decimal
-> 2 | 0.39794000867203760957252221055101
-> 0 | 3.0915149455092012746551105421561
-> null | null
// Cassandra fails with a Java exception.
SELECT log(e) FROM n WHERE k = 2
-> SERVER_ERROR java.lang.ArithmeticException: Natural log of number zero or less
=> FUNCTION_FAILURE execution of 'system.log[decimal]' failed: Natural log of number zero or less
SELECT log10(v) FROM n WHERE k = 2
-> SERVER_ERROR java.lang.ArithmeticException: Log10 of number zero or less
=> FUNCTION_FAILURE execution of 'system.log10[varint]' failed: Log10 of number zero or less
SELECT abs(-1), abs(-1.5), round(0.5), exp(1), log(100), log10(1000.0), abs(-5000000000) FROM n WHERE k = 1
-> system.abs(-1) int | system.abs(-1.5) double | system.round(0.5) double | system.exp(1) int | system.log(100) int | system.log10(1000.0) double | system.abs(-5000000000) bigint
-> 1 | 1.5 | 1.0 | 2 | 4 | 3.0 | 5000000000
SELECT round((double) NaN), round((float) 0.49999997), abs((double) -Infinity), abs((float) -0.0) FROM n WHERE k = 1
-> system.round((double)NaN) double | system.round((float)0.49999997) float | system.abs((double)-Infinity) double | system.abs((float)-0.0) float
-> 0.0 | 0.0 | Infinity | 0.0
SELECT abs(?) FROM n
-- prepare
-> INVALID Ambiguous call to function abs (can be matched by following signatures: system.abs : (bigint) -> bigint, system.abs : (counter) -> counter, system.abs : (decimal) -> decimal, system.abs : (double) -> double, system.abs : (float) -> float, system.abs : (int) -> int, system.abs : (smallint) -> smallint, system.abs : (tinyint) -> tinyint, system.abs : (varint) -> varint): use type casts to disambiguate
SELECT abs((int) ?) FROM n WHERE k = 1
-- prepare
-> markers [selection] int
-> result system.abs((int)?) int
SELECT abs((int) ?) FROM n WHERE k = 1
-- with -3
-> system.abs((int)?) int
-> 3
SELECT abs((int) ?) FROM n WHERE k = 1
-- with null
-> system.abs((int)?) int
-> null
SELECT abs((int) ?) FROM n WHERE k = 1
-- with unset
-> INVALID Invalid unset value for argument in call to function abs
SELECT abs('a') FROM n
-> INVALID Invalid call to function abs, none of its type signatures match (known type signatures: system.abs : (bigint) -> bigint, system.abs : (counter) -> counter, system.abs : (decimal) -> decimal, system.abs : (double) -> double, system.abs : (float) -> float, system.abs : (int) -> int, system.abs : (smallint) -> smallint, system.abs : (tinyint) -> tinyint, system.abs : (varint) -> varint)
SELECT abs() FROM n
-> INVALID Invalid call to function abs, none of its type signatures match (known type signatures: system.abs : (bigint) -> bigint, system.abs : (counter) -> counter, system.abs : (decimal) -> decimal, system.abs : (double) -> double, system.abs : (float) -> float, system.abs : (int) -> int, system.abs : (smallint) -> smallint, system.abs : (tinyint) -> tinyint, system.abs : (varint) -> varint)
SELECT abs(i, i) FROM n
-> INVALID Invalid call to function abs, none of its type signatures match (known type signatures: system.abs : (bigint) -> bigint, system.abs : (counter) -> counter, system.abs : (decimal) -> decimal, system.abs : (double) -> double, system.abs : (float) -> float, system.abs : (int) -> int, system.abs : (smallint) -> smallint, system.abs : (tinyint) -> tinyint, system.abs : (varint) -> varint)
SELECT sum(abs(i)), round(avg(d)), abs(min(s)) FROM n WHERE k IN (1, 3)
-> system.sum(system.abs(i)) int | system.round(system.avg(d)) double | system.abs(system.min(s)) smallint
-> 21 | 1.0 | 1
-> WARNING Aggregation query used on multiple partition keys (IN restriction)

// In terms.
INSERT INTO n (k, i, d, e, v) VALUES (abs(-5), abs(-3), round(2.6), abs(-1.50), abs(-8))
SELECT i, d, e, v FROM n WHERE k = abs(-5)
-> i int | d double | e decimal | v varint
-> 3 | 3.0 | 1.50 | 8
INSERT INTO n (k, b) VALUES (5, abs(-3))
INSERT INTO n (k, f) VALUES (5, log(2))
INSERT INTO n (k, d) VALUES (5, exp(?))
-- prepare
-> markers arg0(system.exp) double
-> result none
INSERT INTO n (k, d) VALUES (5, exp(?))
-- with 0
SELECT b, f, d FROM n WHERE k = 5
-> b bigint | f float | d double
-> 3 | 0.6931472 | 1.0
