package io.quorate.feed;

import static io.quorate.feed.FeedMetadata.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.Transition;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.row.TokenRange;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** If this breaks, a page is complete although a write is only on nodes that it has not read. */
class CoverageTest {
  private static final ClusterMetadata METADATA = FeedMetadata.create();

  /** The nodes 1, 2 and 3 have these rows. */
  private static final TokenRange FIRST = new TokenRange(0, 100);

  private static Coverage east(ClusterMetadata metadata, TokenRange tokens) {
    return new Coverage(
        metadata, "ks", new FeedCursor.Origin(1, FeedMetadata.TABLE, 0, "east", tokens));
  }

  private static Predicate<UUID> without(int... nodes) {
    return node -> Arrays.stream(nodes).noneMatch(number -> id(number).equals(node));
  }

  @Test
  void eachRangeOfTheConsumerNeedsAQuorumInItsDataCentre() {
    Coverage all = east(METADATA, TokenRange.ALL);
    assertThat(all.nodes().keySet()).containsExactly(id(1), id(2), id(3), id(4), id(5));
    assertThat(all.level()).isEqualTo(ConsistencyLevel.LOCAL_QUORUM);
    assertThat(all.covers(all.owners(), without(4, 6, 7, 8))).isTrue();
    assertThat(all.covers(all.owners(), without(4, 5))).isFalse();
    assertThat(east(METADATA, FIRST).covers(all.owners(), without(3, 4, 5))).isTrue();
    assertThat(east(METADATA, FIRST).covers(all.owners(), without(1, 3))).isFalse();
  }

  @Test
  void afterAChangeOfOwnersAnyTwoNodesMayHaveAWrite() {
    Coverage coverage = east(METADATA, FIRST);
    long earlier = coverage.owners().epoch() - 1;
    assertThat(coverage.covers(new Coverage.Owners(earlier, 0, 2), without(5))).isTrue();
    assertThat(coverage.covers(new Coverage.Owners(earlier, 0, 2), without(4, 5))).isFalse();
    assertThat(coverage.covers(new Coverage.Owners(earlier, 0, 1), without(5))).isFalse();
    Coverage.Owners beforeARemoval = new Coverage.Owners(earlier, -1, 2);
    assertThat(coverage.covers(beforeARemoval, without())).isTrue();
    assertThat(coverage.covers(beforeARemoval, without(5))).isFalse();
  }

  @Test
  void whileANodeJoinsTheOldAndTheNewOwnersNeedAQuorum() {
    MetadataChange join =
        MetadataChange.BeginTransition.of(
            Transition.Kind.JOIN, FeedMetadata.node(9, "east").movedTo("r", List.of(150L)), false);
    Coverage coverage = east(FeedMetadata.applied(METADATA, join), FIRST);
    assertThat(coverage.nodes()).containsKey(id(9));
    assertThat(coverage.covers(coverage.owners(), without(3, 9))).isTrue();
    assertThat(coverage.covers(coverage.owners(), without(2, 9))).isFalse();
    assertThat(coverage.covers(coverage.owners(), without(2, 3))).isFalse();
  }
}
