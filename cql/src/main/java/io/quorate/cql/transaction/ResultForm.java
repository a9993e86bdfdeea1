package io.quorate.cql.transaction;

import static io.quorate.metadata.roles.Permission.UNMASK;

import io.quorate.coordinator.request.SerialStatement;
import io.quorate.coordinator.request.Transaction;
import io.quorate.cql.expression.ResultRows;
import io.quorate.cql.request.Permissions;
import io.quorate.cql.request.RequestException;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.Md5;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.protocol.ResultMetadata;
import io.quorate.protocol.types.BigEndian;
import io.quorate.protocol.types.ByteSink;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The form of the result of a transaction: its statement, its columns, and the tables whose masks
 * apply. Replicas keep an encoded result, and return it to each request with the same request id.
 *
 * <pre>
 *   result := 0xFF | form u64 | [count u32 | rows as in the native protocol]
 * </pre>
 *
 * <p>A result is shown only to a request with the same form. So a role cannot get the rows of
 * another statement, or values without their masks, by sending the request id of another client.
 *
 * @param hash a hash of the form
 */
public record ResultForm(long hash) {
  /** The first byte of a result. No fragment, as kept for a conditional update, begins with it. */
  static final byte MARK = (byte) 0xFF;

  private static final int HEAD_BYTES = 1 + Long.BYTES;

  /** Refuses the outcome of a transaction for a conditional update that has reused its id. */
  public static void refuseResult(SerialStatement.Outcome outcome) {
    byte[] kept = outcome.rows().fragment();
    if (kept.length > 0 && kept[0] == MARK) {
      throw ofOtherStatement(new Transaction.Outcome(outcome.applied(), kept));
    }
  }

  /** Returns the form of a statement for a client. */
  public static ResultForm of(Md5 statementId, TransactionPlan plan, Access access) {
    long hash = mix(statementId.high(), plan.result().id().low());
    for (TableMetadata table : plan.tables()) {
      hash = mix(hash, table.hasMasks() && !Permissions.has(access, UNMASK, table) ? 1 : 0);
    }
    return new ResultForm(hash);
  }

  private static long mix(long hash, long next) {
    long product = (hash ^ next) * 0x9E37_79B9_7F4A_7C15L;
    return product ^ (product >>> 32);
  }

  /**
   * Encodes a result.
   *
   * @param rows null if the transaction returns nothing
   */
  byte[] encode(@Nullable ResultRows rows) {
    ByteSink out = new ByteSink(HEAD_BYTES + (rows == null ? 0 : Integer.BYTES + rows.sizeBytes()));
    out.writeByte(MARK);
    out.writeLong(hash);
    if (rows != null) {
      out.writeInt(rows.count());
      rows.writeTo(out);
    }
    return out.toByteArray();
  }

  /**
   * Returns the answer to the client.
   *
   * @param knownMetadata the id of the columns that the client knows; null if it needs them
   */
  public Response response(
      Transaction.Outcome outcome, ResultMetadata columns, @Nullable Md5 knownMetadata) {
    byte[] result = outcome.result();
    if (result.length == 0) {
      throw repeated(outcome, "Its result was too large to keep");
    }
    if (result.length < HEAD_BYTES || result[0] != MARK || BigEndian.readLong(result, 1) != hash) {
      throw ofOtherStatement(outcome);
    }
    if (result.length == HEAD_BYTES) {
      return Response.VoidResult.INSTANCE;
    }
    byte[] rows = Arrays.copyOfRange(result, HEAD_BYTES + Integer.BYTES, result.length);
    boolean isKnown = columns.id().equals(knownMetadata);
    return new Response.Rows(
        columns,
        !isKnown,
        knownMetadata != null && !isKnown,
        null,
        BigEndian.readInt(result, HEAD_BYTES),
        rows,
        rows.length);
  }

  static RequestException ofOtherStatement(Transaction.Outcome outcome) {
    return repeated(
        outcome,
        "It had another statement, other columns or other masks, so its result is not shown");
  }

  private static RequestException repeated(Transaction.Outcome outcome, String reason) {
    return RequestException.invalid(
        ErrorDetails.Reason.EXECUTED_BEFORE,
        "%s, and %s. %s"
            .formatted(
                QueryParameters.EXECUTED_BEFORE,
                outcome.applied() ? "was applied" : "was not applied",
                reason));
  }
}
