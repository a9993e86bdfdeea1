package io.quorate.simulation;

import static io.quorate.metadata.settings.ClusterVersion.LAST_RELEASE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufUtil;
import io.quorate.admin.monitor.KeyText;
import io.quorate.coordinator.internode.Verb;
import io.quorate.cql.read.PagingState;
import io.quorate.cql.system.OutlierText;
import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.roles.Roles;
import io.quorate.metadata.roles.Seal;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.CustomPayload;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.PlantedMistake.Trial;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.model.History;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a role learns a masked, expired, deleted or forbidden value. */
class HiddenValuesTest {
  private static final String HIDDEN = "hidden";
  private static final String CLEAR = "[clear, 2, null, null]";
  private static final String PURGED_SOON =
      " AND gc_grace_seconds = 20 AND compaction = {'class': 'UnifiedCompactionStrategy',"
          + " 'only_purge_repaired_tombstones': false}";
  private static final QueryParameters PLAIN = QueryParameters.of(ConsistencyLevel.QUORUM);

  private FeedCluster nodes = new FeedCluster();

  /** Each of these was a fault of version 0.5.0. */
  static List<PlantedMistake> mistakes() {
    String positions = "cql.read.SealedPositions";
    return List.of(
        mistake(
            "A_ROLE_SETS_THE_TIME_BACK",
            HiddenValuesTest::noAnswerHasAHiddenValue,
            new Edit("cql.request.ExecutionContext", "access.isSuperuser()", "true")),
        mistake(
            "A_PAGING_STATE_IS_PLAIN",
            HiddenValuesTest::noAnswerHasAHiddenValue,
            new Edit(positions, "context.access().isSuperuser()", "true")),
        mistake(
            "A_ROLE_MAKES_A_PAGING_STATE",
            HiddenValuesTest::aRoleCannotSearchForAMaskedKeyWithAPagingState,
            new Edit(positions, "table.hasMaskedKey()", "false")),
        mistake(
            "A_ROLE_MAKES_A_CURSOR",
            HiddenValuesTest::aRoleCannotMakeACursor,
            new Edit(positions, "reader.isSuperuser()", "true")),
        mistake(
            "A_FIRST_PAGE_REPEATS_OLD_DELETIONS",
            HiddenValuesTest::aFeedNamesNoRowThatWasDeletedBeforeTheGrant,
            new Edit("feed.FirstPage", "youngNanos <= 0", "true")),
        mistake(
            "A_LATE_DELETION_IS_SHOWN",
            test -> test.aFeedNamesNoRowWhoseDeletionComesLate(Late.ROW),
            new Edit("feed.OldDeletions", "newest < grant", "false")),
        mistake(
            "A_DELETION_HAS_NO_MARK",
            test -> test.aSlowClockOfACoordinatorEndsNoCursor("DELETE FROM ks.t WHERE k = 1"),
            new Edit(
                "cql.request.ExecutionContext",
                "node.coordinator().metadata().grants().last()",
                "0")),
        mistake(
            "AN_EARLIER_GRANT_COUNTS",
            test -> test.aFutureDateShowsNoDeletionFromBeforeTheGrant(Misdating.NOW_IN_SECONDS),
            new Edit(
                "metadata.roles.Grants",
                "Math.max(BEFORE_ALL, mark)",
                "mark == 0 ? BEFORE_ALL : last")),
        mistake(
            "A_LATE_INSERT_NAMES_A_DELETED_ROW",
            HiddenValuesTest::aFeedNamesNoRowWhoseInsertIsRepaired,
            new Edit("feed.OldDeletions", "rows.getOrDefault(key, 0) >= grant", "true")),
        mistake(
            "A_CLEAR_KEEPS_ITS_BOUNDS",
            test -> test.aRepairedSliceShowsNoBounds("c = 7"),
            new Edit("feed.WideClears", "cleared.stream().allMatch(REGULAR::equals)", "true")),
        mistake(
            "A_CLEAR_ENDS_AT_A_DELETED_ROW",
            HiddenValuesTest::aClearDoesNotEndAtTheLimitOfEffort,
            new Edit("feed.WideClears", "OldDeletions.exists(stored, page)", "true")),
        mistake(
            "A_CLEAR_SKIPS_UNREAD_ROWS",
            HiddenValuesTest::aClearDoesNotEndAtTheLimitOfEffort,
            new Edit("feed.WideClears", "reached == null", "true")),
        mistake(
            "A_LATE_CLEAR_IS_SKIPPED",
            HiddenValuesTest::aPageLeavesSomeClearsToTheNextOne,
            new Edit("feed.WideClears", "slice != null", "false")),
        mistake(
            "A_PURGED_DELETION_IS_LEFT_OUT",
            test ->
                test.aRowWhoseTombstoneIsPurgedIsNamed("DELETE FROM ks.w WHERE k = 2 AND c = 1"),
            new Edit("feed.FeedLog", "OldDeletions.grantBefore(changes.row(row), grants)", "0")),
        mistake(
            "A_REPORT_SHOWS_ANY_KEY",
            HiddenValuesTest::aReportShowsAKeyOnlyToAReaderOfItsTable,
            new Edit("cql.system.OutlierText", "!viewer.has(Permission.SELECT, rows)", "false")));
  }

  private static PlantedMistake mistake(String name, Consumer<HiddenValuesTest> test, Edit edit) {
    return new PlantedMistake(
        "hidden." + name, Trial.ofTest(() -> test.accept(new HiddenValuesTest())), edit);
  }

  /** A new part of a request or of a result needs a case in this class. */
  @Test
  void eachPartOfARequestIsKnown() {
    assertThat(parts(QueryParameters.class, CustomPayload.class))
        .containsExactlyInAnyOrder(
            // These are varied below.
            "consistency",
            "values",
            "pageSize",
            "pagingState",
            "nowSeconds",
            "timestampMicros",
            // These choose a table, a form or replicas, and no rows.
            "skipMetadata",
            "serialConsistency",
            "keyspace",
            "payload",
            "requestId",
            "applied",
            "causalContext");
  }

  private static Stream<String> parts(Class<?>... records) {
    return Stream.of(records)
        .flatMap(each -> Stream.of(each.getRecordComponents()))
        .map(RecordComponent::getName);
  }

  @Test
  void noAnswerHasAHiddenValue() {
    createHiddenValues();
    List<String> answers = new ArrayList<>();
    List<String> ofSuperuser = new ArrayList<>();
    for (String statement :
        List.of(
            "SELECT * FROM ks.masked",
            "SELECT JSON * FROM ks.masked",
            "SELECT DISTINCT k, token(k) FROM ks.masked",
            "SELECT k, count(*), max(v) FROM ks.masked GROUP BY k",
            "SELECT blobAsInt(textAsBlob(v)) FROM ks.masked",
            "SELECT * FROM ks.masked WHERE v > 'h' ALLOW FILTERING",
            "SELECT * FROM ks.masked CHANGES AFTER null",
            "SELECT * FROM ks.expired",
            "SELECT * FROM ks.expired WHERE k = 'kept'",
            "UPDATE ks.expired SET v = 'x' WHERE k = 'kept' AND c = 'kept' IF v = 'guess'",
            "BEGIN TRANSACTION SELECT * FROM ks.expired WHERE k = 'kept'; COMMIT TRANSACTION",
            "SELECT * FROM ks.forbidden",
            "SELECT * FROM system.large_data")) {
      for (QueryParameters parameters : variants()) {
        answers.addAll(pages("anna", statement, parameters));
        ofSuperuser.addAll(pages(null, statement, parameters));
      }
    }
    assertThat(answers)
        .anyMatch(each -> each.contains("****"))
        .noneMatch(it -> it.contains(HIDDEN));
    for (String kind : List.of("-key", "-value", "-expired", "-forbidden")) {
      assertThat(ofSuperuser).as("the control").anyMatch(each -> each.contains(HIDDEN + kind));
    }
  }

  private void createHiddenValues() {
    String columns = " (k text%s, c text%1$s, v text%1$s, PRIMARY KEY (k, c))";
    execute(
        "CREATE TABLE ks.masked" + columns.formatted(" MASKED WITH DEFAULT") + " WITH cdc = true");
    execute("CREATE TABLE ks.expired" + columns.formatted(""));
    execute("CREATE TABLE ks.forbidden" + columns.formatted(""));
    String insert = "INSERT INTO ks.%s (k, c, v) VALUES ('%s', '%s', '%s')";
    for (int i = 0; i < 4; i++) {
      execute(insert.formatted("masked", "hidden-key" + i / 2, "hidden-key" + i, "hidden-value"));
      execute(insert.formatted("expired", "hidden-expired", i, "") + " USING TTL 1");
    }
    execute(insert.formatted("expired", "kept", "kept", ""));
    execute(
        "UPDATE ks.expired USING TTL 1 SET v = 'hidden-expired' WHERE k = 'kept' AND c = 'kept'");
    execute(insert.formatted("forbidden", "hidden-forbidden", "", ""));
    nodes.run(3_000);
    execute("CREATE ROLE anna WITH LOGIN = true");
    execute("GRANT SELECT ON ks.masked TO anna");
    execute("GRANT SELECT ON ks.expired TO anna");
    execute("GRANT MODIFY ON ks.expired TO anna");
  }

  private List<QueryParameters> variants() {
    int now = (int) nodes.cluster.node(nodes.a).core().clock().wallSeconds();
    List<QueryParameters> all = new ArrayList<>(List.of(PLAIN.withPage(1, null)));
    all.add(PLAIN.withTimestamp((now - 60) * 1_000_000L));
    for (ConsistencyLevel level : List.of(ConsistencyLevel.ONE, ConsistencyLevel.SERIAL)) {
      for (int seconds : List.of(0, now - 60, now - 8, now + 5)) {
        all.add(QueryParameters.of(level, ConsistencyLevel.SERIAL, seconds, null));
      }
    }
    return all;
  }

  /** Returns all bytes of each answer, as text. */
  private List<String> pages(@Nullable String role, String statement, QueryParameters first) {
    List<String> texts = new ArrayList<>();
    QueryParameters parameters = first;
    while (true) {
      Response response = send(role, nodes.a, statement, parameters);
      if (!(response instanceof Response.Rows rows)) {
        texts.add(response.toString().replace(HexFormat.of().formatHex(bytes(HIDDEN)), HIDDEN));
        return texts;
      }
      texts.add(new String(rows.rows(), 0, rows.rowsLength(), ISO_8859_1));
      if (rows.pagingState() == null) {
        return texts;
      }
      texts.add(new String(rows.pagingState(), ISO_8859_1));
      parameters = first.withPage(first.pageSize(), rows.pagingState());
    }
  }

  @Test
  void aRoleCannotSearchForAMaskedKeyWithAPagingState() {
    createHiddenValues();
    String select = "SELECT * FROM ks.masked";
    byte[] guess = new PagingState(0, bytes("guess"), null, true, 9, 9).encode();
    assertThat(send("anna", nodes.a, select, PLAIN.withPage(1, guess)).toString())
        .contains("no UNMASK", "Begin with the first page");
    assertThat(send("anna", nodes.a, "SELECT * FROM ks.expired", PLAIN.withPage(1, guess)))
        .as("a state that an earlier release has given")
        .isInstanceOf(Response.Rows.class);

    byte[] own =
        ((Response.Rows) send("anna", nodes.a, select, PLAIN.withPage(1, null))).pagingState();
    assertThat(send("anna", nodes.b, select, PLAIN.withPage(9, own)))
        .isInstanceOfSatisfying(Response.Rows.class, it -> assertThat(it.rowCount()).isEqualTo(3));
    assertThat(send("anna", nodes.a, "SELECT * FROM ks.expired", PLAIN.withPage(1, own)).toString())
        .contains("Invalid value for the paging state");
    for (int at : List.of(0, 1, 5, 100, own.length - 1)) {
      byte[] changed = own.clone();
      changed[at] ^= 3;
      for (byte[] state :
          List.of(changed, Arrays.copyOf(own, at + 1 == own.length ? at : at + 1))) {
        assertThat(send("anna", nodes.a, select, PLAIN.withPage(1, state)))
            .isInstanceOf(Response.Failure.class);
      }
    }
  }

  /** An error would tell whether the position, which may be a deleted key, is beyond the bound. */
  @Test
  void aPagingStateServesNoStatementWithOtherTokens() {
    execute("INSERT INTO ks.t (k, v) VALUES (1, 1)");
    execute("INSERT INTO ks.t (k, v) VALUES (2, 2)");
    grant("anna");
    Response first = send("anna", nodes.a, "SELECT * FROM ks.t", PLAIN.withPage(1, null));
    QueryParameters next = PLAIN.withPage(1, ((Response.Rows) first).pagingState());
    for (String where :
        List.of(
            "token(k) <= " + (Long.MAX_VALUE - 1),
            "token(k) <= -9223372036854775000",
            "k = 1",
            "k = 3")) {
      assertThat(send("anna", nodes.a, "SELECT * FROM ks.t WHERE " + where, next).toString())
          .contains("Invalid value for the paging state");
    }
  }

  /** All reports of the admin port, and all problems, show keys through these two classes. */
  @Test
  void aReportShowsAKeyOnlyToAReaderOfItsTable() {
    execute("CREATE TABLE ks.u (k text PRIMARY KEY)");
    TableMetadata table = Objects.requireNonNull(nodes.cluster.metadata().table("ks", "u"));
    Function<Access, String> shown =
        viewer ->
            KeyText.of(table, bytes("key"), viewer)
                + ", "
                + OutlierText.partition(table, bytes("key"), viewer);
    assertThat(shown.apply(nodes.cluster.metadata().roles().ofAllViewers()))
        .isEqualTo("key, k = 'key'");

    execute("CREATE ROLE watcher");
    execute("CREATE ROLE reader");
    execute("GRANT SELECT ON ALL NODES TO watcher");
    execute("GRANT SELECT ON ks.u TO reader");
    Roles roles = nodes.cluster.metadata().roles();
    assertThat(shown.apply(roles.access(roles.named("reader")))).isEqualTo("key, k = 'key'");
    assertThat(shown.apply(roles.access(roles.named("watcher")))).isEqualTo("****, k = ****");
    assertThat(shown.apply(roles.ofAllViewers())).isEqualTo("****, k = ****");
  }

  // ---- the change feed ----

  private void deleteAndGrant() {
    execute("INSERT INTO ks.t (k, v) VALUES (1, 1)");
    execute("INSERT INTO ks.t (k, v) VALUES (2, 2)");
    execute("DELETE FROM ks.t WHERE k = 2");
    grant("anna");
  }

  private void grant(String role) {
    execute("CREATE ROLE " + role + " WITH LOGIN = true");
    execute("GRANT SELECT ON ks.t TO " + role);
    nodes.role = role;
  }

  @Test
  void aFeedNamesNoRowThatWasDeletedBeforeTheGrant() {
    deleteAndGrant();
    nodes.catchUp(nodes.a);
    assertThat(nodes.changes).containsExactly("[row, 1, 1]");
    execute("DELETE FROM ks.t WHERE k = 1");
    nodes.catchUp(nodes.b);
    assertThat(nodes.changes).containsExactly("[row, 1, 1]", "[delete, 1, null]");
  }

  @Test
  void aFeedNamesNoMaskedKeyThatWasDeletedBeforeTheUnmask() {
    execute("ALTER TABLE ks.t ALTER k MASKED WITH DEFAULT");
    grant("anna");
    nodes.run(121_000);
    execute("DELETE FROM ks.t WHERE k = 2");
    execute("GRANT UNMASK ON ks.t TO anna");
    nodes.catchUp(nodes.a);
    assertThat(nodes.changes).isEmpty();
  }

  @Test
  void aFeedNamesNoKeyThatWasDeletedWhileItHadAMask() {
    execute("ALTER TABLE ks.t ALTER k MASKED WITH DEFAULT");
    grant("anna");
    nodes.run(121_000);
    execute("DELETE FROM ks.t WHERE k = 2");
    execute("ALTER TABLE ks.t ALTER k DROP MASKED");
    nodes.catchUp(nodes.a);
    assertThat(nodes.changes).isEmpty();
  }

  /** The deletion stands for an imported one, which the role could not read in its source. */
  @Test
  void anImportCountsAsAGrant() {
    createWideTable("");
    grantWideTable();
    execute("DELETE FROM ks.w WHERE k = 7");
    nodes.run(130_000);
    UUID table = Objects.requireNonNull(nodes.cluster.metadata().table("ks", "w")).id();
    new Registers(nodes.cluster, new History())
        .change(new MetadataChange.ExpectImport(new TreeSet<>(Set.of(table))));
    nodes.run(100);
    nodes.catchUp(nodes.a);
    execute("UPDATE ks.w USING TIMESTAMP 1 SET v = 1 WHERE k = 7 AND c = 7");
    assertThat(nodes.pages(nodes.a)).contains("deleted before the GRANT");
    assertThat(nodes.changes).containsExactly("[row, 2, 1, 1]");
  }

  /** The statements that C misses before the grant, and learns after the first complete page. */
  enum Late {
    ROW("DELETE FROM ks.w WHERE k = 2 AND c = 7"),
    CELL("UPDATE ks.w SET v = null WHERE k = 2 AND c = 7"),
    RANGE("DELETE FROM ks.w WHERE k = 2 AND c >= 7"),
    PARTITION("DELETE FROM ks.w WHERE k = 2"),
    INSERT("UPDATE ks.w USING TIMESTAMP 1 SET v = 1 WHERE k = 2 AND c = 7"),
    /** C has the deletion, and its last entries name it. */
    NOTHING("SELECT * FROM ks.w");

    final String statement;

    Late(String statement) {
      this.statement = statement;
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("soak")
  void aFeedNamesNoRowWhoseDeletionComesLate(Late late) {
    missAndGrant(late, false);
    nodes.catchUp(nodes.a);
    nodes.start(nodes.c);
    nodes.run(30_000);
    assertThat(nodes.pages(nodes.a)).contains("deleted before the GRANT", "Begin again");
    assertThat(nodes.changes).containsExactly("[row, 1, 1, 1]");

    nodes.run(121_000);
    nodes.cursor = null;
    nodes.catchUp(nodes.c);
    assertThat(nodes.changes).containsExactly("[row, 1, 1, 1]", "[row, 1, 1, 1]");
  }

  /** A new deletion has shown the partition key, so the cursor can go on. */
  @Test
  void aLateDeletionUnderANewOneIsHidden() {
    missAndGrant(Late.ROW, false);
    nodes.catchUp(nodes.a);
    execute("DELETE FROM ks.w WHERE k = 2 AND c > 3");
    nodes.start(nodes.c);
    nodes.run(30_000);
    nodes.catchUp(nodes.a);
    assertThat(nodes.changes).containsOnly("[row, 1, 1, 1]", CLEAR);
    assertThat(nodes.bounds).containsOnly("[]");
  }

  /** C notes the deletion before it has noticed that its clock is wrong. */
  @Test
  void aSlowClockOfAReplicaEndsNoCursor() {
    execute("INSERT INTO ks.t (k, v) VALUES (1, 1)");
    grant("anna");
    nodes.catchUp(nodes.a);
    nodes.c.jumpClock(-9_000_000);
    execute("DELETE FROM ks.t WHERE k = 1");
    nodes.catchUp(nodes.a);
    assertThat(nodes.changes).containsExactly("[row, 1, 1]", "[delete, 1, null]");
  }

  /** One of the coordinators is not the leader. The others may not have heard of the jump yet. */
  @ParameterizedTest
  @CsvSource({"0, 1000", "1, 1000", "0, 0", "1, 0"})
  void aFastClockShowsNoDeletionFromBeforeTheGrant(int coordinator, int millisAfterJump) {
    createWideTable("");
    SimulatedHost fast = nodes.cluster.hosts().get(coordinator);
    FeedCluster.Gate late = nodes.hold(nodes.c, Verb.MUTATION);
    fast.jumpClock(4_000_000);
    nodes.run(millisAfterJump);
    nodes.execute(fast, "DELETE FROM ks.w USING TIMEOUT 30s WHERE k = 7 AND c = 7");
    grantWideTable();
    nodes.catchUp(fast);
    late.open();
    nodes.run(100);
    assertThat(nodes.pages(fast)).contains("deleted before the GRANT");
    assertThat(nodes.changes).containsExactly("[row, 2, 1, 1]");
  }

  /** The ways in which a deletion gets a time that is after a later grant. */
  enum Misdating {
    NOW_IN_SECONDS,
    ALL_CLOCKS_LEAP_AND_RETURN,
    A_CUT_OFF_NODE_RESTARTS_WITH_A_FAST_CLOCK
  }

  @ParameterizedTest
  @EnumSource
  void aFutureDateShowsNoDeletionFromBeforeTheGrant(Misdating how) {
    createWideTable("");
    grant("bert");
    String deletion = "DELETE FROM ks.w USING TIMEOUT 30s WHERE k = 7 AND c = 7";
    long hourMicros = TimeUnit.HOURS.toMicros(1);
    FeedCluster.Gate late = nodes.hold(nodes.c, Verb.MUTATION);
    switch (how) {
      case NOW_IN_SECONDS -> {
        int future =
            (int) TimeUnit.MICROSECONDS.toSeconds(SimulatedWorld.EPOCH_MICROS + hourMicros);
        var parameters =
            QueryParameters.of(ConsistencyLevel.QUORUM, ConsistencyLevel.SERIAL, future, null);
        RaceCluster.lines(nodes.send(nodes.a, deletion, parameters).get());
      }
      case ALL_CLOCKS_LEAP_AND_RETURN -> {
        nodes.cluster.hosts().forEach(host -> host.jumpClock(hourMicros));
        nodes.run(2_000);
        execute(deletion);
        nodes.cluster.hosts().forEach(host -> host.jumpClock(-hourMicros));
      }
      case A_CUT_OFF_NODE_RESTARTS_WITH_A_FAST_CLOCK -> {
        FeedCluster.Gate cut = cutOff(nodes.b);
        nodes.b.kill();
        nodes.b.jumpClock(hourMicros);
        nodes.start(nodes.b);
        execute(nodes.b, ConsistencyLevel.ONE, deletion);
        cut.lose();
        nodes.b.jumpClock(-hourMicros);
      }
    }
    nodes.run(20_000);
    grantWideTable();
    nodes.catchUp(nodes.a);
    late.open();
    execute(nodes.a, ConsistencyLevel.ALL, "ALTER TABLE ks.w WITH read_repair = 'BLOCKING'");
    execute(nodes.a, ConsistencyLevel.ALL, "SELECT * FROM ks.w WHERE k = 7");
    String outcome = nodes.pages(nodes.a);
    assertThat(nodes.changes).containsExactly("[row, 2, 1, 1]");
    assertThat(outcome).contains("deleted before the GRANT");
  }

  /** Nothing tells this deletion from one that the node made just before the grant. */
  @Test
  void aDeletionByANodeThatLacksTheGrantEndsTheCursor() {
    createWideTable("");
    FeedCluster.Gate cut = cutOff(nodes.c);
    nodes.run(20_000);
    grantWideTable();
    nodes.run(121_000);
    execute(nodes.c, ConsistencyLevel.ONE, "DELETE FROM ks.w WHERE k = 2");
    nodes.catchUp(nodes.a);
    cut.lose();
    nodes.run(20_000);
    execute(nodes.a, ConsistencyLevel.ALL, "SELECT * FROM ks.w WHERE k = 2");
    assertThat(nodes.pages(nodes.a)).contains("deleted before the GRANT", "cut off");
    assertThat(nodes.changes).containsExactly("[row, 2, 1, 1]");
  }

  private FeedCluster.Gate cutOff(SimulatedHost host) {
    return nodes.hold((from, to, _) -> from.equals(host.name()) != to.equals(host.name()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DELETE FROM ks.t WHERE k = 1",
        "DELETE FROM ks.t WHERE k = 1 IF EXISTS",
        "BEGIN TRANSACTION DELETE FROM ks.t WHERE k IN (1, 2); COMMIT TRANSACTION",
        "INSERT INTO ks.t (k, v) VALUES (1, 2) USING TTL 1"
      })
  void aSlowClockOfACoordinatorEndsNoCursor(String removal) {
    execute("INSERT INTO ks.t (k, v) VALUES (1, 1)");
    grant("anna");
    nodes.catchUp(nodes.a);
    // Any node may decide a conditional update.
    nodes.cluster.hosts().forEach(host -> host.jumpClock(-4_000_000));
    execute(removal);
    nodes.run(8_000);
    nodes.catchUp(nodes.a);
    assertThat(nodes.changes).contains("[delete, 1, null]");
  }

  @Test
  void aLateDeletionFromAfterTheGrantIsDelivered() {
    missAndGrant(Late.ROW, true);
    nodes.catchUp(nodes.a);
    nodes.start(nodes.c);
    nodes.run(30_000);
    nodes.catchUp(nodes.a);
    assertThat(nodes.changes).contains("[delete, 2, 7, null]");
  }

  private void missAndGrant(Late late, boolean isGrantFirst) {
    execute("CREATE TABLE ks.w (k int, c int, v int, PRIMARY KEY (k, c)) WITH cdc = true");
    execute("CREATE ROLE anna WITH LOGIN = true");
    if (isGrantFirst) {
      execute("GRANT SELECT ON ks.w TO anna");
      nodes.run(1_000);
    }
    execute("INSERT INTO ks.w (k, c, v) VALUES (1, 1, 1)");
    execute("UPDATE ks.w SET v = 1 WHERE k = 2 AND c = 7");
    if (late == Late.INSERT || late == Late.NOTHING) {
      execute(Late.ROW.statement);
    }
    nodes.run(late == Late.NOTHING ? 0 : 130_000);
    nodes.c.kill();
    nodes.run(20_000);
    execute(late.statement);
    // This changes no time if the role has the permission already.
    execute("GRANT SELECT ON ks.w TO anna");
    nodes.role = "anna";
    nodes.source = "k, c, v FROM ks.w";
  }

  /** The ways in which C gets an insert late. */
  enum Way {
    HINT("%s"),
    MESSAGE("%s USING TIMEOUT 30s"),
    PAXOS("%s IF NOT EXISTS USING TIMEOUT 30s"),
    /** Only A gets this insert in time, so the batch log replays it. */
    BATCH("BEGIN BATCH %s; DELETE FROM ks.t WHERE k = 1; APPLY BATCH");

    final String statement;

    Way(String statement) {
      this.statement = statement;
    }
  }

  /** The wider deletion replaces the tombstone that tells since when the row is gone. */
  @ParameterizedTest
  @CsvSource({"HINT,", "HINT, AND c > 3", "MESSAGE, AND c > 3", "PAXOS,", "BATCH, AND c > 3"})
  @Tag("soak")
  void aFeedNamesNoRowWhoseInsertComesLate(Way way, @Nullable String range) {
    createWideTable("");
    FeedCluster.Gate insert = holdInsertAndGrant(way, 2, "");
    execute("DELETE FROM ks.w WHERE k = 2 " + Objects.toString(range, ""));
    nodes.catchUp(nodes.a);
    if (way == Way.HINT || way == Way.BATCH) {
      insert.lose();
    } else {
      insert.open();
    }
    nodes.run(60_000);
    assertThatAClearHidesTheRow(nodes.a);
  }

  /** The late insert has an entry, whose clear has no other bound than the row 1. */
  private void assertThatAClearHidesTheRow(SimulatedHost via) {
    nodes.changes.clear();
    nodes.catchUp(via);
    assertThat(nodes.changes).contains(CLEAR).noneMatch(change -> change.contains("7"));
    assertThat(nodes.bounds).isSubsetOf(List.of(1), "(]", "[]");
  }

  /** Only A has the deletion, so a read of B and C copies the insert to C. */
  @Test
  void aFeedNamesNoRowWhoseInsertIsRepaired() {
    createWideTable("");
    holdWrites(nodes.a, nodes.c);
    execute("INSERT INTO ks.w (k, c, v) VALUES (2, 7, 1)");
    holdWrites(nodes.a, nodes.b);
    execute(nodes.a, ConsistencyLevel.ONE, "DELETE FROM ks.w WHERE k = 2 AND c = 7");
    nodes.run(130_000);
    grantWideTable();
    assertThat(nodes.page(nodes.b)).isEqualTo(FeedCluster.INCOMPLETE);
    FeedCluster.Gate reads = nodes.holdReads(nodes.a);
    assertThat(nodes.execute(nodes.b, "SELECT c FROM ks.w WHERE k = 2 AND c = 7")).hasSize(1);
    reads.lose();
    holdWrites(nodes.b, nodes.c);
    nodes.execute(nodes.b, "DELETE FROM ks.w WHERE k = 2 AND c > 3");
    FeedCluster.Gate away =
        nodes.hold(nodes.c, Verb.READ_FEED, Verb.READ, Verb.READ_DIGEST, Verb.READ_RANGE);
    nodes.catchUp(nodes.b);
    away.lose();
    assertThatAClearHidesTheRow(nodes.c);
  }

  /** The first data centre has only the insert. A node without the deletions fetches it. */
  @Test
  @Tag("soak")
  void aFeedNamesNoRowWhoseInsertIsStreamed() {
    nodes = FeedCopiesTest.twoDatacenters(3, false);
    SimulatedHost writer = nodes.cluster.hosts().get(3);
    SimulatedHost reader = nodes.cluster.hosts().get(4);
    SimulatedHost rebuilt = nodes.cluster.hosts().get(5);
    execute("CREATE TABLE ks.w (k int, c int, v int, PRIMARY KEY (k, c)) WITH cdc = true");
    execute("CREATE ROLE anna WITH LOGIN = true");
    holdWrites(writer, nodes.a, nodes.b, nodes.c, rebuilt);
    ConsistencyLevel level = ConsistencyLevel.LOCAL_QUORUM;
    execute(nodes.a, level, "INSERT INTO ks.w (k, c, v) VALUES (2, 7, 1)");
    execute(writer, level, "DELETE FROM ks.w WHERE k = 2 AND c = 7");
    nodes.run(130_000);
    grantWideTable();
    FeedCluster.Gate reads = nodes.holdReads(rebuilt);
    nodes.catchUp(reader);
    execute(writer, level, "DELETE FROM ks.w WHERE k = 2");
    nodes.catchUp(reader);
    reads.lose();
    FeedCopiesTest.rebuild(nodes, rebuilt, () -> {});
    nodes.run(10_000);
    assertThatAClearHidesTheRow(reader);
  }

  private void holdWrites(SimulatedHost sender, SimulatedHost... receivers) {
    nodes.hold((from, to, message) ->
        from.equals(sender.name())
            && Stream.of(receivers).anyMatch(receiver -> to.equals(receiver.name()))
            && LostMessages.asks(message, Verb.MUTATION));
  }

  /**
   * With the default options, the entry of the insert outlives the tombstone. An insert with a TTL
   * may have removed a row of the copy, so the page cannot leave it out.
   */
  @ParameterizedTest
  @CsvSource({"2, '', complete", "7, '', complete", "7, AND TTL 9000, deleted before the GRANT"})
  @Tag("soak")
  void aFeedNamesNoRowWhoseDeletionIsPurged(int k, String ttl, String outcome) {
    nodes =
        new FeedCluster(
            true,
            cluster -> {
              cluster.settings().hasDefaultGrace = true;
              cluster.settings().repairIntervalMillis = 15_000;
            });
    createWideTable("");
    holdInsertAndGrant(Way.MESSAGE, k, ttl).open();
    // The entries do not age, as during a downtime.
    nodes.cluster.hosts().forEach(host -> host.jumpClock(TimeUnit.DAYS.toMicros(11)));
    purge();
    String last = nodes.pages(nodes.a);
    assertThat(nodes.changes + " " + nodes.bounds).doesNotContain("7");
    assertThat(last).contains(outcome).isNotEqualTo(FeedCluster.INCOMPLETE);
  }

  /** The read of another client gives C only a part of the deleted range. */
  @ParameterizedTest
  @ValueSource(strings = {"c = 7", "c >= 7 AND c <= 8"})
  void aRepairedSliceShowsNoBounds(String slice) {
    createWideTable("");
    execute("DELETE FROM ks.w WHERE k = 2 AND c = 7");
    grantWideTable();
    nodes.catchUp(nodes.a);
    holdWrites(nodes.a, nodes.c);
    execute("DELETE FROM ks.w WHERE k = 2 AND c > 3");
    FeedCluster.Gate reads = nodes.holdReads(nodes.c);
    nodes.catchUp(nodes.a);
    reads.lose();
    execute(nodes.b, ConsistencyLevel.ALL, "SELECT * FROM ks.w WHERE k = 2 AND " + slice);
    assertThatAClearHidesTheRow(nodes.b);
  }

  /** The reads are too slow to find the bounds of all four ranges for one page. */
  @Test
  void aPageLeavesSomeClearsToTheNextOne() {
    createWideTable("");
    execute("UPDATE ks.w SET v = 1 WHERE k = 2 AND c IN (11, 21, 31)");
    nodes.run(130_000);
    grantWideTable();
    nodes.catchUp(nodes.a);
    for (int c = 5; c < 40; c += 10) {
      execute("DELETE FROM ks.w WHERE k = 2 AND c > %d AND c < %d".formatted(c, c + 2));
    }
    delayReads(12);
    assertThat(nodes.page(nodes.a)).isEqualTo(FeedCluster.INCOMPLETE);
    assertThat(nodes.changes).contains(CLEAR);
    nodes.catchUp(nodes.a);
    assertThat(nodes.changes).filteredOn(CLEAR::equals).hasSize(4);
    assertThat(nodes.bounds)
        .containsOnly(List.of(1), List.of(11), List.of(21), List.of(31), "()", "(]");
  }

  private void delayReads(int times) {
    if (times > 0) {
      FeedCluster.Gate reads =
          nodes.hold((_, _, message) -> LostMessages.asks(message, Verb.READ, Verb.READ_DIGEST));
      nodes.world.after(
          200_000_000,
          () -> {
            reads.open();
            delayReads(times - 1);
          });
    }
  }

  /** Each read ends after 100,000 deleted rows. */
  @Test
  @Tag("soak")
  void aClearDoesNotEndAtTheLimitOfEffort() {
    createWideTable("");
    for (int first = 10; first < 210_000; first += 1_000) {
      String keys =
          IntStream.range(first, first + 1_000)
              .mapToObj(String::valueOf)
              .collect(Collectors.joining(", ", "(", ")"));
      execute("UPDATE ks.w SET v = 1 WHERE k = 2 AND c IN " + keys);
      // A read would skip an SSTable that has nothing newer than the deletion.
      execute(
          "INSERT INTO ks.w (k, c, v) VALUES (2, 300000, 1) USING TIMESTAMP "
              + (SimulatedWorld.EPOCH_MICROS + TimeUnit.HOURS.toMicros(1)));
    }
    nodes.cluster.hosts().forEach(nodes::flush);
    nodes.run(30_000); // the compactions end before they can remove the rows
    execute("DELETE FROM ks.w WHERE k = 2 AND c >= 10 AND c < 240000");
    execute("DELETE FROM ks.w WHERE k = 2 AND c = 260000");
    grantWideTable();
    String now = "SELECT k, c FROM ks.w CHANGES AFTER NOW";
    var first = (Response.Rows) nodes.send(nodes.a, now, PLAIN).get();
    nodes.cursor = ((ByteBuffer) CqlClient.values(first).getFirst().get(3)).array();
    execute("DELETE FROM ks.w WHERE k = 2 AND c > 3 AND c < 250000");
    nodes.catchUp(nodes.a);
    assertThat(nodes.bounds).containsOnly(List.of(1), List.of(300_000), "()");
  }

  /** C has no deletion of the rows 7 and 8. Its answer reaches the limit at the first of them. */
  @Test
  void aPageDoesNotEndAtADeletedRow() {
    createWideTable("");
    execute("INSERT INTO ks.w (k, c, v) VALUES (2, 7, 1)");
    execute("INSERT INTO ks.w (k, c, v) VALUES (2, 8, 1)");
    nodes.run(130_000);
    FeedCluster.Gate away =
        nodes.hold(nodes.c, Verb.MUTATION, Verb.READ, Verb.READ_DIGEST, Verb.READ_FEED);
    execute("DELETE FROM ks.w WHERE k = 2 AND c IN (7, 8)");
    grantWideTable();
    nodes.catchUp(nodes.a);
    execute("DELETE FROM ks.w WHERE k = 2 AND c > 3");
    away.lose();
    execute("INSERT INTO ks.w (k, c, v) VALUES (2, 2, 1)");
    nodes.limit = " LIMIT 2";
    nodes.catchUp(nodes.c);
    assertThat(nodes.bounds.toString()).contains("2").doesNotContain("7", "8");
  }

  /** The page has no entry of the wider deletion, as if the replicas had got it in files. */
  @Test
  void aHiddenRowIsClearedByItsOwnPage() {
    createWideTable("");
    grantWideTable();
    nodes.catchUp(nodes.a);
    execute("UPDATE ks.w SET v = 2 WHERE k = 2 AND c = 1");
    deleteDuringThePage("DELETE FROM ks.w WHERE k = 2");
    assertThat(nodes.page(nodes.a)).isEqualTo(FeedCluster.COMPLETE);
    assertThat(nodes.changes).containsExactly("[row, 2, 1, 1]", CLEAR);
  }

  /** The options of the table no longer tell that a tombstone may have been purged. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "DELETE FROM ks.w WHERE k = 2 AND c = 1",
        "INSERT INTO ks.w (k, c, v) VALUES (2, 1, 2) USING TTL 1"
      })
  @Tag("soak")
  void aRowWhoseTombstoneIsPurgedIsNamed(String removal) {
    createWideTable(PURGED_SOON);
    grantWideTable();
    nodes.catchUp(nodes.a);
    execute(removal);
    purge();
    execute("ALTER TABLE ks.w WITH gc_grace_seconds = 864000");
    assertThat(nodes.page(nodes.a)).isEqualTo(FeedCluster.COMPLETE);
    assertThat(nodes.changes).containsExactly("[row, 2, 1, 1]", "[delete, 2, 1, null]");
  }

  private void purge() {
    nodes.run(100);
    nodes.cluster.hosts().forEach(nodes::flush);
    nodes.run(130_000);
    UUID table = Objects.requireNonNull(nodes.cluster.metadata().table("ks", "w")).id();
    for (SimulatedHost host : nodes.cluster.hosts()) {
      nodes.cluster.node(host).engine().maintenance().compact(table, Callback.ended(() -> {}));
    }
    nodes.run(1_000);
  }

  /** Lets a statement come between the tails and the rows of the next page. */
  private void deleteDuringThePage(String statement) {
    FeedCluster.Gate reads =
        nodes.hold((_, _, message) -> LostMessages.asks(message, Verb.READ, Verb.READ_DIGEST));
    nodes.world.after(20_000_000, () -> nodes.send(nodes.a, statement, PLAIN));
    nodes.world.after(60_000_000, reads::open);
  }

  private void createWideTable(String options) {
    execute(
        "CREATE TABLE ks.w (k int, c int, v int, PRIMARY KEY (k, c)) WITH cdc = true" + options);
    execute("CREATE ROLE anna WITH LOGIN = true");
    execute("INSERT INTO ks.w (k, c, v) VALUES (2, 1, 1)");
  }

  private void grantWideTable() {
    execute("GRANT SELECT ON ks.w TO anna");
    nodes.role = "anna";
    nodes.source = "k, c, v FROM ks.w";
  }

  /** C gets the deletion of the row (k, 7) before the grant. The gate holds its insert. */
  private FeedCluster.Gate holdInsertAndGrant(Way way, int k, String options) {
    int marker = 0x7a7b7c7d;
    FeedCluster.Gate gate =
        nodes.hold((from, to, message) ->
            // If C is the proposer of a conditional insert, B is the late replica.
            (to.equals(nodes.c.name())
                    || (to.equals(nodes.b.name())
                        && (way == Way.BATCH || (way == Way.PAXOS && from.equals(nodes.c.name())))))
                && LostMessages.asks(message, Verb.MUTATION, Verb.PAXOS)
                && ByteBufUtil.hexDump(message).contains(Integer.toHexString(marker)));
    String insert =
        way.statement.formatted(
            "INSERT INTO ks.w (k, c, v) VALUES (%d, 7, %d)".formatted(k, marker));
    execute(nodes.a, ConsistencyLevel.ONE, insert + " " + options);
    execute("DELETE FROM ks.w WHERE k = " + k + " AND c = 7");
    grantWideTable();
    nodes.catchUp(nodes.a);
    return gate;
  }

  /** C tells its first position, but not the entries after it. */
  @Test
  void aNewReaderWaitsIfItCannotSkipTheRecentEntries() {
    deleteAndGrant();
    AtomicInteger asked = new AtomicInteger();
    nodes.hold((from, to, message) ->
        to.equals(nodes.c.name())
            && LostMessages.asks(message, Verb.READ_FEED)
            && asked.incrementAndGet() == 2);
    assertThat(nodes.page(nodes.a)).contains("has just got its permission", "Retry in 120 s");
    nodes.run(120_000);
    nodes.catchUp(nodes.a);
    assertThat(nodes.changes).containsExactly("[row, 1, 1]");
  }

  @Test
  void aNewReaderNeedsOnlyAQuorum() {
    deleteAndGrant();
    nodes.c.kill();
    nodes.run(20_000);
    nodes.catchUp(nodes.a);
    assertThat(nodes.changes).containsExactly("[row, 1, 1]");
  }

  /** Only A has the deletion when the first page skips its entry, and the scan does not ask A. */
  @Test
  void aSkippedEntryIsNotLost() {
    grant("anna");
    for (SimulatedHost missing : List.of(nodes.b, nodes.c)) {
      FeedCluster.Gate gate = nodes.hold(missing, Verb.MUTATION);
      nodes.world.after(100_000_000, gate::lose);
    }
    nodes.beginWrite(nodes.a, 7, 7, ConsistencyLevel.ONE).get();
    nodes.run(200);
    assertThat(nodes.page(nodes.b)).isEqualTo(FeedCluster.INCOMPLETE);
    nodes.a.kill();
    nodes.run(20_000);
    nodes.catchUp(nodes.b);
    assertThat(nodes.copy).containsEntry(7, 7);
  }

  @Test
  void aRoleCannotMakeACursor() {
    nodes.catchUp(nodes.a);
    byte[] sealed = Objects.requireNonNull(nodes.cursor);
    Seal seal = Objects.requireNonNull(nodes.cluster.metadata().seal());
    deleteAndGrant();
    nodes.cursor = seal.open(new UUID(0, 0), sealed);
    assertThat(nodes.page(nodes.a)).contains("not a cursor that the cluster has sealed");
    nodes.cursor = sealed.clone();
    nodes.cursor[50] ^= 1;
    assertThat(nodes.page(nodes.a)).contains("not a cursor of a change feed");
    nodes.cursor[1] ^= 1;
    assertThat(nodes.page(nodes.a)).contains("belongs to another cluster", "Begin again");
    assertThat(nodes.changes).isEmpty();
  }

  @Test
  void aCursorFromBeforeTheUpgradeServesOnlyTheReadersOfThatTime() {
    nodes =
        new FeedCluster(
            true, all -> all.hosts().forEach(it -> all.settings(it).clusterVersion = LAST_RELEASE));
    grant("anna");
    nodes.catchUp(nodes.a);
    byte[] stored = Objects.requireNonNull(nodes.cursor);
    assertThat(Seal.isSealed(stored)).isFalse();
    execute("DELETE FROM ks.t WHERE k = 2");
    for (SimulatedHost host : nodes.cluster.hosts()) {
      host.kill();
      nodes.cluster.settings(host).clusterVersion = ClusterVersion.LATEST;
      nodes.start(host);
    }
    for (int version : List.of(ClusterVersion.STORED_RESULTS.number(), ClusterVersion.LATEST)) {
      new Registers(nodes.cluster, new History()).change(new MetadataChange.RaiseVersion(version));
    }
    execute("INSERT INTO ks.t (k, v) VALUES (1, 1)");
    grant("bert");
    assertThat(nodes.page(nodes.a)).contains("not a cursor that the cluster has sealed");
    nodes.role = "anna";
    nodes.catchUp(nodes.a);
    assertThat(nodes.copy).containsEntry(1, 1);
    assertThat(Seal.isSealed(nodes.cursor)).isTrue();

    // The deletion may be older than anna's grant, which has no number of its own.
    nodes.cursor = null;
    nodes.changes.clear();
    nodes.catchUp(nodes.a);
    assertThat(nodes.changes).containsExactly("[row, 1, 1]");
  }

  private void execute(String statement) {
    execute(nodes.a, ConsistencyLevel.QUORUM, statement);
  }

  private void execute(SimulatedHost via, ConsistencyLevel level, String statement) {
    RaceCluster.lines(nodes.send(via, statement, QueryParameters.of(level)).get());
    nodes.run(100);
  }

  private Response send(
      @Nullable String role, SimulatedHost via, String statement, QueryParameters parameters) {
    List<Response> answers = new ArrayList<>();
    new CqlClient(nodes.cluster).send(via, role, statement, parameters, answers::add);
    nodes.await(() -> !answers.isEmpty());
    return answers.getFirst();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }
}
