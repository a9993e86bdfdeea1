package io.quorate.lab.bench;

import static io.quorate.lab.bench.SuiteTable.ycsbKey;

import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * The operations of the YCSB core workloads (Cooper et al., "Benchmarking Cloud Serving Systems
 * with YCSB", SoCC 2010, section 4). A row has ten fields of 100 bytes. A read returns all of them,
 * and an update writes one. Keys are Zipfian.
 *
 * <p>Safe for concurrent use.
 */
final class YcsbMixes {
  private static final int LONGEST_SCAN = 100;
  private static final String READ = "SELECT * FROM ycsb WHERE key = ?";
  private static final List<String> UPDATES =
      IntStream.range(0, 10)
          .mapToObj("UPDATE ycsb SET field%s = ? WHERE key = ?"::formatted)
          .toList();

  private final ApacheClient client;
  private final KeyChooser.Zipfian keys;
  private final boolean readsSeeWrites;
  private final NavigableSet<Long> unacknowledged = new TreeSet<>();
  private long nextInsert;

  /**
   * Creates the operations for a table with this number of rows.
   *
   * @param readsSeeWrites whether the consistency level makes a read return each acknowledged write
   */
  YcsbMixes(ApacheClient client, long rows, boolean readsSeeWrites) {
    this.client = client;
    this.keys = KeyChooser.Zipfian.of(rows);
    this.readsSeeWrites = readsSeeWrites;
    this.nextInsert = rows;
  }

  CompletionStage<?> read(RandomGenerator random) {
    return client.send(READ, ycsbKey(keys.next(random))).rows(1);
  }

  CompletionStage<?> update(RandomGenerator random) {
    return client
        .send(
            UPDATES.get(random.nextInt(UPDATES.size())),
            SuiteTable.text(SuiteTable.VALUE_BYTES, random),
            ycsbKey(keys.next(random)))
        .applied();
  }

  CompletionStage<?> readModifyWrite(RandomGenerator random) {
    String key = ycsbKey(keys.next(random));
    String update = UPDATES.get(random.nextInt(UPDATES.size()));
    String value = SuiteTable.text(SuiteTable.VALUE_BYTES, random);
    return client
        .send(READ, key)
        .rows(1)
        .thenCompose(_ -> client.send(update, value, key).applied());
  }

  /** Reads rows in the order of tokens. Near the end of the ring there are fewer than the limit. */
  CompletionStage<?> scan(RandomGenerator random) {
    int limit = 1 + random.nextInt(LONGEST_SCAN);
    return client
        .send(
            "SELECT * FROM ycsb WHERE token(key) >= token(?) LIMIT ?",
            ycsbKey(keys.next(random)),
            limit)
        .rows(1, limit);
  }

  CompletionStage<?> insert(RandomGenerator random) {
    long number = beginInsert();
    return SuiteTable.YCSB.load(client, number, random).thenRun(() -> endInsert(number));
  }

  /** Reads a row. The later it was inserted, the more likely it is chosen. */
  CompletionStage<?> readLatest(RandomGenerator random) {
    long number = acknowledgedRows() - 1 - keys.rank(random.nextDouble());
    boolean mustExist = readsSeeWrites || number < keys.count();
    return client.send(READ, ycsbKey(number)).rows(mustExist ? 1 : 0, 1);
  }

  private synchronized long beginInsert() {
    unacknowledged.add(nextInsert);
    return nextInsert++;
  }

  private synchronized void endInsert(long number) {
    unacknowledged.remove(number);
  }

  /** Returns the number below which all rows are acknowledged. */
  private synchronized long acknowledgedRows() {
    return unacknowledged.isEmpty() ? nextInsert : unacknowledged.first();
  }
}
