package io.quorate.cql.schema;

import io.quorate.cql.request.RequestException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The values of the table options {@code speculative_retry} and {@code additional_write_policy}.
 * Stateless.
 */
final class RetryPolicies {
  private RetryPolicies() {}

  private static final String NUMBER = "([0-9]{1,9}\\.?[0-9]{0,20}|\\.[0-9]{1,20})";
  private static final Pattern MILLIS = Pattern.compile(NUMBER + "MS");
  private static final Pattern PERCENTILE = Pattern.compile(NUMBER + "P(?:ERCENTILE)?");
  private static final Pattern BOTH =
      Pattern.compile("(MIN|MAX)\\(([0-9.]+[A-Z]+)\\s*,\\s*([0-9.]+[A-Z]+)\\)");

  /** Checks a policy, and returns it as Cassandra shows it: {@code 95PERCENTILE} is {@code 95p}. */
  static String normal(String text) {
    String upper = text.toUpperCase(Locale.ROOT);
    Matcher both = BOTH.matcher(upper);
    if (!both.matches()) {
      return switch (upper) {
        case "ALWAYS" -> "ALWAYS";
        case "NEVER", "NONE" -> "NEVER";
        default -> delay(upper, text);
      };
    }
    String first = delay(both.group(2), text);
    String second = delay(both.group(3), text);
    if (first.endsWith("p") == second.endsWith("p")) {
      throw RequestException.config(
          invalid(text)
              + ": MIN()/MAX() arguments should be of different types, but both are of type "
              + (first.endsWith("p") ? "PERCENTILE" : "FIXED"));
    }
    return both.group(1)
        + (first.endsWith("p") ? "(%1$s,%2$s)" : "(%2$s,%1$s)").formatted(first, second);
  }

  private static String delay(String part, String whole) {
    Matcher millis = MILLIS.matcher(part);
    if (millis.matches()) {
      return (int) Double.parseDouble(millis.group(1)) + "ms";
    }
    Matcher percentile = PERCENTILE.matcher(part);
    if (!percentile.matches()) {
      throw RequestException.config(invalid(whole));
    }
    BigDecimal share = new BigDecimal(percentile.group(1)).setScale(4, RoundingMode.HALF_EVEN);
    if (share.signum() == 0 || share.intValue() >= 100) {
      throw RequestException.config(
          part.equalsIgnoreCase(whole)
              ? "Invalid value "
                  + whole
                  + " for PERCENTILE option 'speculative_retry': must be between (0.0 and 100.0)"
              : invalid(whole));
    }
    return share.stripTrailingZeros().toPlainString() + "p";
  }

  private static String invalid(String text) {
    return "Invalid value " + text + " for option 'speculative_retry'";
  }
}
