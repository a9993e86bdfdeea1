package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.rules.MetadataRules;
import io.quorate.protocol.Response;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, statements fill the heap of all nodes, or a full schema cannot be reduced. */
class MetadataSizeTest {
  private static final String FULL = "schema of the cluster would need more than 64 MiB";
  private static final String LONG = "€".repeat(20_000);

  private final Cql cql = new Cql();

  /** Repeats statements with a number in place of #, and returns the first error. */
  private String firstError(String... statements) {
    for (int i = 0; i < 300; i++) {
      for (String statement : statements) {
        if (cql.query(statement.replace("#", "" + i)) instanceof Response.Failure failure) {
          return failure.message();
        }
      }
    }
    return "none";
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CREATE TABLE t# (k int PRIMARY KEY) WITH comment = '@'",
        "CREATE TABLE t# (k int PRIMARY KEY, \"@\" int); ALTER TABLE t# DROP \"@\"",
        "CREATE TABLE t# (k int PRIMARY KEY, \"@\" int); COMMENT ON COLUMN t#.\"@\" IS 'x'"
      })
  @Tag("soak")
  void longTextsAreBounded(String statements) {
    assertThat(firstError(statements.replace("@", LONG).split(";"))).contains(FULL);
  }

  @Test
  void aTypeCountsForEachUse() {
    cql.run("CREATE TYPE u (a int)");
    firstError("CREATE TABLE t# (k int PRIMARY KEY, v frozen<u>)");

    assertThat(cql.error("ALTER TYPE u ADD b tuple<" + "int, ".repeat(4_000) + "int>"))
        .contains(FULL);
  }

  @Test
  void compiledPatternsCount() {
    String column = " text CHECK REGEXP() = '" + "\\pL".repeat(150) + "'";
    cql.run("CREATE TABLE t (k int PRIMARY KEY, v" + column + ")");
    assertThat(firstError("ALTER TABLE t ADD v#" + column)).contains("too many Unicode classes");
    assertThat(firstError("CREATE TABLE t# LIKE t")).contains(FULL);
  }

  @Test
  void rolesAreBoundedAlikeAfterARestart() {
    ClusterMetadata metadata = cql.coordinator.metadata();
    int count = 0;
    while (count < 300 && store(metadata, count) instanceof ChangeOutcome.Applied applied) {
      metadata = applied.metadata();
      count++;
    }

    assertThat(store(metadata, count).toString()).contains("more than 32 MiB");
    ClusterMetadata replaced = ((ChangeOutcome.Applied) store(metadata, 0)).metadata();
    assertThat(MetadataCodec.decode(MetadataCodec.encode(replaced)).roles().sizeBytes())
        .isEqualTo(replaced.roles().sizeBytes());
  }

  private static ChangeOutcome store(ClusterMetadata metadata, int number) {
    Role role = Role.named(new UUID(0, number), "r" + number).withMembership(LONG, true);
    return MetadataRules.apply(
        metadata, new MetadataChange.ChangeRoles(metadata.epoch(), List.of(role), new TreeSet<>()));
  }
}
