package io.quorate.system.migration;

import io.quorate.environment.simulated.Seeds;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;

/** A random table, and random statements on few of its keys. Used by one thread. */
final class RandomHistory {
  /** The types of columns, with the form of a value. Each {@code #} is a small number. */
  private static final Map<String, String> VALUES =
      Map.of(
          "int", "#",
          "text", "'#'",
          "frozen<set<int>>", "{#, #}",
          "set<int>", "{#, #}",
          "list<int>", "[#, #]",
          "map<int, int>", "{#: #}",
          "pair", "{a: #, b: #}");

  final String table;
  private final Random random;
  private final int shortTtlSeconds;
  private final boolean hasClustering;
  private final boolean expires;
  private final Map<String, String> types = new LinkedHashMap<>();

  /**
   * @param table its keyspace has the type {@code pair (a int, b int)}
   */
  RandomHistory(String table, long seed, int shortTtlSeconds) {
    this.table = table;
    this.random = Seeds.random(seed);
    this.shortTtlSeconds = shortTtlSeconds;
    this.hasClustering = random.nextInt(3) > 0;
    this.expires = random.nextInt(4) > 0;
    List<String> all = VALUES.keySet().stream().sorted().toList();
    for (int i = random.nextInt(4); i > 0; i--) {
      types.put((hasClustering && random.nextInt(4) == 0 ? "s" : "v") + i, pick(all));
    }
    if (!types.isEmpty() && random.nextBoolean()) {
      types.put("kept", "int");
    }
  }

  String create() {
    StringJoiner columns = new StringJoiner(", ").add("k int");
    types.forEach(
        (name, type) -> columns.add(name + " " + type + (name.startsWith("s") ? " static" : "")));
    columns.add(hasClustering ? "c int, PRIMARY KEY (k, c)" : "PRIMARY KEY (k)");
    return "CREATE TABLE %s (%s) WITH default_time_to_live = %d".formatted(table, columns, ttl());
  }

  String alter() {
    return "ALTER TABLE %s WITH default_time_to_live = %d".formatted(table, ttl());
  }

  /** A table with the column {@code kept} has a value that never expires in each of its rows. */
  List<String> changes() {
    String k = Integer.toString(random.nextInt(12));
    String c = Integer.toString(random.nextInt(3));
    List<String> names = types.keySet().stream().filter(name -> !name.equals("kept")).toList();
    String row = " WHERE k = " + k + (hasClustering ? " AND c = " + c : "");
    String using = random.nextBoolean() ? "" : " USING TTL " + ttl();
    int form = random.nextInt(names.isEmpty() ? 6 : 12);
    if (form < 2) {
      String rows = form == 0 ? row : " WHERE k = " + k + (hasClustering ? " AND c > " + c : "");
      return List.of("DELETE FROM " + table + rows);
    }
    List<String> statements = new ArrayList<>();
    if (form < 6) {
      StringJoiner columns = new StringJoiner(", ").add(hasClustering ? "k, c" : "k");
      StringJoiner values = new StringJoiner(", ").add(hasClustering ? k + ", " + c : k);
      for (String name : names) {
        if (random.nextInt(3) > 0) {
          columns.add(name);
          values.add(value(name));
        }
      }
      statements.add("INSERT INTO %s (%s) VALUES (%s)%s".formatted(table, columns, values, using));
    } else {
      String name = pick(names);
      String where = name.startsWith("s") ? " WHERE k = " + k : row;
      boolean adds = form < 9 && types.get(name).matches("(set|list|map).*");
      String value = form == 11 ? "null" : (adds ? name + " + " : "") + value(name);
      statements.add("UPDATE " + table + using + " SET " + name + " = " + value + where);
    }
    if (types.containsKey("kept")) {
      statements.add("UPDATE " + table + " USING TTL 0 SET kept = 1" + row);
    }
    return statements;
  }

  private int ttl() {
    return expires ? pick(List.of(0, shortTtlSeconds, shortTtlSeconds, 100_000)) : 0;
  }

  private String value(String column) {
    String value = VALUES.get(types.get(column));
    while (value.contains("#")) {
      value = value.replaceFirst("#", Integer.toString(random.nextInt(4)));
    }
    return value;
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
