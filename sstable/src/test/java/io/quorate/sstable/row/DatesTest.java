package io.quorate.sstable.row;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, stored tombstones and expiries are read with other times or marks. */
class DatesTest {
  @ParameterizedTest
  @CsvSource({
    "1800000000, 0, 6b49d200",
    "4294967294, 0, fffffffe",
    "4294967295, 0, ffffffff00000000ffffffff",
    "1800000000, 7, ffffffff000000076b49d200",
    "0, 2147483647, ffffffff7fffffff00000000"
  })
  void theBytesOfADateNeverChange(long seconds, int mark, String hex) {
    ByteWriter out = new ByteWriter(16);
    Dates.write(out, Dates.of(seconds, mark));
    assertThat(HexFormat.of().formatHex(out.toBytes())).isEqualTo(hex);
    assertThat(Dates.seconds(read(hex))).isEqualTo(seconds);
    assertThat(Dates.mark(read(hex))).isEqualTo(mark);
  }

  /** Replicas compare their bytes, so a date has only one form. */
  @Test
  void aNeedlessLongFormIsRefused() {
    assertThatThrownBy(() -> read("ffffffff000000006b49d200"))
        .isInstanceOf(MalformedException.class);
  }

  @Test
  void theSecondsCountBeforeTheMark() {
    assertThat(Dates.compare(Dates.of(1, 9), Dates.of(3_000_000_000L, 0))).isNegative();
    assertThat(Dates.compare(Dates.of(1, 9), Dates.of(1, 8))).isPositive();
  }

  private static long read(String hex) {
    byte[] bytes = HexFormat.of().parseHex(hex);
    ByteReader in = new ByteReader();
    in.over(bytes, 0, bytes.length);
    return Dates.read(in);
  }
}
