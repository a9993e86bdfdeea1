package io.quorate.simulation;

import io.quorate.simulation.Mutant.Edit;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.function.Executable;

/**
 * A mistake in the source of the server, and a trial that must detect it.
 *
 * <p>In the wrong text of an edit, {@code ON} is true while the mistake is switched on, and {@code
 * $} is the right text. A wrong text without {@code ON} replaces a whole expression or statement.
 *
 * @param name the group, a dot, and the mistake
 */
record PlantedMistake(String name, Trial trial, List<Edit> edits) {
  /**
   * Some runs, of which one must show a symptom.
   *
   * @param seeds the first has detected the mistake. Any change of the server may change its run,
   *     so the search goes on with the others
   * @param violations runs a seed
   * @param symptom a regular expression that is found in the violations
   * @param limits the changes of the server that are no mistakes
   */
  record Trial(
      Iterable<Long> seeds,
      LongFunction<List<String>> violations,
      String symptom,
      List<Edit> limits) {
    /** A fixed story, which returns its violations. */
    static Trial of(Supplier<List<String>> story) {
      return new Trial(List.of(0L), seed -> story.get(), "", List.of());
    }

    /** A test, which must fail. */
    static Trial ofTest(Executable test) {
      return of(() -> {
        try {
          test.execute();
          return List.of();
        } catch (AssertionError e) {
          return List.of(e.toString());
        } catch (Throwable e) {
          throw new IllegalStateException("the test fails for another reason", e);
        }
      });
    }

    static Trial of(
        long firstSeed, int step, int count, LongFunction<Recipe> recipes, String symptom) {
      return new Trial(
          LongStream.iterate(firstSeed, seed -> seed + step).limit(count).boxed().toList(),
          seed -> RunWithMistake.violations(recipes.apply(seed)),
          symptom,
          List.of());
    }

    Trial withLimits(List<Edit> others) {
      return new Trial(seeds, violations, symptom, others);
    }

    Trial withSymptom(String other) {
      return new Trial(seeds, violations, other, limits);
    }
  }

  PlantedMistake(String name, Trial trial, Edit... edits) {
    this(name, trial, List.of(edits));
  }

  static List<PlantedMistake> all() {
    return Stream.of(
            TransactionMistakes.ALL,
            RepairMistakes.ALL,
            BackupMistakes.ALL,
            RestoreCrashTest.mistakes(),
            RegionMistakes.ALL,
            FeedMistakes.ALL,
            UndoMistakes.ALL,
            ExposuresTest.mistakes(),
            RandomExposuresTest.mistakes(),
            LongLifeTest.mistakes(),
            AvailabilityMistakes.ALL,
            ExcusesTest.mistakes(),
            RareViolationsTest.mistakes(),
            RareCasesTest.mistakes(),
            LostFilesTest.mistakes(),
            DamageMistakes.ALL,
            AddressMistakes.ALL,
            BackdatedWritesTest.mistakes(),
            WrongClockTest.mistakes(),
            EncryptedClusterTest.mistakes(),
            OldProposalsTest.mistakes(),
            OnlyCopiesTest.mistakes(),
            OutdatedRightsTest.mistakes(),
            HiddenValuesTest.mistakes(),
            AgeOfCopiesTest.mistakes(),
            StagedMergeTest.mistakes(),
            AbsentNodesTest.mistakes(),
            DistantStreamingTest.mistakes(),
            SharedRegistersTest.mistakes(),
            FlushRulesTest.mistakes(),
            UnsyncedWritesTest.mistakes(),
            DeletedCountersTest.mistakes(),
            UnequalReplicasTest.mistakes(),
            List.of(
                ReplicaScansTest.mistake(), DamagedReplicasTest.mistake(), HalfAliveTest.mistake()),
            QueryMistakes.ALL)
        .flatMap(List::stream)
        .toList();
  }

  /** Returns the edits that add the mistake to the source, behind its switch. */
  Stream<Edit> switchedEdits() {
    String isOn = RunWithMistake.class.getName() + ".isOn(\"" + name + "\")";
    return edits.stream()
        .map(edit ->
            new Edit(
                edit.type(),
                edit.right(),
                withSwitch(edit).replaceAll("\\bON\\b", isOn).replace("$", edit.right())));
  }

  private static String withSwitch(Edit edit) {
    if (edit.wrong().matches(".*\\bON\\b.*")) {
      return edit.wrong();
    }
    return (edit.right().endsWith(";") ? "if (ON) { %s } else { $ }" : "(ON ? %s : $)")
        .formatted(edit.wrong());
  }
}
