package io.quorate.tools.copy;

import io.quorate.client.Row;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.JavaValues;
import io.quorate.tools.cli.CommandFailed;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.dhatim.fastexcel.RichText;
import org.dhatim.fastexcel.Workbook;
import org.dhatim.fastexcel.Worksheet;

/**
 * Writes rows into an {@code .xlsx} file. A text is a cell of text, which no spreadsheet computes.
 * A number or a time that a spreadsheet would round is a text too.
 */
final class SheetWriter implements RecordWriter {
  private static final int MAX_CELL_LENGTH = 32_767;
  private static final int MAX_DIGITS = 15;
  private static final int ROWS_IN_MEMORY = 1_000;

  /** Spreadsheets disagree on the days before March 1900. */
  private static final Instant FIRST_TIME = Instant.parse("1901-01-01T00:00:00Z");

  private static final Instant END_TIME = Instant.parse("9999-01-01T00:00:00Z");

  /** The characters that need an escape such as {@code _x0000_} (ECMA-376, ST_Xstring). */
  private static final Pattern ESCAPED =
      Pattern.compile("[\\x00-\\x08\\x0B-\\x1F\\uFFFE\\uFFFF]|_(?=x\\p{XDigit}{4}_)");

  private final Workbook book;
  private final Worksheet sheet;
  private final CsvValues texts;
  private int rows;

  SheetWriter(OutputStream out, CsvValues texts) {
    this.book = new Workbook(out, "Quorate", null);
    this.sheet = book.newWorksheet("rows");
    this.texts = texts;
  }

  @Override
  public void header(List<String> names) {
    for (int column = 0; column < names.size(); column++) {
      text(column, names.get(column));
    }
    rows++;
  }

  @Override
  public void row(Row row) throws IOException {
    if (rows == Worksheet.MAX_ROWS) {
      throw new CommandFailed("a spreadsheet has at most 1,048,576 rows: select fewer rows");
    }
    for (int column = 0; column < row.columns().size(); column++) {
      byte[] value = row.bytes(column);
      if (value != null) {
        cell(column, row.columns().get(column).type(), value);
      }
    }
    if (++rows % ROWS_IN_MEMORY == 0) {
      sheet.flush();
    }
  }

  private void cell(int column, CqlType type, byte[] value) {
    String text = Objects.requireNonNull(texts.format(type, value));
    switch (type instanceof Scalar ? JavaValues.decode(type, value) : null) {
      case Boolean isTrue -> sheet.value(rows, column, isTrue);
      case Number number when fits(number, text) -> sheet.value(rows, column, new BigDecimal(text));
      case LocalDate day when fits(day.atStartOfDay().toInstant(ZoneOffset.UTC)) -> {
        sheet.value(rows, column, day);
        sheet.style(rows, column).format("yyyy-mm-dd").set();
      }
      case Instant time when fits(time) -> {
        sheet.value(rows, column, LocalDateTime.ofInstant(time, ZoneOffset.UTC));
        sheet.style(rows, column).format("yyyy-mm-dd hh:mm:ss.000").set();
      }
      case null, default -> text(column, text);
    }
  }

  /** A spreadsheet has only doubles, so it takes all digits of one. */
  private static boolean fits(Number number, String text) {
    if (number instanceof Double || number instanceof Float) {
      return Double.isFinite(number.doubleValue());
    }
    BigDecimal exact = new BigDecimal(text);
    return exact.precision() <= MAX_DIGITS && Math.abs(exact.scale()) <= MAX_DIGITS;
  }

  private static boolean fits(Instant time) {
    return !time.isBefore(FIRST_TIME) && time.isBefore(END_TIME);
  }

  private void text(int column, String text) {
    if (text.length() > MAX_CELL_LENGTH) {
      throw new CommandFailed(
          "column %d of row %d is too long for a spreadsheet, which takes 32,767 characters: leave it out"
              .formatted(column + 1, rows + 1));
    }
    String escaped =
        ESCAPED.matcher(text).replaceAll(it -> "_x%04X_".formatted((int) it.group().charAt(0)));
    if (text.strip().equals(text)) {
      sheet.inlineString(rows, column, escaped);
    } else { // only rich text keeps the blanks at its ends
      sheet.inlineString(rows, column, RichText.builder().run(escaped).end().build());
    }
  }

  @Override
  public void finish() throws IOException {
    book.finish();
  }
}
