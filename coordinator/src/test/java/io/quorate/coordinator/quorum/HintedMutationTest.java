package io.quorate.coordinator.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Murmur3;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.PlanTime;
import java.nio.ByteBuffer;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, a hint loses its age, or version 0.4.0 cannot read it during an upgrade. */
class HintedMutationTest {
  private static final byte[] KEY = {1};
  private static final byte[] DELETION =
      new FragmentWriter()
          .begin(new UUID(3, 4), Murmur3.token(KEY), KEY)
          .partitionDeletion(5, 6)
          .finish();

  @ParameterizedTest
  @CsvSource({"0, false", "0, true", "1800000000, false", "1800000000, true"})
  void aHintKeepsAllItsParts(long seconds, boolean isAcknowledgement) {
    PlanTime planned = new PlanTime(7, seconds);
    byte[] bytes = new HintedMutation(planned, Mutation.of(DELETION), isAcknowledgement).encode();
    HintedMutation.check(bytes);
    HintedMutation hint = HintedMutation.decode(bytes);

    assertThat(hint.planned()).isEqualTo(planned);
    assertThat(hint.isAcknowledgement()).isEqualTo(isAcknowledgement);
    assertThat(hint.mutation().bytes()).isEqualTo(DELETION);
    assertThat(HintedMutation.epochOf(bytes)).isEqualTo(7);
  }

  @Test
  void aHintWithoutSecondsHasTheFormatOfTheLastRelease() {
    ByteBuffer old = ByteBuffer.allocate(8 + DELETION.length);

    assertThat(new HintedMutation(PlanTime.of(7), Mutation.of(DELETION), true).encode())
        .isEqualTo(old.putLong(7 | Long.MIN_VALUE).put(DELETION).array());
  }
}
