package io.quorate.node.monitor;

import io.netty.buffer.ByteBuf;
import io.quorate.node.state.Problem;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The figures of one node for the overview of the cluster, and their form in messages.
 *
 * <pre>
 * figures  := u8 version (1) | text state | text version | f64 requests | f64 errors
 *             | latency reads | latency writes
 *             | i64 load | i64 usable | i64 total | i64 term | i64 applied | text leader
 *             | i32 number of tables | list of tables | list of tasks | list of problems
 * latency  := f64 a second | i64 median us | i64 p99 us
 * table    := i64 i64 id | i64 bytes | f64 reads | f64 writes
 * task     := text kind | text what | u8 runs | i64 done | i64 total
 * problem  := text name | u8 critical | text what | text next
 * list     := u16 count | its elements
 * text     := u16 length | UTF-8
 * </pre>
 *
 * <p>A later version may append fields, which this one ignores.
 *
 * @param state of the node, such as {@code JOINING}
 * @param version of Quorate
 * @param requests requests of clients a second
 * @param errors requests a second that were answered with an error
 * @param reads reads of a partition
 * @param writes writes of all kinds
 * @param loadBytes size of all SSTables
 * @param usableBytes free space on the disk of the data directory
 * @param totalBytes size of that disk; 0 while unknown
 * @param term term of the metadata ring
 * @param appliedIndex last entry of the metadata ring that the node has applied
 * @param leader leader of the metadata ring that the node follows; empty if there is none
 * @param tableCount number of all tables
 * @param tables those with most requests
 */
record NodeMetrics(
    String state,
    String version,
    double requests,
    double errors,
    Latency reads,
    Latency writes,
    long loadBytes,
    long usableBytes,
    long totalBytes,
    long term,
    long appliedIndex,
    String leader,
    int tableCount,
    List<OfTable> tables,
    List<Work> tasks,
    List<Problem> problems) {

  static final int MAX_TABLES = 100;
  static final int MAX_TASKS = 20;
  static final int MAX_PROBLEMS = 50;
  private static final int VERSION = 1;
  private static final int MAX_TEXT_BYTES = 2_000;

  /**
   * The requests of one kind.
   *
   * @param perSecond their number
   * @param medianMicros 0 if there were none
   * @param p99Micros 0 if there were none
   */
  record Latency(double perSecond, long medianMicros, long p99Micros) {
    Latency {
      requireRates(perSecond);
      requireAmounts(medianMicros, p99Micros);
    }
  }

  /**
   * The use of a table on the node.
   *
   * @param reads a second
   * @param writes a second
   */
  record OfTable(UUID id, long bytes, double reads, double writes) {
    OfTable {
      requireAmounts(bytes);
      requireRates(reads, writes);
    }

    /** Returns the use of the table on this node and on another one. */
    OfTable plus(OfTable other) {
      return new OfTable(id, bytes + other.bytes, reads + other.reads, writes + other.writes);
    }
  }

  /**
   * A long task.
   *
   * @param what the table or the snapshot
   * @param runs false if it waits
   * @param totalBytes 0 while unknown
   */
  record Work(String kind, String what, boolean runs, long doneBytes, long totalBytes) {
    Work {
      requireAmounts(doneBytes, totalBytes);
    }
  }

  NodeMetrics {
    requireRates(requests, errors);
    requireAmounts(loadBytes, usableBytes, totalBytes, term, appliedIndex, tableCount);
    tables = List.copyOf(tables);
    tasks = List.copyOf(tasks);
    problems = List.copyOf(problems);
  }

  private static void requireAmounts(long... amounts) {
    if (Arrays.stream(amounts).anyMatch(amount -> amount < 0)) {
      throw new IllegalArgumentException("negative figures: " + Arrays.toString(amounts));
    }
  }

  private static void requireRates(double... rates) {
    if (Arrays.stream(rates).anyMatch(rate -> !Double.isFinite(rate) || rate < 0)) {
      throw new IllegalArgumentException("impossible rates: " + Arrays.toString(rates));
    }
  }

  void write(ByteBuf out) {
    out.writeByte(VERSION);
    writeText(out, state);
    writeText(out, version);
    out.writeDouble(requests).writeDouble(errors);
    writeLatency(out, reads);
    writeLatency(out, writes);
    out.writeLong(loadBytes).writeLong(usableBytes).writeLong(totalBytes);
    out.writeLong(term).writeLong(appliedIndex);
    writeText(out, leader);
    out.writeInt(tableCount);
    writeList(out, tables, MAX_TABLES, NodeMetrics::writeTable);
    writeList(out, tasks, MAX_TASKS, NodeMetrics::writeWork);
    writeList(out, problems, MAX_PROBLEMS, NodeMetrics::writeProblem);
  }

  private static void writeLatency(ByteBuf out, Latency latency) {
    out.writeDouble(latency.perSecond());
    out.writeLong(latency.medianMicros()).writeLong(latency.p99Micros());
  }

  private static void writeTable(ByteBuf out, OfTable table) {
    out.writeLong(table.id().getMostSignificantBits());
    out.writeLong(table.id().getLeastSignificantBits());
    out.writeLong(table.bytes()).writeDouble(table.reads()).writeDouble(table.writes());
  }

  private static void writeWork(ByteBuf out, Work task) {
    writeText(out, task.kind());
    writeText(out, task.what());
    out.writeBoolean(task.runs()).writeLong(task.doneBytes()).writeLong(task.totalBytes());
  }

  private static void writeProblem(ByteBuf out, Problem problem) {
    writeText(out, problem.name());
    out.writeBoolean(problem.isCritical());
    writeText(out, problem.what());
    writeText(out, problem.next());
  }

  private static <T> void writeList(
      ByteBuf out, List<T> elements, int limit, BiConsumer<ByteBuf, T> writer) {
    List<T> written = elements.subList(0, Math.min(elements.size(), limit));
    out.writeShort(written.size());
    written.forEach(element -> writer.accept(out, element));
  }

  private static void writeText(ByteBuf out, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    int length = Math.min(bytes.length, MAX_TEXT_BYTES);
    out.writeShort(length).writeBytes(bytes, 0, length);
  }

  /**
   * @throws RuntimeException if the bytes are no figures of a node
   */
  static NodeMetrics read(ByteBuf in) {
    int version = in.readByte();
    if (version < VERSION) {
      throw new IllegalArgumentException("version " + version + " of figures is unknown");
    }
    return new NodeMetrics(
        readText(in),
        readText(in),
        in.readDouble(),
        in.readDouble(),
        readLatency(in),
        readLatency(in),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        readText(in),
        in.readInt(),
        readList(in, MAX_TABLES, NodeMetrics::readTable),
        readList(in, MAX_TASKS, NodeMetrics::readWork),
        readList(in, MAX_PROBLEMS, NodeMetrics::readProblem));
  }

  private static Latency readLatency(ByteBuf in) {
    return new Latency(in.readDouble(), in.readLong(), in.readLong());
  }

  private static OfTable readTable(ByteBuf in) {
    return new OfTable(
        new UUID(in.readLong(), in.readLong()), in.readLong(), in.readDouble(), in.readDouble());
  }

  private static Work readWork(ByteBuf in) {
    return new Work(readText(in), readText(in), in.readBoolean(), in.readLong(), in.readLong());
  }

  private static Problem readProblem(ByteBuf in) {
    Problem problem = new Problem(readText(in), in.readBoolean(), readText(in), readText(in));
    if (problem.what().isEmpty()) {
      throw new IllegalArgumentException("a problem has no text");
    }
    return problem;
  }

  private static <T> List<T> readList(ByteBuf in, int limit, Function<ByteBuf, T> reader) {
    int count = in.readUnsignedShort();
    if (count > limit) {
      throw new IllegalArgumentException(count + " elements are more than " + limit);
    }
    List<T> elements = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      elements.add(reader.apply(in));
    }
    return elements;
  }

  private static String readText(ByteBuf in) {
    int length = in.readUnsignedShort();
    if (length > MAX_TEXT_BYTES) {
      throw new IllegalArgumentException("a text of " + length + " bytes is too long");
    }
    byte[] bytes = new byte[length];
    in.readBytes(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
