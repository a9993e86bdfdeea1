package io.quorate.sstable;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.FileSystem;
import io.quorate.environment.Randomness;
import io.quorate.environment.encrypted.EncryptedFiles;
import io.quorate.environment.encrypted.MasterKeys;
import io.quorate.environment.simulated.Seeds;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.sstable.table.PurgeLimit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, an acknowledged write can be lost, or a read returns data that was never written.
 * The test compares the engine with a model: random updates, reads, flushes, compactions,
 * truncations and snapshots, under random options, with power losses at any operation of the disk.
 */
class StorageEngineModelTest {

  private static final int STEPS = 120;

  private static final List<Long> SEEDS = Seeds.of(24);

  /** The setting depends on the seed, so that the seed alone repeats a run. */
  private static EngineModel.Setting setting(long seed) {
    return switch ((int) (seed % 3)) {
      case 0 -> EngineModel.Setting.EXACT;
      case 1 -> EngineModel.Setting.PURGING;
      default -> EngineModel.Setting.DAMAGING;
    };
  }

  private static EngineModel hold(long seed, EngineModel.Setting setting) {
    try {
      EngineModel model = new EngineModel(seed, setting);
      model.run(STEPS);
      return model;
    } catch (AssertionError | IOException | RuntimeException e) {
      throw new AssertionError("seed " + seed + " fails; repeat it with -Dseeds.first=" + seed, e);
    }
  }

  private static List<Long> seedsWith(EngineModel.Setting setting) {
    List<Long> seeds = SEEDS.stream().filter(seed -> setting(seed) == setting).toList();
    assertThat(seeds).hasSize(SEEDS.size() / 3);
    return seeds;
  }

  @Test
  @Tag("seeded")
  @Tag("ci")
  void noAcknowledgedWriteIsLost() {
    int partialAnswers = 0;
    int continuedRows = 0;
    List<Long> seeds = seedsWith(EngineModel.Setting.EXACT);
    for (long seed : seeds) {
      EngineModel model = hold(seed, setting(seed));
      partialAnswers += model.partialAnswers;
      continuedRows += model.continuedRows;
    }
    assertThat(partialAnswers).as("answers that left cells out").isGreaterThan(seeds.size() / 2);
    assertThat(continuedRows).as("pages that began inside a row").isGreaterThan(seeds.size());
  }

  @Test
  @Tag("seeded")
  @Tag("soak")
  void deletedDataStaysDeletedWhenTombstonesArePurged() {
    seedsWith(EngineModel.Setting.PURGING).forEach(seed -> hold(seed, setting(seed)));
  }

  @Test
  @Tag("seeded")
  @Tag("soak")
  void damagedDataIsNeverReturned() {
    List<Long> seeds = seedsWith(EngineModel.Setting.DAMAGING);
    List<EngineModel> models = seeds.stream().map(seed -> hold(seed, setting(seed))).toList();
    assertThat(models.stream().mapToInt(EngineModel::failedReads).sum())
        .as("damage was met")
        .isGreaterThan(seeds.size());
    assertThat(models.stream().mapToInt(EngineModel::damagedDictionaries).sum())
        .as("damaged dictionaries")
        .isPositive();
  }

  /** With this seed, the disk gets room just after a scrub has found too little. */
  @Test
  @Tag("soak")
  void aRequestWaitsOnlyForTheSpaceOfRunningJobs() {
    hold(1799033431000103L, EngineModel.Setting.DAMAGING);
  }

  @Test
  @Tag("seeded")
  @Tag("soak")
  void encryptedFilesKeepAllGuarantees() throws IOException {
    int failedReads = 0;
    for (long seed : Seeds.of(6)) {
      failedReads += hold(seed, setting(seed).on(encrypted(seed))).failedReads();
    }
    assertThat(failedReads).as("damage was met").isPositive();
  }

  /** Negative control: the disk does not sync the encrypted commit log. */
  @Test
  @Tag("soak")
  void theModelDetectsAnUnsyncedEncryptedLog() throws IOException {
    UnaryOperator<FileSystem> encrypted = encrypted(0);
    assertThat(foundOutOn(files -> encrypted.apply(new ForgetfulFileSystem(files, "/commitlog/"))))
        .isGreaterThan(5);
  }

  private static UnaryOperator<FileSystem> encrypted(long seed) throws IOException {
    Randomness random = Seeds.random(seed)::nextLong;
    MasterKeys keys =
        MasterKeys.parse("test", Base64.getEncoder().encodeToString(random.secretBytes(32)));
    return files -> new EncryptedFiles(files, random, keys);
  }

  /** Negative control: the disk does not sync the commit log. */
  @Test
  void theModelDetectsAnUnsyncedLog() {
    assertThat(foundOutOn(files -> new ForgetfulFileSystem(files, "/commitlog/"))).isGreaterThan(5);
  }

  /** Negative control: the disk does not sync SSTables, and the log is deleted all the same. */
  @Test
  void theModelDetectsUnsyncedSSTables() {
    assertThat(foundOutOn(files -> new ForgetfulFileSystem(files, ".sst"))).isGreaterThan(5);
  }

  /** Negative control: the disk does not sync manifests. */
  @Test
  void theModelDetectsUnsyncedManifests() {
    assertThat(foundOutOn(files -> new ForgetfulFileSystem(files, "MANIFEST"))).isGreaterThan(5);
  }

  private static int foundOutOn(UnaryOperator<FileSystem> disk) {
    return foundOut(EngineModel.Setting.EXACT.on(disk), 10, 6);
  }

  /** Negative control: tombstones are purged although another SSTable has data that they cover. */
  @Test
  @Tag("soak")
  void theModelDetectsAPurgeThatIgnoresOtherSSTables() {
    PurgeLimit wrong =
        (token, memtablesMicros, others, seconds) ->
            PurgeLimit.EVERYTHING.leastTimestampMicros(token, memtablesMicros, List.of(), seconds);
    assertThat(foundOut(EngineModel.Setting.PURGING.with(e -> e.breakPurgeLimit(wrong)), 30, 3))
        .isGreaterThan(2);
  }

  /** Negative control: tombstones are purged although a memtable has data that they cover. */
  @Test
  @Tag("soak")
  void theModelDetectsAPurgeThatIgnoresMemtables() {
    PurgeLimit wrong =
        (token, memtablesMicros, others, seconds) ->
            PurgeLimit.EVERYTHING.leastTimestampMicros(token, Long.MAX_VALUE, others, seconds);
    assertThat(foundOut(EngineModel.Setting.PURGING.with(e -> e.breakPurgeLimit(wrong)), 30, 3))
        .isGreaterThan(2);
  }

  /** Returns how many of some seeds fail. It stops when enough have failed. */
  private static int foundOut(EngineModel.Setting setting, int seeds, int enough) {
    int foundOut = 0;
    for (long seed = 0; seed < seeds && foundOut < enough; seed++) {
      try {
        new EngineModel(seed, setting).run(STEPS);
      } catch (AssertionError | SimulatedWorld.SimulationFailure | IOException e) {
        foundOut++;
      }
    }
    return foundOut;
  }

  @Test
  @Tag("soak")
  void theSameSeedGivesTheSameSteps() throws IOException {
    for (long seed = 0; seed < 5; seed++) {
      EngineModel first = new EngineModel(seed, EngineModel.Setting.EXACT);
      first.run(80);
      EngineModel second = new EngineModel(seed, EngineModel.Setting.EXACT);
      second.run(80);
      assertThat(second.world().traceHash())
          .as("seed %d", seed)
          .isEqualTo(first.world().traceHash());
    }
  }

  /** Ignores syncs of some files. */
  private static final class ForgetfulFileSystem extends ForwardingFileSystem {
    private final String forgotten;

    ForgetfulFileSystem(FileSystem files, String forgotten) {
      super(files);
      this.forgotten = forgotten;
    }

    @Override
    void sync(Path path, StoredFile file) throws IOException {
      if (!path.toString().contains(forgotten)) {
        super.sync(path, file);
      }
    }
  }
}
