package io.quorate.tools.copy;

import io.quorate.client.Row;
import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes rows in a {@link CsvFormat}. */
final class CsvWriter implements RecordWriter {
  private static final String NAME_FORMAT = "import these rows with FORMAT = 'escaped'";

  private final Writer out;
  private final CsvFormat format;
  private final boolean isNamed;
  private final CsvValues texts;
  private final Consumer<String> notes;

  CsvWriter(Writer out, CopyCommand command, CsvValues texts, Consumer<String> notes) {
    this.out = out;
    this.format = command.csv();
    this.isNamed = command.namesDialect();
    this.texts = texts;
    this.notes = notes;
    if (!isNamed && format.delimiter() == '\t' && !command.hasHeader()) {
      notes.accept(NAME_FORMAT);
    }
  }

  @Override
  public void header(List<String> names) throws IOException {
    write(names);
  }

  @Override
  public void row(Row row) throws IOException {
    List<@Nullable String> values = new ArrayList<>();
    for (int column = 0; column < row.columns().size(); column++) {
      values.add(texts.format(row.columns().get(column).type(), row.bytes(column)));
    }
    write(values);
  }

  private void write(List<? extends @Nullable String> values) throws IOException {
    String line = format.line(values);
    if (!isNamed && (line.indexOf('\\') >= 0 || line.indexOf('\0') >= 0)) {
      notes.accept(NAME_FORMAT);
    }
    out.write(line);
    out.write('\n');
  }

  @Override
  public void finish() throws IOException {
    out.flush();
  }
}
