package io.quorate.cql.write;

import io.quorate.cql.functions.JsonReader;
import io.quorate.cql.functions.SizeFunctions;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.ValueSlot;
import io.quorate.cql.request.Work;
import io.quorate.metadata.schema.ColumnConstraint;
import io.quorate.metadata.schema.ColumnConstraint.Compared;
import io.quorate.metadata.schema.ColumnConstraint.Matched;
import io.quorate.metadata.schema.ColumnConstraint.Measure;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.protocol.types.BigEndian;
import io.quorate.protocol.types.ByteComparable;
import io.quorate.protocol.types.CqlType.Scalar;
import java.nio.charset.StandardCharsets;

/**
 * Checks the values that a statement writes against the constraints of their columns. An error
 * never contains the value, which a transaction may have computed from stored ones. Stateless.
 */
final class Constraints {
  /** A match cannot pause. The slowest patterns need about 100 ms for this number of steps. */
  private static final int MAX_MATCH_STEPS = 4_000_000;

  private Constraints() {}

  /** Checks the value that is assigned to a column. As in Cassandra, null meets no constraint. */
  static void check(ColumnMetadata column, ValueSlot assigned, Work work) {
    if (assigned.isUnset()) {
      if (column.isNotNull()) {
        throw missing(column);
      }
      return;
    }
    byte[] value = assigned.copy();
    if (value == null) {
      throw violation(column, " as it is null.");
    }
    check(column, value, work);
  }

  static void check(ColumnMetadata column, byte[] value, Work work) {
    for (ColumnConstraint constraint : column.constraints()) {
      if (value.length == 0 && column.type() instanceof Scalar type && !type.isEmptyMeaningful()) {
        throw violation(column, " as it is empty.");
      }
      work.expects(column.type(), value);
      work.examined(value.length);
      switch (constraint) {
        case ColumnConstraint.NotNull _ -> {}
        case ColumnConstraint.ValidJson _ -> checkJson(column, value);
        case Compared compared -> compare(column, value, compared);
        case Matched matched -> match(column, value, matched, work);
      }
    }
  }

  /** Returns the error for a write that could create a row without a value that it must have. */
  static RequestException missing(ColumnMetadata column) {
    return RequestException.invalid(
        "Column '" + column.name() + "' has to be specified as part of this query.");
  }

  private static void checkJson(ColumnMetadata column, byte[] value) {
    if (!JsonReader.isValid(new String(value, StandardCharsets.UTF_8))) {
      throw RequestException.invalid(
          "Value for column '%s' violated JSON constraint as it is not a valid JSON."
              .formatted(column.name()));
    }
  }

  private static void compare(ColumnMetadata column, byte[] value, Compared wanted) {
    if (wanted.measure() == Measure.VALUE) {
      if (!wanted.holds(ByteComparable.compare(column.type(), value, wanted.bound()))) {
        throw violation(column, ". It should be " + wanted.toCql(column.name()));
      }
      return;
    }
    boolean countsBytes = wanted.measure() == Measure.OCTET_LENGTH || column.type() == Scalar.BLOB;
    int length = countsBytes ? value.length : SizeFunctions.textLength(value);
    if (!wanted.holds(Integer.compare(length, BigEndian.readInt(wanted.bound(), 0)))) {
      // The length of a masked value is hidden too.
      String found =
          column.mask() == null ? "It has a length of " + length + " and it" : "Its length";
      throw violation(
          column, ". %s should be %s %s".formatted(found, wanted.operator(), wanted.literal()));
    }
  }

  private static void match(ColumnMetadata column, byte[] value, Matched wanted, Work work) {
    int stepsPerByte = wanted.regexp().stepsPerByte();
    int maxBytes = MAX_MATCH_STEPS / stepsPerByte;
    if (value.length > maxBytes) {
      throw violation(
          column, ". Its regular expression can check values of at most " + maxBytes + " bytes");
    }
    work.expects(4L * stepsPerByte * value.length);
    work.examined((long) stepsPerByte * value.length);
    if (wanted.regexp().matches(value) != wanted.isWanted()) {
      throw RequestException.invalid(
          "Value does %s regular expression %s of column '%s'"
              .formatted(
                  wanted.isWanted() ? "not match" : "match", wanted.regexp(), column.name()));
    }
  }

  private static RequestException violation(ColumnMetadata column, String reason) {
    return RequestException.invalid(
        "Column value does not satisfy value constraint for column '"
            + column.name()
            + "'"
            + reason);
  }
}
