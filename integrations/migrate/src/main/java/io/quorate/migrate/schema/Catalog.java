package io.quorate.migrate.schema;

import io.quorate.client.Row;
import io.quorate.client.ServerException;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Answers queries about a cluster itself. Tests replace the cluster by recorded rows. */
public interface Catalog {
  /**
   * Returns all rows of an answer.
   *
   * @throws ServerException if the cluster refuses the query
   */
  List<Entry> query(String cql);

  /** Returns the rows of a table; none if this version of the server lacks the table. */
  default List<Entry> table(String name) {
    try {
      return query("SELECT * FROM " + name);
    } catch (ServerException refused) {
      if (refused.code() != ErrorCode.INVALID) {
        throw refused;
      }
      return List.of();
    }
  }

  /** Reads a live cluster. Cassandra replicates its roles, so a majority is asked. */
  static Catalog of(Session session) {
    return cql -> {
      ConsistencyLevel level =
          cql.contains("system_auth.") ? ConsistencyLevel.QUORUM : ConsistencyLevel.ONE;
      return session.execute(Statement.of(cql).withConsistency(level).idempotent()).stream()
          .map(Catalog::entry)
          .toList();
    };
  }

  private static Entry entry(Row row) {
    Map<String, @Nullable Object> values = new HashMap<>();
    for (int i = 0; i < row.columns().size(); i++) {
      values.put(row.columns().get(i).name(), row.value(i));
    }
    return new Entry(values);
  }

  /** A row. The servers differ in their columns, so a missing column is as good as an empty one. */
  record Entry(Map<String, @Nullable Object> values) {
    String text(String column) {
      return Objects.toString(values.get(column), "");
    }

    boolean isTrue(String column) {
      return text(column).equals("true");
    }

    long number(String column) {
      return values.get(column) instanceof Number number ? number.longValue() : 0;
    }

    List<String> texts(String column) {
      return values.get(column) instanceof Collection<?> elements
          ? elements.stream().map(String::valueOf).toList()
          : List.of();
    }

    SortedMap<String, String> map(String column) {
      SortedMap<String, String> texts = new TreeMap<>();
      if (values.get(column) instanceof Map<?, ?> map) {
        map.forEach((key, value) -> texts.put(key.toString(), value.toString()));
      }
      return texts;
    }

    String keyspace() {
      return text("keyspace_name");
    }

    /** Returns the keyspace and the name in a column, such as {@code shop.orders}. */
    String qualified(String column) {
      return keyspace() + "." + text(column);
    }

    /** Shows no values, because one may be the hash of a password. */
    @Override
    public String toString() {
      return values.keySet().toString();
    }
  }
}
