package io.quorate.coordinator.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.Unpooled;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.transfer.Offer;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** If this breaks, a wrong offer makes a node skip tokens, or ask for the same ones for ever. */
class FileCodecTest {
  private final FileCodec.Wanted wanted =
      new FileCodec.Wanted(
          new UUID(0, 1), List.of(new TokenRange(10, 20), new TokenRange(30, 40)), 0);

  private Offer offered(long lastToken) {
    return wanted.readOffer(FileCodec.writeOffer(Unpooled.buffer(), new Offer(1, lastToken, 5)));
  }

  @Test
  void anOfferEndsAtAWantedToken() {
    assertThat(offered(10)).isEqualTo(new Offer(1, 10, 5));
    assertThat(offered(40)).isEqualTo(new Offer(1, 40, 5));
    for (long token : List.of(9L, 25L, 41L)) {
      assertThatThrownBy(() -> offered(token)).hasMessageContaining("token " + token);
    }
  }
}
