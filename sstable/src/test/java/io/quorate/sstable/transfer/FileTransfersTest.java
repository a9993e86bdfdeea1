package io.quorate.sstable.transfer;

import static io.quorate.sstable.EngineFixture.TABLE;
import static io.quorate.sstable.EngineFixture.bytes;
import static io.quorate.sstable.EngineFixture.token;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.CorruptFileException;
import io.quorate.environment.Done;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.sstable.EngineFixture;
import io.quorate.sstable.block.BlockCompression;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.strategy.CompactionSettings;
import io.quorate.sstable.table.PurgeRule.Horizon;
import io.quorate.sstable.table.TableSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a new owner lacks rows, gets damaged ones, or gets rows back that were deleted.
 * Two engines with different numbers of shards exchange files; the test carries the messages.
 */
class FileTransfersTest {
  private static final long SECOND = 1_000_000_000L;
  private static final int ROWS = 400;
  private static final List<TokenRange> ALL = List.of(TokenRange.ALL);

  private final EngineFixture source = new EngineFixture();
  private final EngineFixture receiver = new EngineFixture(EngineFixture.SMALL, 3);

  private long stream = FileTransfers.NO_STREAM;

  FileTransfersTest() throws IOException {
    receiver.createTable(TABLE, TableSettings.DEFAULT);
    source.engine.transfers().configure(new TransferSizes(0, 1 << 30, 100, 1 << 10));
    for (int i = 0; i < ROWS; i++) {
      source.put("key" + i, "value " + i);
      if (i == ROWS / 2) {
        source.succeed(source.engine::flushAll); // so that a part has two files
      }
    }
  }

  /** A part on its way. */
  private final class Part {
    final IncomingFiles incoming;
    final Offer offer;
    private long number;

    Part(List<TokenRange> ranges) {
      this(ranges, new TokenRange(ranges.getFirst().first(), ranges.getLast().last()));
    }

    Part(List<TokenRange> ranges, TokenRange expected) {
      incoming = receiver.engine.transfers().receive(TABLE, expected, 0);
      offer = offer(ranges).value();
    }

    RecordingCallback<Chunk, IOException> read() {
      long next = number++;
      return read(next, next);
    }

    RecordingCallback<Chunk, IOException> read(long chunk, long firstNeeded) {
      return source.run(
          answer -> source.engine.transfers().read(offer.id(), chunk, firstNeeded, answer));
    }

    RecordingCallback<Done, IOException> write(Chunk chunk) {
      return receiver.run(answer -> incoming.write(chunk, 0, answer));
    }

    /** Copies chunks up to the end of a file, or of the part; returns the answer to the last. */
    RecordingCallback<Done, IOException> copyUntil(Predicate<Chunk> isLast) {
      while (true) {
        Chunk chunk = read().value();
        RecordingCallback<Done, IOException> written = write(chunk);
        if (isLast.test(chunk)) {
          return written;
        }
        written.value();
      }
    }

    void copy() {
      copyUntil(Chunk::endsPart).value();
      source.engine.transfers().release(offer.id());
    }
  }

  private RecordingCallback<Offer, IOException> offer(List<TokenRange> ranges) {
    return source.run(answer -> source.engine.transfers().offer(TABLE, ranges, stream, answer));
  }

  private void assertReceiverHas(List<TokenRange> ranges) {
    for (int i = 0; i < ROWS; i++) {
      boolean isWanted = TokenRange.anyContains(ranges, token("key" + i));
      assertThat(receiver.value("key" + i)).isEqualTo(isWanted ? "value " + i : null);
    }
    assertThat(receiver.events.failed).isEmpty();
    assertThat(source.events.failed).isEmpty();
  }

  private void assertNothingWasInstalled() {
    receiver.world.runFor(SECOND);
    assertThat(receiver.files(".sst")).isEmpty();
    assertReceiverHas(List.of());
  }

  private static void compact(EngineFixture node) {
    node.succeed(done -> node.engine.flush(TABLE, done));
    node.succeed(done -> node.engine.maintenance().compact(TABLE, done));
    node.world.runFor(SECOND);
  }

  @Test
  void rangesArriveInPartsOfBoundedSizeAndSurviveACrash() throws IOException {
    compact(source);
    source.put("key0", "value 0"); // in a memtable
    source.engine.transfers().configure(new TransferSizes(0, 2 << 10, 100, 1 << 10));
    List<TokenRange> wanted =
        List.of(new TokenRange(Long.MIN_VALUE, -7), new TokenRange(1L << 62, Long.MAX_VALUE));
    int parts = 0;
    for (List<TokenRange> left = wanted; !left.isEmpty(); parts++) {
      Part part = new Part(left);
      assertThat(part.offer.bytes()).isLessThan(3 << 10);
      part.copy();
      left =
          TokenRange.intersection(
              left,
              TokenRange.complement(
                  List.of(new TokenRange(Long.MIN_VALUE, part.offer.lastToken()))));
    }
    receiver.host.crash();
    receiver.reopen();

    assertThat(parts).isGreaterThan(2);
    assertReceiverHas(wanted);
  }

  /** The rounds compare a moved range from its held horizon on, not from its oldest row. */
  @Test
  void fetchedRowsAreNoArrivalsForTheRepairRounds() {
    new Part(ALL).copy();

    assertThat(
            receiver.<Map<UUID, Long>>run(receiver.engine.repairState()::reportUnrepaired).value())
        .isEmpty();
  }

  @Test
  void aCrashInTheMiddleOfAPartLeavesNothing() throws IOException {
    new Part(ALL).copyUntil(Chunk::endsFile).value();
    receiver.host.crash();
    receiver.reopen();

    assertNothingWasInstalled();
  }

  @Test
  void theFilesOfAnOfferOutliveACleanupButNotTheirLease() {
    Part part = new Part(ALL);
    Part forgotten = new Part(ALL);
    forgotten.incoming.abandon();
    source.succeed(done -> source.engine.maintenance().cleanup(TABLE, List::of, done));
    part.copy();
    assertReceiverHas(ALL);
    assertThat(source.files(".sst")).isNotEmpty();

    source.world.runFor(40 * SECOND);
    assertThat(source.files(".sst")).isEmpty();
    assertThat(forgotten.read().failure()).hasMessageContaining("given up");
  }

  @Test
  void theLastChunkCanBeReadAgainButNoOther() {
    Part part = new Part(ALL);
    part.read();
    Chunk second = part.read().value();
    part.number = 0;
    assertThat(part.read().failure()).hasMessageContaining("out of order");
    assertThat(part.read().value()).isSameAs(second);
  }

  @Test
  void theChunksOfAWindowCanBeReadInAnyOrderAndAgain() {
    Part part = new Part(ALL);
    part.read(2, 0).value();
    for (int chunk = 0; chunk <= 2; chunk++) {
      part.write(part.read(chunk, 0).value()).value();
    }
    assertThat(part.read(Long.MAX_VALUE, 3).failure()).hasMessageContaining("out of order");
    part.number = 3;
    part.copy();
    assertReceiverHas(ALL);
  }

  @Test
  void aDamagedChunkIsNotInstalled() {
    Part part = new Part(ALL);
    part.copyUntil(Chunk::endsFile).value();
    Chunk chunk = part.read().value();
    chunk.bytes().array()[chunk.bytes().position() + 100] ^= 1;

    assertThat(part.write(chunk).failure()).hasMessageContaining("checksum");
    assertThat(part.write(part.read().value()).failure()).hasMessageContaining("given up");
    assertNothingWasInstalled();
  }

  @Test
  void aPartThatEndsWithinAFileIsNotInstalled() {
    Part part = new Part(ALL);
    part.copyUntil(Chunk::endsFile).value();
    Chunk chunk = part.read().value();

    Chunk last = new Chunk(chunk.bytes(), chunk.crc(), 0, false, true);

    assertThat(part.write(last).failure()).hasMessageContaining("within a file");
    assertNothingWasInstalled();
  }

  @Test
  void aPartHasALimitedNumberOfFiles() {
    receiver.engine.transfers().configure(new TransferSizes(0, 1 << 30, 1, 1 << 10));
    Part part = new Part(ALL);
    source.engine.transfers().configure(new TransferSizes(0, 1 << 30, 1, 1 << 10));

    part.copyUntil(Chunk::endsFile).value();

    assertThat(part.write(part.read().value()).failure()).hasMessageContaining("more than 1 files");
    assertNothingWasInstalled();
    assertThat(offer(ALL).value().hasFiles()).as("such a part is fetched as rows").isFalse();
  }

  /** A source that is behind with its compaction must not pass its backlog on. */
  @Test
  void aPartOfManyTinyFilesIsFetchedAsRows() {
    CompactionSettings none =
        new CompactionSettings(Map.of("class", "SizeTieredCompactionStrategy", "enabled", "false"));
    source.createTable(TABLE, TableSettings.DEFAULT.withCompaction(none));
    long bytes = offer(ALL).value().bytes();
    source.engine.transfers().configure(new TransferSizes(bytes, 1 << 30, 100, 1 << 10));
    assertThat(offer(ALL).value().hasFiles()).isTrue();

    for (int i = 0; i < 20; i++) {
      source.put("further" + i, "value");
      source.succeed(source.engine::flushAll);
    }

    assertThat(offer(ALL).value().hasFiles()).isFalse();
  }

  @Test
  void aFileWithOtherTokensIsNotInstalled() {
    Part part = new Part(ALL, new TokenRange(0, Long.MAX_VALUE));

    assertThat(part.copyUntil(Chunk::endsFile).failure()).hasMessageContaining("other tokens");
    assertNothingWasInstalled();
  }

  @Test
  void aDamagedFileIsQuarantinedAndItsTokensAreRefused() throws IOException {
    compact(source);
    Part part = new Part(ALL);
    source.host.disk().flipBit(source.files(".sst").getFirst(), 8 * 500);

    assertThat(part.read().failure()).isInstanceOf(CorruptFileException.class);
    source.world.runFor(SECOND);
    assertThat(source.events.quarantined).hasSize(1);
    assertThat(offer(ALL).failure()).hasMessageContaining("damaged");
  }

  @Test
  void rowsFromBeforeATruncationAreRefused() {
    Part part = new Part(ALL);
    part.copyUntil(Chunk::endsFile).value();
    receiver.truncate(TABLE);

    assertThat(part.copyUntil(Chunk::endsPart).failure()).hasMessageContaining("truncated");
    assertNothingWasInstalled();
  }

  @Test
  void aDropEndsTheTransferOnBothNodes() {
    Part part = new Part(ALL);
    part.copyUntil(Chunk::endsFile).value();
    part.write(part.read().value()).value();
    Chunk late = part.read().value();
    for (EngineFixture node : List.of(source, receiver)) {
      node.succeed(done -> node.engine.dropTable(TABLE, done));
      node.world.runFor(60 * SECOND);
      assertThat(node.files(TABLE.toString())).isEmpty();
      assertThat(node.events.failed).isEmpty();
    }
    assertThat(part.write(late).failure()).hasMessageContaining("dropped");
  }

  /** The row is deleted on both nodes after the source has chosen its files. */
  @Test
  void aTombstoneIsKeptWhileTheRowThatItDeletesIsOnItsWay() {
    Part part = new Part(ALL);
    receiver.purgeRule =
        (table, settings, now) -> Horizon.of(new Purge(Long.MAX_VALUE, Long.MAX_VALUE));
    receiver.send(
        Mutation.of(
            new FragmentWriter()
                .begin(TABLE, token("key7"), bytes("key7"))
                .partitionDeletion(source.timestamp(), receiver.environment.clock().wallSeconds())
                .finish()));
    receiver.world.runFor(SECOND);
    for (int i = 0; i < 3; i++) { // the commit log moves on, and forgets the deletion
      receiver.succeed(done -> receiver.engine.drain(done));
      compact(receiver);
    }
    part.copy();

    assertThat(receiver.value("key7")).isNull();
    compact(receiver);
    assertThat(receiver.stats(TABLE).tombstones()).isZero();
  }

  @Test
  void fewRowsAreNotFlushedForATransfer() {
    source.truncate(TABLE);
    source.put("key", "value");
    source.world.runFor(SECOND);
    source.engine.transfers().configure(TransferSizes.DEFAULT);

    assertThat(offer(ALL).value()).isEqualTo(new Offer(Offer.ROWS, Long.MAX_VALUE, 0));
    assertThat(source.files(".sst")).isEmpty();
  }

  @Test
  void aStreamFlushesATableUntilThatHasSucceededOnce() {
    stream = 7;
    source.host.disk().capacity(0);
    assertThat(offer(ALL).value().hasFiles()).isFalse();
    source.host.disk().capacity(1L << 40);
    source.events.failed.clear();
    source.host.slowSyncs(SECOND);
    source.engine.transfers().offer(TABLE, ALL, stream, new RecordingCallback<>());
    new Part(ALL).copy(); // a repetition, while the flush runs
    assertReceiverHas(ALL);

    source.put("later", "value");
    offer(ALL).value();
    assertThat(source.files(".sst")).hasSize(2);
    stream = 9;
    offer(ALL).value();
    assertThat(source.files(".sst")).hasSize(3);
  }

  /** The slices are made while they are sent. */
  @Test
  void aSourceNeedsNoRoomForTheFilesThatItSends() {
    compact(source);
    source.host.disk().capacity(0);
    List<TokenRange> half = List.of(new TokenRange(0, Long.MAX_VALUE));

    new Part(half).copy();

    assertReceiverHas(half);
  }

  @Test
  void aSourceWithAFullDiskSendsRows() {
    source.host.disk().capacity(0);

    assertThat(offer(ALL).value().hasFiles()).isFalse();
  }

  @Test
  void aFileThatMeetsABugIsSentAsRows() {
    compact(source);
    List<Throwable> reported = new ArrayList<>();
    source.host.onTaskFailure(reported::add);
    source.onToken =
        key -> {
          throw new IllegalStateException("a bug");
        };
    List<TokenRange> half = List.of(new TokenRange(0, Long.MAX_VALUE));

    assertThat(offer(half).failure()).hasMessageContaining("a bug");
    assertThat(offer(half).value().hasFiles()).isFalse();
    assertThat(reported).hasSize(1);
  }

  @Test
  void aReceiverWithAFullDiskKeepsNothingOfThePart() {
    Part part = new Part(ALL);
    part.copyUntil(Chunk::endsFile).value();
    receiver.host.disk().capacity(0);

    assertThat(part.write(part.read().value()).failure()).hasMessageContaining("No space left");
    assertNothingWasInstalled();
  }

  @Test
  void aSourceHoldsFewOffersAtOnce() {
    for (int i = 0; i < 16; i++) {
      offer(ALL).value();
    }
    assertThat(offer(ALL).failure()).hasMessageContaining("16 other fetches");
  }

  @Test
  void manyTinyFilesAreMergedAtTheReceiver() {
    compact(source);
    for (long i = 0; i < 128; i++) {
      new Part(List.of(new TokenRange(i << 57, (i << 57) + (1L << 57) - 1))).copy();
    }
    receiver.world.runFor(SECOND);

    assertThat(receiver.stats(TABLE).tableCount()).isLessThan(32);
    assertReceiverHas(ALL);
  }

  /** The receiver may have purged a tombstone that the source still has in its memtable. */
  @Test
  void aLateOfferFlushesATableThatPurgesByAge() {
    stream = 7;
    CompactionSettings byAge =
        new CompactionSettings(
            Map.of(
                "class",
                "SizeTieredCompactionStrategy",
                "only_purge_repaired_tombstones",
                "false"));
    TableSettings settings =
        new TableSettings(
            0.01, BlockCompression.LZ4, false, 4096, 0, true, SyncMode.DEFAULT, byAge);
    source.succeed(done -> source.engine.alterTable(TABLE, settings, done));
    offer(ALL).value();
    int files = source.files(".sst").size();
    source.put("later", "value");
    offer(ALL).value();
    assertThat(source.files(".sst")).hasSize(files + 1);
  }
}
