package io.quorate.tools.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorate.client.PreparedStatement;
import io.quorate.client.Row;
import io.quorate.client.Session;
import io.quorate.environment.simulated.Seeds;
import io.quorate.protocol.types.CqlDuration;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.VectorType;
import io.quorate.protocol.types.JavaValues;
import io.quorate.protocol.types.Parts;
import io.quorate.system.Clients;
import io.quorate.system.SharedNode;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, an export in an exact format does not give the same rows when it is imported. */
@ExtendWith(SharedNode.Extension.class)
@Tag("ci")
@Tag("seeded")
class RandomRowsTest {
  private static final int ROWS = 200 * Integer.getInteger("seeds.factor", 1);

  /** These mean something in one of the formats. */
  private static final List<String> PIECES =
      List.of(
          "\\", "\"", "'", ",", ";", "|", "\t", "\n", "\r", " ", "\0", "null", "\\N", "\\.", "0x",
          "{", "]", ":", "=", "a", "\u001f", "\uFEFF", "\u00A0", "\u2028", "é", "😀");

  private static final List<String> COLLECTIONS =
      List.of(
          "list<text>",
          "set<timestamp>",
          "map<text, frozen<list<double>>>",
          "map<frozen<tuple<text, blob>>, duration>",
          "map<time, inet>",
          "frozen<place>",
          "list<frozen<place>>",
          "tuple<text, decimal, frozen<set<ascii>>>",
          "vector<float, 3>");

  private final long seed = Long.getLong("seeds.first", 1);
  private final Random random = Seeds.random(seed);

  @Test
  void eachExactFormatGivesTheSameRows(@TempDir Path directory) {
    List<String> types =
        Stream.concat(
                Stream.of(Scalar.values()).filter(it -> it != Scalar.COUNTER).map(Scalar::toString),
                COLLECTIONS.stream())
            .toList();
    String columns =
        IntStream.range(0, types.size())
            .mapToObj(i -> ", v" + i + " " + types.get(i))
            .collect(Collectors.joining("", " (k int, c text", ", PRIMARY KEY (k, c))"));
    try (FileShell shell = new FileShell("random");
        Session session = Clients.connect(SharedNode.ADDRESS)) {
      shell.run("CREATE TYPE place (street text, \"Zip code\" int); CREATE TABLE t" + columns);
      fill(session, types.size());
      List<String> rows = rows(session, "t");
      assertThat(rows).hasSize(ROWS);

      int copies = 0;
      for (String file :
          List.of(
              "a.csv' WITH FORMAT = 'escaped'",
              "a.csv' WITH FORMAT = 'csv' AND HEADER = true",
              "a.csv.gz' WITH FORMAT = 'csv' AND DELIMITER = ';' AND NULL = 'null'",
              "a.txt' WITH FORMAT = 'text'",
              "a.jsonl'",
              "a' WITH FORMAT = 'jsonl.gz'")) {
        String copy = "copy" + copies++;
        String path = "'" + directory + "/" + file;
        shell.run("CREATE TABLE " + copy + columns + "; COPY t TO " + path);
        assertThatCode(() -> shell.run("COPY " + copy + " FROM " + path))
            .as(() -> "seed " + seed + ", " + file + ": " + shell.messages())
            .doesNotThrowAnyException();
        assertThat(rows(session, copy)).as("seed %d, %s", seed, file).isEqualTo(rows);
      }
    }
  }

  private void fill(Session session, int columns) {
    String names =
        IntStream.range(0, columns).mapToObj(i -> ", v" + i).collect(Collectors.joining());
    PreparedStatement insert =
        session.prepare(
            "INSERT INTO random.t (k, c" + names + ") VALUES (?, ?" + ", ?".repeat(columns) + ")");
    for (int row = 0; row < ROWS; row++) {
      List<byte @Nullable []> values = new ArrayList<>();
      values.add(JavaValues.encode(Scalar.INT, row));
      values.add(value(Scalar.TEXT));
      insert.markers().stream().skip(2).forEach(marker -> values.add(orNull(marker.type())));
      session.execute(insert.bindEncoded(values));
    }
  }

  private static List<String> rows(Session session, String table) {
    List<String> cells = new ArrayList<>();
    for (Row row : session.execute("SELECT * FROM random." + table)) {
      cells.add(
          IntStream.range(0, row.columns().size())
              .mapToObj(row::bytes)
              .map(bytes -> bytes == null ? "null" : HexFormat.of().formatHex(bytes))
              .collect(Collectors.joining(" ")));
    }
    return cells;
  }

  private byte @Nullable [] orNull(CqlType type) {
    return random.nextInt(6) == 0 ? null : value(type);
  }

  private byte[] value(CqlType type) {
    List<CqlType> types = type.parts();
    int count =
        switch (type.kind()) {
          case SCALAR -> 0;
          case LIST, SET, MAP -> types.size() * random.nextInt(3);
          case VECTOR -> ((VectorType) type).dimension();
          case TUPLE, USER -> types.size();
        };
    boolean hasNulls = type.kind() == CqlType.Kind.TUPLE || type.kind() == CqlType.Kind.USER;
    List<byte @Nullable []> parts = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      CqlType part = types.get(i % types.size());
      parts.add(hasNulls ? orNull(part) : value(part));
    }
    return type instanceof Scalar scalar ? scalar(scalar) : Parts.join(type.freeze(), parts);
  }

  private byte[] scalar(Scalar type) {
    long number = random.nextLong() >> random.nextInt(64);
    double[] special = {0, -0.0, Double.NaN, Double.NEGATIVE_INFINITY, Double.MIN_VALUE, 1e21};
    double real = random.nextBoolean() ? special[random.nextInt(special.length)] : number / 7.0;
    return switch (type) {
      case ASCII -> text().replaceAll("\\P{ASCII}", "").getBytes(StandardCharsets.UTF_8);
      case TEXT -> text().getBytes(StandardCharsets.UTF_8);
      case BIGINT, COUNTER -> JavaValues.encode(Scalar.BIGINT, number);
      case BLOB -> bytes(random.nextInt(4));
      case BOOLEAN -> JavaValues.encode(type, number < 0);
      case DATE -> ByteBuffer.allocate(4).putInt((int) number + Integer.MIN_VALUE).array();
      case DECIMAL -> JavaValues.encode(type, BigDecimal.valueOf(number, random.nextInt(41) - 20));
      case DOUBLE -> JavaValues.encode(type, real);
      case DURATION ->
          JavaValues.encode(
              type, new CqlDuration(Long.signum(number), (int) (number % 99), number));
      case FLOAT -> JavaValues.encode(type, (float) real);
      case INET -> bytes(random.nextBoolean() ? 4 : 16);
      case INT -> bytes(4);
      case SMALLINT -> bytes(2);
      case TINYINT -> bytes(1);
      case TIME ->
          JavaValues.encode(
              type, LocalTime.ofNanoOfDay(Math.floorMod(number, 86_400_000_000_000L)));
      case TIMESTAMP -> JavaValues.encode(type, Instant.ofEpochMilli(number));
      case TIMEUUID -> ByteBuffer.wrap(bytes(16)).put(6, (byte) 0x11).array();
      case UUID -> bytes(16);
      case VARINT -> JavaValues.encode(type, BigInteger.valueOf(number).pow(3));
    };
  }

  private String text() {
    return Stream.generate(() -> PIECES.get(random.nextInt(PIECES.size())))
        .limit(random.nextInt(4))
        .collect(Collectors.joining());
  }

  private byte[] bytes(int count) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return bytes;
  }
}
