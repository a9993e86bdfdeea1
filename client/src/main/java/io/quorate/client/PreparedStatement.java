package io.quorate.client;

import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.Md5;
import io.quorate.protocol.Murmur3;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.protocol.ResultMetadata;
import io.quorate.protocol.types.ByteSink;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.StoredValues;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A prepared statement, which the cluster identifies by an id. When the columns of its result
 * change, they are updated from the next response. Safe for concurrent use.
 */
public final class PreparedStatement {
  private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final String query;
  private final Codecs codecs;

  /** The keyspace of the session when the text was prepared. */
  private final @Nullable String defaultKeyspace;

  private final ResultMetadata markers;
  private final String keyspace;
  private final int[] partitionKeyIndexes;
  private final boolean isConditional;
  private final TextKind kind;
  private final boolean hasTimestamp;
  private final HedgeDelay hedgeDelay = new HedgeDelay();
  private final long preparedNanos = System.nanoTime();
  private volatile Md5 id;
  private volatile ResultMetadata result;

  /** True if the markers have other types now. Its values would be stored as something else. */
  private volatile boolean isStale;

  PreparedStatement(
      String query, @Nullable String defaultKeyspace, Response.Prepared response, Codecs codecs) {
    this.codecs = codecs;
    this.query = query;
    this.defaultKeyspace = defaultKeyspace;
    this.id = response.statementId();
    this.markers = response.markers();
    this.keyspace = markers.columns().isEmpty() ? "" : markers.columns().get(0).keyspace();
    this.partitionKeyIndexes =
        response.partitionKeyIndexes().stream().mapToInt(Integer::intValue).toArray();
    this.isConditional = response.isMarked();
    this.kind = TextKind.of(query);
    this.hasTimestamp = TextKind.hasTimestamp(query);
    this.result = response.result();
  }

  /** The CQL text. */
  public String query() {
    return query;
  }

  /** Returns the request that prepares this statement on another node. */
  Request preparation() {
    return new Request.Prepare(query, defaultKeyspace);
  }

  Md5 id() {
    return id;
  }

  /** Returns whether the cluster has told that the statement is conditional. */
  boolean isConditional() {
    return isConditional;
  }

  TextKind kind() {
    return kind;
  }

  /** Returns whether {@code USING TIMESTAMP} is certain to have a value. */
  boolean hasTimestamp(BoundValues values) {
    if (!hasTimestamp) {
      return false;
    }
    List<ColumnSpec> columns = markers.columns();
    for (int i = 0; i < Math.min(columns.size(), values.count()); i++) {
      if (columns.get(i).name().equals("[timestamp]")) {
        return values.length(i) >= 0;
      }
    }
    // The timestamp is a literal, or its marker has a name of the application.
    return IntStream.range(0, values.count()).allMatch(i -> values.length(i) >= 0);
  }

  /** The time that responses to this statement usually take. */
  HedgeDelay hedgeDelay() {
    return hedgeDelay;
  }

  ResultMetadata result() {
    return result;
  }

  void resultChanged(ResultMetadata newer) {
    result = newer;
  }

  /**
   * Notes the markers that a node has now. With Quorate, the id changes if the table was created
   * again and a marker has a user type. With Cassandra, it stays the same even for other types.
   */
  void preparedAgain(Response.Prepared again) {
    if (again.statementId().equals(id) ? fits(again.markers()) : hasTheseMarkers(again)) {
      id = again.statementId();
    } else {
      isStale = true;
    }
  }

  /** The markers name the table, so a statement with markers cannot move to another keyspace. */
  private boolean hasTheseMarkers(Response.Prepared again) {
    return !markers.columns().isEmpty() && markers.equals(again.markers());
  }

  /** Returns whether this must not be executed any more. */
  boolean isStale() {
    return isStale;
  }

  /** The error of a statement that was not sent, because this is stale. */
  ServerException staleError() {
    return new ServerException(
        new Response.Failure(
            ErrorCode.UNPREPARED,
            "the column types have changed, so prepare this statement again: " + query,
            new ErrorDetails.Unprepared(id)));
  }

  /** Returns whether the types were learned more than a second ago. */
  boolean mayHaveOldTypes() {
    return System.nanoTime() - preparedNanos > RECENT_NANOS;
  }

  /**
   * Returns whether bound values still match the markers after a schema change. A user type may
   * have new fields.
   */
  boolean fits(ResultMetadata newer) {
    List<ColumnSpec> before = markers.columns();
    List<ColumnSpec> after = newer.columns();
    return before.size() == after.size()
        && IntStream.range(0, before.size())
            .allMatch(i -> StoredValues.canBeRead(before.get(i).type(), after.get(i).type()));
  }

  /** The bind markers, in order. */
  public List<ColumnSpec> markers() {
    return markers.columns();
  }

  /**
   * Binds values by position. {@link Row} lists the Java type for each CQL type.
   *
   * @param values may contain null, and {@link Statement#UNSET}
   * @throws InvalidValueException when a value does not match the type of its column; the message
   *     names both
   */
  public Statement bind(@Nullable Object... values) {
    List<ColumnSpec> columns = markers.columns();
    if (values.length != columns.size()) {
      throw new IllegalArgumentException(
          values.length + " values for " + columns.size() + " markers of " + query);
    }
    List<byte @Nullable []> encoded = new ArrayList<>(values.length);
    for (int i = 0; i < values.length; i++) {
      encoded.add(
          Statement.UNSET.equals(values[i])
              ? BoundValues.UNSET_VALUE
              : codecs.encode(columns.get(i), values[i]));
    }
    return bindEncoded(encoded);
  }

  /**
   * Binds values by name.
   *
   * @throws InvalidValueException when a value does not match the type of its column
   */
  public Statement bind(NamedValues values) {
    return bind(values.inOrderOf(markers.columns(), query));
  }

  /**
   * Binds values that are already encoded, in the order of the markers. This is the fastest way.
   */
  public Statement bindEncoded(List<byte @Nullable []> values) {
    return Statement.bound(this, BoundValues.of(values));
  }

  /** The keyspace of the table, or an empty string when the statement has no markers. */
  String keyspace() {
    return keyspace;
  }

  /**
   * Returns whether the bound values contain the whole partition key, which {@link #token} needs.
   */
  boolean bindsPartitionKey(BoundValues values) {
    for (int index : partitionKeyIndexes) {
      if (values.length(index) < 0) {
        return false;
      }
    }
    return partitionKeyIndexes.length > 0;
  }

  /** The token of the partition key in the bound values. */
  long token(BoundValues values) {
    if (partitionKeyIndexes.length == 1) {
      int index = partitionKeyIndexes[0];
      return Murmur3.token(values.bytes(), values.offset(index), values.length(index));
    }
    ByteSink key = new ByteSink(64);
    for (int index : partitionKeyIndexes) {
      int length = values.length(index);
      key.writeShort(length);
      key.write(values.bytes(), values.offset(index), length);
      key.writeByte(0);
    }
    return Murmur3.token(key.array(), 0, key.length());
  }
}
