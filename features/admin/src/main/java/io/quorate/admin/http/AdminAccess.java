package io.quorate.admin.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.quorate.admin.http.AdminServer.Reply;
import io.quorate.environment.Callback;
import io.quorate.environment.Network.Connection;
import io.quorate.metadata.roles.Login;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Requester;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.roles.Roles;
import io.quorate.node.access.AuditEvent;
import io.quorate.node.access.AuditLog;
import io.quorate.node.access.Authenticator;
import io.quorate.node.access.LoginVerdict;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides who may use the admin port, and records the commands in the audit log. Each request
 * proves its role with one of these:
 *
 * <ul>
 *   <li>a password: {@code Authorization: Basic …} (RFC 7617);
 *   <li>a token: {@code Authorization: Bearer …} (RFC 6750), over TLS or from this machine;
 *   <li>a client certificate;
 *   <li>one of the {@link ConsoleSessions}.
 * </ul>
 *
 * <p>The entrypoint of a container also gives its node a <em>local token</em>, which only the
 * node's own account can read. It lets the health checks of that container look, without a role.
 *
 * <p>Safe for concurrent use.
 */
final class AdminAccess {
  private static final String HOW = "log in with nodetool -u ROLE, or send an Authorization header";

  /** Null if the node needs no login. */
  private final @Nullable Authenticator authenticator;

  private final AuditLog audit;
  private final NewerRoles newerRoles;
  private final ConsoleSessions sessions;

  /** Empty if the node has none. */
  private final String localToken;

  /** The kind of proof with which a request claims its role. */
  enum Proof {
    SESSION,
    PASSWORD,
    TOKEN,
    CERTIFICATE,
    UNKNOWN;

    /** A session comes first, because a browser may add a password that it has stored. */
    static Proof of(HttpHeaders headers) {
      String authorization = headers.get(HttpHeaderNames.AUTHORIZATION);
      if (!headers.get(ConsoleSessions.KEY_HEADER, "").isEmpty()) {
        return SESSION;
      } else if (authorization == null) {
        return CERTIFICATE;
      }
      return switch (authorization.strip().split(" ", 2)[0].toLowerCase(Locale.ROOT)) {
        case "basic" -> PASSWORD;
        case "bearer" -> TOKEN;
        default -> UNKNOWN;
      };
    }
  }

  /**
   * The sender of a request that is permitted.
   *
   * @param login null if the request needs none
   */
  record Caller(
      Connection connection, HttpHeaders headers, Requester requester, @Nullable Login login) {
    Proof proof() {
      return Proof.of(headers);
    }
  }

  AdminAccess(
      @Nullable Authenticator authenticator,
      AuditLog audit,
      NewerRoles newerRoles,
      ConsoleSessions sessions,
      String localToken) {
    this.sessions = sessions;
    this.newerRoles = newerRoles;
    this.authenticator = authenticator;
    this.audit = audit;
    this.localToken = localToken;
  }

  /** Returns whether a request comes from this machine, and has the local token. */
  boolean isLocal(Connection connection, HttpHeaders headers) {
    String authorization = headers.get(HttpHeaderNames.AUTHORIZATION);
    return !localToken.isEmpty()
        && authorization != null
        && connection.remote().getAddress().isLoopbackAddress()
        && MessageDigest.isEqual(
            ("Bearer " + localToken).getBytes(StandardCharsets.UTF_8),
            authorization.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Checks a request.
   *
   * @param needed the permission on {@link Resource#ALL_NODES}; null if any role is permitted
   * @param action the method and the URL, for the audit log
   * @param answer gets the caller, or the reply that refuses it, on the shard of the connection
   */
  void check(
      Connection connection,
      HttpHeaders headers,
      @Nullable Permission needed,
      String action,
      Callback<Caller, Reply> answer) {
    boolean isLocal = isLocal(connection, headers);
    if (authenticator == null || (isLocal && action.startsWith("GET "))) {
      answer.succeeded(new Caller(connection, headers, Requester.NODE, null));
      return;
    }
    Consumer<LoginVerdict> judge =
        verdict -> {
          switch (verdict) {
            case LoginVerdict.Accepted(Login login) ->
                authorize(
                    login,
                    authenticator.roles(),
                    needed,
                    connection.remote(),
                    action,
                    answer.onSuccess(
                        by -> answer.succeeded(new Caller(connection, headers, by, login))));
            case LoginVerdict.Refused no -> answer.failed(unauthenticated(no.message(), headers));
            case LoginVerdict.Busy busy -> answer.failed(Reply.error(429, busy.message()));
          }
        };
    if (isLocal) {
      judge.accept(new LoginVerdict.Refused("this command needs a login: " + HOW));
    } else {
      authenticate(authenticator, connection, headers, judge);
    }
  }

  private void authenticate(
      Authenticator authenticator,
      Connection connection,
      HttpHeaders headers,
      Consumer<LoginVerdict> answer) {
    InetSocketAddress from = connection.remote();
    Consumer<String> refuse = why -> answer.accept(new LoginVerdict.Refused(why));
    String secret =
        headers.get(HttpHeaderNames.AUTHORIZATION, "").strip().replaceFirst("\\S* *", "");
    switch (Proof.of(headers)) {
      case SESSION -> {
        Login login = sessions.find(headers, authenticator.roles());
        answer.accept(
            login == null
                ? new LoginVerdict.Refused("the session has ended: log in again")
                : new LoginVerdict.Accepted(login.from(from.getAddress())));
      }
      case PASSWORD -> {
        String[] parts = decoded(secret).split(":", 2);
        if (parts.length == 2) {
          authenticator.byPassword(parts[0], parts[1], from, answer);
        } else {
          refuse.accept("the Authorization header lacks ROLE:PASSWORD in Base64");
        }
      }
      case TOKEN -> {
        if (connection.tls() != null || from.getAddress().isLoopbackAddress()) {
          answer.accept(authenticator.byToken(secret, from));
        } else {
          refuse.accept("a token is accepted only over TLS");
        }
      }
      case CERTIFICATE -> {
        LoginVerdict verdict = authenticator.byCertificate(connection.tls(), from);
        answer.accept(
            verdict != null
                ? verdict
                : new LoginVerdict.Refused("this node needs a login: " + HOW));
      }
      case UNKNOWN -> refuse.accept("the Authorization header is neither Basic nor Bearer");
    }
  }

  private static String decoded(String base64) {
    try {
      return new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      return ""; // refused like any other malformed header
    }
  }

  /** At Basic, a browser asks for a password. The console has its own form for that. */
  private static Reply unauthenticated(String why, HttpHeaders headers) {
    String scheme = headers.contains(ConsoleSessions.KEY_HEADER) ? "Bearer" : "Basic";
    return Reply.text(401, why + "\n")
        .with("WWW-Authenticate", scheme + " realm=\"Quorate\", charset=\"UTF-8\"");
  }

  private void authorize(
      Login login,
      Roles roles,
      @Nullable Permission needed,
      InetSocketAddress from,
      String action,
      Callback<Requester, Reply> answer) {
    Consumer<Reply> refuse =
        reply -> {
          if (reply.status() == 403) {
            String why = reply.body().strip();
            audit.add(
                new AuditEvent(AuditEvent.Kind.DENIED, login.role().name(), from, action, why));
          }
          answer.failed(reply);
        };
    String refusal = login.refusal(roles);
    if (refusal == null && needed != null) {
      refusal = roles.lack(login.role().name(), needed, Resource.ALL_NODES);
    }
    if (refusal != null) {
      refuse.accept(Reply.error(403, refusal));
      return;
    }
    List<Requester.Need> needs =
        needed == null ? List.of() : List.of(new Requester.Need(needed, Resource.ALL_NODES));
    Requester requester = login.access(roles).requester(needs);
    newerRoles.check(
        requester,
        reply -> {
          if (reply == null) {
            answer.succeeded(requester);
          } else {
            refuse.accept(reply);
          }
        });
  }

  void record(AuditEvent.Kind kind, Caller by, String action) {
    audit.add(new AuditEvent(kind, by.requester.role(), by.connection.remote(), action, ""));
  }
}
