package io.quorate.cql.expression;

import io.quorate.cql.functions.Functions;
import io.quorate.cql.functions.MaskFunctions;
import io.quorate.cql.functions.ScalarFunction;
import io.quorate.cql.parser.Term;
import io.quorate.cql.request.RequestException;
import io.quorate.metadata.schema.ColumnMask;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.TypeParser;
import io.quorate.protocol.types.ValueFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The masks of columns: one of the {@link MaskFunctions} with fixed arguments. Stateless. */
public final class Masks {
  /** The permitted numbers of arguments after the value, by function. */
  private static final Map<String, Set<Integer>> ARGUMENT_COUNTS =
      Map.of(
          "mask_null", Set.of(0),
          "mask_default", Set.of(0),
          "mask_replace", Set.of(1),
          "mask_inner", Set.of(2, 3),
          "mask_outer", Set.of(2, 3),
          "mask_hash", Set.of(0, 1));

  /** The arguments of a mask are stored in the metadata. */
  private static final int MAX_ARGUMENT_BYTES = 4 << 10;

  private Masks() {}

  /** Returns the mask for {@code MASKED WITH call}; null for no call. */
  public static @Nullable ColumnMask ofColumn(
      Term.@Nullable Call call, ColumnMetadata column, TypeParser.UserTypes userTypes) {
    if (call == null) {
      return null;
    }
    String function = call.function();
    if (!ARGUMENT_COUNTS.containsKey(function)) {
      throw RequestException.invalid(
          !Functions.exists(function)
              ? "Unable to find masking function for %s, no declared function matches the signature %s()"
                  .formatted(column.name(), function)
              : "Not-masking function " + function + "() cannot be used for masking table columns");
    }
    if (function.equals("mask_hash") && column.type() != Scalar.BLOB) {
      throw RequestException.invalid(
          ("Masking function mask_hash() return type is blob. This is different to the type of the"
                  + " masked column %s of type %s. Masking functions can only be attached to table"
                  + " columns if they return the same data type as the masked column.")
              .formatted(column.name(), column.type()));
    }
    return plan(function, column.name(), column.type(), call.arguments(), userTypes);
  }

  /**
   * Checks the arguments of a masking function.
   *
   * @param valueName the name of the masked value, for messages
   * @param arguments the arguments after the value
   */
  private static ColumnMask plan(
      String function,
      String valueName,
      CqlType type,
      List<Term> arguments,
      TypeParser.UserTypes userTypes) {
    if (!ARGUMENT_COUNTS.getOrDefault(function, Set.of()).contains(arguments.size())) {
      throw RequestException.invalid("Invalid number of arguments for function system." + function);
    }
    if (MaskFunctions.isPartial(function) && type != Scalar.TEXT && type != Scalar.ASCII) {
      throw RequestException.invalid(
          ("Function system.%s requires an argument of type [text|varchar|ascii], but found"
                  + " argument %s of type %s")
              .formatted(function, valueName, type));
    }
    List<ColumnMask.Argument> constants = new ArrayList<>();
    for (Term argument : arguments) {
      CqlType wanted = ColumnMask.argumentType(function, constants.size(), type);
      constants.add(constant(argument, new ColumnSpec("", "", function, wanted), userTypes));
    }
    ColumnMask mask = new ColumnMask(function, constants);
    List<byte @Nullable []> values = new ArrayList<>();
    values.add(null);
    for (int i = 0; i < constants.size(); i++) {
      values.add(mask.argument(i));
    }
    MaskFunctions.check(function, type, values);
    return mask;
  }

  private static ColumnMask.Argument constant(
      Term argument, ColumnSpec receiver, TypeParser.UserTypes userTypes) {
    ExpressionBuilder expressions =
        new ExpressionBuilder(new Markers(0), new PlanSize(), userTypes, null);
    if (!(expressions.build(argument, receiver) instanceof Expression.Constant constant)) {
      throw RequestException.invalid("The arguments of " + receiver.name() + " must be literals");
    }
    byte[] bytes = constant.encoded();
    if (bytes != null && bytes.length > MAX_ARGUMENT_BYTES) {
      throw RequestException.invalid(
          "An argument of a masking function can have at most " + MAX_ARGUMENT_BYTES + " bytes");
    }
    return ColumnMask.Argument.of(bytes);
  }

  /** Returns a column as a client sees it: masked, unless the client has {@code UNMASK}. */
  public static ColumnValue visible(
      TableMetadata table, ColumnMetadata column, ColumnValue stored) {
    ColumnMask mask = column.mask();
    return mask == null ? stored : new ColumnValue.Masked(table, stored, applied(mask, stored));
  }

  private static ColumnValue applied(ColumnMask mask, ColumnValue value) {
    int count = mask.arguments().size();
    ScalarFunction function = MaskFunctions.of(mask.function(), value.type(), count + 1);
    List<ColumnValue> arguments = new ArrayList<>(List.of(value));
    for (int i = 0; i < count; i++) {
      arguments.add(new ColumnValue.Fixed(function.parameters().get(i + 1), mask.argument(i)));
    }
    return new ColumnValue.Applied(function, List.copyOf(arguments));
  }

  /**
   * Returns the clause of a column's definition, such as {@code MASKED WITH system.mask_null()}.
   */
  public static String clause(ColumnMask mask, CqlType type) {
    List<String> arguments = new ArrayList<>();
    for (int i = 0; i < mask.arguments().size(); i++) {
      CqlType argumentType = ColumnMask.argumentType(mask.function(), i, type);
      arguments.add(ValueFormat.toCql(argumentType, mask.argument(i)));
    }
    return "MASKED WITH system." + mask.function() + "(" + String.join(", ", arguments) + ")";
  }
}
