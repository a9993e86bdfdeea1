package io.quorate.migrate.rows;

import static io.quorate.migrate.rows.MovedCell.NEVER;
import static io.quorate.migrate.rows.MovedCell.NO_BYTES;
import static io.quorate.protocol.types.CqlType.Scalar.INT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.migrate.rows.RowDifference.Pair;
import io.quorate.migrate.rows.TableLayout.Column;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.JavaValues;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** If this breaks, a migration calls different rows equal, or writes the wrong cells. */
class RowDifferenceTest {
  private static final CqlType LIST = new CqlType.ListType(INT, false);
  private static final long YEAR_3000_SECONDS = 32_503_680_000L;

  private static byte[] bytes(int number) {
    return JavaValues.encode(INT, number);
  }

  private static MovedCell cell(int value, long writeMicros) {
    return new MovedCell(NO_BYTES, bytes(value), writeMicros, NEVER);
  }

  private static MovedCell expiring(long expirySeconds) {
    return new MovedCell(NO_BYTES, bytes(1), 10, expirySeconds);
  }

  private static MovedCell entry(int key) {
    return new MovedCell(bytes(key), bytes(1), 10, NEVER);
  }

  private static RowDifference compare(MovedCell source, MovedCell target) {
    return compare(INT, List.of(source), List.of(target));
  }

  /** Compares rows with one column. Null stands for a missing row. */
  private static RowDifference compare(
      CqlType type, @Nullable List<MovedCell> source, @Nullable List<MovedCell> target) {
    TableLayout table =
        new TableLayout(
            "ks.t",
            List.of(new Column("k", INT, false)),
            List.of(),
            List.of(),
            List.of(new Column("v", type, false)));
    RowAddress address = new RowAddress(table, List.of(bytes(1)), List.of());
    return new RowDifference(
        table,
        address,
        source == null ? null : new MovedRow(address, List.of(source)),
        target == null ? null : new MovedRow(address, List.of(target)));
  }

  /** With another order than that of a scan, a copy would add to a counter twice. */
  @Test
  void anEmptyValueIsTheLastInDescendingOrder() {
    List<Column> key = List.of(new Column("k", INT, false));
    TableLayout table =
        new TableLayout("ks.t", key, List.of(new Column("c", INT, true)), List.of(), List.of());
    assertThat(new RowAddress(table, List.of(bytes(1)), List.of(NO_BYTES)))
        .isGreaterThan(new RowAddress(table, List.of(bytes(1)), List.of(bytes(-5))));
  }

  @Test
  void valuesAndWriteTimesAreCompared() {
    assertThat(compare(cell(1, 10), cell(1, 10)).isEqual()).isTrue();
    assertThat(compare(cell(1, 10), cell(2, 10)).describe()).isEqualTo("v has another value");
    RowDifference older = compare(cell(1, 10), cell(1, 9));
    assertThat(older.needsWrite()).isTrue();
    assertThat(older.describe()).isEqualTo("v has the write time 9, not 10");
  }

  @Test
  void noWriteUndoesALaterWriteTime() {
    RowDifference later = compare(cell(1, 10), cell(1, 11));
    assertThat(later.isEqual()).isFalse();
    assertThat(later.needsWrite()).isFalse();
  }

  @Test
  void onlyANewerCellIsAnAddition() {
    assertThat(compare(cell(1, 11), cell(2, 10)).onlyAdds()).isTrue();
    assertThat(compare(cell(1, 10), cell(2, 10)).onlyAdds()).isFalse();
    assertThat(compare(INT, List.of(), List.of(cell(2, 10))).onlyAdds()).isFalse();
  }

  @Test
  void expiriesMayDifferByThreeSeconds() {
    MovedCell source = expiring(YEAR_3000_SECONDS);
    assertThat(compare(source, expiring(YEAR_3000_SECONDS + 3)).isEqual()).isTrue();
    assertThat(compare(source, expiring(YEAR_3000_SECONDS - 4)).needsWrite()).isTrue();
    assertThat(compare(source, expiring(NEVER)).describe()).isEqualTo("v has another TTL");
  }

  @Test
  void onlyAnExpiredCellMayBeMissing() {
    assertThat(compare(INT, List.of(expiring(1)), null).isEqual()).isTrue();
    assertThat(compare(INT, List.of(expiring(YEAR_3000_SECONDS)), null).needsWrite()).isTrue();
  }

  @Test
  void aRowWithoutCellsCounts() {
    RowDifference missing = compare(INT, List.of(), null);
    RowDifference surplus = compare(INT, null, List.of());
    assertThat(List.of(missing, surplus))
        .allMatch(RowDifference::needsWrite)
        .extracting(RowDifference::describe)
        .containsExactly("the target lacks the row", "only the target has the row");
  }

  @Test
  void entriesArePairedInTheOrderOfTheirType() {
    MovedCell negative = entry(-1);
    MovedCell surplus = entry(2);
    RowDifference difference =
        compare(
            new CqlType.MapType(INT, INT, false),
            List.of(negative, entry(1)),
            List.of(entry(1), surplus));
    assertThat(difference.pairs())
        .containsExactly(new Pair(0, negative, null), new Pair(0, null, surplus));
    assertThat(difference.isIdempotent()).isTrue();
  }

  @Test
  void aListIsContinuedOrReplaced() {
    MovedCell first = cell(1, 10);
    MovedCell second = cell(2, 10);
    RowDifference shorter = compare(LIST, List.of(first, second), List.of(first));
    assertThat(shorter.pairs()).containsExactly(new Pair(0, second, null));
    assertThat(shorter.isIdempotent()).isFalse();
    assertThat(compare(LIST, List.of(first, second), List.of(second)).pairs())
        .containsExactly(
            new Pair(0, null, second), new Pair(0, first, null), new Pair(0, second, null));
  }

  @Test
  void nullFieldsAtTheEndOfATupleDoNotCount() {
    CqlType type = new CqlType.TupleType(List.of(INT, INT));
    Function<String, List<MovedCell>> tuple =
        hex -> List.of(new MovedCell(NO_BYTES, HexFormat.of().parseHex(hex), 10, NEVER));
    String one = "0000000400000001";
    assertThat(compare(type, tuple.apply(one), tuple.apply(one + "ffffffff")).isEqual()).isTrue();
    assertThat(compare(type, tuple.apply(one), tuple.apply("ffffffff" + one)).isEqual()).isFalse();
  }
}
