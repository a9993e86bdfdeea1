package io.quorate.admin.history;

import java.util.Locale;

/** The subject of an event. */
public enum EventKind {
  /** A node starts, stops, is down or is up again. */
  NODE,
  /** The metadata ring has a new leader. */
  ELECTION,
  /** A node joins or leaves the cluster. */
  MEMBERSHIP,
  SCHEMA,
  /** A backup is complete, or fails. */
  BACKUP,
  /** A problem begins or ends. */
  PROBLEM;

  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  public static EventKind parse(String text) {
    for (EventKind kind : values()) {
      if (kind.text().equals(text)) {
        return kind;
      }
    }
    throw new IllegalArgumentException(
        "'kind' must be node, election, membership, schema, backup or problem");
  }
}
