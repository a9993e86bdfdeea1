package io.quorate.paxos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ProposalCodecTest {
  private static Ballot decoded(long micros) {
    ByteBuf out = Unpooled.buffer();
    ProposalCodec.writeBallot(out, new Ballot(micros, new UUID(1, 2)));
    return ProposalCodec.readBallot(out);
  }

  /** A replica that promised the last possible ballot could never follow another proposer. */
  @Test
  void aBallotInTheFarFutureIsRefused() {
    assertThat(decoded(1_700_000_000_000_000L).micros()).isEqualTo(1_700_000_000_000_000L);
    assertThatThrownBy(() -> decoded(Long.MAX_VALUE)).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> decoded(-1)).isInstanceOf(IllegalArgumentException.class);
  }
}
