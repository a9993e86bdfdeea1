package io.quorate.paxos;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.quorate.coordinator.request.StatementOutcome;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.paxos.PaxosRequest.Partition;
import io.quorate.sstable.ReadCommand;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.Slice;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Registers as rows of an internal table, which each replica has for itself. A register has the
 * partition key of the rows that it is for, so it has the same token and the same shard.
 *
 * <pre>
 *   register row := 0x40 | table 16 bytes | scope | 0 | 0  scope: empty for SERIAL, the name of the data
 *                                                          centre for LOCAL_SERIAL
 *     cell 0     := promised ballot
 *     cell 1     := accepted proposal
 *     cell 2     := committed proposal
 *   outcome row  := 0x40 | table 16 bytes | scope | 0 | 1 | statement 16 bytes
 *     cell 0     := applied u8 | rows                      expires
 * </pre>
 *
 * <p>The outcome of the statement 0 records that the replica has skipped a proposal ({@link
 * #SKIPPED}).
 *
 * <p>The timestamp of a register's cell is the time of its ballot, and its value begins with the
 * rest of the proposal number. So the ordinary merging of rows keeps the greatest ballot and the
 * latest proposals, whatever the order in which the cells arrive. A new owner can therefore fetch
 * registers as it fetches other rows.
 */
public final class RegisterRows {

  /** The table of the register that stores the floor. No other table has this id. */
  public static final UUID FLOOR_TABLE = new UUID(0, 0);

  /** The time for which the outcome of a statement is kept. */
  static final int OUTCOME_SECONDS = 600;

  /**
   * Stored like an outcome when the replica skips a proposal ({@link PaxosRegister#isSkippedBy}),
   * so that it still knows this after a restart. No statement has this id.
   */
  static final StatementOutcome SKIPPED = new StatementOutcome(new UUID(0, 0), false, new byte[0]);

  private static final int TABLE_PREFIX_BYTES = 17;

  private static final int PROMISED = 0;
  private static final int ACCEPTED = 1;
  private static final int COMMITTED = 2;

  private RegisterRows() {}

  /**
   * Returns the key of a register.
   *
   * @param scope the data centre whose replicas decide; empty if all decide
   */
  static byte[] key(UUID table, String scope) {
    return Unpooled.buffer(32)
        .writeBytes(tablePrefix(table))
        .writeBytes(scope.getBytes(StandardCharsets.UTF_8))
        .writeShort(0)
        .copy()
        .array();
  }

  /** Returns the slice with the registers of a table, and with the outcomes beside them. */
  public static Slice ofTable(UUID table) {
    byte[] start = tablePrefix(table);
    byte[] end = Arrays.copyOf(start, start.length + 1);
    end[start.length] = (byte) 0xFF;
    return new Slice(start, end);
  }

  /** Returns the slices of {@link #ofTable} for several tables, in order. */
  public static List<Slice> ofTables(List<UUID> tables) {
    return tables.stream()
        .map(RegisterRows::ofTable)
        .sorted(Comparator.comparing(Slice::start, Arrays::compareUnsigned))
        .toList();
  }

  /** Returns the first of the tables whose registers a range read wants. */
  static UUID tableOf(List<Slice> slices) {
    if (slices.isEmpty() || !slices.stream().allMatch(RegisterRows::isOfOneTable)) {
      throw new IllegalArgumentException("not the registers of whole tables");
    }
    return uuidAt(slices.getFirst().start(), 1);
  }

  private static boolean isOfOneTable(Slice slice) {
    return slice.start().length == TABLE_PREFIX_BYTES
        && ofTable(uuidAt(slice.start(), 1)).equals(slice);
  }

  private static UUID uuidAt(byte[] bytes, int offset) {
    return new UUID(ByteReader.longAt(bytes, offset), ByteReader.longAt(bytes, offset + 8));
  }

  private static byte[] tablePrefix(UUID table) {
    return Unpooled.buffer(TABLE_PREFIX_BYTES)
        .writeByte(0x40)
        .writeLong(table.getMostSignificantBits())
        .writeLong(table.getLeastSignificantBits())
        .array();
  }

  /** The last byte of the register's key is replaced, since no row key may begin with another. */
  private static byte[] outcomeKey(byte[] register, UUID statement) {
    return Unpooled.buffer(register.length + 16)
        .writeBytes(register, 0, register.length - 1)
        .writeByte(1)
        .writeLong(statement.getMostSignificantBits())
        .writeLong(statement.getLeastSignificantBits())
        .array();
  }

  /** Returns the read of the outcomes of some statements. */
  static ReadCommand readOutcomes(Partition partition, List<UUID> statements, long nowSeconds) {
    byte[] register = partition.registerKey();
    SortedSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    statements.forEach(statement -> keys.add(outcomeKey(register, statement)));
    return read(partition, keys.stream().map(Slice::ofRow).toList(), nowSeconds);
  }

  static ReadCommand readRegister(Partition partition, long nowSeconds) {
    return read(partition, List.of(Slice.ofRow(partition.registerKey())), nowSeconds);
  }

  private static ReadCommand read(Partition of, List<Slice> slices, long nowSeconds) {
    ReadLimits limits = new ReadLimits(slices, false, false, Integer.MAX_VALUE, nowSeconds);
    return new ReadCommand(InternalTable.REGISTERS.id(), of.token(), of.key(), limits);
  }

  /**
   * Returns the mutation that stores what has changed in a register.
   *
   * @param outcomes outcomes to store beside it
   * @param nowSeconds wall clock, from which the outcomes expire
   */
  static Mutation change(
      Partition partition,
      PaxosRegister before,
      PaxosRegister after,
      List<StatementOutcome> outcomes,
      long nowSeconds) {
    byte[] register = partition.registerKey();
    FragmentWriter writer = begin(partition).beginRow(register);
    if (!after.promised().equals(before.promised())) {
      ByteBuf value = Unpooled.buffer(24);
      ProposalCodec.writeBallot(value, after.promised());
      writer.cell(PROMISED, null, after.promised().micros(), withoutTime(value));
    }
    write(writer, ACCEPTED, before.accepted(), after.accepted());
    write(writer, COMMITTED, before.committed(), after.committed());
    writer.endRow();
    List<StatementOutcome> sorted = new ArrayList<>(outcomes);
    sorted.sort(
        Comparator.comparing(
            outcome -> outcomeKey(register, outcome.statement()), Arrays::compareUnsigned));
    for (StatementOutcome outcome : sorted) {
      ByteBuf value = Unpooled.buffer(1 + outcome.rows().length);
      value.writeBoolean(outcome.applied()).writeBytes(outcome.rows());
      writer
          .beginRow(outcomeKey(register, outcome.statement()))
          .expiringCell(
              0,
              null,
              nowSeconds * 1_000_000,
              OUTCOME_SECONDS,
              nowSeconds + OUTCOME_SECONDS,
              ByteBufUtil.getBytes(value))
          .endRow();
    }
    return Mutation.of(writer.finish());
  }

  /**
   * Returns the mutation that deletes a register.
   *
   * @param timestampMicros not before any ballot of the register
   */
  static Mutation deletion(Partition partition, long timestampMicros, long nowSeconds) {
    FragmentWriter row = begin(partition).beginRow(partition.registerKey());
    return Mutation.of(row.rowDeletion(timestampMicros, nowSeconds).endRow().finish());
  }

  private static FragmentWriter begin(Partition of) {
    return new FragmentWriter().begin(InternalTable.REGISTERS.id(), of.token(), of.key());
  }

  private static void write(
      FragmentWriter writer, int column, @Nullable Proposal before, @Nullable Proposal after) {
    if (after != null && (before == null || !after.number().equals(before.number()))) {
      ByteBuf value = Unpooled.buffer(64 + after.mutation().length);
      ProposalCodec.write(value, after);
      writer.cell(column, null, after.number().ballot().micros(), withoutTime(value));
    }
  }

  /** Removes the time of the ballot, which is the cell's timestamp. */
  private static byte[] withoutTime(ByteBuf value) {
    return ByteBufUtil.getBytes(value.skipBytes(Long.BYTES));
  }

  /** Decodes a register from a fragment of the internal table; empty if it has no row. */
  static PaxosRegister register(byte[] fragment, byte[] register) {
    FragmentReader entries = new FragmentReader().reset(fragment);
    while (entries.nextRow()) {
      if (Arrays.equals(entries.rowKey(), register)) {
        return register(entries);
      }
    }
    return PaxosRegister.EMPTY;
  }

  /** Identifies a register among those of a partition key. */
  public record Key(UUID table, String scope) {
    Partition in(PartitionRows rows) {
      return new Partition(table, rows.token(), rows.key(), scope);
    }
  }

  /** Returns the tables that have a register in a fragment, even a deleted one. */
  public static SortedSet<UUID> tablesOf(byte[] fragment) {
    SortedSet<UUID> tables = new TreeSet<>();
    forEachRow(fragment, new byte[1], (key, _) -> tables.add(key.table()));
    return tables;
  }

  /** Decodes all registers in a fragment of the internal table. */
  public static Map<Key, PaxosRegister> registers(byte[] fragment) {
    Map<Key, PaxosRegister> found = new LinkedHashMap<>();
    forEachRow(
        fragment,
        new byte[1],
        (key, row) -> {
          PaxosRegister register = register(row);
          if (!register.equals(PaxosRegister.EMPTY)) { // a deleted register leaves its key
            found.put(key, register);
          }
        });
    return found;
  }

  /** Returns the registers with {@link #SKIPPED} in a fragment of the internal table. */
  static List<Key> skipped(byte[] fragment) {
    List<Key> found = new ArrayList<>();
    forEachRow(
        fragment,
        outcomeKey(new byte[1], SKIPPED.statement()),
        (key, entry) -> {
          RowReader row = entry.row(new RowReader());
          if (row.nextCell() && !row.isTombstone()) {
            found.add(key);
          }
        });
    return found;
  }

  /** Visits the rows whose key has a certain suffix after the end of its scope. */
  private static void forEachRow(
      byte[] fragment, byte[] suffix, BiConsumer<Key, FragmentReader> visitor) {
    FragmentReader entries = new FragmentReader().reset(fragment);
    while (entries.nextRow()) {
      byte[] key = entries.rowKey();
      int end = TABLE_PREFIX_BYTES;
      while (key[end] != 0) {
        end++;
      }
      if (Arrays.equals(key, end + 1, key.length, suffix, 0, suffix.length)) {
        String scope =
            new String(key, TABLE_PREFIX_BYTES, end - TABLE_PREFIX_BYTES, StandardCharsets.UTF_8);
        visitor.accept(new Key(uuidAt(key, 1), scope), entries);
      }
    }
  }

  private static PaxosRegister register(FragmentReader entry) {
    PaxosRegister found = PaxosRegister.EMPTY;
    RowReader row = entry.row(new RowReader());
    while (row.nextCell()) {
      if (row.isTombstone()) {
        continue;
      }
      ByteBuf value =
          Unpooled.wrappedBuffer(
              Unpooled.copyLong(row.timestampMicros()),
              Unpooled.wrappedBuffer(row.bytes(), row.valueOffset(), row.valueLength()));
      switch (row.columnId()) {
        case PROMISED -> found = found.withPromised(ProposalCodec.readBallot(value));
        case ACCEPTED ->
            found =
                new PaxosRegister(found.promised(), ProposalCodec.read(value), found.committed());
        case COMMITTED -> found = found.withCommitted(ProposalCodec.read(value));
        default -> {
          // A later version may store more.
        }
      }
    }
    return found;
  }

  /** Decodes the outcomes in a fragment that was read with {@link #readOutcomes}. */
  static List<StatementOutcome> outcomes(byte[] fragment) {
    List<StatementOutcome> found = new ArrayList<>();
    FragmentReader entries = new FragmentReader().reset(fragment);
    RowReader row = new RowReader();
    while (entries.nextRow()) {
      if (entries.row(row).nextCell() && !row.isTombstone()) {
        UUID statement = uuidAt(entries.bytes(), entries.keyOffset() + entries.keyLength() - 16);
        ByteBuf value = Unpooled.wrappedBuffer(row.bytes(), row.valueOffset(), row.valueLength());
        found.add(
            new StatementOutcome(statement, value.readBoolean(), ByteBufUtil.getBytes(value)));
      }
    }
    return found;
  }
}
