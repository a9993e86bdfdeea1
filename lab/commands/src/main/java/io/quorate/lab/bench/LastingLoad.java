package io.quorate.lab.bench;

import io.quorate.client.PreparedStatement;
import io.quorate.client.Session;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Writes rows of text and reads them, until it is stopped. Write number n goes to a slot that is a
 * hash of n. So a read can choose a row that exists.
 *
 * <p>Owned by the thread of the command. Writes and reads are each sent by a thread of their own.
 */
final class LastingLoad implements AutoCloseable {
  static final int MAX_VALUE_BYTES = 4 << 20;

  /** Far more than a compressor looks back, so it finds no value twice. */
  private static final int TEXT_BYTES = 32 << 20;

  private static final int WORDS = 20_000;
  private static final String LETTERS = "eeeeeetttttaaaaooooiiinnnssshhhrrrddllcumwfgypbvk";
  private static final int ROWS_PER_TAG = 10;

  record Plan(String table, long keys, int valueBytes, int concurrency, int readRate) {}

  private final Session session;
  private final Plan plan;
  private final PreparedStatement insert;
  private final PreparedStatement select;
  private final byte[] text = text(TEXT_BYTES);
  private final AtomicLong written = new AtomicLong();
  private LoadGenerator writes = new LoadGenerator();
  private LoadGenerator reads = new LoadGenerator();
  private boolean isFull;

  LastingLoad(Session session, Plan plan) {
    this.session = session;
    this.plan = plan;
    BenchWorkload.changeSchema(
        session,
        "CREATE TABLE IF NOT EXISTS "
            + plan.table()
            + " (key blob PRIMARY KEY, tag bigint, body text)");
    insert = session.prepare("INSERT INTO " + plan.table() + " (key, tag, body) VALUES (?, ?, ?)");
    select = session.prepare("SELECT body FROM " + plan.table() + " WHERE key = ?");
  }

  /** Returns invented prose: words by Zipf's law, of which half follow from the word before. */
  static byte[] text(int bytes) {
    SplittableRandom random = new SplittableRandom(1);
    KeyChooser.Zipfian ranks = KeyChooser.Zipfian.of(WORDS);
    byte[][] words = new byte[WORDS][];
    int[] successors = new int[WORDS];
    for (int rank = 0; rank < WORDS; rank++) {
      byte[] word = new byte[3 + (int) Math.log10(rank + 1) + random.nextInt(4)];
      for (int i = 0; i < word.length; i++) {
        word[i] = (byte) (i == 0 ? ' ' : LETTERS.charAt(random.nextInt(LETTERS.length())));
      }
      words[rank] = word;
      successors[rank] = (int) ranks.rank(random.nextDouble());
    }
    ByteBuffer text = ByteBuffer.allocate(bytes);
    for (int rank = 0; text.hasRemaining(); ) {
      rank = random.nextBoolean() ? successors[rank] : (int) ranks.rank(random.nextDouble());
      text.put(words[rank], 0, Math.min(words[rank].length, text.remaining()));
    }
    return text.array();
  }

  /** Writes each slot once. */
  void fill() {
    writes.start(null, Math.min(plan.concurrency(), 64), plan.keys(), -1, this::write);
    writes.awaitEnd();
    writes.requireNoFailure();
    isFull = true;
  }

  /**
   * Starts the load, with new counts.
   *
   * @param rate writes a second; null to write as fast as answers arrive
   */
  void start(@Nullable Integer rate) {
    writes = new LoadGenerator();
    reads = new LoadGenerator();
    long seed = written.get();
    LoadGenerator.Source next = (_, random) -> write(slot(written.getAndIncrement()), random);
    writes.start(rate, plan.concurrency(), Long.MAX_VALUE, seed, next);
    if (plan.readRate() > 0) {
      reads.start(
          plan.readRate(), plan.concurrency(), Long.MAX_VALUE, seed, (_, random) -> read(random));
    }
  }

  LoadGenerator writes() {
    return writes;
  }

  LoadGenerator reads() {
    return reads;
  }

  long failed() {
    return writes.failed() + reads.failed();
  }

  private long slot(long write) {
    return Math.floorMod(KeyChooser.scatter(write), plan.keys());
  }

  private CompletionStage<?> write(long slot, SplittableRandom random) {
    int from = random.nextInt(text.length - plan.valueBytes());
    return execute(
        insert,
        BenchWorkload.keyBytes(slot),
        ByteBuffer.allocate(Long.BYTES).putLong(slot / ROWS_PER_TAG).array(),
        Arrays.copyOfRange(text, from, from + plan.valueBytes()));
  }

  private CompletionStage<?> read(SplittableRandom random) {
    long slot = isFull ? random.nextLong(plan.keys()) : slot(random.nextLong(written.get() + 1));
    return execute(select, BenchWorkload.keyBytes(slot));
  }

  private CompletionStage<?> execute(PreparedStatement statement, byte[]... values) {
    return session.executeAsync(
        statement.bindEncoded(Arrays.<byte @Nullable []>asList(values)).idempotent());
  }

  /** Stops the load, and waits for the requests in flight. */
  void stop() {
    writes.stop();
    reads.stop();
    writes.awaitEnd();
    reads.awaitEnd();
  }

  @Override
  public void close() {
    stop();
  }
}
