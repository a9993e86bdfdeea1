package io.quorate.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.TokenRange;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** If this breaks, a consumer continues at another place than where it has stopped. */
class FeedCursorTest {
  private static final UUID A = new UUID(1, 1);
  private static final UUID B = new UUID(2, 2);
  private static final FeedCursor CURSOR =
      new FeedCursor(
          new FeedCursor.Origin(7, new UUID(3, 4), 5, "east", new TokenRange(-100, 100)),
          9,
          new Coverage.Owners(8, 1, 2),
          40,
          new TreeMap<>(
              Map.of(
                  A,
                  new FeedCursor.Position(77, 11, new byte[] {0x41, 3}, 0),
                  B,
                  FeedCursor.Position.UNKNOWN)),
          new TreeSet<>(List.of(B)),
          new RangePosition(10, new byte[] {1, 2}, new byte[] {0x41, 9}),
          0);

  @Test
  void aCursorSurvivesARoundTrip() {
    assertThat(FeedCursor.decode(CURSOR.encode())).usingRecursiveComparison().isEqualTo(CURSOR);
    FeedCursor ofRole = CURSOR.with(null, 1_800_000_000);
    assertThat(FeedCursor.decode(ofRole.encode())).usingRecursiveComparison().isEqualTo(ofRole);
  }

  @Test
  void theLastEntriesFollowTheBytesThatOlderNodesRead() {
    byte[] older = CURSOR.encode();
    FeedCursor cursor = Objects.requireNonNull(FeedCursor.decode(older));
    cursor.positions().put(A, cursor.position(A).withLastEntry(70));
    assertThat(cursor.encode()).startsWith(Arrays.copyOf(older, older.length - Integer.BYTES));
    assertThat(FeedCursor.decode(cursor.encode())).usingRecursiveComparison().isEqualTo(cursor);
  }

  @Test
  void eachFlippedBitIsRefused() {
    byte[] bytes = CURSOR.encode();
    for (int bit = 0; bit < 8 * bytes.length; bit++) {
      byte[] flipped = bytes.clone();
      flipped[bit / 8] ^= (byte) (1 << bit % 8);
      assertThat(FeedCursor.decode(flipped)).as("bit %d", bit).isNull();
    }
  }

  @Test
  void aTruncatedCursorIsRefusedAlsoWithARightChecksum() {
    byte[] bytes = CURSOR.encode();
    for (int length = 0; length < bytes.length - Integer.BYTES; length++) {
      CRC32C crc = new CRC32C();
      crc.update(bytes, 0, length);
      byte[] forged = Arrays.copyOf(bytes, length + Integer.BYTES);
      ByteBuffer.wrap(forged).putInt(length, (int) crc.getValue());
      assertThat(FeedCursor.decode(forged)).as("%d bytes", length).isNull();
      assertThat(FeedCursor.decode(Arrays.copyOf(bytes, length))).isNull();
    }
  }

  @Test
  void aPartOfTheTokensGetsItsPartOfTheScan() {
    assertThat(CURSOR.narrowed(new TokenRange(-100, 9)).scan()).isNull();
    assertThat(CURSOR.narrowed(new TokenRange(10, 10)).scan()).isEqualTo(CURSOR.scan());
    assertThat(CURSOR.narrowed(new TokenRange(11, 100)).scan())
        .isEqualTo(RangePosition.startOf(11));
  }
}
