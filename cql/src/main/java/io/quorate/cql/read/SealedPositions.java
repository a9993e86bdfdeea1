package io.quorate.cql.read;

import io.quorate.coordinator.request.ChangeRead;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.Permissions;
import io.quorate.cql.request.RequestException;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Seal;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.types.ByteSink;
import io.quorate.sstable.row.TokenRange;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Seals the paging states and cursors that go to a client, and opens those that it returns.
 *
 * <p>A position has the key of a row, which may be masked, deleted or expired. With a position of
 * its own making, a client could search for a masked key, or read the changes from before it had
 * its permission. Positions without a seal come from superusers, or from earlier releases.
 *
 * <p>Stateless.
 */
final class SealedPositions {
  /** The subject of all cursors. Each names its table itself. */
  private static final UUID CURSORS = new UUID(0, 0);

  private SealedPositions() {}

  /**
   * @param keys the partitions that the statement names
   */
  static byte @Nullable [] closePagingState(
      @Nullable PagingState state,
      SelectPlan plan,
      List<PartitionKey> keys,
      ExecutionContext context) {
    if (state == null) {
      return null;
    }
    Seal seal = context.access().isSuperuser() ? null : sealOf(context);
    return seal == null ? state.encode() : seal.close(subject(plan, keys, context), state.encode());
  }

  /**
   * Returns the paging state of the request; null for a first page.
   *
   * @throws RequestException if the client may not use it
   */
  static byte @Nullable [] openPagingState(
      SelectPlan plan, List<PartitionKey> keys, ExecutionContext context) {
    byte[] given = context.parameters().pagingState();
    if (given == null) {
      return null;
    }
    Seal seal = sealOf(context);
    if (Seal.isSealed(given)) {
      byte[] state = open(seal, subject(plan, keys, context), given, context);
      if (state == null) {
        throw PagingState.invalid();
      }
      return state;
    }
    TableMetadata table = plan.table();
    if (seal != null
        && table.hasMaskedKey()
        && !Permissions.has(context.access(), Permission.UNMASK, table)) {
      throw RequestException.unauthorized(
          ("User %s has no UNMASK permission on table %s, cannot use a paging state of a superuser"
                  + " or of an earlier version. Begin with the first page")
              .formatted(context.access().name(), table));
    }
    return given;
  }

  /**
   * Ties a state to the keys or tokens of its statement. In another statement, the error for a
   * position outside of them would answer a guess at its key.
   */
  private static UUID subject(SelectPlan plan, List<PartitionKey> keys, ExecutionContext context) {
    ByteSink named = new ByteSink();
    named.writeLong(plan.table().publicId().getMostSignificantBits());
    named.writeLong(plan.table().publicId().getLeastSignificantBits());
    keys.forEach(key -> named.writeLong(key.token()));
    TokenRange tokens = plan.isByKey() ? null : RangeCursor.tokens(plan, context);
    if (tokens != null) {
      named.writeLong(tokens.last());
    }
    return UUID.nameUUIDFromBytes(named.toByteArray());
  }

  /** Also the cursor of a superuser is sealed, so that another role can take its consumer over. */
  static byte[] closeCursor(byte[] cursor, ExecutionContext context) {
    Seal seal = sealOf(context);
    return seal == null ? cursor : seal.close(CURSORS, cursor);
  }

  /**
   * Returns the cursor that the feed has made.
   *
   * @throws RequestException if the client may not use it
   */
  static byte[] openCursor(byte[] given, TableMetadata table, ExecutionContext context) {
    Seal seal = sealOf(context);
    Access reader = context.access();
    if (!Seal.isSealed(given)) {
      if (seal == null || reader.isSuperuser() || seal.isEarlierReader(table.id(), reader)) {
        return given;
      }
      throw RequestException.unauthorized(
          ("This is not a cursor that the cluster has sealed. If it is from version 0.5.0 or"
                  + " earlier, read one page as a superuser, or as the role that has read %s then")
              .formatted(table));
    }
    byte[] cursor = open(seal, CURSORS, given, context);
    if (cursor != null) {
      return cursor;
    }
    throw seal != null && seal.hasMade(given)
        ? RequestException.invalid(ChangeRead.NO_CURSOR)
        : RequestException.invalid(
            ErrorDetails.Reason.INVALID_CURSOR,
            ChangeRead.invalidCursor("it belongs to another cluster"));
  }

  private static byte @Nullable [] open(
      @Nullable Seal seal, UUID subject, byte[] sealed, ExecutionContext context) {
    if (seal == null) {
      throw new RequestException(
          ErrorCode.OVERLOADED,
          "The paging state or cursor is from a cluster whose upgrade is finalized, unlike that of"
              + " this node. Retry the statement, and check 'nodetool upgrade'");
    }
    context.work().expects(sealed.length);
    return seal.open(subject, sealed);
  }

  private static @Nullable Seal sealOf(ExecutionContext context) {
    return context.coordinator().metadata().seal();
  }
}
