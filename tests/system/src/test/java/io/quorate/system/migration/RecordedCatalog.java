package io.quorate.system.migration;

import io.quorate.admin.api.Json;
import io.quorate.migrate.schema.Catalog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The system tables of another server, from a file with a table and a row of JSON on each line. */
record RecordedCatalog(List<String> lines) implements Catalog {
  static RecordedCatalog of(String server) throws IOException {
    return new RecordedCatalog(
        Files.readAllLines(Path.of("src/test/resources/migrate-schema", server + ".txt")));
  }

  RecordedCatalog with(String old, String now) {
    return new RecordedCatalog(lines.stream().map(line -> line.replace(old, now)).toList());
  }

  @Override
  public List<Entry> query(String cql) {
    String table = cql.replace("SELECT * FROM ", "") + " ";
    return lines.stream()
        .filter(line -> line.startsWith(table))
        .map(line -> entry(line.substring(table.length())))
        .toList();
  }

  @SuppressWarnings("unchecked")
  private static Entry entry(String json) {
    try {
      return new Entry((Map<String, Object>) Json.read(json, Object.class));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
