package io.quorate.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** If this breaks, a fault that fuzzing has found is back, or fuzzing does not reach a parser. */
@Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("ci")
class FuzzTargetsTest {
  @ParameterizedTest
  @EnumSource
  void mostSeedInputsAreAccepted(FuzzTarget target) throws Exception {
    List<byte[]> seeds = target.seeds();
    int accepted = new Trial(target).run(seeds);
    System.out.printf("%s accepts %d of %d seed inputs%n", target, accepted, seeds.size());
    assertThat(accepted).isGreaterThan(seeds.size() / 2);
  }

  static List<Path> findings() throws IOException {
    return FuzzCommand.list(Path.of("src/test/findings"));
  }

  @ParameterizedTest
  @MethodSource("findings")
  void aFindingStaysFixed(Path finding) throws Exception {
    assertThat(Trial.load(finding)).isNotEmpty();
    FuzzCommand.repeat(finding);
  }

  @Test
  @Tag("soak")
  void jazzerFindsAPlantedBug(@TempDir Path directory) throws Exception {
    assertThat(FuzzCommand.fuzz(FuzzTarget.PLANTED, TimeUnit.MINUTES.toMillis(5), directory))
        .isFalse();
    List<Path> findings = FuzzCommand.list(directory.resolve("findings"));
    assertThat(findings).hasSize(1);
    assertThatThrownBy(() -> FuzzCommand.repeat(findings.getFirst()))
        .isInstanceOf(BufferUnderflowException.class);

    assertThat(FuzzCommand.fuzz(FuzzTarget.PLANTED, 1, directory)).isFalse();
    assertThat(findings.getFirst()).as("the next run keeps a finding that is not fixed").exists();
  }
}
