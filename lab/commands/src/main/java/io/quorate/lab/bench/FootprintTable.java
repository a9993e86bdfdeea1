package io.quorate.lab.bench;

import io.quorate.admin.api.Json;
import io.quorate.tools.cli.CommandFailed;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * A table of {@code bench footprint}, with all its rows.
 *
 * @param definition the columns and options of {@code CREATE TABLE}
 * @param columns the names of the values of a row, beginning with the primary key
 */
record FootprintTable(
    String name, String definition, List<String> columns, int keyColumns, List<List<?>> rows) {
  private static final int PACKAGES = 40_000;
  private static final int SENSORS = 100;

  private static final List<String> PACKAGE_FIELDS =
      List.of(
          "package",
          "version",
          "section",
          "size",
          "maintainer",
          "depends",
          "description",
          "homepage",
          "filename");

  /** Readings of sensors, one every ten seconds, with the jitter of real clocks. */
  static FootprintTable readings(int count) {
    SplittableRandom random = new SplittableRandom(1);
    double[] degrees = random.doubles(SENSORS, 10, 30).toArray();
    Instant start = Instant.parse("2026-01-01T00:00:00Z");
    List<List<?>> rows = new ArrayList<>();
    for (int row = 0; row < count; row++) {
      int sensor = row % SENSORS;
      degrees[sensor] += random.nextGaussian() / 10;
      Instant time = start.plusMillis(row / SENSORS * 10_000L + random.nextInt(20));
      rows.add(List.of(sensor, time, Math.round(100 * degrees[sensor]) / 100.0));
    }
    return new FootprintTable(
        "readings",
        "(sensor int, time timestamp, degrees double, PRIMARY KEY (sensor, time))"
            + " WITH default_time_to_live = 2592000",
        List.of("sensor", "time", "degrees"),
        2,
        rows);
  }

  /** Two tables with the same records of Debian's packages: in columns, and as JSON. */
  static List<FootprintTable> packages(Path list) {
    List<Map<String, String>> records = records(list);
    return List.of(
        new FootprintTable(
            "packages",
            "(package text PRIMARY KEY, "
                + String.join(" text, ", PACKAGE_FIELDS.subList(1, PACKAGE_FIELDS.size()))
                + " text)",
            PACKAGE_FIELDS,
            1,
            records.stream().<List<?>>map(record -> List.copyOf(record.values())).toList()),
        new FootprintTable(
            "documents",
            "(package text PRIMARY KEY, document text)",
            List.of("package", "document"),
            1,
            records.stream()
                .<List<?>>map(
                    record -> List.of(record.getOrDefault("package", ""), Json.write(record)))
                .toList()));
  }

  /** Parses paragraphs of lines such as {@code Package: zstd}. */
  private static List<Map<String, String>> records(Path list) {
    String text =
        CommandFailed.call(
            "cannot read " + list,
            () -> new String(Files.readAllBytes(list), StandardCharsets.UTF_8));
    List<Map<String, String>> records =
        Stream.of(text.split("\n\n"))
            .filter(paragraph -> paragraph.startsWith("Package: "))
            .limit(PACKAGES)
            .map(FootprintTable::record)
            .toList();
    if (records.isEmpty()) {
      throw new CommandFailed(list + " has no packages: make it with 'apt-cache dumpavail'");
    }
    return records;
  }

  private static Map<String, String> record(String paragraph) {
    Map<String, String> record = new LinkedHashMap<>();
    PACKAGE_FIELDS.forEach(field -> record.put(field, ""));
    paragraph
        .lines()
        .map(line -> line.split(": ", 2))
        .filter(parts -> parts.length == 2)
        .forEach(parts -> record.replace(parts[0].toLowerCase(Locale.ROOT), parts[1]));
    return record;
  }

  String insert() {
    return "INSERT INTO %s (%s) VALUES (%s)"
        .formatted(
            name,
            String.join(", ", columns),
            String.join(", ", Collections.nCopies(columns.size(), "?")));
  }

  /** Returns the statement that reads one row. */
  String select() {
    return "SELECT * FROM %s WHERE %s = ?"
        .formatted(name, String.join(" = ? AND ", columns.subList(0, keyColumns)));
  }

  Object[] key(int row) {
    return rows.get(row).subList(0, keyColumns).toArray();
  }
}
