package io.quorate.node.access;

import io.quorate.cql.request.ExecutedStatement;
import io.quorate.environment.Environment;
import io.quorate.node.access.AuditEvent.Kind;
import io.quorate.node.config.AuditSettings;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Response;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Records who has done what, and from where. Requests never wait for it. Safe for concurrent use.
 *
 * <p>There are two files, each with its own queue and its own half of the space. {@code
 * changes.log} has the changes of schema and roles, and the commands of administrators. {@code
 * access.log} has logins, denials, reads and writes. Within a file, {@link RepeatedFailures} and
 * {@link AuditRotation} keep one client from pushing out the events of others.
 */
public final class AuditLog {
  static final String ALL = "*";

  private final AuditSettings settings;
  private final boolean recordsData;

  /** Null if the audit log is off. */
  private final @Nullable Files files;

  private record Files(AuditFile changes, AuditFile access) {}

  public AuditLog(Environment environment, AuditSettings settings) {
    this.settings = settings;
    this.recordsData = !settings.keyspaces().isEmpty() || !settings.roles().isEmpty();
    this.files = settings.isEnabled() ? files(environment, settings) : null;
  }

  private static Files files(Environment environment, AuditSettings settings) {
    Executor thread = environment.background().serial("audit");
    long maxBytes = settings.maxBytes() / 2;
    return new Files(
        new AuditFile(environment, thread, settings.directory().resolve("changes.log"), maxBytes),
        new AuditFile(environment, thread, settings.directory().resolve("access.log"), maxBytes));
  }

  /**
   * Returns the kind under which an answered statement is recorded; null if it is not recorded.
   * Called for each request.
   */
  public @Nullable Kind kindOf(ExecutedStatement statement, String role, Response response) {
    if (files == null) {
      return null;
    }
    if (response instanceof Response.Failure failure && failure.code() == ErrorCode.UNAUTHORIZED) {
      return Kind.DENIED;
    }
    return switch (statement.subject()) {
      case ROWS -> recordsData && isChosen(statement, role) ? Kind.DATA : null;
      case SCHEMA -> Kind.SCHEMA;
      case ROLES -> Kind.ROLES;
      case OTHER -> null;
    };
  }

  private boolean isChosen(ExecutedStatement statement, String role) {
    return settings.roles().contains(role)
        || settings.roles().contains(ALL)
        || settings.keyspaces().contains(ALL)
        || statement.usesAny(settings.keyspaces());
  }

  public void add(AuditEvent event) {
    if (files != null) {
      switch (event.kind()) {
        case SCHEMA, ROLES, ADMIN -> files.changes.add(event);
        case LOGIN, DENIED, DATA -> files.access.add(event);
      }
    }
  }

  /** Returns the number of events that were lost, because the disk was too slow or has failed. */
  public long dropped() {
    return files == null ? 0 : files.changes.dropped() + files.access.dropped();
  }

  /** Writes the waiting events and closes the files. {@code done} is called on any thread. */
  public void close(Runnable done) {
    if (files == null) {
      done.run();
    } else {
      files.changes.close(() -> files.access.close(done));
    }
  }
}
