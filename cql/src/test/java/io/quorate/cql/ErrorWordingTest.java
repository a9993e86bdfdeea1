package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, error messages differ from those of Cassandra. */
class ErrorWordingTest {

  private static Cql cql() {
    Cql cql = new Cql();
    cql.run(
        "CREATE TABLE t (k int, a int, b int, v int, m map<text, int>, s int static, PRIMARY KEY"
            + " (k, a, b))");
    cql.run("CREATE TABLE c (k int PRIMARY KEY, n counter)");
    cql.run("CREATE TABLE two (x int, y int, v text, PRIMARY KEY ((x, y)))");
    return cql;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "SELECT * FROM nope | table nope does not exist",
        "SELECT * FROM nope.t | keyspace nope does not exist",
        "SELECT x FROM t | Undefined column name x in table ks.t",
        "SELECT * FROM t WHERE v = 1 | Cannot execute this query as it might involve data filtering"
            + " and thus may have unpredictable performance. If you want to execute this query"
            + " despite the performance unpredictability, use ALLOW FILTERING",
        "SELECT * FROM t WHERE k = 1 AND b = 1 | PRIMARY KEY column \"b\" cannot be restricted as"
            + " preceding column \"a\" is not restricted",
        "SELECT * FROM t WHERE k = 1 AND a > 1 AND b = 1 | Clustering column \"b\" cannot be"
            + " restricted (preceding column \"a\" is restricted by a non-EQ relation)",
        "SELECT * FROM t WHERE k = 1 AND (a, b) > (1, 2) AND b < 5 | Column \"b\" cannot be"
            + " restricted by two inequalities not starting with the same column",
        "SELECT * FROM t WHERE k = 1 AND (a, b) > (1, 2) AND a > 0 | More than one restriction was"
            + " found for the start bound on a",
        "SELECT * FROM t WHERE k = 1 AND (a, b) = (1, 2) AND b > 1 | b cannot be restricted by more"
            + " than one relation if it includes an Equal",
        "SELECT * FROM t WHERE k = 1 AND (a, b) > (1, 2) AND b = 3 | Column \"b\" cannot be"
            + " restricted by both an equality and an inequality relation",
        "SELECT * FROM t WHERE k = 1 AND k = 2 | k cannot be restricted by more than one relation"
            + " if it includes an Equal",
        "SELECT * FROM t WHERE k = 'x' | Invalid STRING constant (x) for \"k\" of type int",
        "SELECT * FROM t ORDER BY a | ORDER BY is only supported when the partition key is"
            + " restricted by an EQ or an IN.",
        "SELECT * FROM t WHERE k = null | Invalid null value in condition for column k",
        "SELECT DISTINCT v FROM t | SELECT DISTINCT queries must only request partition key columns"
            + " and/or static columns (not v)",
        "SELECT DISTINCT k FROM t WHERE v = 5 ALLOW FILTERING | SELECT DISTINCT with WHERE"
            + " clause only supports restriction by partition key and/or static columns.",
        "SELECT DISTINCT k FROM t WHERE b = 7 ALLOW FILTERING | SELECT DISTINCT with WHERE"
            + " clause only supports restriction by partition key and/or static columns.",
        "SELECT DISTINCT k FROM t WHERE m['x'] = 1 ALLOW FILTERING | SELECT DISTINCT with WHERE"
            + " clause only supports restriction by partition key and/or static columns.",
        "SELECT DISTINCT s FROM t WHERE token(k) > 1 | SELECT DISTINCT"
            + " queries must request all the partition key columns (missing k)",
        "SELECT DISTINCT x FROM two WHERE x = 1 ALLOW FILTERING | SELECT DISTINCT"
            + " queries must request all the partition key columns (missing y)",
        "SELECT writetime(k) FROM t | Cannot use selection function writetime on PRIMARY KEY part"
            + " k",
        "SELECT nofunction(k) FROM t | Unknown function 'nofunction'",
        "SELECT max(CAST(count(*) AS int)) FROM t | aggregate functions cannot be used as arguments"
            + " of aggregate functions",
        "SELECT sum(max(v)) FROM t | aggregate functions cannot be used as arguments of aggregate"
            + " functions",
        "SELECT * FROM t LIMIT 0 | LIMIT must be strictly positive",
        "INSERT INTO t (k, a) VALUES (1, 2) | Some clustering keys are missing: b",
        "INSERT INTO t (a, b) VALUES (1, 2) | Some partition key parts are missing: k",
        "INSERT INTO t (k) VALUES (1, 2) | Unmatched column names/values",
        "INSERT INTO two (x, y, v) VALUES (1, 1, 5) | Invalid INTEGER constant (5) for \"v\" of"
            + " type text",
        "INSERT INTO t (k, a, b, m) VALUES (1, 1, 1, {1}) | Invalid set literal for m of type"
            + " map<text, int>",
        "UPDATE t SET k = 1 WHERE a = 1 | PRIMARY KEY part k found in SET part",
        "UPDATE t SET v = 1 WHERE k = 1 AND a = 1 | Some clustering keys are missing: b",
        "UPDATE t SET v = v + 1 WHERE k = 1 AND a = 1 AND b = 1 | Invalid operation (v = v + 1)"
            + " for non counter column v",
        "INSERT INTO t (k, a, b) VALUES (1, 1, 1) USING TTL -5 | A TTL must be greater or equal to"
            + " 0, but was -5",
        "INSERT INTO t (k, a, b) VALUES (1, 1, ?) | there were 1 markers(?) in CQL but 0 bound"
            + " variables",
        "DELETE v FROM t WHERE k = 1 AND a > 1 | Range deletions are not supported for specific"
            + " columns",
        "DELETE FROM t WHERE v = 1 | Some partition key parts are missing: k",
        "CREATE TABLE t (k int PRIMARY KEY) | Cannot add already existing table \"t\" to keyspace"
            + " \"ks\"",
        "CREATE TABLE n (k int) | No PRIMARY KEY specifed for table 'n' (exactly one required)",
        "CREATE TABLE n (k list<int> PRIMARY KEY) | Invalid non-frozen collection type"
            + " list<int> for PRIMARY KEY column 'k'",
        "CREATE TABLE n (k int PRIMARY KEY, v foo) | Unknown type ks.foo",
        "CREATE TABLE n (k int PRIMARY KEY) WITH foo = 1 | Unknown property 'foo'",
        "CREATE TABLE n (k int PRIMARY KEY) WITH compaction = {'class': 'Nope'} | Unable to find"
            + " compaction strategy class 'org.apache.cassandra.db.compaction.Nope'",
        "CREATE TABLE n (k int PRIMARY KEY) WITH compaction = {'class':"
            + " 'UnifiedCompactionStrategy', 'scaling_parameters': 'T4, X1'} | 'T4, X1' is not"
            + " allowed for scaling_parameters; expected are numbers, or T and L with a number of"
            + " 2 or more, or N, with commas between",
        "ALTER TABLE t WITH compaction = {'class': 'TimeWindowCompactionStrategy',"
            + " 'compaction_window_unit': 'weeks'} | weeks is not valid for compaction_window_unit",
        "ALTER TABLE t WITH compression = {'class': 'LZ4Compressor', 'chunk_length_in_kb': 5} |"
            + " chunk_length_in_kb must be a power of 2",
        "CREATE TABLE n (k counter PRIMARY KEY, v int) | counter type is not supported for PRIMARY"
            + " KEY column 'k'",
        "CREATE TABLE n (k int PRIMARY KEY, c counter, v int) | Cannot mix counter and non counter"
            + " columns in the same table",
        "CREATE TABLE n (k int PRIMARY KEY, c counter) WITH default_time_to_live = 10 | Cannot set"
            + " default_time_to_live on a table with counters",
        "ALTER TABLE c WITH default_time_to_live = 10 | Cannot set default_time_to_live on a table"
            + " with counters",
        "ALTER TABLE c ADD v int | ks.c: Cannot have a non counter column (\"v\") in a counter"
            + " table",
        "ALTER TABLE t ADD n counter | ks.t: Cannot have a counter column (\"n\") in a non counter"
            + " table",
        "UPDATE c SET n = 1 WHERE k = 1 | Cannot set the value of counter column n (counters can"
            + " only be incremented/decremented, not set)",
        "INSERT INTO c (k, n) VALUES (1, 1) | INSERT statements are not allowed on counter tables,"
            + " use UPDATE instead",
        "UPDATE c USING TTL 10 SET n = n + 1 WHERE k = 1 | Cannot provide custom TTL for counter"
            + " updates",
        "UPDATE c USING TIMESTAMP 10 SET n = n + 1 WHERE k = 1 | Cannot provide custom timestamp"
            + " for counter updates",
        "UPDATE c SET n = n + 'a' WHERE k = 1 | Invalid STRING constant (a) for \"n\" of type"
            + " counter",
        "UPDATE c SET n = n + null WHERE k = 1 | Invalid null value for counter"
            + " increment/decrement",
        "UPDATE c SET n = n - -9223372036854775808 WHERE k = 1 | The negation of"
            + " -9223372036854775808 overflows supported counter precision (signed 8 bytes"
            + " integer)",
        "UPDATE c SET n = n + 1 WHERE k = 1 IF n = 1 | Conditions on counters are not supported",
        "UPDATE c SET n = n + 1 WHERE k = 1 IF EXISTS | Conditional updates are not supported on"
            + " counter tables",
        "BEGIN BATCH UPDATE c SET n = n + 1 WHERE k = 1; APPLY BATCH | Cannot include a counter"
            + " statement in a logged batch",
        "BEGIN COUNTER BATCH DELETE FROM t WHERE k = 1; APPLY BATCH | Cannot include non-counter"
            + " statement in a counter batch",
        "BEGIN UNLOGGED BATCH DELETE FROM t WHERE k = 1; UPDATE c SET n = n + 1 WHERE k = 1; APPLY"
            + " BATCH | Counter and non-counter mutations cannot exist in the same batch",
        "BEGIN COUNTER BATCH USING TIMESTAMP 1 DELETE FROM c WHERE k = 1; APPLY BATCH | Cannot"
            + " provide custom timestamp for counter BATCH",
        "BEGIN UNLOGGED BATCH USING TIMESTAMP 1 DELETE FROM c WHERE k = 1; APPLY BATCH | Cannot"
            + " provide custom timestamp for a BATCH containing counters",
        "CREATE TRIGGER a ON t USING 'c' | CREATE TRIGGER is not supported, and not planned. Write the further rows in the same batch or transaction",
        "CREATE KEYSPACE x WITH durable_writes = true | Missing mandatory option 'replication'",
        "DROP TABLE nope | Table 'ks.nope' doesn't exist",
        "USE nope | Keyspace 'nope' does not exist",
        "INSERT INTO system.local (key) VALUES ('x') | system keyspace is not user-modifiable.",
        "ALTER TABLE t DROP a | Cannot drop PRIMARY KEY column a",
      })
  void errorMessagesMatchThoseOfCassandra(String text, String message) {
    assertThat(cql().error(text)).isEqualTo(message);
  }
}
