package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cql.schema.Descriptions;
import io.quorate.environment.Endpoint;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.restore.RestoredTable;
import io.quorate.metadata.restore.SchemaRestore;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.rules.MetadataRules;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Renaming;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, a restore shows values in the wrong columns, or hides them without a word. */
class SchemaRestoreTest {
  private final Cql cql = new Cql();
  private Collection<KeyspaceMetadata> backup = List.of();

  @BeforeEach
  void backUp() {
    registerNode();
    run(
        "CREATE TYPE u (a text, b text); CREATE TABLE t (k int, c int, v text, f frozen<u>,"
            + " again int, PRIMARY KEY (k, c)); CREATE INDEX i ON t (v);"
            + " ALTER TABLE t DROP again USING TIMESTAMP 10; ALTER TABLE t ADD again int");
    backup = MetadataCodec.decodeSchema(MetadataCodec.encodeSchema(metadata().keyspaces()));
  }

  private void registerNode() {
    Endpoint address = new Endpoint("127.0.0.1", 7000);
    apply(
        new MetadataChange.RegisterNode(
            new NodeInfo(new UUID(1, 1), address, address, "here", "rack1", "5.0", List.of(0L))));
  }

  private void run(String statements) {
    List.of(statements.split(";")).forEach(cql::run);
  }

  private ClusterMetadata metadata() {
    return cql.coordinator.metadata;
  }

  private void apply(MetadataChange change) {
    cql.coordinator.metadata =
        ((ChangeOutcome.Applied) MetadataRules.apply(metadata(), change)).metadata();
  }

  private SchemaRestore plan() {
    return new SchemaRestore(backup, metadata(), UUID::randomUUID);
  }

  /** Applies a plan, and returns the table. */
  private RestoredTable restore() {
    assertThat(plan().conflicts()).isEmpty();
    plan().steps().forEach(step -> apply(step.change()));
    assertThat(plan().steps()).as("a second plan").isEmpty();
    return new RestoredTable(
        Objects.requireNonNull(backup.iterator().next().table("t")),
        Objects.requireNonNull(metadata().table("ks", "t")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "CREATE TABLE t (k int, c text, PRIMARY KEY (k, c)) | the primary key ((k int), c text) here",
        "CREATE TABLE t (k int, c int, PRIMARY KEY (c, k)) | the primary key ((c int), k int) here",
        "CREATE TABLE t (k int, c int, PRIMARY KEY (k, c)) WITH CLUSTERING ORDER BY (c DESC) | c int DESC",
        "CREATE TABLE t (k int, c int, v int, PRIMARY KEY (k, c))"
            + " | column v of ks.t is int here, and text in the backup: drop the column",
        "CREATE TABLE t (k int, c int, v text static, PRIMARY KEY (k, c)) | is text static here",
        "CREATE TABLE t (k int, v int, PRIMARY KEY (k, v)) | rename the column",
        "CREATE TABLE t (k int, c int, n counter, PRIMARY KEY (k, c)) | has counters only here",
        "DROP TYPE u; CREATE TYPE u (b text, a text) | would be frozen<u> with u = {b text, a text}",
        "DROP TYPE u; CREATE TYPE u (a int) | alter or drop the user type"
      })
  void aConflictIsExplained(String statements, String explanation) {
    run("DROP TABLE t;" + statements);
    assertThat(plan().conflicts()).singleElement().asString().contains(explanation);
  }

  /** As when the backups of two days are restored into one cluster. */
  @Test
  void aUserTypeGetsTheFieldsThatItLacks() {
    run("DROP TABLE t; DROP TYPE u; CREATE TYPE u (a text)");
    run("CREATE TABLE t (k int, c int, f frozen<u>, PRIMARY KEY (k, c))");
    assertThat(plan().steps().getFirst().notes()).containsExactly("added b to the user type ks.u");

    assertThat(restore().conflicts()).isEmpty();
    assertThat(plan().steps()).isEmpty();
  }

  @Test
  void aUserTypeGetsAFieldWhoseTypeIsRestoredToo() {
    run("CREATE TYPE phone (n text); CREATE TYPE person (a text, p frozen<phone>)");
    backup = List.copyOf(metadata().keyspaces());
    run("DROP TYPE person; DROP TYPE phone; CREATE TYPE person (a text)");

    assertThat(plan().steps().getLast().notes())
        .containsExactly("added p to the user type ks.person");
  }

  @Test
  void aDropIsUndoneUpToTheDropInTheBackup() {
    run("ALTER TABLE t DROP again USING TIMESTAMP 20; ALTER TABLE t DROP f");
    RestoredTable restored = restore();

    assertThat(restored.present()).isEqualTo(restored.saved());
    assertThat(restored.omissions()).isEmpty();
    assertThat(restored.mapping()).as("the files can be copied").isNull();
  }

  @Test
  void aDroppedColumnComesBackWithItsConstraints() {
    run("ALTER TABLE t ADD price int CHECK price > 0");
    backup = List.copyOf(metadata().keyspaces());
    run("ALTER TABLE t DROP price");
    RestoredTable restored = restore();

    assertThat(restored.present().column("price")).isEqualTo(restored.saved().column("price"));
    assertThat(plan().differences()).isEmpty();
    assertThatThrownBy(() -> run("INSERT INTO t (k, c, price) VALUES (1, 1, -1)"))
        .hasMessageContaining("price");
  }

  @Test
  void aDroppedColumnOfAnotherTypeKeepsItsCellsHidden() {
    run(
        "DROP TABLE t; CREATE TABLE t (k int, c int, v int, PRIMARY KEY (k, c)); ALTER TABLE t DROP v");
    TableMetadata table = restore().present();

    assertThat(table.column(2)).as("the old column v").isNull();
    assertThat(table.column(table.indexes().getFirst()).name()).isEqualTo("v");
  }

  @Test
  void anIndexWhoseNameIsTakenIsReported() {
    run("DROP INDEX i; CREATE TABLE other (k int PRIMARY KEY, v int); CREATE INDEX i ON other (v)");
    restore();
    assertThat(plan().differences())
        .singleElement()
        .asString()
        .contains("index i of ks.t is not restored");
  }

  /** CREATE INDEX refuses a second one, so the output of DESCRIBE could not be run. */
  @Test
  void aColumnGetsNoSecondStorageAttachedIndex() {
    run("CREATE INDEX old ON t (v) USING 'sai' WITH OPTIONS = {'case_sensitive': 'false'}");
    backup = List.copyOf(metadata().keyspaces());
    run("DROP INDEX old; CREATE INDEX new ON t (v) USING 'sai'");

    assertThat(restore().present().indexes()).hasSize(2);
    assertThat(plan().differences()).singleElement().asString().contains("index old of ks.t");
  }

  private void backUpAView() {
    run(
        "CREATE MATERIALIZED VIEW m AS SELECT k, c, v FROM t"
            + " WHERE v IS NOT NULL AND k IS NOT NULL AND c > 1 PRIMARY KEY (v, k, c)");
    backup = MetadataCodec.decodeSchema(MetadataCodec.encodeSchema(metadata().keyspaces()));
    run("DROP MATERIALIZED VIEW m");
  }

  @Test
  void aViewComesBackOnATableWhoseColumnsHaveOtherIds() {
    backUpAView();
    run(
        "DROP TABLE t; CREATE TABLE t (k int, c int, a int, b int, d int, e int, v text, PRIMARY KEY (k, c))");

    TableMetadata view = restore().present().views().getFirst();

    assertThat(view.columns()).extracting(ColumnMetadata::name).containsExactly("v", "k", "c");
    assertThat(plan().differences()).isEmpty();
  }

  @Test
  void aViewIsNotRestoredOnATableThatMayNotHaveOne() {
    backUpAView();
    run("ALTER TABLE t WITH gc_grace_seconds = 0");

    assertThat(restore().present().views()).isEmpty();
    assertThat(plan().differences()).anyMatch(text -> text.contains("has gc_grace_seconds = 0"));
  }

  @Test
  void aViewWhoseNameIsTakenIsReported() {
    backUpAView();
    run("CREATE TABLE m (k int PRIMARY KEY)");

    assertThat(restore().present().views()).isEmpty();
    assertThat(plan().differences())
        .singleElement()
        .asString()
        .contains("view m of ks.t is not restored");
  }

  @Test
  void aVectorIndexComesBack() {
    run("ALTER TABLE t ADD e vector<float, 2>; CREATE INDEX ann ON t (e) USING 'sai'");
    backup = MetadataCodec.decodeSchema(MetadataCodec.encodeSchema(metadata().keyspaces()));
    run("DROP INDEX ann");
    assertThat(restore().present().hasVectorIndex()).isTrue();
  }

  @Test
  void constraintsAndAnnotationsComeBack() {
    run("DROP TABLE t");
    run(
        "CREATE TABLE t (k int PRIMARY KEY, v int CHECK v > 0); COMMENT ON COLUMN t.v IS 'a';"
            + " COMMENT ON FIELD u.b IS 'b'; COMMENT ON KEYSPACE ks IS 'c'");
    backup = MetadataCodec.decodeSchema(MetadataCodec.encodeSchema(metadata().keyspaces()));

    run("DROP KEYSPACE ks");
    plan().steps().forEach(step -> apply(step.change()));
    assertThat(Descriptions.script(metadata().keyspaces())).isEqualTo(Descriptions.script(backup));
    assertThat(plan().steps()).isEmpty();

    KeyspaceMetadata copy = Renaming.keyspace(backup.iterator().next(), "ks", "t", "copy");
    backup = List.of(copy);
    plan().steps().forEach(step -> apply(step.change()));
    assertThat(cql.rows("DESCRIBE TABLE copy").getFirst())
        .contains("v int CHECK v > 0", "COMMENT ON COLUMN ks.copy.v IS");

    run("ALTER TABLE copy ALTER v DROP CHECK");
    assertThat(plan().differences()).singleElement().asString().contains("constraints of column v");
  }

  @Test
  void dataCentresWithoutNodesAreLeftOut() {

    backup =
        List.of(keyspace("both", Map.of("here", 1, "far", 3)), keyspace("away", Map.of("far", 3)));

    assertThat(plan().steps().getFirst().notes())
        .singleElement()
        .asString()
        .contains("both had replicas in far");
    assertThat(plan().conflicts())
        .singleElement()
        .asString()
        .contains("away had replicas in far", "create the keyspace");
  }

  private static KeyspaceMetadata keyspace(String name, Map<String, Integer> factors) {
    return new KeyspaceMetadata(
        name, new Replication.NetworkTopology(new TreeMap<>(factors)), true);
  }
}
