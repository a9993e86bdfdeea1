package io.quorate.node.state;

/**
 * Something that an operator has to act on. {@link Alert} lists the kinds. A problem of another
 * node may have a kind that this version does not know.
 *
 * @param name the name of the alert for it
 * @param isCritical whether requests fail or data is in danger
 * @param what one sentence that says what is wrong, without a full stop
 * @param next one sentence that says what to do
 */
public record Problem(String name, boolean isCritical, String what, String next) {

  public static String severity(boolean isCritical) {
    return isCritical ? "critical" : "warning";
  }
}
