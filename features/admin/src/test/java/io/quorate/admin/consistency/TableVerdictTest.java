package io.quorate.admin.consistency;

import static io.quorate.protocol.ConsistencyLevel.ALL;
import static io.quorate.protocol.ConsistencyLevel.ANY;
import static io.quorate.protocol.ConsistencyLevel.EACH_QUORUM;
import static io.quorate.protocol.ConsistencyLevel.LOCAL_ONE;
import static io.quorate.protocol.ConsistencyLevel.LOCAL_QUORUM;
import static io.quorate.protocol.ConsistencyLevel.ONE;
import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static io.quorate.protocol.ConsistencyLevel.SERIAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.api.ConsistencyAnswers.Guarantee;
import io.quorate.admin.api.ConsistencyAnswers.LevelChange;
import io.quorate.admin.api.ConsistencyAnswers.TableConsistency;
import io.quorate.environment.Endpoint;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.CreateKeyspace;
import io.quorate.metadata.MetadataChange.CreateTable;
import io.quorate.metadata.MetadataChange.RegisterNode;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.rules.MetadataRules;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.types.CqlType.Scalar;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** If this breaks, an operator is told that reads see the last write although they may miss it. */
class TableVerdictTest {
  private static final UUID TABLE = new UUID(1, 1);
  private static final List<String> DATACENTERS = List.of("a", "b");

  private ClusterMetadata metadata = ClusterMetadata.EMPTY;

  /** The replicas of a row are bits: first those in "a", then those in "b". */
  record Factors(int inA, int inB) {
    int all() {
      return (1 << (inA + inB)) - 1;
    }

    int in(String datacenter) {
      int first = (1 << inA) - 1;
      return datacenter.equals("a") ? first : all() & ~first;
    }

    /** The definition of the levels, written without the code that requests use. */
    boolean suffices(int set, ConsistencyLevel level, String datacenter) {
      return switch (level) {
        case ANY -> true;
        case ONE -> Integer.bitCount(set) >= 1;
        case TWO -> Integer.bitCount(set) >= 2;
        case THREE -> Integer.bitCount(set) >= 3;
        case ALL -> set == all();
        case LOCAL_ONE -> (set & in(datacenter)) != 0;
        case QUORUM, SERIAL -> hasMajority(set, all());
        case LOCAL_QUORUM, LOCAL_SERIAL -> hasMajority(set, in(datacenter));
        case EACH_QUORUM -> hasMajority(set, in("a")) && (inB == 0 || hasMajority(set, in("b")));
      };
    }

    private static boolean hasMajority(int set, int of) {
      return 2 * Integer.bitCount(set & of) > Integer.bitCount(of);
    }

    int[] sets(LevelInUse use) {
      return IntStream.rangeClosed(0, all())
          .filter(set -> suffices(set, use.level(), use.datacenter()))
          .toArray();
    }

    boolean haveDisjointSets(LevelInUse write, LevelInUse read) {
      int[] ofRead = sets(read);
      for (int written : sets(write)) {
        for (int asked : ofRead) {
          if ((written & asked) == 0) {
            return true;
          }
        }
      }
      return false;
    }
  }

  static Stream<Factors> factors() {
    return IntStream.rangeClosed(1, 5)
        .boxed()
        .flatMap(inA -> IntStream.rangeClosed(0, 5).mapToObj(inB -> new Factors(inA, inB)));
  }

  static Stream<Factors> smallFactors() {
    return factors().filter(factors -> factors.inA + factors.inB <= 4);
  }

  private void change(MetadataChange change) {
    metadata = ((ChangeOutcome.Applied) MetadataRules.apply(metadata, change)).metadata();
  }

  private void start(Factors factors) {
    Map<String, Integer> counts =
        factors.inB == 0 ? Map.of("a", factors.inA) : Map.of("a", factors.inA, "b", factors.inB);
    start(factors.inB == 0 ? 5 : 10, new Replication.NetworkTopology(new TreeMap<>(counts)));
  }

  /** The first five nodes are in "a". The nodes of a data centre are neighbours on the ring. */
  private void start(int nodes, Replication replication) {
    for (int number = 1; number <= nodes; number++) {
      Endpoint address = new Endpoint("10.0.0." + number, 7000);
      change(
          new RegisterNode(
              new NodeInfo(
                  new UUID(0, number),
                  address,
                  address,
                  number <= 5 ? "a" : "b",
                  "r",
                  "5",
                  List.of((long) number << 59))));
    }
    change(new CreateKeyspace(new KeyspaceMetadata("k", replication, true), false));
    ColumnMetadata key =
        new ColumnMetadata("k", Scalar.INT, ColumnMetadata.Kind.PARTITION_KEY, 0, false, 0);
    change(
        new CreateTable(
            new TableMetadata(TABLE, "k", "t", List.of(key), List.of(), 1, TableOptions.DEFAULT),
            false));
  }

  private static LevelInUse at(ConsistencyLevel level, String datacenter) {
    return new LevelInUse(level, null, datacenter);
  }

  private static LevelTotals totals(TableUsage usage, long requests, long failures) {
    return new LevelTotals(usage, requests, failures, 0, List.of(), List.of(), List.of());
  }

  private static LevelTotals writes(LevelInUse use) {
    return totals(new TableUsage(TABLE, true, false, use), 100, 0);
  }

  private static LevelTotals reads(LevelInUse use) {
    return totals(new TableUsage(TABLE, false, false, use), 100, 0);
  }

  private TableConsistency verdict(LevelTotals... levels) {
    ClusterConsistency cluster = new ClusterConsistency();
    for (LevelTotals ofNode : levels) {
      cluster.add(new ReportedLevels(List.of(ofNode), List.of(), 0));
    }
    return cluster.report(metadata, 0).tables().getFirst();
  }

  private static List<LevelInUse> possibleLevels(Factors factors) {
    List<LevelInUse> levels = new ArrayList<>();
    for (String datacenter : DATACENTERS.subList(0, factors.inB == 0 ? 1 : 2)) {
      Stream.of(ConsistencyLevel.values()).forEach(level -> levels.add(at(level, datacenter)));
    }
    levels.removeIf(use -> factors.sets(use).length == 0);
    return levels;
  }

  @ParameterizedTest
  @MethodSource("factors")
  @Tag("ci")
  void theSearchAgreesForUpToTenReplicas(Factors factors) {
    eachPairOfLevelsAgreesWithASearchForTwoDisjointSets(factors);
  }

  @ParameterizedTest
  @MethodSource("smallFactors")
  void eachPairOfLevelsAgreesWithASearchForTwoDisjointSets(Factors factors) {
    start(factors);
    List<LevelInUse> levels = possibleLevels(factors);
    for (LevelInUse write : levels.stream().filter(each -> !each.level().isSerial()).toList()) {
      for (LevelInUse read : levels.stream().filter(each -> each.level() != ANY).toList()) {
        TableConsistency table = verdict(writes(write), reads(read));
        boolean hasGap = factors.haveDisjointSets(write, read);
        String pair = write + " and " + read;
        assertThat(table.verdict())
            .as(pair)
            .isEqualTo(hasGap ? Guarantee.NOT_ALWAYS : Guarantee.ALWAYS);
        assertThat(table.summary().contains(">"))
            .as(table.summary() + ": " + pair)
            .isEqualTo(!hasGap);
        assertThat(
                Objects.requireNonNull(table.weakest()).replicas().stream()
                    .anyMatch(each -> each.written() && each.read()))
            .as("the drawing of " + pair)
            .isEqualTo(!hasGap);
        LevelChange change = table.change();
        assertThat(change != null).as("advice for " + pair).isEqualTo(hasGap);
        if (change != null) {
          LevelInUse newWrite =
              write.at(Objects.requireNonNullElse(change.writes(), write.level()));
          LevelInUse newRead = read.at(Objects.requireNonNullElse(change.reads(), read.level()));
          assertThat(levels).contains(newWrite, newRead);
          assertThat(factors.haveDisjointSets(newWrite, newRead))
              .as(change + " for " + pair)
              .isFalse();
        }
      }
    }
  }

  @Test
  void theWeakestLevelThatHasWorkedDecides() {
    start(new Factors(3, 0));
    LevelTotals failed = totals(new TableUsage(TABLE, false, false, at(ONE, "a")), 5, 5);
    LevelTotals written = writes(at(QUORUM, "a"));
    LevelTotals read = reads(at(QUORUM, "a"));
    assertThat(verdict(written, read, failed).summary()).isEqualTo("always: 2 + 2 > 3");
    TableConsistency table = verdict(written, read, reads(at(LOCAL_ONE, "a")));
    assertThat(table.summary()).isEqualTo("not always: 2 + 1 = 3");
    assertThat(table.change())
        .isEqualTo(
            new LevelChange(
                null,
                QUORUM,
                1,
                "Read at QUORUM instead of LOCAL_ONE. These requests then still work while one replica of a row is down."));
    assertThat(verdict(written).verdict()).isEqualTo(Guarantee.NO_READS);
    assertThat(verdict(read).verdict()).isEqualTo(Guarantee.NO_WRITES);
  }

  @Test
  void aChangeThatWasMadeIsNotAdvisedAgain() {
    start(new Factors(3, 0));
    LevelTotals written = writes(at(QUORUM, "a"));
    LevelTotals weak = reads(at(ONE, "a"));
    LevelTotals strong = reads(at(QUORUM, "a"));
    TableConsistency changed = verdict(written, idle(weak), strong);
    assertThat(changed.verdict()).as("of the last hour").isEqualTo(Guarantee.NOT_ALWAYS);
    assertThat(changed.change()).extracting("writes", "reads").containsOnlyNulls();

    assertThat(verdict(idle(writes(at(ONE, "a"))), written, weak).change())
        .as("half of the change")
        .extracting("writes", "reads")
        .containsExactly(null, QUORUM);
    for (TableConsistency unchanged :
        List.of(verdict(written, idle(weak)), verdict(written, weak, idle(strong)))) {
      assertThat(unchanged.change()).extracting("reads").isEqualTo(QUORUM);
    }
  }

  private static LevelTotals idle(LevelTotals level) {
    return new LevelTotals(level.usage(), level.requests(), 0, 60, List.of(), List.of(), List.of());
  }

  @Test
  void localQuorumsOverlapOnlyWithinTheirDataCentre() {
    start(new Factors(3, 3));
    LevelTotals written = writes(at(LOCAL_QUORUM, "a"));
    LevelTotals read = reads(at(LOCAL_QUORUM, "a"));
    assertThat(verdict(written, read).summary()).isEqualTo("always: 2 + 2 > 3");
    TableConsistency table =
        verdict(
            written,
            read,
            totals(new TableUsage(TABLE, false, false, at(LOCAL_QUORUM, "b")), 900, 0));
    assertThat(table.verdict()).isEqualTo(Guarantee.IN_DATACENTER);
    assertThat(Objects.requireNonNull(table.change()).writes()).isEqualTo(EACH_QUORUM);
  }

  /** Some rows have all their replicas in the other data centre. */
  @Test
  void theWorstRowOfSimpleStrategyDecides() {
    start(10, new Replication.Simple(3));
    assertThat(verdict(writes(at(QUORUM, "a")), reads(at(LOCAL_QUORUM, "a"))).verdict())
        .isEqualTo(Guarantee.NOT_ALWAYS);
    assertThat(verdict(writes(at(ALL, "a")), reads(at(LOCAL_ONE, "a"))).verdict())
        .isEqualTo(Guarantee.ALWAYS);
  }

  /** LOCAL_QUORUM is cheap, but always fails for the rows without a replica in this data centre. */
  @Test
  void noLevelIsAdvisedThatFailsForSomeRows() {
    start(10, new Replication.Simple(3));
    for (String datacenter : DATACENTERS) {
      LevelChange change =
          verdict(writes(at(ONE, datacenter)), reads(at(ONE, datacenter))).change();
      assertThat(change).extracting("writes", "reads").containsExactly(QUORUM, QUORUM);
    }
  }

  @Test
  void aSerialReadSeesAConditionalUpdateAtAnyLevel() {
    start(new Factors(3, 0));
    LevelTotals update = writes(new LevelInUse(ANY, SERIAL, "a"));
    assertThat(verdict(update, reads(at(SERIAL, "a"))).verdict()).isEqualTo(Guarantee.ALWAYS);
    assertThat(verdict(update, reads(at(ONE, "a"))).verdict()).isEqualTo(Guarantee.NOT_ALWAYS);
    assertThat(verdict(update, writes(at(ONE, "a")), reads(at(SERIAL, "a"))).verdict())
        .isEqualTo(Guarantee.NOT_ALWAYS);
  }

  @Test
  void aCausalReadSeesTheWritesOfItsClient() {
    start(new Factors(3, 0));
    LevelTotals written = totals(new TableUsage(TABLE, true, true, at(ONE, "a")), 1, 0);
    LevelTotals read = totals(new TableUsage(TABLE, false, true, at(ONE, "a")), 1, 0);
    assertThat(verdict(written, read).verdict()).isEqualTo(Guarantee.OWN_WRITES);
    assertThat(verdict(written, read, reads(at(ONE, "a"))).verdict())
        .isEqualTo(Guarantee.NOT_ALWAYS);
  }
}
