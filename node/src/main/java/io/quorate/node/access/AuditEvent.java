package io.quorate.node.access;

import java.net.InetSocketAddress;

/**
 * One action of a client, for the audit log.
 *
 * @param role the client's role; empty if it is unknown, or if the node needs no login
 * @param keyspace the keyspace of names without one; empty if there is none
 * @param action the statement or the request, without secrets
 * @param tables the tables whose rows the statement uses, which a shortened action may not show
 * @param failure the reason why the action has failed; empty if it has succeeded
 */
public record AuditEvent(
    Kind kind,
    String role,
    InetSocketAddress from,
    String keyspace,
    String action,
    String tables,
    String failure) {

  /** Creates an event that is not about a statement. */
  public AuditEvent(Kind kind, String role, InetSocketAddress from, String action, String failure) {
    this(kind, role, from, "", action, "", failure);
  }

  /** The kinds of events. */
  public enum Kind {
    LOGIN,
    /** A statement or a request to the admin port for which the role lacks the permission. */
    DENIED,
    /** A read or write of rows. */
    DATA,
    SCHEMA,
    /** A change of roles or permissions. */
    ROLES,
    /** A command on the admin port. */
    ADMIN
  }
}
