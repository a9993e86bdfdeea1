package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.quorate.cql.request.ClientState;
import io.quorate.metadata.roles.Login;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.RoleUsage;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.types.ByteSink;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.RowKey;
import io.quorate.sstable.row.Outlier;
import io.quorate.sstable.row.Outlier.Kind;
import io.quorate.sstable.row.Outlier.Place;
import io.quorate.sstable.row.StoreKey;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, an application is not told that it grows a row without end, or a role reads keys
 * of a table that is closed to it.
 */
class LargeDataTest {
  private static final long LARGE = 200L << 20;
  private static final int COLUMN_M = 2;
  private static final String SELECT = "SELECT key FROM system.large_data";

  private final Cql cql = new Cql();

  LargeDataTest() {
    cql.run("CREATE TABLE t (k text, c text, m map<int, int>, v int, PRIMARY KEY (k, c))");
  }

  /** Adds an outlier, whose clustering column is ignored for a partition. */
  private void store(Kind kind, String k, String c, long bytes, long items, long tombstones) {
    byte[] key = k.getBytes(StandardCharsets.UTF_8);
    ByteSink storeKey = new ByteSink();
    storeKey.write(StoreKey.partition(cql.coordinator.token(key), key));
    if (kind != Kind.PARTITION) {
      byte[] value = c.getBytes(StandardCharsets.UTF_8);
      RowKey.append(new RowKey.Column(Scalar.TEXT, false), value, 0, value.length, storeKey);
    }
    Place place = Place.of(kind, storeKey.toByteArray(), storeKey.length(), COLUMN_M);
    cql.outliers.add(new Outlier(place, bytes, items, tombstones));
    cql.largeData.update(cql.coordinator.metadata, 0);
  }

  /** Returns the warnings of a statement that is sent after a pause. */
  private List<String> warnings(String statement) {
    cql.wallSeconds++;
    cql.warnings.clear();
    cql.run(statement);
    return cql.warnings;
  }

  @Test
  void onlyWritesToTheLargeCollectionAreWarned() {
    store(Kind.COLLECTION, "a", "x", 1_000, 100_001, 0);

    assertThat(warnings("UPDATE t SET m[1] = 1 WHERE k = 'a' AND c = 'x'"))
        .containsExactly(
            "Guardrail items_per_collection violated: the collection m of ks.t where k = 'a' AND"
                + " c = 'x' has 100001 elements, this exceeds the warning threshold of 100000.");
    assertThat(warnings("UPDATE t SET v = 1 WHERE k = 'a' AND c = 'x'")).isEmpty();
    assertThat(warnings("UPDATE t SET m[1] = 1 WHERE k = 'a' AND c = 'y'")).isEmpty();
    assertThat(warnings("UPDATE t SET m[1] = 1 WHERE k = 'b' AND c = 'x'")).isEmpty();
    assertThat(warnings("DELETE m FROM t WHERE k = 'a' AND c = 'x'")).isEmpty();
  }

  /** Cassandra's guardrails also cover frozen collections. */
  @Test
  void aLargeFrozenCollectionIsWarnedWhenItIsWritten() {
    cql.run("CREATE TABLE f (k int PRIMARY KEY, l frozen<list<int>>)");
    String insert = "INSERT INTO f (k, l) VALUES (1, ?)";
    cql.execute(insert, Collections.nCopies(100_000, 1));
    assertThat(cql.warnings).isEmpty();
    cql.execute(insert, Collections.nCopies(100_001, 1));
    assertThat(cql.warnings)
        .containsExactly(
            "Guardrail items_per_collection violated: column l has 100001 elements, this exceeds"
                + " the warning threshold of 100000.");
  }

  @Test
  void eachKindOfWriteToALargePartitionIsWarned() {
    store(Kind.PARTITION, "a", "", 1_000, 1, 100_001);
    store(Kind.PARTITION, "at the threshold", "", 100 << 20, 1, 100_000);

    for (String statement :
        List.of(
            "DELETE FROM t WHERE k = 'a' AND c > 'x'",
            "INSERT INTO t (k, c) VALUES ('a', 'x') IF NOT EXISTS",
            "BEGIN BATCH INSERT INTO t (k, c) VALUES ('b', 'x')"
                + " INSERT INTO t (k, c) VALUES ('a', 'x') APPLY BATCH")) {
      assertThat(warnings(statement)).singleElement(STRING).contains("partition_tombstones");
    }
    assertThat(warnings("INSERT INTO t (k, c) VALUES ('at the threshold', 'x')")).isEmpty();
    assertThat(warnings("DELETE FROM t WHERE k = 'a'")).isEmpty();
  }

  @Test
  void aBusyRowCausesOneWarningASecond() {
    store(Kind.ROW, "a", "x", LARGE, 1, 0);
    for (int i = 0; i < 100; i++) {
      cql.run("UPDATE t SET v = 1 WHERE k = 'a' AND c = 'x'");
    }
    assertThat(cql.warnings).singleElement(STRING).contains("row_size");
  }

  @Test
  void longKeysAreCutAndControlCharactersReplaced() {
    store(Kind.ROW, "k".repeat(60_000), "c".repeat(60_000), LARGE, 1, 0);
    store(Kind.ROW, "\u001b[2J", "c".repeat(100), LARGE, 1, 0);
    assertThat(cql.rows(SELECT))
        .containsExactly(
            "'k = ''" + "k".repeat(62) + "… AND c = …'",
            "'k = ''\\x1b[2J'' AND c = ''" + "c".repeat(62) + "…'");
  }

  @Test
  void aRoleSeesOnlyTheKeysThatItMayRead() {
    store(Kind.PARTITION, "secret", "", LARGE, 1, 0);
    cql.run("CREATE ROLE anna WITH LOGIN = true");
    cql.run("GRANT SELECT ON KEYSPACE system TO anna");
    assertThat(rowsOfAnna()).isEmpty();

    cql.run("GRANT SELECT ON t TO anna");
    assertThat(rowsOfAnna()).as("the files may have deleted keys").isEmpty();
    cql.run("GRANT SELECT ON ALL NODES TO anna");
    assertThat(rowsOfAnna()).containsExactly("'k = ''secret'''");

    cql.run("ALTER TABLE t ALTER k MASKED WITH DEFAULT");
    assertThat(rowsOfAnna()).isEmpty();

    cql.run("GRANT UNMASK ON t TO anna");
    assertThat(rowsOfAnna()).hasSize(1);
  }

  private List<String> rowsOfAnna() {
    Role anna = Objects.requireNonNull(cql.coordinator.metadata.roles().named("anna"));
    Login login = new Login(anna, "", InetAddress.getLoopbackAddress(), "dc", new RoleUsage(0));
    ClientState client = new ClientState(cql.memory.open(), login);
    Request.Query query =
        new Request.Query(SELECT, QueryParameters.of(ConsistencyLevel.ONE, BoundValues.NONE));
    return Cql.rows(cql.answer(to -> cql.processor.query(query, client, to)));
  }
}
