package io.quorate.tools.nodetool;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.api.TableAnswers.TableActivity;
import io.quorate.admin.api.TableAnswers.TableInfo;
import io.quorate.admin.api.TableAnswers.TableSize;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, {@code tablestats --sort} points an operator to the wrong table. */
class TableOrderTest {
  private static TableInfo table(String name, int sstables, @Nullable TableActivity activity) {
    TableSize size = new TableSize(0, sstables, 0, 0, 0, 0, 0, 0, 0);
    return new TableInfo("shop", name, new UUID(0, 0), size, activity);
  }

  @ParameterizedTest
  @CsvSource({
    "read_latency, b c a",
    "write_latency, c a b",
    "reads, a c b",
    "writes, b a c",
    "local_read_write_ratio, c a b",
    "compacted_partition_maximum_bytes, c b a",
    "sstable_count, b a c",
    "full_name, a b c"
  })
  void theGreatestValueComesFirst(String key, String order) {
    Stream<TableInfo> tables =
        Stream.of(
            table("c", 1, new TableActivity(20, 5, 0, 0, 9, 0, 0, 0, 0, 300)),
            table("b", 2, new TableActivity(10, 8, 0, 90, 1, 0, 0, 0, 0, 200)),
            table("a", 1, new TableActivity(30, 2, 0, 30, 4, 0, 0, 0, 0, 100)));

    assertThat(tables.sorted(TableOrder.by(key)).map(TableInfo::table))
        .containsExactly(order.split(" "));
  }
}
