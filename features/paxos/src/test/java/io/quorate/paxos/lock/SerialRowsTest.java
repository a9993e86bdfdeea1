package io.quorate.paxos.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.ColumnMetadata.Kind;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.Slice;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, an update of one row is refused as too large, or a condition misses rows. */
class SerialRowsTest {
  @ParameterizedTest
  @CsvSource({
    "0, 40, true",
    "1, 40, true",
    "2, 40, false",
    "0, 01, false",
    "1, 01, false",
    "1, 4000, true",
    "2, 4000, false",
    "1, 00, false"
  })
  void anAnswerMayEndAtADeletedRowButNotAtAPrefix(
      int clustering, String reached, boolean isComplete) {
    List<ColumnMetadata> columns = new ArrayList<>();
    columns.add(new ColumnMetadata("k", Scalar.INT, Kind.PARTITION_KEY, 0, false, 0));
    for (int i = 0; i < clustering; i++) {
      columns.add(new ColumnMetadata("c" + i, Scalar.TEXT, Kind.CLUSTERING, i, false, 1 + i));
    }
    TableMetadata table =
        new TableMetadata(
            new UUID(1, 1), "ks", "t", columns, List.of(), columns.size(), TableOptions.DEFAULT);
    HexFormat hex = HexFormat.of();
    Slice slice = new Slice(hex.parseHex("40"), hex.parseHex("40ff"));
    ReadLimits wanted = new ReadLimits(List.of(slice), true, false, Integer.MAX_VALUE, 0);
    ReadResult read =
        new ReadResult(new FragmentWriter().begin().finish(), 0, hex.parseHex(reached));

    assertThat(SerialRows.isComplete(read, wanted, table)).isEqualTo(isComplete);
  }
}
