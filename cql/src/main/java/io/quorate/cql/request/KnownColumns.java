package io.quorate.cql.request;

import io.netty.util.collection.LongObjectHashMap;
import io.quorate.protocol.Md5;

/**
 * The result columns that a connection was told for its prepared statements. Before version 5, a
 * client can ask for rows without their columns, but cannot say which columns it expects.
 *
 * <p>Owned by the connection's shard.
 */
public final class KnownColumns {
  /** About 100 KiB. Each further statement replaces one, which the client then prepares again. */
  private static final int MAX_STATEMENTS = 4_000;

  /** The id of the columns, by one half of the statement's id. */
  private final LongObjectHashMap<Md5> byStatement = new LongObjectHashMap<>();

  KnownColumns() {}

  public void add(Md5 statement, Md5 columns) {
    if (byStatement.size() == MAX_STATEMENTS && !byStatement.containsKey(statement.high())) {
      byStatement.remove(byStatement.keySet().iterator().next());
    }
    byStatement.put(statement.high(), columns);
  }

  public boolean contains(Md5 statement, Md5 columns) {
    return columns.equals(byStatement.get(statement.high()));
  }
}
