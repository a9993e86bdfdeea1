package io.quorate.protocol;

import io.quorate.protocol.types.ByteSink;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The options for the execution of a query or a prepared statement.
 *
 * <pre>
 * consistency u16 | flags u8 (v3, v4) or i32 (v5) | then, by flag:
 * 01 values | 02 skip metadata: nothing | 04 i32 page size | 08 bytes paging state
 * 10 u16 serial consistency | 20 i64 timestamp | 40 the values have names
 * 80 string keyspace (v5) | 100 i32 now in seconds (v5)
 * </pre>
 *
 * <p>Native protocol v5, section 4.1.4.
 *
 * @param skipMetadata whether the client knows the columns of the result already
 * @param pageSize the rows per page; 0 for no paging
 * @param timestampMicros the write timestamp; {@link #NO_TIMESTAMP} for the server's clock
 * @param nowSeconds the time for expiring data; {@link #NO_NOW} for the server's clock
 * @param payload the custom payload of the request; null if it has none that Quorate knows
 */
public record QueryParameters(
    ConsistencyLevel consistency,
    BoundValues values,
    boolean skipMetadata,
    int pageSize,
    byte @Nullable [] pagingState,
    ConsistencyLevel serialConsistency,
    long timestampMicros,
    @Nullable String keyspace,
    int nowSeconds,
    @Nullable CustomPayload payload) {

  /** The key in the custom payload under which a client sends the id of a request. */
  public static final String REQUEST_ID = "quorate-request-id";

  /**
   * The beginning of the error for a transaction that can be executed only without a request id.
   */
  public static final String NOT_REPEATABLE = "A transaction with a " + REQUEST_ID + " cannot have";

  /** The beginning of the only error with the code INVALID after which a request may be applied. */
  public static final String EXECUTED_BEFORE =
      "A request with this " + REQUEST_ID + " was executed before";

  /**
   * The option of the SUPPORTED message that has a new timestamp of the cluster clock, in decimal.
   * It is {@link #NO_TIMESTAMP} while the clock of the node is wrong.
   */
  public static final String CLOCK_OPTION = "QUORATE_TIMESTAMP";

  /** The option of the SUPPORTED message that has the name of the cluster. */
  public static final String CLUSTER_OPTION = "QUORATE_CLUSTER";

  /** The option of the SUPPORTED message that has the id of the cluster, which is unique. */
  public static final String CLUSTER_ID_OPTION = "QUORATE_CLUSTER_ID";

  /** The option of the SUPPORTED message that has the host id of the node. */
  public static final String HOST_OPTION = "QUORATE_HOST_ID";

  /** The option of the SUPPORTED message that only the sole node of a data centre has. */
  public static final String ONLY_NODE_OPTION = "QUORATE_ONLY_NODE";

  public static final long NO_TIMESTAMP = Long.MIN_VALUE;
  public static final int NO_NOW = Integer.MIN_VALUE;

  private static final int VALUES = 0x01;
  private static final int SKIP_METADATA = 0x02;
  private static final int PAGE_SIZE = 0x04;
  private static final int PAGING_STATE = 0x08;
  private static final int SERIAL_CONSISTENCY = 0x10;
  private static final int TIMESTAMP = 0x20;
  private static final int NAMES = 0x40;
  private static final int KEYSPACE = 0x80;
  private static final int NOW = 0x100;

  /** No values, no paging, and the server's clock. */
  public static QueryParameters of(ConsistencyLevel consistency) {
    return of(consistency, BoundValues.NONE);
  }

  public static QueryParameters of(ConsistencyLevel consistency, BoundValues values) {
    return of(consistency, ConsistencyLevel.SERIAL, NO_NOW, null).withValues(values);
  }

  /** Returns the options of a request without values and paging, which may be conditional. */
  public static QueryParameters of(
      ConsistencyLevel consistency,
      ConsistencyLevel serial,
      int nowSeconds,
      @Nullable CustomPayload payload) {
    return new QueryParameters(
        consistency,
        BoundValues.NONE,
        false,
        0,
        null,
        serial,
        NO_TIMESTAMP,
        null,
        nowSeconds,
        payload);
  }

  /** Returns a copy for the page at {@code state}. */
  public QueryParameters withPage(int newPageSize, byte @Nullable [] state) {
    return with(values, newPageSize, state, timestampMicros);
  }

  /** Returns a copy with reordered values. */
  public QueryParameters withValues(BoundValues newValues) {
    return with(newValues, pageSize, pagingState, timestampMicros);
  }

  /** Returns a copy with the timestamp for writes, or with {@link #NO_TIMESTAMP}. */
  public QueryParameters withTimestamp(long micros) {
    return with(values, pageSize, pagingState, micros);
  }

  private QueryParameters with(
      BoundValues newValues, int newPageSize, byte @Nullable [] state, long micros) {
    return new QueryParameters(
        consistency,
        newValues,
        skipMetadata,
        newPageSize,
        state,
        serialConsistency,
        micros,
        keyspace,
        nowSeconds,
        payload);
  }

  /** The id of a conditional update; null if the client gives none. */
  public @Nullable UUID requestId() {
    return payload == null ? null : payload.requestId();
  }

  /** The causal context of the client; null if it sends none, as in almost all requests. */
  public @Nullable CausalContext causalContext() {
    return payload == null ? null : payload.causalContext();
  }

  /** Reads the options of a request. Those of a batch have no values and no paging. */
  static QueryParameters read(
      MessageReader in, ProtocolVersion version, boolean isBatch, @Nullable CustomPayload payload) {
    ConsistencyLevel consistency = in.consistency();
    boolean isV5 = version == ProtocolVersion.V5;
    int flags = isV5 ? in.readInt() : in.unsignedByte();
    if (isBatch) {
      if ((flags & NAMES) != 0) {
        throw new ProtocolException("Named values in a batch are not supported");
      }
      flags &= ~(VALUES | SKIP_METADATA | PAGE_SIZE | PAGING_STATE);
    }
    BoundValues values =
        (flags & VALUES) != 0
            ? BoundValues.read(in, (flags & NAMES) != 0, version)
            : BoundValues.NONE;
    int pageSize = (flags & PAGE_SIZE) != 0 ? Math.max(0, in.readInt()) : 0;
    byte[] pagingState = (flags & PAGING_STATE) != 0 ? in.value() : null;
    ConsistencyLevel serial =
        (flags & SERIAL_CONSISTENCY) != 0 ? in.consistency() : ConsistencyLevel.SERIAL;
    long timestamp = readTimestamp(in, (flags & TIMESTAMP) != 0);
    String keyspace = isV5 && (flags & KEYSPACE) != 0 ? in.string() : null;
    int now = isV5 && (flags & NOW) != 0 ? in.readInt() : NO_NOW;
    return new QueryParameters(
        consistency,
        values,
        (flags & SKIP_METADATA) != 0,
        pageSize,
        pagingState,
        serial,
        timestamp,
        keyspace,
        now,
        payload);
  }

  void write(ProtocolVersion version, ByteSink out) {
    MessageWriter.consistency(consistency, out);
    boolean named = values.names() != null;
    boolean isV5 = version == ProtocolVersion.V5;
    int flags =
        (values.count() > 0 ? VALUES : 0)
            | (values.count() > 0 && named ? NAMES : 0)
            | (skipMetadata ? SKIP_METADATA : 0)
            | (pageSize > 0 ? PAGE_SIZE : 0)
            | (pagingState != null ? PAGING_STATE : 0)
            | SERIAL_CONSISTENCY
            | (timestampMicros != NO_TIMESTAMP ? TIMESTAMP : 0)
            | (isV5 && keyspace != null ? KEYSPACE : 0)
            | (isV5 && nowSeconds != NO_NOW ? NOW : 0);
    if (isV5) {
      out.writeInt(flags);
    } else {
      out.writeByte(flags);
    }
    if (values.count() > 0) {
      values.write(out);
    }
    if (pageSize > 0) {
      out.writeInt(pageSize);
    }
    if (pagingState != null) {
      out.writeValue(pagingState);
    }
    MessageWriter.consistency(serialConsistency, out);
    if (timestampMicros != NO_TIMESTAMP) {
      out.writeLong(timestampMicros);
    }
    if (isV5 && keyspace != null) {
      MessageWriter.string(keyspace, out);
    }
    if (isV5 && nowSeconds != NO_NOW) {
      out.writeInt(nowSeconds);
    }
  }

  /** Returns a copy for a batch, which has no values and no paging. */
  QueryParameters ofBatch() {
    return with(BoundValues.NONE, 0, null, timestampMicros);
  }

  private static long readTimestamp(MessageReader in, boolean present) {
    if (!present) {
      return NO_TIMESTAMP;
    }
    long timestamp = in.readLong();
    if (timestamp == NO_TIMESTAMP) {
      throw new ProtocolException(
          "Out of bound timestamp, must be in ["
              + (Long.MIN_VALUE + 1)
              + ", "
              + Long.MAX_VALUE
              + "] (got "
              + timestamp
              + ")");
    }
    return timestamp;
  }
}
