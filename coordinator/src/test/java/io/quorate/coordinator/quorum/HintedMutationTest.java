package io.quorate.coordinator.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Murmur3;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import java.nio.ByteBuffer;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a hint loses its age, or version 0.4.0 cannot read it during an upgrade. */
class HintedMutationTest {
  private static final byte[] KEY = {1};
  private static final byte[] DELETION =
      new FragmentWriter()
          .begin(new UUID(3, 4), Murmur3.token(KEY), KEY)
          .partitionDeletion(5, 6)
          .finish();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHintKeepsAllItsParts(boolean isAcknowledgement) {
    byte[] bytes = new HintedMutation(7, Mutation.of(DELETION), isAcknowledgement).encode();
    HintedMutation.check(bytes);
    HintedMutation hint = HintedMutation.decode(bytes);

    assertThat(hint.epoch()).isEqualTo(7);
    assertThat(hint.isAcknowledgement()).isEqualTo(isAcknowledgement);
    assertThat(hint.mutation().bytes()).isEqualTo(DELETION);
    assertThat(HintedMutation.epochOf(bytes)).isEqualTo(7);
  }

  @Test
  void aHintHasTheFormatOfTheLastRelease() {
    ByteBuffer old = ByteBuffer.allocate(8 + DELETION.length);

    assertThat(new HintedMutation(7, Mutation.of(DELETION), true).encode())
        .isEqualTo(old.putLong(7 | Long.MIN_VALUE).put(DELETION).array());
  }
}
