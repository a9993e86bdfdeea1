// Operators on all pairs of numeric types.
CREATE TABLE n (k int PRIMARY KEY, t tinyint, s smallint, i int, b bigint, f float, d double, v varint, e decimal)
INSERT INTO n (k, t, s, i, b, f, d, v, e) VALUES (1, 1, 2, 3, 4, 5.5, 6.5, 7, 8.5)
INSERT INTO n (k, t, s, i, b, f, d, v, e) VALUES (2, 127, 32767, 2147483647, 9007199254740992, 3.25E5, -0.125, 123456789012345678901234567890, -0.001)
INSERT INTO n (k, t, s, i, b, f, d, v, e) VALUES (3, 0, 0, 0, 0, 0, 0, 0, 0)
INSERT INTO n (k) VALUES (4)
SELECT t + t, t + s, t + i, t + b, t + f, t + d, t + v, t + e FROM n WHERE k IN (1, 2, 4)
-> t + t tinyint | t + s smallint | t + i int | t + b bigint | t + f float | t + d double | t + v varint | t + e decimal
-> 2 | 3 | 4 | 5 | 6.5 | 7.5 | 8 | 9.5
-> -2 | -32642 | -2147483522 | 9007199254741119 | 325127.0 | 126.875 | 123456789012345678901234568017 | 126.999
-> null | null | null | null | null | null | null | null
SELECT s + t, s + s, s + i, s + b, s + f, s + d, s + v, s + e FROM n WHERE k IN (1, 2, 4)
-> s + t smallint | s + s smallint | s + i int | s + b bigint | s + f float | s + d double | s + v varint | s + e decimal
-> 3 | 4 | 5 | 6 | 7.5 | 8.5 | 9 | 10.5
-> -32642 | -2 | -2147450882 | 9007199254773759 | 357767.0 | 32766.875 | 123456789012345678901234600657 | 32766.999
-> null | null | null | null | null | null | null | null
SELECT i + t, i + s, i + i, i + b, i + f, i + d, i + v, i + e FROM n WHERE k IN (1, 2, 4)
-> i + t int | i + s int | i + i int | i + b bigint | i + f float | i + d double | i + v varint | i + e decimal
-> 4 | 5 | 6 | 7 | 8.5 | 9.5 | 10 | 11.5
-> -2147483522 | -2147450882 | -2 | 9007201402224639 | 2.1478088E9 | 2.147483646875E9 | 123456789012345678903382051537 | 2147483646.999
-> null | null | null | null | null | null | null | null
SELECT b + t, b + s, b + i, b + b, b + f, b + d, b + v, b + e FROM n WHERE k IN (1, 2, 4)
-> b + t bigint | b + s bigint | b + i bigint | b + b bigint | b + f double | b + d double | b + v varint | b + e decimal
-> 5 | 6 | 7 | 8 | 9.5 | 10.5 | 11 | 12.5
-> 9007199254741119 | 9007199254773759 | 9007201402224639 | 18014398509481984 | 9.007199255065992E15 | 9.007199254740992E15 | 123456789012354686100489308882 | 9007199254740991.999
-> null | null | null | null | null | null | null | null
SELECT f + t, f + s, f + i, f + b, f + f, f + d, f + v, f + e FROM n WHERE k IN (1, 2, 4)
-> f + t float | f + s float | f + i float | f + b double | f + f float | f + d double | f + v decimal | f + e decimal
-> 6.5 | 7.5 | 8.5 | 9.5 | 11.0 | 12.0 | 12.5 | 14.0
-> 325127.0 | 357767.0 | 2.1478088E9 | 9.007199255065992E15 | 650000.0 | 324999.875 | 123456789012345678901234892890.0 | 324999.999
-> null | null | null | null | null | null | null | null
SELECT d + t, d + s, d + i, d + b, d + f, d + d, d + v, d + e FROM n WHERE k IN (1, 2, 4)
-> d + t double | d + s double | d + i double | d + b double | d + f double | d + d double | d + v decimal | d + e decimal
-> 7.5 | 8.5 | 9.5 | 10.5 | 12.0 | 13.0 | 13.5 | 15.0
-> 126.875 | 32766.875 | 2.147483646875E9 | 9.007199254740992E15 | 324999.875 | -0.25 | 123456789012345678901234567889.875 | -0.126
-> null | null | null | null | null | null | null | null
SELECT v + t, v + s, v + i, v + b, v + f, v + d, v + v, v + e FROM n WHERE k IN (1, 2, 4)
-> v + t varint | v + s varint | v + i varint | v + b varint | v + f decimal | v + d decimal | v + v varint | v + e decimal
-> 8 | 9 | 10 | 11 | 12.5 | 13.5 | 14 | 15.5
-> 123456789012345678901234568017 | 123456789012345678901234600657 | 123456789012345678903382051537 | 123456789012354686100489308882 | 123456789012345678901234892890.0 | 123456789012345678901234567889.875 | 246913578024691357802469135780 | 123456789012345678901234567889.999
-> null | null | null | null | null | null | null | null
SELECT e + t, e + s, e + i, e + b, e + f, e + d, e + v, e + e FROM n WHERE k IN (1, 2, 4)
-> e + t decimal | e + s decimal | e + i decimal | e + b decimal | e + f decimal | e + d decimal | e + v decimal | e + e decimal
-> 9.5 | 10.5 | 11.5 | 12.5 | 14.0 | 15.0 | 15.5 | 17.0
-> 126.999 | 32766.999 | 2147483646.999 | 9007199254740991.999 | 324999.999 | -0.126 | 123456789012345678901234567889.999 | -0.002
-> null | null | null | null | null | null | null | null
SELECT t - t, t - s, t - i, t - b, t - f, t - d, t - v, t - e FROM n WHERE k IN (1, 2, 4)
-> t - t tinyint | t - s smallint | t - i int | t - b bigint | t - f float | t - d double | t - v varint | t - e decimal
-> 0 | -1 | -2 | -3 | -4.5 | -5.5 | -6 | -7.5
-> 0 | -32640 | -2147483520 | -9007199254740865 | -324873.0 | 127.125 | -123456789012345678901234567763 | 127.001
-> null | null | null | null | null | null | null | null
SELECT s - t, s - s, s - i, s - b, s - f, s - d, s - v, s - e FROM n WHERE k IN (1, 2, 4)
-> s - t smallint | s - s smallint | s - i int | s - b bigint | s - f float | s - d double | s - v varint | s - e decimal
-> 1 | 0 | -1 | -2 | -3.5 | -4.5 | -5 | -6.5
-> 32640 | 0 | -2147450880 | -9007199254708225 | -292233.0 | 32767.125 | -123456789012345678901234535123 | 32767.001
-> null | null | null | null | null | null | null | null
SELECT i - t, i - s, i - i, i - b, i - f, i - d, i - v, i - e FROM n WHERE k IN (1, 2, 4)
-> i - t int | i - s int | i - i int | i - b bigint | i - f float | i - d double | i - v varint | i - e decimal
-> 2 | 1 | 0 | -1 | -2.5 | -3.5 | -4 | -5.5
-> 2147483520 | 2147450880 | 0 | -9007197107257345 | 2.1471587E9 | 2.147483647125E9 | -123456789012345678899087084243 | 2147483647.001
-> null | null | null | null | null | null | null | null
SELECT b - t, b - s, b - i, b - b, b - f, b - d, b - v, b - e FROM n WHERE k IN (1, 2, 4)
-> b - t bigint | b - s bigint | b - i bigint | b - b bigint | b - f double | b - d double | b - v varint | b - e decimal
-> 3 | 2 | 1 | 0 | -1.5 | -2.5 | -3 | -4.5
-> 9007199254740865 | 9007199254708225 | 9007197107257345 | 0 | 9.007199254415992E15 | 9.007199254740992E15 | -123456789012336671701979826898 | 9007199254740992.001
-> null | null | null | null | null | null | null | null
SELECT f - t, f - s, f - i, f - b, f - f, f - d, f - v, f - e FROM n WHERE k IN (1, 2, 4)
-> f - t float | f - s float | f - i float | f - b double | f - f float | f - d double | f - v decimal | f - e decimal
-> 4.5 | 3.5 | 2.5 | 1.5 | 0.0 | -1.0 | -1.5 | -3.0
-> 324873.0 | 292233.0 | -2.1471587E9 | -9.007199254415992E15 | 0.0 | 325000.125 | -123456789012345678901234242890.0 | 325000.001
-> null | null | null | null | null | null | null | null
SELECT d - t, d - s, d - i, d - b, d - f, d - d, d - v, d - e FROM n WHERE k IN (1, 2, 4)
-> d - t double | d - s double | d - i double | d - b double | d - f double | d - d double | d - v decimal | d - e decimal
-> 5.5 | 4.5 | 3.5 | 2.5 | 1.0 | 0.0 | -0.5 | -2.0
-> -127.125 | -32767.125 | -2.147483647125E9 | -9.007199254740992E15 | -325000.125 | 0.0 | -123456789012345678901234567890.125 | -0.124
-> null | null | null | null | null | null | null | null
SELECT v - t, v - s, v - i, v - b, v - f, v - d, v - v, v - e FROM n WHERE k IN (1, 2, 4)
-> v - t varint | v - s varint | v - i varint | v - b varint | v - f decimal | v - d decimal | v - v varint | v - e decimal
-> 6 | 5 | 4 | 3 | 1.5 | 0.5 | 0 | -1.5
-> 123456789012345678901234567763 | 123456789012345678901234535123 | 123456789012345678899087084243 | 123456789012336671701979826898 | 123456789012345678901234242890.0 | 123456789012345678901234567890.125 | 0 | 123456789012345678901234567890.001
-> null | null | null | null | null | null | null | null
SELECT e - t, e - s, e - i, e - b, e - f, e - d, e - v, e - e FROM n WHERE k IN (1, 2, 4)
-> e - t decimal | e - s decimal | e - i decimal | e - b decimal | e - f decimal | e - d decimal | e - v decimal | e - e decimal
-> 7.5 | 6.5 | 5.5 | 4.5 | 3.0 | 2.0 | 1.5 | 0.0
-> -127.001 | -32767.001 | -2147483647.001 | -9007199254740992.001 | -325000.001 | 0.124 | -123456789012345678901234567890.001 | 0.000
-> null | null | null | null | null | null | null | null
SELECT t * t, t * s, t * i, t * b, t * f, t * d, t * v, t * e FROM n WHERE k IN (1, 2, 4)
-> t * t tinyint | t * s smallint | t * i int | t * b bigint | t * f float | t * d double | t * v varint | t * e decimal
-> 1 | 2 | 3 | 4 | 5.5 | 6.5 | 7 | 8.50
-> 1 | 32641 | 2147483521 | 1143914305352105984 | 4.1275E7 | -15.875 | 15679012204567901220456790122030 | -0.1270
-> null | null | null | null | null | null | null | null
SELECT s * t, s * s, s * i, s * b, s * f, s * d, s * v, s * e FROM n WHERE k IN (1, 2, 4)
-> s * t smallint | s * s smallint | s * i int | s * b bigint | s * f float | s * d double | s * v varint | s * e decimal
-> 2 | 4 | 6 | 8 | 11.0 | 13.0 | 14 | 17.00
-> 32641 | 1 | 2147450881 | -9007199254740992 | 1.0649275E10 | -4095.875 | 4045308605567530860556753086051630 | -32.7670
-> null | null | null | null | null | null | null | null
SELECT i * t, i * s, i * i, i * b, i * f, i * d, i * v, i * e FROM n WHERE k IN (1, 2, 4)
-> i * t int | i * s int | i * i int | i * b bigint | i * f float | i * d double | i * v varint | i * e decimal
-> 3 | 6 | 9 | 12 | 16.5 | 19.5 | 21 | 25.50
-> 2147483521 | 2147450881 | 1 | -9007199254740992 | 6.979322E14 | -2.68435455875E8 | 265121435515141626551514162654886294830 | -2147483.647
-> null | null | null | null | null | null | null | null
SELECT b * t, b * s, b * i, b * b, b * f, b * d, b * v, b * e FROM n WHERE k IN (1, 2, 4)
-> b * t bigint | b * s bigint | b * i bigint | b * b bigint | b * f double | b * d double | b * v varint | b * e decimal
-> 4 | 8 | 12 | 16 | 22.0 | 26.0 | 28 | 34.00
-> 1143914305352105984 | -9007199254740992 | -9007199254740992 | 0 | 2.9273397577908224E21 | -1.125899906842624E15 | 1111999897984715888793159588878203958989946880 | -9007199254740.992
-> null | null | null | null | null | null | null | null
SELECT f * t, f * s, f * i, f * b, f * f, f * d, f * v, f * e FROM n WHERE k IN (1, 2, 4)
-> f * t float | f * s float | f * i float | f * b double | f * f float | f * d double | f * v decimal | f * e decimal
-> 5.5 | 11.0 | 16.5 | 22.0 | 30.25 | 35.75 | 38.5 | 46.75
-> 4.1275E7 | 1.0649275E10 | 6.979322E14 | 2.9273397577908224E21 | 1.05625E11 | -40625.0 | 40123456429012345642901234564250000.0 | -325.0000
-> null | null | null | null | null | null | null | null
SELECT d * t, d * s, d * i, d * b, d * f, d * d, d * v, d * e FROM n WHERE k IN (1, 2, 4)
-> d * t double | d * s double | d * i double | d * b double | d * f double | d * d double | d * v decimal | d * e decimal
-> 6.5 | 13.0 | 19.5 | 26.0 | 35.75 | 42.25 | 45.5 | 55.25
-> -15.875 | -4095.875 | -2.68435455875E8 | -1.125899906842624E15 | -40625.0 | 0.015625 | -15432098626543209862654320986.250 | 0.000125
-> null | null | null | null | null | null | null | null
SELECT v * t, v * s, v * i, v * b, v * f, v * d, v * v, v * e FROM n WHERE k IN (1, 2, 4)
-> v * t varint | v * s varint | v * i varint | v * b varint | v * f decimal | v * d decimal | v * v varint | v * e decimal
-> 7 | 14 | 21 | 28 | 38.5 | 45.5 | 49 | 59.5
-> 15679012204567901220456790122030 | 4045308605567530860556753086051630 | 265121435515141626551514162654886294830 | 1111999897984715888793159588878203958989946880 | 40123456429012345642901234564250000.0 | -15432098626543209862654320986.250 | 15241578753238836750495351562536198787501905199875019052100 | -123456789012345678901234567.890
-> null | null | null | null | null | null | null | null
SELECT e * t, e * s, e * i, e * b, e * f, e * d, e * v, e * e FROM n WHERE k IN (1, 2, 4)
-> e * t decimal | e * s decimal | e * i decimal | e * b decimal | e * f decimal | e * d decimal | e * v decimal | e * e decimal
-> 8.50 | 17.00 | 25.50 | 34.00 | 46.75 | 55.25 | 59.5 | 72.25
-> -0.1270 | -32.7670 | -2147483.647 | -9007199254740.992 | -325.0000 | 0.000125 | -123456789012345678901234567.890 | 0.000001
-> null | null | null | null | null | null | null | null
SELECT t / t, t / s, t / i, t / b, t / f, t / d, t / v, t / e FROM n WHERE k IN (1, 2, 4)
-> t / t tinyint | t / s smallint | t / i int | t / b bigint | t / f float | t / d double | t / v varint | t / e decimal
-> 1 | 0 | 0 | 0 | 0.18181819 | 0.15384615384615385 | 0 | 0.11764705882352941176470588235294
-> 1 | 0 | 0 | 0 | 3.9076924E-4 | -1016.0 | 0 | -1.27E+5
-> null | null | null | null | null | null | null | null
SELECT s / t, s / s, s / i, s / b, s / f, s / d, s / v, s / e FROM n WHERE k IN (1, 2, 4)
-> s / t smallint | s / s smallint | s / i int | s / b bigint | s / f float | s / d double | s / v varint | s / e decimal
-> 2 | 1 | 0 | 0 | 0.36363637 | 0.3076923076923077 | 0 | 0.23529411764705882352941176470588
-> 258 | 1 | 0 | 0 | 0.10082154 | -262136.0 | 0 | -3.2767E+7
-> null | null | null | null | null | null | null | null
SELECT i / t, i / s, i / i, i / b, i / f, i / d, i / v, i / e FROM n WHERE k IN (1, 2, 4)
-> i / t int | i / s int | i / i int | i / b bigint | i / f float | i / d double | i / v varint | i / e decimal
-> 3 | 1 | 1 | 0 | 0.54545456 | 0.46153846153846156 | 0 | 0.35294117647058823529411764705882
-> 16909320 | 65538 | 1 | 0 | 6607.642 | -1.7179869176E10 | 0 | -2.147483647E+12
-> null | null | null | null | null | null | null | null
SELECT b / t, b / s, b / i, b / b, b / f, b / d, b / v, b / e FROM n WHERE k IN (1, 2, 4)
-> b / t bigint | b / s bigint | b / i bigint | b / b bigint | b / f double | b / d double | b / v varint | b / e decimal
-> 4 | 2 | 1 | 1 | 0.7272727272727273 | 0.6153846153846154 | 0 | 0.47058823529411764705882352941176
-> 70922828777488 | 274886295808 | 4194304 | 1 | 2.77144592453569E10 | -7.205759403792794E16 | 0 | -9.007199254740992E+18
-> null | null | null | null | null | null | null | null
SELECT f / t, f / s, f / i, f / b, f / f, f / d, f / v, f / e FROM n WHERE k IN (1, 2, 4)
-> f / t float | f / s float | f / i float | f / b double | f / f float | f / d double | f / v decimal | f / e decimal
-> 5.5 | 2.75 | 1.8333334 | 1.375 | 1.0 | 0.8461538461538461 | 0.78571428571428571428571428571429 | 0.64705882352941176470588235294118
-> 2559.0552 | 9.918515 | 1.5133992E-4 | 3.608224830031759E-11 | 1.0 | -2600000.0 | 2.63250002369250021560175196197858E-24 | -3.25E+8
-> null | null | null | null | null | null | null | null
SELECT d / t, d / s, d / i, d / b, d / f, d / d, d / v, d / e FROM n WHERE k IN (1, 2, 4)
-> d / t double | d / s double | d / i double | d / b double | d / f double | d / d double | d / v decimal | d / e decimal
-> 6.5 | 3.25 | 2.1666666666666665 | 1.625 | 1.1818181818181819 | 1.0 | 0.92857142857142857142857142857143 | 0.76470588235294117647058823529412
-> -9.84251968503937E-4 | -3.814813684499649E-6 | -5.820766094057246E-11 | -1.3877787807814457E-17 | -3.8461538461538463E-7 | 1.0 | -1.01250000911250008292375075460714E-30 | 125
-> null | null | null | null | null | null | null | null
SELECT v / t, v / s, v / i, v / b, v / f, v / d, v / v, v / e FROM n WHERE k IN (1, 2, 4)
-> v / t varint | v / s varint | v / i varint | v / b varint | v / f decimal | v / d decimal | v / v varint | v / e decimal
-> 7 | 3 | 2 | 1 | 1.27272727272727272727272727272727 | 1.07692307692307692307692307692308 | 1 | 0.82352941176470588235294117647059
-> 972100700884611644891610770 | 3767717185349457652553928 | 57489047325139272132 | 13706456970779 | 379867043114909781234567.9012 | -9.8765431209876543120987654312E+29 | 1 | -1.2345678901234567890123456789E+32
-> null | null | null | null | null | null | null | null
SELECT e / t, e / s, e / i, e / b, e / f, e / d, e / v, e / e FROM n WHERE k IN (1, 2, 4)
-> e / t decimal | e / s decimal | e / i decimal | e / b decimal | e / f decimal | e / d decimal | e / v decimal | e / e decimal
-> 8.5 | 4.25 | 2.83333333333333333333333333333333 | 2.125 | 1.54545454545454545454545454545455 | 1.30769230769230769230769230769231 | 1.21428571428571428571428571428571 | 1
-> -0.000007874015748031496062992125984252 | -3.0518509475997192297128208258309E-8 | -4.656612875245796924105750827168E-13 | -1.1102230246251565404236316680908E-19 | -3.0769230769230769230769230769231E-9 | 0.008 | -8.1000000729000006633900060368572E-33 | 1
-> null | null | null | null | null | null | null | null
SELECT t % t, t % s, t % i, t % b, t % f, t % d, t % v, t % e FROM n WHERE k IN (1, 2, 4)
-> t % t tinyint | t % s smallint | t % i int | t % b bigint | t % f float | t % d double | t % v varint | t % e decimal
-> 0 | 1 | 1 | 1 | 1.0 | 1.0 | 1 | 1.0
-> 0 | 127 | 127 | 127 | 127.0 | 0.0 | 127 | 0.0
-> null | null | null | null | null | null | null | null
SELECT s % t, s % s, s % i, s % b, s % f, s % d, s % v, s % e FROM n WHERE k IN (1, 2, 4)
-> s % t smallint | s % s smallint | s % i int | s % b bigint | s % f float | s % d double | s % v varint | s % e decimal
-> 0 | 0 | 2 | 2 | 2.0 | 2.0 | 2 | 2.0
-> 1 | 0 | 32767 | 32767 | 32767.0 | 0.0 | 32767 | 0.0
-> null | null | null | null | null | null | null | null
SELECT i % t, i % s, i % i, i % b, i % f, i % d, i % v, i % e FROM n WHERE k IN (1, 2, 4)
-> i % t int | i % s int | i % i int | i % b bigint | i % f float | i % d double | i % v varint | i % e decimal
-> 0 | 1 | 0 | 3 | 3.0 | 3.0 | 3 | 3.0
-> 7 | 1 | 0 | 2147483647 | 208648.0 | 0.0 | 2147483647 | 0
-> null | null | null | null | null | null | null | null
SELECT b % t, b % s, b % i, b % b, b % f, b % d, b % v, b % e FROM n WHERE k IN (1, 2, 4)
-> b % t bigint | b % s bigint | b % i bigint | b % b bigint | b % f double | b % d double | b % v varint | b % e decimal
-> 0 | 0 | 1 | 0 | 4.0 | 4.0 | 4 | 4.0
-> 16 | 256 | 4194304 | 0 | 115992.0 | 0.0 | 9007199254740992 | 0
-> null | null | null | null | null | null | null | null
SELECT f % t, f % s, f % i, f % b, f % f, f % d, f % v, f % e FROM n WHERE k IN (1, 2, 4)
-> f % t float | f % s float | f % i float | f % b double | f % f float | f % d double | f % v decimal | f % e decimal
-> 0.5 | 1.5 | 2.5 | 1.5 | 0.0 | 5.5 | 5.5 | 5.5
-> 7.0 | 30097.0 | 325000.0 | 325000.0 | 0.0 | 0.0 | 325000.0 | 0.0
-> null | null | null | null | null | null | null | null
SELECT d % t, d % s, d % i, d % b, d % f, d % d, d % v, d % e FROM n WHERE k IN (1, 2, 4)
-> d % t double | d % s double | d % i double | d % b double | d % f double | d % d double | d % v decimal | d % e decimal
-> 0.5 | 0.5 | 0.5 | 2.5 | 1.0 | 0.0 | 6.5 | 6.5
-> -0.125 | -0.125 | -0.125 | -0.125 | -0.125 | -0.0 | -0.125 | 0.000
-> null | null | null | null | null | null | null | null
SELECT v % t, v % s, v % i, v % b, v % f, v % d, v % v, v % e FROM n WHERE k IN (1, 2, 4)
-> v % t varint | v % s varint | v % i varint | v % b varint | v % f decimal | v % d decimal | v % v varint | v % e decimal
-> 0 | 1 | 1 | 3 | 1.5 | 0.5 | 0 | 7
-> 100 | 9114 | 281742486 | 5595338677095122 | 292890.0 | 0.00 | 0 | 0
-> null | null | null | null | null | null | null | null
SELECT e % t, e % s, e % i, e % b, e % f, e % d, e % v, e % e FROM n WHERE k IN (1, 2, 4)
-> e % t decimal | e % s decimal | e % i decimal | e % b decimal | e % f decimal | e % d decimal | e % v decimal | e % e decimal
-> 0.5 | 0.5 | 2.5 | 0.5 | 3.0 | 2.0 | 1.5 | 0.0
-> -0.001 | -0.001 | -0.001 | -0.001 | -0.001 | -0.001 | -0.001 | 0.000
-> null | null | null | null | null | null | null | null

// Negation and precedence.
SELECT -t, -s, - i, -b, -f, -d, -v, -e FROM n WHERE k IN (1, 2, 3, 4)
-> -t tinyint | -s smallint | -i int | -b bigint | -f float | -d double | -v varint | -e decimal
-> -1 | -2 | -3 | -4 | -5.5 | -6.5 | -7 | -8.5
-> -127 | -32767 | -2147483647 | -9007199254740992 | -325000.0 | 0.125 | -123456789012345678901234567890 | 0.001
-> 0 | 0 | 0 | 0 | -0.0 | -0.0 | 0 | 0
-> null | null | null | null | null | null | null | null
SELECT i + b * s, (i + b) * s, i - b - s, i - (b - s), b / s * i, b % i + 1, - i * -s, - -b, -(i + 1) FROM n WHERE k = 1
-> i + b * s bigint | (i + b) * s bigint | i - b - s bigint | i - (b - s) bigint | b / s * i bigint | b % i + 1 bigint | -i * -s int | --b bigint | -(i + 1) int
-> 11 | 14 | -3 | 1 | 6 | 2 | 6 | 4 | -4
SELECT i+1, i*2, i/2, i%2, i- 1, 1 - i, i - -1 FROM n WHERE k = 1
-> i + 1 int | i * 2 int | i / 2 int | i % 2 int | i - 1 int | 1 - i int | i - -1 int
-> 4 | 6 | 1 | 1 | 2 | -2 | 4
SELECT i -1 FROM n WHERE k = 1
-> SYNTAX_ERROR
SELECT (i + 1) FROM n WHERE k = 1
-> INVALID Cannot infer type for term (i + 1) in selection clause (try using a cast to force a type)
SELECT (int) (i + 1), (int) i + 1, (varint) i * b FROM n WHERE k = 1
-> (int)(i + 1) int | (int)i + 1 int | (varint)i * b varint
-> 4 | 4 | 12
SELECT i + 1 AS x, JSON FROM n WHERE k = 1
-> INVALID Undefined column name json in table answers.n
SELECT JSON i + 1, -d, i * 2 AS x FROM n WHERE k = 1
-> [json] text
-> '{"i + 1": 4, "-d": -6.5, "x": 6}'

// Literals have the type that they prefer.
SELECT 1 + 1, 1 + 1.5, 5000000000 + 1, 99999999999999999999 + 1, 1.00000000000000000001 + 1, 7 / 2, 7 % -2, 7.0 / 2 FROM n WHERE k = 1
-> 1 + 1 int | 1 + 1.5 double | 5000000000 + 1 bigint | 99999999999999999999 + 1 varint | 1.00000000000000000001 + 1 decimal | 7 / 2 int | 7 % -2 int | 7.0 / 2 double
-> 2 | 2.5 | 5000000001 | 100000000000000000000 | 2.00000000000000000001 | 3 | 1 | 3.5
SELECT t + 1, s + 1, f + 1, f + 1.5, e + 1, e * 0.1, v * 2, b + 1 FROM n WHERE k = 1
-> t + 1 int | s + 1 int | f + 1 float | f + 1.5 double | e + 1 decimal | e * 0.1 decimal | v * 2 varint | b + 1 bigint
-> 2 | 3 | 6.5 | 7.0 | 9.5 | 0.85 | 14 | 5
SELECT t + (tinyint) 1, (smallint) 1 + (tinyint) 1, (float) 1 + 1, (decimal) 1 / 3, (decimal) 100 / 7, (decimal) 1e-40 / 3 FROM n WHERE k = 1
-> t + (tinyint)1 tinyint | (smallint)1 + (tinyint)1 smallint | (float)1 + 1 float | (decimal)1 / 3 decimal | (decimal)100 / 7 decimal | (decimal)1e-40 / 3 decimal
-> 2 | 2 | 2.0 | 0.33333333333333333333333333333333 | 14.28571428571428571428571428571429 | 3.3333333333333333333333333333333E-41
SELECT d + NaN, d + Infinity, d - Infinity, f * -Infinity, -(double) NaN FROM n WHERE k = 1
-> d + NaN double | d + Infinity double | d - Infinity double | f * -Infinity double | -(double)NaN double
-> NaN | Infinity | -Infinity | -Infinity | NaN
SELECT e + NaN FROM n WHERE k = 1
-> FUNCTION_FAILURE the operation 'decimal + double' failed: A NaN cannot be converted into a decimal
SELECT e + Infinity FROM n WHERE k = 1
-> FUNCTION_FAILURE the operation 'decimal + double' failed: An infinite number cannot be converted into a decimal
SELECT i + null FROM n WHERE k = 1
-> INVALID Ambiguous '+' operation with args i and NULL: use type hint to disambiguate, example '(int) ?'
SELECT i + (int) null FROM n WHERE k = 1
-> i + (int)NULL int
-> null
SELECT i + 'a' FROM n
-> INVALID the '+' operation is not supported between i and 'a'
SELECT i + true FROM n
-> INVALID the '+' operation is not supported between i and true
SELECT i + nothing FROM n
-> INVALID Undefined column name nothing in table answers.n
SELECT i + {1} FROM n
-> INVALID the '+' operation is not supported between i and {1}
SELECT -'a' FROM n
-> INVALID Invalid call to function system._negate, none of its type signatures match (known type signatures: system."_negate" : (bigint) -> bigint, system."_negate" : (counter) -> counter, system."_negate" : (decimal) -> decimal, system."_negate" : (double) -> double, system."_negate" : (float) -> float, system."_negate" : (int) -> int, system."_negate" : (smallint) -> smallint, system."_negate" : (tinyint) -> tinyint, system."_negate" : (varint) -> varint)
SELECT (decimal) 1.0e100 + 1 AS x, (decimal) 1.0e300 * (decimal) 1.0e300 AS y FROM n WHERE k = 1
-> x decimal | y decimal
-> 10000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000001.0 | 1.00E+600

// Division by zero.
SELECT t / t FROM n WHERE k = 3
-> FUNCTION_FAILURE the operation 'tinyint / tinyint' failed: / by zero
SELECT i / s FROM n WHERE k = 3
-> FUNCTION_FAILURE the operation 'int / smallint' failed: / by zero
SELECT b % i FROM n WHERE k = 3
-> FUNCTION_FAILURE the operation 'bigint % int' failed: / by zero
SELECT v / v FROM n WHERE k = 3
-> FUNCTION_FAILURE the operation 'varint / varint' failed: BigInteger divide by zero
SELECT v % v FROM n WHERE k = 3
-> FUNCTION_FAILURE the operation 'varint % varint' failed: BigInteger divide by zero
SELECT 1 / e FROM n WHERE k = 3
-> FUNCTION_FAILURE the operation 'int / decimal' failed: BigInteger divide by zero
SELECT e % e FROM n WHERE k = 3
-> FUNCTION_FAILURE the operation 'decimal % decimal' failed: Division undefined
SELECT 1 % e FROM n WHERE k = 3
-> FUNCTION_FAILURE the operation 'int % decimal' failed: Division by zero
SELECT f / f, 1 / d, -1 / f, 1 % d FROM n WHERE k = 3
-> f / f float | 1 / d double | -1 / f float | 1 % d double
-> NaN | Infinity | -Infinity | NaN

// Markers.
SELECT i + ? FROM n WHERE k = 1
-- prepare
-> INVALID Ambiguous '+' operation with args i and ?: use type hint to disambiguate, example '(int) ?'
SELECT ? + ? FROM n WHERE k = 1
-- prepare
-> INVALID Ambiguous '+' operation with args ? and ?: use type hint to disambiguate, example '(int) ?'
SELECT -? FROM n WHERE k = 1
-- prepare
-> INVALID Ambiguous negation: use type casts to disambiguate
SELECT i + (int) ?, (double) :x * f FROM n WHERE k = 1
-- prepare
-> markers [selection] int | x double
-> result i + (int)? int | (double)? * f double
SELECT i + (int) ?, (double) :x * f FROM n WHERE k = 1
-- with 1, 2
-> i + (int)? int | (double)? * f double
-> 4 | 11.0
SELECT i + (int) ?, (double) :x * f FROM n WHERE k = 1
-- with null, 2
-> i + (int)? int | (double)? * f double
-> null | 11.0
SELECT i + (int) ?, (double) :x * f FROM n WHERE k = 1
-- with unset, 2
-> INVALID Invalid unset value for argument in call to function _add
SELECT i FROM n WHERE k = ? + 1
-- prepare
-> INVALID Ambiguous '+' operation with args ? and 1: use type hint to disambiguate, example '(int) ?'
SELECT i FROM n WHERE k = (int) ? + 1
-- prepare
-> markers arg0(system._add) int
-> result i int
SELECT i FROM n WHERE k = (int) ? + 1
-- with 0
-> i int
-> 3
SELECT i FROM n WHERE k = (int) ? + 1
-- with null
-> INVALID Invalid null value in condition for column k
SELECT i FROM n WHERE k = (int) ? + 1
-- with unset
-> INVALID Invalid unset value for argument in call to function _add
SELECT i FROM n WHERE k = (int) ? - (int) ?
-- prepare
-> markers arg0(system._substract) int | arg1(system._substract) int
-> result i int
SELECT i FROM n WHERE k = -?
-- prepare
-> markers arg0(system._negate) int
-> result i int
SELECT i FROM n WHERE k = -?
-- with -1
-> i int
-> 3
SELECT i FROM n WHERE k = ? + ?
-- prepare
-> INVALID Ambiguous '+' operation with args ? and ?: use type hint to disambiguate, example '(int) ?'

// Operators in terms.
SELECT k FROM n WHERE k = 1 + 1
-> k int
-> 2
SELECT k FROM n WHERE k = 2 * 3 - 4 / 2 - 1
-> k int
-> 3
SELECT k FROM n WHERE k = (1 + 1) * (5 % 3)
-> k int
-> 4
SELECT k FROM n WHERE k = -(1 - 2)
-> k int
-> 1
SELECT k FROM n WHERE k IN (0 + 1, 1 + 1)
-> k int
-> 1
-> 2
SELECT k FROM n WHERE k = 1 + 1.5
-> INVALID the '+' operation is not supported between 1 and 1.5
SELECT k FROM n WHERE k = 1 / 0
-> FUNCTION_FAILURE the operation 'int / int' failed: / by zero
SELECT k FROM n WHERE k = 'a' + 1
-> INVALID the '+' operation is not supported between 'a' and 1
SELECT k FROM n WHERE k = i + 1
-> SYNTAX_ERROR
SELECT k FROM n WHERE d > 6 + 0.25 AND t < 1 + 1 ALLOW FILTERING
-> k int
-> 1
SELECT k FROM n WHERE token(k) = token(1 + 1)
-> k int
-> 2
INSERT INTO n (k, t, s, i, b, f, d, v, e) VALUES (2 + 3, 100 + 100, 1 + 2, 2147483647 + 1, 2147483647 + 1, 7 / 2, 7 / 2, 2147483647 + 1, 7 / 2)
SELECT * FROM n WHERE k = 5
-> k int | b bigint | d double | e decimal | f float | i int | s smallint | t tinyint | v varint
-> 5 | 2147483648 | 3.5 | 3.5 | 3.5 | -2147483648 | 3 | -56 | -2147483648
UPDATE n SET t = 1 + 2 * 3, s = -(2), b = 2 * 3 + 4, f = 1.5 + 1, d = 1.5 * 2 + 1, v = 99999999999999999999 * 10, e = 0.1 + 0.2 WHERE k = 5
SELECT * FROM n WHERE k = 5
-> k int | b bigint | d double | e decimal | f float | i int | s smallint | t tinyint | v varint
-> 5 | 10 | 4.0 | 0.3 | 2.5 | -2147483648 | -2 | 7 | 999999999999999999990
UPDATE n SET i = 1 + 1 WHERE k = 5 IF t = 3 + 4
-> [applied] boolean
-> true
UPDATE n SET i = i + 1 WHERE k = 5
-> INVALID Invalid operation (i = i + 1) for non counter column i
UPDATE n SET i = i * 2 WHERE k = 5
-> SYNTAX_ERROR
UPDATE n SET i = 1 + i WHERE k = 5
-> INVALID Invalid operation (i = 1 - i) for non list column i
UPDATE n SET i += 1 WHERE k = 5
-> INVALID Invalid operation (i = i + 1) for non counter column i
UPDATE n SET i = i -1 WHERE k = 5
-> INVALID Invalid operation (i = i + -1) for non counter column i
UPDATE n USING TTL 1 + 1 SET i = 1 WHERE k = 5
-> SYNTAX_ERROR
DELETE FROM n WHERE k = 10 / 2

// Aggregates.
SELECT sum(i + 1), max(i) - min(i), sum(d) / count(*), count(i * 2), -max(t), k + count(*) FROM n WHERE k IN (1, 3)
-> system.sum(i + 1) int | system.max(i) - system.min(i) int | system.sum(d) / count double | system.count(i * 2) bigint | -system.max(t) tinyint | k + count bigint
-> 5 | 3 | 3.25 | 2 | -1 | 3
-> WARNING Aggregation query used on multiple partition keys (IN restriction)
SELECT max(i + max(i)) FROM n
-> INVALID aggregate functions cannot be used as arguments of aggregate functions

// Counters.
CREATE TABLE c (k int PRIMARY KEY, a counter, b counter)
UPDATE c SET a = a + 7, b = b + 2 WHERE k = 1
SELECT a + b, a - 1, a * 1.5, a / b, a % b, -a, a + (tinyint) 1, a + (varint) 1, a + (decimal) 1, a + (float) 1, abs(a), exp(b) FROM c
-> a + b bigint | a - 1 bigint | a * 1.5 double | a / b bigint | a % b bigint | -a counter | a + (tinyint)1 bigint | a + (varint)1 varint | a + (decimal)1 decimal | a + (float)1 double | system.abs(a) counter | system.exp(b) counter
-> 9 | 6 | 10.5 | 3 | 1 | -7 | 8 | 8 | 8.0 | 8.0 | 7 | 7
UPDATE c SET a = a + (1 + 2) WHERE k = 1
-> INVALID the '+' operation is not supported between 1 and 2
UPDATE c SET a = a + 1 + 2 WHERE k = 1
-> INVALID the '+' operation is not supported between 1 and 2
UPDATE c SET a = a + -? WHERE k = 1
-- prepare
-> markers arg0(system._negate) counter
-> result none
UPDATE c SET a = a + -? WHERE k = 1
-- with 3
SELECT a FROM c
-> a counter
-> 4

// Texts.
CREATE TABLE s (k text PRIMARY KEY, a ascii, t text, l list<text>)
INSERT INTO s (k, a, t) VALUES ('a' + 'b', 'x' + 'y', 'é' + 'z')
INSERT INTO s (k, a) VALUES ('c', '')
SELECT a + a, a + t, t + a, t + t, a + ' ' + t, 'é' + a FROM s
-> a + a ascii | a + t text | t + a text | t + t text | a + ' ' + t text | 'é' + a text
-> '' | null | null | null | null | 'é'
-> 'xyxy' | 'xyéz' | 'ézxy' | 'ézéz' | 'xy éz' | 'éxy'
SELECT t - t FROM s
-> INVALID the '-' operation is not supported between t and t
SELECT t + 1 FROM s
-> INVALID the '+' operation is not supported between t and 1
SELECT k FROM s WHERE k = 'a' + 'b'
-> k text
-> 'ab'
SELECT k FROM s WHERE k = 'a' + ?
-- prepare
-> INVALID Ambiguous '+' operation with args 'a' and ?: use type hint to disambiguate, example '(int) ?'
UPDATE s SET t = t + 'a' WHERE k = 'c'
-> INVALID Invalid operation (t = t + 'a') for non counter column t
// Cassandra names a Java exception.
UPDATE s SET a = 'é' + 'a' WHERE k = 'c'
-> INVALID Invalid ASCII character in string literal: java.nio.charset.UnmappableCharacterException: Input length = 1
=> INVALID Invalid ASCII character in string literal
UPDATE s SET l = ['a' + 'b'] + l WHERE k = 'c'
SELECT l FROM s WHERE k = 'c'
-> l list<text>
-> ['ab']
SELECT l + l FROM s
-> INVALID the '+' operation is not supported between l and l

// Dates and timestamps with durations.
CREATE TABLE t (k int, at timestamp, day date, t time, u timeuuid, d duration, PRIMARY KEY (k, at))
INSERT INTO t (k, at, day, t, d) VALUES (1, '2016-01-31 16:10:00+0000', '2016-01-31', '10:00:00', 1mo1d)
INSERT INTO t (k, at, day) VALUES (1, '2016-02-29 16:10:00+0000' + 1y, '2016-03-31' - 1mo)
SELECT at + 1h, at - 1ms, at + 1mo, at + d, at - d, at + -2d, at - 1y1mo1d1h FROM t
-> at + 1h timestamp | at - 1ms timestamp | at + 1mo timestamp | at + d timestamp | at - d timestamp | at + -2d timestamp | at - 1y1mo1d1h timestamp
-> '2016-01-31 17:10:00.000Z' | '2016-01-31 16:09:59.999Z' | '2016-02-29 16:10:00.000Z' | '2016-03-01 16:10:00.000Z' | '2015-12-30 16:10:00.000Z' | '2016-01-29 16:10:00.000Z' | '2014-12-30 15:10:00.000Z'
-> '2017-02-28 17:10:00.000Z' | '2017-02-28 16:09:59.999Z' | '2017-03-28 16:10:00.000Z' | null | null | '2017-02-26 16:10:00.000Z' | '2016-01-27 15:10:00.000Z'
SELECT day + 1d, day - 1w, day + 1mo, day + d, day - 1y FROM t
-> day + 1d date | day - 1w date | day + 1mo date | day + d date | day - 1y date
-> '2016-02-01' | '2016-01-24' | '2016-02-29' | '2016-03-01' | '2015-01-31'
-> '2016-03-01' | '2016-02-22' | '2016-03-29' | null | '2015-02-28'
SELECT at + 1ns FROM t
-> FUNCTION_FAILURE the operation 'timestamp + duration' failed: The duration must have a millisecond precision. Was: 1ns
SELECT day + 1h FROM t
-> FUNCTION_FAILURE the operation 'date + duration' failed: The duration must have a day precision. Was: 1h
SELECT t + 1h FROM t
-> INVALID the '+' operation is not supported between t and 1h
SELECT u + 1h FROM t
-> INVALID the '+' operation is not supported between u and 1h
SELECT at * 1h FROM t
-> INVALID the '*' operation is not supported between at and 1h
SELECT 1h + at FROM t
-> INVALID the '+' operation is not supported between 1h and at
SELECT d + d FROM t
-> INVALID the '+' operation is not supported between d and d
SELECT -d FROM t
-> INVALID Invalid call to function system._negate, none of its type signatures match (known type signatures: system."_negate" : (bigint) -> bigint, system."_negate" : (counter) -> counter, system."_negate" : (decimal) -> decimal, system."_negate" : (double) -> double, system."_negate" : (float) -> float, system."_negate" : (int) -> int, system."_negate" : (smallint) -> smallint, system."_negate" : (tinyint) -> tinyint, system."_negate" : (varint) -> varint)
SELECT at - at FROM t
-> INVALID Ambiguous '-' operation with args at and at: use type hint to disambiguate, example '(int) ?'
SELECT at + 1 FROM t
-> INVALID Ambiguous '+' operation with args at and 1: use type hint to disambiguate, example '(int) ?'
SELECT at FROM t WHERE k = 1 AND at > '2016-02-01' - 1d AND at < '2016-02-01' + 1h
-> at timestamp
-> '2016-01-31 16:10:00.000Z'
SELECT at FROM t WHERE k = 1 AND at < current_timestamp() - 1d
-> at timestamp
-> '2016-01-31 16:10:00.000Z'
-> '2017-02-28 16:10:00.000Z'
SELECT at FROM t WHERE k = 1 AND at < to_timestamp(now()) - 2h
-> at timestamp
-> '2016-01-31 16:10:00.000Z'
-> '2017-02-28 16:10:00.000Z'
SELECT at FROM t WHERE k = 1 AND day < current_date() - 2d ALLOW FILTERING
-> at timestamp
-> '2016-01-31 16:10:00.000Z'
-> '2017-02-28 16:10:00.000Z'
SELECT at FROM t WHERE k = 1 AND at > ? - 1d
-- prepare
-> markers arg0(system._substract) timestamp
-> result at timestamp
SELECT at FROM t WHERE k = 1 AND at > ? - 1d
-- with '2017-01-01'
-> at timestamp
-> '2017-02-28 16:10:00.000Z'
SELECT at FROM t WHERE k = 1 AND at > '2017-01-01' - ?
-- prepare
-> markers arg1(system._substract) duration
-> result at timestamp
SELECT at FROM t WHERE k = 1 AND at > '2017-01-01' - ?
-- with 1d
-> at timestamp
-> '2017-02-28 16:10:00.000Z'
SELECT at FROM t WHERE k = 1 AND at > ? - ?
-- prepare
-> INVALID Ambiguous '-' operation with args ? and ?: use type hint to disambiguate, example '(int) ?'
SELECT at FROM t WHERE k = 1 AND at > 1483228800000 + 1d
-> at timestamp
-> '2017-02-28 16:10:00.000Z'
SELECT at FROM t WHERE k = 1 AND at > '2017-01-01' - 10
-> INVALID Unable to convert '10' to a duration
SELECT at FROM t WHERE k = 1 AND at > '2017-01-01' * 1d
-> INVALID the '*' operation is not supported between '2017-01-01' and 1d
SELECT at FROM t WHERE k = 1 AND day > '2017-01-01' - 10m ALLOW FILTERING
-> FUNCTION_FAILURE the operation 'date - duration' failed: The duration must have a day precision. Was: 10m
