package io.quorate.cql.functions;

import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.InvalidValueException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A function for arguments of many types. Immutable.
 *
 * @param parameters their descriptions for errors, in brackets if they are optional
 */
record Template(String name, List<String> parameters, Factory factory) {

  /** Checks the types of a call, and returns the function for them. */
  @FunctionalInterface
  interface Factory {
    Function create(Call call);
  }

  /**
   * A call of a template. Its methods throw {@link InvalidValueException} for a wrong argument.
   *
   * @param receiver the type that takes the result; null in a selection
   */
  record Call(Template template, List<Argument> arguments, @Nullable CqlType receiver) {
    Call {
      long optional = template.parameters.stream().filter(each -> each.matches("\\[\\w+]")).count();
      int most = template.parameters.size();
      if (arguments.size() > most || arguments.size() < most - optional) {
        throw new InvalidValueException("Invalid number of arguments for function " + template);
      }
    }

    String name() {
      return template.name;
    }

    /**
     * Returns the type of an argument.
     *
     * @param otherwise the type if the argument has none of its own; null if it needs one
     */
    CqlType type(int index, @Nullable CqlType otherwise) {
      CqlType preferred = arguments.get(index).preferredType();
      CqlType type = preferred != null ? preferred : otherwise;
      if (type == null) {
        throw new InvalidValueException(
            "Cannot infer type of argument %s in call to function %s: use type casts to disambiguate"
                .formatted(arguments.get(index).text(), template));
      }
      return type;
    }

    /** Checks that an argument fits a type, and returns its own type. */
    CqlType require(int index, Scalar wanted) {
      CqlType type = type(index, wanted);
      if (Match.of(type, wanted) == Match.NONE) {
        String parameter = template.parameters.get(index).replaceAll("\\[(\\w+)]", "$1");
        throw wrongType(index, type, "an argument of type " + parameter);
      }
      return type;
    }

    InvalidValueException wrongType(int index, CqlType found, String required) {
      return new InvalidValueException(
          "Function system.%s requires %s, but found argument %s of type %s"
              .formatted(name(), required, arguments.get(index).text(), found));
    }
  }

  @Override
  public String toString() {
    return "system." + name + "(" + String.join(", ", parameters) + ")";
  }
}
