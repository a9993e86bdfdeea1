package io.quorate.client;

import static io.quorate.client.ScriptedCluster.column;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Md5;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.protocol.ResultMetadata;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.TypeParser;
import io.quorate.protocol.types.ValueFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** If this breaks, an application that reuses a list or a buffer stores another row's values. */
class ChangedValuesTest {
  private static final String UPDATE = "UPDATE t SET v = ? WHERE k = 1";

  private final ScriptedCluster cluster = new ScriptedCluster(1);
  private final Session session =
      Session.builder()
          .contactPoint(cluster.node(0).address())
          .codec(AtomicInteger.class, Integer.class, AtomicInteger::get, AtomicInteger::new)
          .codec(Words.class, String.class, words -> words.all().get(0), Words::of)
          .build();
  private final List<String> received = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> mayPrepare = new CompletableFuture<>();

  record Holder(Object v) {}

  record WithUnused(int v, Object unused) {}

  record Words(List<String> all) {
    static Words of(String word) {
      return new Words(new ArrayList<>(List.of(word)));
    }
  }

  record Case(String type, Object value, Runnable change, String expected) {}

  @AfterEach
  void close() {
    mayPrepare.complete(null);
    session.close();
    cluster.close();
  }

  private void answerFor(String typeName) {
    CqlType type = TypeParser.parse(typeName, TypeParser.UserTypes.NONE);
    cluster
        .node(0)
        .answers(request -> {
          List<BoundValues> all = new ArrayList<>();
          if (request instanceof Request.Execute execute) {
            all.add(execute.parameters().values());
          } else if (request instanceof Request.Batch batch) {
            batch.statements().forEach(part -> all.add(part.values()));
          } else {
            mayPrepare.join();
            ResultMetadata markers = new ResultMetadata(List.of(column("v", type)));
            return new Response.Prepared(
                new Md5(1, 2), markers, List.of(), ResultMetadata.EMPTY, false);
          }
          all.forEach(values -> received.add(ValueFormat.toCql(type, values.copy(0))));
          return Response.VoidResult.INSTANCE;
        });
  }

  static Stream<Case> cases() {
    List<Integer> list = new ArrayList<>(List.of(1));
    Map<Integer, Integer> map = new HashMap<>(Map.of(1, 2));
    ByteBuffer buffer = ByteBuffer.wrap(new byte[] {0, 1}, 1, 1);
    byte[] bytes = {1};
    float[] floats = {1};
    Integer[] boxed = {1};
    AtomicInteger number = new AtomicInteger(1);
    Words words = Words.of("a");
    return Stream.of(
        new Case("list<int>", list, list::clear, "[1]"),
        new Case("map<int, int>", Optional.of(map), map::clear, "{1: 2}"),
        new Case("blob", buffer, buffer::get, "0x01"),
        new Case("set<blob>", Set.of(bytes), () -> bytes[0]++, "{0x01}"),
        new Case("vector<float, 1>", floats, () -> floats[0]++, "[1.0]"),
        new Case("tuple<list<int>>", new Holder(boxed), () -> boxed[0]++, "([1])"),
        new Case("map<int, int>", Map.of(number, number), number::incrementAndGet, "{1: 1}"),
        new Case("text", words, () -> words.all().set(0, "b"), "'a'"));
  }

  @ParameterizedTest
  @MethodSource("cases")
  void aCallTakesItsValuesBeforeItsTextIsPrepared(Case each) {
    answerFor(each.type);
    List<CompletableFuture<ResultPage>> calls =
        List.of(
            session.executeAsync(UPDATE, each.value),
            session.executeAsync(UPDATE, new NamedValues().set("v", each.value)),
            session.executeAsync(UPDATE, NamedValues.of(new Holder(each.value))),
            session.executeAsync(Statement.batch(List.of(Statement.of(UPDATE, each.value)))),
            session.executeAsync(Statement.transaction().change(UPDATE, each.value).build()));
    each.change.run();
    mayPrepare.complete(null);
    calls.forEach(CompletableFuture::join);

    assertThat(received).hasSameSizeAs(calls).containsOnly(each.expected);
  }

  @Test
  void thePartsOfBatchesAndTransactionsKeepTheirValues() {
    answerFor("list<int>");
    mayPrepare.complete(null);
    List<Integer> list = new ArrayList<>(List.of(1));
    Statement first = Statement.of(UPDATE, list);
    list.set(0, 2);
    Statement second = Statement.of(UPDATE, NamedValues.of(new Holder(list)));
    list.set(0, 3);
    TransactionBuilder third = Statement.transaction().change(UPDATE, list);
    list.clear();

    session.execute(Statement.batch(List.of(first, second)));
    session.execute(third.build());
    assertThat(received).containsExactly("[1]", "[2]", "[3]");
  }

  @Test
  void onlyAValueWithAMarkerCanFail() {
    answerFor("int");
    mayPrepare.complete(null);
    List<Object> cycle = new ArrayList<>();
    Words empty = new Words(List.of());
    cycle.addAll(List.of(cycle, cycle, empty));

    session.execute(UPDATE, NamedValues.of(new WithUnused(1, cycle)));
    assertThat(received).containsExactly("1");
    assertThatThrownBy(() -> session.execute(UPDATE, empty))
        .hasMessageStartingWith("column v: the codec for Words failed");
    assertThatThrownBy(() -> session.execute(UPDATE, new Holder(1)))
        .hasMessageEndingWith("not Holder");
  }

  @Test
  void aStatementOwnsItsPagingState() {
    byte[] state = {1};
    Statement page = Statement.of("SELECT v FROM t").withPagingState(state);
    state[0]++;
    page.pagingState()[0]++;
    assertThat(page.pagingState()).containsExactly(1);
  }

  @Test
  void aChangeFeedKeepsItsKeyspace() {
    cluster
        .node(0)
        .answers(request -> {
          received.add(
              request instanceof Request.Prepare prepare
                  ? prepare.keyspace()
                  : ((Request.Query) request).parameters().keyspace());
          return new Response.Failure(ErrorCode.INVALID, "no such table");
        });
    session.use("shop");
    ChangeFeed feed = session.changes("SELECT * FROM t");
    session.use("bank");

    assertThatThrownBy(feed::poll).isInstanceOf(ServerException.class);
    assertThatThrownBy(feed.after(new byte[1])::poll).isInstanceOf(ServerException.class);
    assertThatThrownBy(() -> feed.key(1)).isInstanceOf(ServerException.class);
    assertThat(received).containsExactly("shop", "shop", "shop");
  }
}
