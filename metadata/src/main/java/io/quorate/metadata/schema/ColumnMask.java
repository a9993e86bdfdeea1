package io.quorate.metadata.schema;

import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The function that hides the values of a column from roles without the permission {@code UNMASK}.
 *
 * @param function its name, such as {@code mask_inner}
 * @param arguments the arguments after the first one, which is the value of the column
 */
public record ColumnMask(String function, List<Argument> arguments) {

  /**
   * A constant argument.
   *
   * @param hex the encoded value in hexadecimal digits; null for the value null
   */
  public record Argument(@Nullable String hex) {
    public static Argument of(byte @Nullable [] value) {
      return new Argument(value == null ? null : HexFormat.of().formatHex(value));
    }
  }

  public ColumnMask {
    arguments = List.copyOf(arguments);
  }

  /** Returns the encoded value of an argument; null if it is null or was not given. */
  public byte @Nullable [] argument(int index) {
    String hex = index < arguments.size() ? arguments.get(index).hex() : null;
    return hex == null ? null : HexFormat.of().parseHex(hex);
  }

  /**
   * Returns the type of an argument.
   *
   * @param masked the type of the masked value
   */
  public static CqlType argumentType(String function, int index, CqlType masked) {
    return switch (function) {
      case "mask_replace" -> masked == Scalar.COUNTER ? Scalar.BIGINT : masked.freeze();
      case "mask_inner", "mask_outer" -> index < 2 ? Scalar.INT : Scalar.TEXT;
      default -> Scalar.TEXT;
    };
  }
}
