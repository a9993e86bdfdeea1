package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.quorate.cql.schema.Descriptions;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.rules.MetadataRules;
import io.quorate.metadata.schema.TableMetadata;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** If this breaks, an index is lost in a restart or a backup. */
class IndexStatementsTest {
  private static final String SASI = " USING 'org.apache.cassandra.index.sasi.SASIIndex'";

  private final Cql cql = new Cql();

  IndexStatementsTest() {

    cql.run("CREATE TABLE t (k int PRIMARY KEY, v text, m map<int, int>)");
  }

  private static TableMetadata table(ClusterMetadata metadata, String name) {
    return Objects.requireNonNull(metadata.table("ks", name));
  }

  @Test
  void indexesSurviveASnapshotOfTheMetadataAndAnExportOfTheSchema() {
    cql.run("CREATE INDEX ON t (keys(m))");
    cql.run("CREATE INDEX \"ByV\" ON t (v) USING 'sai' WITH OPTIONS = {'ascii': 'true'}");
    ClusterMetadata metadata = cql.coordinator.metadata;
    assertThat(table(metadata, "t").indexes()).hasSize(2);

    ClusterMetadata decoded = MetadataCodec.decode(MetadataCodec.encode(metadata));
    assertThat(table(decoded, "t")).isEqualTo(table(metadata, "t"));

    Cql other = new Cql();
    other.run("DROP KEYSPACE ks");
    for (String statement : Descriptions.script(metadata.keyspaces()).split("\n\n", -1)) {
      other.run(statement);
    }
    assertThat(table(other.coordinator.metadata, "t").indexes())
        .isEqualTo(table(metadata, "t").indexes());
  }

  @Test
  void twoTablesCannotGetTheSameNameAtTheSameTime() {
    cql.run("CREATE TABLE u (k int PRIMARY KEY, v text)");
    cql.run("CREATE INDEX same ON t (v)");
    ClusterMetadata metadata = cql.coordinator.metadata;
    TableMetadata u = table(metadata, "u");

    MetadataChange planned =
        new MetadataChange.AlterTable(u, u.withIndexes(table(metadata, "t").indexes()));
    assertThat(MetadataRules.apply(metadata, planned)).isInstanceOf(ChangeOutcome.Conflict.class);
  }

  @Test
  void indexesOptionsAndPatternsAreBounded() {
    String columns =
        IntStream.rangeClosed(0, 100)
            .mapToObj(i -> "c" + i + " int")
            .collect(Collectors.joining(", "));
    cql.run("CREATE TABLE wide (k int PRIMARY KEY, " + columns + ")");
    IntStream.range(0, 100).forEach(i -> cql.run("CREATE INDEX ON wide (c" + i + ")"));
    assertThat(cql.error("CREATE INDEX ON wide (c100)")).contains("has 100 indexes");

    String sasi = "CREATE CUSTOM INDEX ON t (v)" + SASI + " WITH OPTIONS = ";
    assertThat(cql.error(sasi + "{'a': '" + "x".repeat(70_000) + "'}")).contains("at most 4096");
    cql.run(sasi + "{'mode': 'CONTAINS'}");
    assertThat(cql.error("SELECT * FROM t WHERE v LIKE '%" + "x".repeat(256) + "%'"))
        .contains("at most 255 bytes");
  }

  @Test
  void aPatternWithManyWordsAnalyzesEachValueOnce() {
    cql.run(withStemming("StandardAnalyzer"));
    String words = IntStream.range(0, 100).mapToObj(i -> " w" + i).collect(Collectors.joining());
    cql.execute("INSERT INTO t (k, v) VALUES (1, ?)", "running ".repeat(10_000) + words);

    long ofOneWord = bytesToFind("w99");
    assertThat(bytesToFind(words)).isLessThan(5 * ofOneWord);
    assertThat(cql.rows("SELECT k FROM t WHERE v LIKE '" + words + "x'")).isEmpty();
    assertThat(cql.error("SELECT k FROM t WHERE v LIKE '" + words + " x'")).contains("100 words");
  }

  private long bytesToFind(String pattern) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    assertThat(cql.rows("SELECT k FROM t WHERE v LIKE '" + pattern + "'")).hasSize(1);
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  private static String withStemming(String analyzer) {
    return "CREATE CUSTOM INDEX ON t (v)"
        + SASI
        + " WITH OPTIONS = {'tokenization_enable_stemming': 'true', 'tokenization_locale': 'en',"
        + " 'analyzer_class': 'org.apache.cassandra.index.sasi.analyzer."
        + analyzer
        + "'}";
  }

  @Test
  void aRangeOfAddressesHasTheSameRowsWithAndWithoutAnIndex() {
    List<String> addresses =
        List.of("10.0.0.1", "32.1.13.184", "200.0.0.1", "::1", "0:0:0:0:1::", "2001:db8::7");
    cql.run("CREATE TABLE peers (k int PRIMARY KEY, indexed inet, plain inet)");
    cql.run("CREATE INDEX ON peers (indexed) USING 'sai'");
    for (String each : addresses) {
      cql.run(
          "INSERT INTO peers (k, indexed, plain) VALUES (%d, '%s', '%2$s')"
              .formatted(addresses.indexOf(each), each));
    }
    for (String bound : addresses) {
      for (String operator : List.of("<", "<=", ">", ">=")) {
        String relation = " " + operator + " '" + bound + "'";
        assertThat(cql.rows("SELECT k FROM peers WHERE indexed" + relation))
            .as(relation)
            .isEqualTo(cql.rows("SELECT k FROM peers WHERE plain" + relation + " ALLOW FILTERING"));
      }
    }
  }
}
