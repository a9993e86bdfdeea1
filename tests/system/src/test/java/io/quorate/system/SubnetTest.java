package io.quorate.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, tests that run at the same time reach each other's nodes. */
@Tag("ci")
class SubnetTest {
  /** Among so many random ranges, some would be equal without the reservation. */
  @Test
  void noRangeIsReservedTwice() throws IOException {
    List<Subnet> reserved = Stream.generate(Subnet::reserve).limit(400).toList();
    assertThat(reserved).extracting(Subnet::prefix).doesNotHaveDuplicates();
    for (Subnet subnet : reserved) {
      subnet.release();
    }
  }
}
