package io.quorate.simulation;

import static io.quorate.simulation.TransactionClients.ERASABLE;

import io.quorate.environment.Randomness;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.model.AppendHistory;
import io.quorate.simulation.model.AppendHistory.ListKey;
import io.quorate.simulation.model.AppendHistory.Request;
import io.quorate.simulation.model.ElleHistory;
import io.quorate.simulation.model.RandomQuery;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The workload whose {@link AppendHistory} is checked. Clients read lists and append to them by
 * transactions, conditional updates and conditional batches. They also read at SERIAL and QUORUM.
 *
 * <p>A partition has three lists: in two rows, and in a static column. Only a few partitions are in
 * use at a time, so that requests conflict. A new partition replaces one whose lists are long.
 *
 * <p>Ordinary writes count upwards in the column {@code w} of the same rows. A transaction must see
 * those that were acknowledged before it began.
 */
final class ListAppends implements Actor {
  private static final List<String> TABLES = List.of("lists.one", "lists.two");
  private static final int APPENDS_PER_PARTITION = 40;

  private final TransactionClients clients;
  private final Randomness random;
  private final AppendHistory history = new AppendHistory();
  private final List<Partition> inUse = new ArrayList<>();
  private final List<Partition> partitions = new ArrayList<>();
  private final Map<ListKey, List<Integer>> lastSeen = new HashMap<>();
  private final Map<ListKey, Integer> acknowledgedWrites = new HashMap<>();
  private int ordinaryWrites;

  /** The answered drops that some nodes do not know yet, each with an epoch that has it. */
  private final Map<Request, Long> spreadingDrops = new LinkedHashMap<>();

  private static final class Partition {
    final String table;
    final int number;
    int appends;

    Partition(String table, int number) {
      this.table = table;
      this.number = number;
    }

    ListKey key(int row) {
      return new ListKey(table, number, row);
    }
  }

  ListAppends(TransactionClients clients, Randomness random, boolean erases) {
    this.clients = clients;
    this.random = random;
    int width = 2 + random.nextInt(3);
    for (int i = 0; i < width; i++) {
      inUse.add(newPartition(TABLES.get(i % TABLES.size())));
    }
    if (erases) {
      inUse.add(newPartition(ERASABLE));
    }
  }

  @Override
  public void create(Simulation run) {
    run.schema.create(
        "lists",
        Stream.concat(TABLES.stream(), Stream.of(ERASABLE)).map(ListAppends::creation).toList());
  }

  @Override
  public void begin(Simulation run) {
    if (run.has(Setting.CONTENTION)) {
      for (int i = 4 + random.nextInt(8); i > 0; i--) {
        clients.start(20, i % 4 == 0 ? this::appendEverywhere : this::request);
      }
      if (random.nextInt(2) == 0) {
        clients.start(1, this::writeOrdinarily);
      }
      return;
    }
    for (int i = run.has(Workload.RESTORES) ? 4 : 7; i > 0; i--) {
      clients.start(run.pauseMillis(), this::request);
    }
    clients.start(run.pauseMillis(), this::writeOrdinarily);
    if (run.has(Setting.ERASURES)) {
      clients.start(5 * run.pauseMillis(), this::erase);
    }
  }

  static String creation(String table) {
    return "CREATE TABLE IF NOT EXISTS "
        + table
        + " (p int, c int, s list<int> STATIC, v list<int>, w int, PRIMARY KEY (p, c))";
  }

  private Partition newPartition(String table) {
    partitions.add(new Partition(table, random.nextInt(1_000) * 1_000 + partitions.size()));
    return partitions.getLast();
  }

  AppendHistory history() {
    return history;
  }

  /** Sends one random request. */
  private void request(Runnable then) {
    inUse.replaceAll(
        each -> each.appends < APPENDS_PER_PARTITION ? each : newPartition(each.table));
    switch (random.nextInt(12)) {
      case 0 -> readPartition(RandomQuery.any(inUse, random), then);
      case 1 -> readAtQuorum(anyKey(), then);
      case 2 -> updateIf(anyKey(), then);
      case 3 -> batchIf(someKeys(3), then);
      case 4, 5 -> transact(someKeys(4), List.of(), then);
      case 6, 7 -> transact(List.of(anyKey()), List.of(anyKey()), then); // the shape of write skew
      default -> transact(someKeys(3), someKeys(3), then);
    }
  }

  /** Sends a transaction that appends to one list of each partition, without a condition. */
  private void appendEverywhere(Runnable then) {
    transact(List.of(anyKey()), inUse.stream().map(each -> each.key(0)).toList(), then);
  }

  private ListKey anyKey() {
    return RandomQuery.any(inUse, random).key((1 + random.nextInt(5)) / 2 - 1);
  }

  private List<ListKey> someKeys(int most) {
    return Stream.generate(this::anyKey).limit(1 + random.nextInt(most)).distinct().toList();
  }

  private Request begin(String kind, List<ListKey> appends) {
    endKnownDrops();
    for (Partition partition : inUse) {
      partition.appends +=
          (int) appends.stream().filter(key -> key.partition() == partition.number).count();
    }
    return history.begin(kind + (appends.isEmpty() ? "" : " to " + appends), true, appends);
  }

  /**
   * One writing transaction in three has the condition that its first list is as it was last seen.
   * It then overwrites this list instead of appending.
   */
  private void transact(List<ListKey> reads, List<ListKey> appends, Runnable then) {
    Request request = begin("transaction", appends);
    ListKey guarded = !appends.isEmpty() && random.nextInt(3) == 0 ? reads.getFirst() : null;
    List<Integer> expected = seen(reads.getFirst());
    String cql = transaction(reads, appends, request.number, guarded);
    List<Integer> writesBefore =
        reads.stream().map(key -> acknowledgedWrites.getOrDefault(key, 0)).toList();
    boolean isSpread = isSpread(Stream.concat(reads.stream(), appends.stream()));
    Consumer<Response> answered =
        response -> {
          List<String> values = TransactionClients.rows(response).getFirst();
          Map<ListKey, List<Integer>> seen = new LinkedHashMap<>();
          for (int i = 0; i < reads.size(); i++) {
            seen.put(reads.get(i), list(values.get(2 * i)));
            String written = values.get(2 * i + 1);
            if (writesBefore.get(i) > 0
                && (written.equals("null") || Integer.parseInt(written) < writesBefore.get(i))) {
              clients.violate("ordinary write missed: " + cql + " gets " + values);
            }
          }
          boolean holds = guarded == null || expected.equals(seen.get(guarded));
          String kind = appends.isEmpty() ? "read_only" : holds ? "applied" : "not_applied";
          clients.count(kind + (isSpread ? "_on_several_partitions" : "_on_one_partition"));
          end(request, seen, holds, then);
        };
    // A DROP takes the outcomes of its table with it.
    boolean keepsOutcome = appends.stream().anyMatch(key -> !key.table().equals(ERASABLE));
    if (keepsOutcome && random.nextInt(2) == 0) {
      clients.repeat(cql, unless(failure -> then.run(), answered));
    } else {
      sendOnce(cql, clients.quorum(), request, isSpread, then, answered);
    }
  }

  private static boolean isSpread(Stream<ListKey> keys) {
    return keys.map(ListKey::partition).distinct().count() > 1;
  }

  private String transaction(
      List<ListKey> reads, List<ListKey> appends, int number, @Nullable ListKey guarded) {
    StringBuilder cql = new StringBuilder("BEGIN TRANSACTION ");
    StringJoiner selected = new StringJoiner(", ", "SELECT ", "; ");
    for (int i = 0; i < reads.size(); i++) {
      ListKey key = reads.get(i);
      String limit = key.row() == ListKey.STATIC ? " LIMIT 1" : "";
      cql.append("LET r%d = (SELECT * FROM %s%s%s); ".formatted(i, key.table(), where(key), limit));
      selected.add("r" + i + "." + column(key)).add("r" + i + ".w");
    }
    cql.append(selected);
    if (guarded != null) {
      List<Integer> expected = seen(guarded);
      cql.append("IF r0.").append(column(guarded));
      cql.append(expected.isEmpty() ? " IS NULL" : " = " + expected).append(" THEN ");
    }
    for (ListKey key : appends) {
      cql.append(update(key, number, key.equals(guarded))).append("; ");
    }
    return cql.append(guarded == null ? "" : "END IF ").append("COMMIT TRANSACTION").toString();
  }

  private String update(ListKey key, int number, boolean overwrites) {
    List<Integer> whole = Stream.concat(seen(key).stream(), Stream.of(number)).toList();
    String value = overwrites ? whole.toString() : column(key) + " + [" + number + "]";
    return "UPDATE " + key.table() + " SET " + column(key) + " = " + value + where(key);
  }

  private String condition(ListKey key) {
    return " IF " + column(key) + " = " + (seen(key).isEmpty() ? "null" : seen(key));
  }

  private void updateIf(ListKey key, Runnable then) {
    Request request = begin("conditional update", List.of(key));
    List<Integer> expected = seen(key);
    sendOnce(
        update(key, request.number, random.nextInt(2) == 0) + condition(key),
        clients.quorum(),
        request,
        false,
        then,
        response -> {
          List<String> values = TransactionClients.rows(response).getFirst();
          boolean isApplied = values.getFirst().equals("true");
          List<Integer> found = values.size() > 1 ? list(values.getLast()) : List.of();
          if (!isApplied && found.equals(expected)) {
            clients.violate("wrong rejection: %s finds %s, as expected".formatted(request, found));
          }
          clients.count("conditional_updates");
          end(request, Map.of(key, isApplied ? expected : found), isApplied, then);
        });
  }

  private void batchIf(List<ListKey> keys, Runnable then) {
    Request request = begin("conditional batch", keys);
    ListKey guarded = keys.getFirst();
    List<Integer> expected = seen(guarded);
    StringJoiner cql = new StringJoiner("; ", "BEGIN BATCH ", "; APPLY BATCH");
    for (ListKey key : keys) {
      cql.add(update(key, request.number, false) + (key.equals(guarded) ? condition(key) : ""));
    }
    sendOnce(
        cql.toString(),
        clients.quorum(),
        request,
        isSpread(keys.stream()),
        then,
        response -> {
          boolean isApplied = TransactionClients.rows(response).getFirst().contains("true");
          clients.count("conditional_batches");
          if (!isApplied) {
            request.refute(guarded, expected);
          }
          end(request, isApplied ? Map.of(guarded, expected) : Map.of(), isApplied, then);
        });
  }

  private void readPartition(Partition partition, Runnable then) {
    Request request = begin("serial read", List.of());
    sendOnce(
        select(partition),
        clients.serial(),
        request,
        false,
        then,
        response -> {
          clients.count("serial_reads");
          end(request, lists(partition, TransactionClients.rows(response)), false, then);
        });
  }

  private void readAtQuorum(ListKey key, Runnable then) {
    endKnownDrops();
    Request request = history.begin("quorum read", false, List.of());
    sendOnce(
        "SELECT " + column(key) + " FROM " + key.table() + where(key),
        clients.quorum(),
        request,
        false,
        then,
        response -> {
          List<List<String>> rows = TransactionClients.rows(response);
          List<Integer> seen = rows.isEmpty() ? List.of() : list(rows.getFirst().getFirst());
          clients.count("quorum_reads");
          end(request, Map.of(key, seen), false, then);
        });
  }

  /**
   * @param isSpread whether it is a transaction over several partitions, whose timeout is final
   */
  private void sendOnce(
      String cql,
      ConsistencyLevel level,
      Request request,
      boolean isSpread,
      Runnable then,
      Consumer<Response> answered) {
    Consumer<Response.Failure> failed =
        failure -> {
          if (CqlClient.hasNoEffect(failure)) {
            request.end(Map.of(), false);
          } else if (isSpread && failure.code() == ErrorCode.WRITE_TIMEOUT) {
            request.timedOut();
          }
          then.run();
        };
    clients.send(cql, level, unless(failed, answered));
  }

  private static Consumer<Response> unless(
      Consumer<Response.Failure> failed, Consumer<Response> answered) {
    return response -> {
      if (response instanceof Response.Failure failure) {
        failed.accept(failure);
      } else {
        answered.accept(response);
      }
    };
  }

  /** Half of the clients read a list that they have changed at once, when replicas may lag. */
  private void end(
      Request request, Map<ListKey, List<Integer>> seen, boolean isApplied, Runnable then) {
    request.end(seen, isApplied);
    clients.count("list_requests");
    if (isApplied && !request.appends.isEmpty()) {
      clients.count("applied_appends");
    }
    lastSeen.putAll(seen);
    for (ListKey key : request.appends) {
      lastSeen.put(key, Stream.concat(seen(key).stream(), Stream.of(request.number)).toList());
    }
    if (!request.appends.isEmpty() && random.nextInt(2) == 0) {
      readAtQuorum(RandomQuery.any(request.appends, random), then);
    } else {
      then.run();
    }
  }

  /** Writes the next number to the column {@code w} of a row, without a transaction. */
  private void writeOrdinarily(Runnable then) {
    ListKey key = RandomQuery.any(inUse, random).key(random.nextInt(2));
    int value = ++ordinaryWrites;
    clients.attempt(
        "UPDATE %s USING TIMESTAMP %d SET w = %d%s"
            .formatted(key.table(), value, value, where(key)),
        then,
        response -> {
          if (!key.table().equals(ERASABLE)) {
            acknowledgedWrites.merge(key, value, Math::max);
            clients.count("ordinary_writes");
          }
        });
  }

  /** Truncates the erasable table, or drops it and creates it again. */
  void erase(Runnable then) {
    boolean drops = random.nextInt(3) == 0;
    String cql = (drops ? "DROP TABLE " : "TRUNCATE ") + ERASABLE;
    Request erasure = history.beginErasure(cql);
    Runnable create =
        () -> clients.send(creation(ERASABLE), clients.quorum(), response -> then.run());
    clients.send(
        cql,
        clients.quorum(),
        response -> {
          if (!(response instanceof Response.Failure failure)) {
            if (drops) {
              spreadingDrops.put(erasure, clients.epochs().getMax());
              endKnownDrops();
            } else {
              erasure.end(Map.of(), false);
            }
            clients.count(drops ? "drops" : "truncations");
          } else if (CqlClient.hasNoEffect(failure)
              || TransactionClients.isRefusedChange(failure)) {
            history.forget(erasure);
          }
          create.run();
        });
  }

  /**
   * A DROP is answered before the other nodes have applied it, and those nodes still take writes.
   * So a DROP counts as ended at the schema agreement, as it does for drivers.
   */
  void endKnownDrops() {
    for (Request drop : List.copyOf(spreadingDrops.keySet())) {
      if (clients.epochs().getMin() >= Objects.requireNonNull(spreadingDrops.get(drop))) {
        drop.end(Map.of(), false);
        spreadingDrops.remove(drop);
      }
    }
  }

  /** Reads all lists and checks the history. All clients must have ended. */
  @Override
  public void check(Simulation run) {
    if (run.has(Setting.CONTENTION) && run.story.counted("failures") > 0) {
      clients.violate("requests fail without faults: " + run.story.counts());
    }
    Map<ListKey, List<Integer>> lists = new LinkedHashMap<>();
    for (Partition partition : partitions) {
      if (!partition.table.equals(ERASABLE)) {
        lists.putAll(readLast(partition));
      }
    }
    if (run.has(Setting.ERASURES)) {
      clients.execute(creation(ERASABLE), clients.quorum());
      partitions.stream().filter(each -> each.table.equals(ERASABLE)).forEach(this::readLast);
      // No erasure may leave the table closed to transactions.
      List<ListKey> keys = inUse.stream().map(each -> each.key(0)).toList();
      clients.execute(transaction(keys, List.of(), 0, null), clients.quorum());
    }
    history.anomalies(lists).forEach(clients::violate);
  }

  private Map<ListKey, List<Integer>> readLast(Partition partition) {
    Request request = begin("last read", List.of());
    request.end(lists(partition, clients.execute(select(partition), clients.serial())), false);
    return request.reads;
  }

  /** Returns the history as JSON for {@code elle-cli --model list-append}. */
  @Override
  public String elleHistory() {
    return ElleHistory.json(history, key -> !key.table().equals(ERASABLE));
  }

  private List<Integer> seen(ListKey key) {
    return lastSeen.getOrDefault(key, List.of());
  }

  private static String select(Partition partition) {
    return "SELECT c, s, v FROM " + partition.table + " WHERE p = " + partition.number;
  }

  private static Map<ListKey, List<Integer>> lists(Partition partition, List<List<String>> rows) {
    Map<ListKey, List<Integer>> lists = new LinkedHashMap<>();
    Stream.of(ListKey.STATIC, 0, 1).forEach(row -> lists.put(partition.key(row), List.of()));
    for (List<String> row : rows) {
      lists.put(partition.key(ListKey.STATIC), list(row.get(1)));
      if (!row.getFirst().equals("null")) {
        lists.put(partition.key(Integer.parseInt(row.getFirst())), list(row.get(2)));
      }
    }
    return lists;
  }

  private static List<Integer> list(String text) {
    return text.equals("null") || text.equals("[]")
        ? List.of()
        : Stream.of(text.substring(1, text.length() - 1).split(", "))
            .map(Integer::valueOf)
            .toList();
  }

  private static String column(ListKey key) {
    return key.row() == ListKey.STATIC ? "s" : "v";
  }

  private static String where(ListKey key) {
    return " WHERE p = "
        + key.partition()
        + (key.row() == ListKey.STATIC ? "" : " AND c = " + key.row());
  }
}
