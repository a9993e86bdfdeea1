package io.quorate.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.paxos.PaxosRequest.Commit;
import io.quorate.paxos.PaxosRequest.Partition;
import io.quorate.protocol.Murmur3;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** If this breaks, a client waits for a sync that its replica does not begin. */
class PaxosRequestTest {

  private static ByteBuf commit(boolean isAwaited) {
    byte[] key = {1, 2, 3};
    Partition partition = new Partition(new UUID(1, 2), Murmur3.token(key), key, "");
    ByteBuf out = Unpooled.buffer();
    new Commit(
            partition,
            new Proposal(
                ProposalNumber.NONE, ProposalNumber.NONE, 1, 1, List.of(), new byte[0], List.of()),
            isAwaited)
        .write(out);
    return out;
  }

  private static boolean isAwaited(ByteBuf message) {
    return ((Commit) PaxosRequest.read(message)).isAwaited();
  }

  @Test
  void aCommitSaysWhetherSomebodyWaits() {
    assertThat(isAwaited(commit(true))).isTrue();
    assertThat(isAwaited(commit(false))).isFalse();
  }
}
