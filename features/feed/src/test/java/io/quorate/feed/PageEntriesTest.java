package io.quorate.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.feed.FeedCursor.Position;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.Slice;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** If this breaks, a position passes rows that no page has had, or a row arrives three times. */
class PageEntriesTest {
  private static final UUID A = new UUID(0, 1);
  private static final UUID B = new UUID(0, 2);
  private static final long SERIES = 5;
  private static final long HEAD = 1_000;
  private static final Position START = new Position(10, SERIES);

  private static byte[] row(int number) {
    return new byte[] {0x41, (byte) number};
  }

  /** Returns an entry whose stamp is also its time. */
  private static FeedEntry entry(long stamp, int key, int... rows) {
    List<FeedEntry.Name> names =
        Arrays.stream(rows)
            .mapToObj(row -> new FeedEntry.Name(Slice.ofRow(row(row)), false, 0))
            .toList();
    return new FeedEntry(stamp, stamp, key, new byte[] {(byte) key}, names);
  }

  private static Tail tail(boolean hasMore, FeedEntry... entries) {
    return new Tail(List.of(entries), SERIES, HEAD, hasMore, false, false);
  }

  private static PageEntries delivered(int maxNames, Tail ofA, Tail ofB) {
    PageEntries page = new PageEntries(new TreeMap<>(Map.of(A, ofA, B, ofB)), maxNames);
    page.partitions().forEach(partition -> partition.deliveredBelow = Slice.ALL.end());
    return page;
  }

  @Test
  void aFullPageStillTakesTheCopiesOfItsEntries() {
    PageEntries page =
        delivered(
            1,
            tail(false, entry(20, 1, 0), entry(21, 2, 0)),
            tail(false, entry(30, 1, 0), entry(31, 2, 0), entry(32, 1, 0)));
    assertThat(page.partitions())
        .singleElement()
        .satisfies(it -> assertThat(it.namers).containsExactly(A, B));
    assertThat(page.position(A, START).stamp()).isEqualTo(20);
    assertThat(page.position(B, START).stamp()).isEqualTo(30);
  }

  @Test
  void thePageEndsWithATailThatHasMore() {
    PageEntries page =
        delivered(100, tail(true, entry(20, 1, 0)), tail(false, entry(21, 1, 0), entry(40, 2, 0)));
    assertThat(page.partitions()).hasSize(1);
    assertThat(page.position(A, START).stamp()).isEqualTo(HEAD);
    assertThat(page.position(B, START).stamp()).isEqualTo(39);
  }

  @Test
  void noPositionPassesAPartitionThatWasNotRead() {
    PageEntries page =
        delivered(100, tail(false, entry(20, 1, 0), entry(30, 2, 0), entry(40, 1, 1)), tail(false));
    page.partitions().getLast().deliveredBelow = RowKeys.LOWEST;
    assertThat(page.position(A, START).stamp()).isEqualTo(29);
    assertThat(page.position(B, START).stamp()).isEqualTo(HEAD);
  }

  @Test
  void aLargeEntryIsContinuedAtItsPlace() {
    Tail whole = tail(false, entry(20, 1, 0, 1, 2));
    PageEntries first = delivered(1, whole, tail(false));
    first.partitions().getFirst().deliveredBelow = RowKeys.after(row(0));
    Position inside = first.position(A, START);
    assertThat(inside)
        .usingRecursiveComparison()
        .isEqualTo(new Position(19, SERIES, RowKeys.after(row(0)), 20));

    PageEntries second = delivered(1, whole.after(inside), tail(false));
    assertThat(second.partitions().getFirst().names)
        .containsExactlyElementsOf(entry(20, 1, 1, 2).names());
    assertThat(second.position(A, inside).stamp()).isEqualTo(HEAD);

    PageEntries ofOthers = delivered(1, whole.after(inside), tail(false, entry(15, 2, 0)));
    assertThat(ofOthers.position(A, inside)).usingRecursiveComparison().isEqualTo(inside);
  }
}
