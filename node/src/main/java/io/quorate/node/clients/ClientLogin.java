package io.quorate.node.clients;

import io.quorate.coordinator.tracing.Trace;
import io.quorate.coordinator.tracing.TraceRecord;
import io.quorate.environment.Clock;
import io.quorate.environment.Network.Connection;
import io.quorate.environment.Timer;
import io.quorate.environment.TlsSession;
import io.quorate.metadata.roles.Login;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.roles.RoleLimits;
import io.quorate.node.access.AuditEvent;
import io.quorate.node.access.AuditLog;
import io.quorate.node.access.Authenticator;
import io.quorate.node.access.LoginVerdict;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Response;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The login of a CQL client (native protocol v5, section 4.1.2). A client whose certificate belongs
 * to a role is admitted at once. Any other client must send a password with SASL PLAIN (RFC 4616).
 *
 * <pre>
 * with a certificate   STARTUP → READY
 * with a password      STARTUP → AUTHENTICATE;  AUTH_RESPONSE → AUTH_SUCCESS
 * </pre>
 *
 * <p>The connection is closed when its role may no longer log in, or its certificate expires.
 */
final class ClientLogin implements Admission {
  /** Drivers choose their SASL mechanism by this name. */
  private static final Response AUTHENTICATE =
      new Response.Authenticate("org.apache.cassandra.auth.PasswordAuthenticator");

  private final Connection connection;
  private final InetSocketAddress from;
  private final Clock clock;
  private final Authenticator authenticator;
  private final AuditLog audit;
  private final Function<Login, CqlServer.Session> sessions;

  private Runnable end = () -> {};
  private @Nullable Login login;
  private CqlServer.@Nullable Session session;
  private @Nullable Timer expiry;
  private boolean isChecking;
  private boolean isClosed;

  /**
   * @param sessions creates the session of a client that has logged in
   */
  ClientLogin(
      Connection connection,
      Clock clock,
      Authenticator authenticator,
      AuditLog audit,
      Function<Login, CqlServer.Session> sessions) {
    this.connection = connection;
    this.from = connection.remote();
    this.clock = clock;
    this.authenticator = authenticator;
    this.audit = audit;
    this.sessions = sessions;
  }

  @Override
  public Response start(Runnable endConnection) {
    end = endConnection;
    Login proved = connection instanceof LoggedInConnection inside ? inside.login() : null;
    if (proved != null) {
      return admit(proved, new Response.Ready());
    }
    TlsSession tls = connection.tls();
    LoginVerdict verdict = authenticator.byCertificate(tls, from);
    if (tls == null || verdict == null) {
      return AUTHENTICATE;
    }
    Response answer = answer(verdict, new Response.Ready());
    if (login != null) {
      long seconds = tls.expiresSeconds() - clock.wallSeconds();
      expiry = connection.shard().schedule(TimeUnit.SECONDS.toNanos(seconds), end);
    }
    return answer;
  }

  @Override
  public void logIn(byte @Nullable [] token, Consumer<Response> answer) {
    if (login != null || isChecking) {
      answer.accept(
          new Response.Failure(ErrorCode.PROTOCOL_ERROR, "Unexpected message AUTH_RESPONSE"));
      return;
    }
    // The role to act as, the role that proves its identity, and the password.
    String[] parts =
        (token == null ? "" : new String(token, StandardCharsets.UTF_8)).split("\0", -1);
    if (parts.length != 3 || !(parts[0].isEmpty() || parts[0].equals(parts[1]))) {
      answer.accept(
          new Response.Failure(
              ErrorCode.BAD_CREDENTIALS,
              "Send the name of one role and its password (SASL PLAIN)"));
      return;
    }
    isChecking = true;
    authenticator.byPassword(
        parts[1],
        parts[2],
        from,
        verdict -> {
          isChecking = false;
          if (!isClosed) {
            answer.accept(answer(verdict, new Response.AuthSuccess(null)));
          }
        });
  }

  private Response answer(LoginVerdict verdict, Response success) {
    return switch (verdict) {
      case LoginVerdict.Accepted accepted -> admit(accepted.login(), success);
      case LoginVerdict.Refused no -> new Response.Failure(ErrorCode.BAD_CREDENTIALS, no.message());
      case LoginVerdict.Busy busy -> new Response.Failure(ErrorCode.OVERLOADED, busy.message());
    };
  }

  private Response admit(Login accepted, Response success) {
    String role = accepted.role().name();
    String action = accepted.identity().isEmpty() ? "log in" : "log in as " + accepted.identity();
    RoleLimits limits = accepted.role().limits();
    if (!accepted.usage().beginConnection(limits)) {
      String why =
          ("The role %s may have at most %s connections on this node. Close some, or raise"
                  + " the limit with ALTER ROLE")
              .formatted(role, limits.connections());
      audit.add(new AuditEvent(AuditEvent.Kind.LOGIN, role, from, action, why));
      return new Response.Failure(ErrorCode.OVERLOADED, why);
    }
    audit.add(new AuditEvent(AuditEvent.Kind.LOGIN, role, from, action, ""));
    login = accepted;
    session = sessions.apply(accepted);
    // The roles may have changed while the verdict was on its way to this shard.
    connection.shard().execute(this::rolesChanged);
    return success;
  }

  @Override
  public CqlServer.@Nullable Session session() {
    return session;
  }

  @Override
  public String role() {
    return login == null ? "" : login.role().name();
  }

  @Override
  public void own(Trace trace) {
    if (login != null) {
      trace.parameter(TraceRecord.ROLE, login.role().name());
      trace.parameter(TraceRecord.ROLE_ID, login.role().id().toString());
      if (authenticator.roles().lack(role(), Permission.SELECT, Resource.ALL_NODES) != null) {
        trace.hideAmounts();
      }
    }
  }

  @Override
  public void rolesChanged() {
    String refusal = login == null || isClosed ? null : login.refusal(authenticator.roles());
    if (refusal != null) {
      audit.add(new AuditEvent(AuditEvent.Kind.LOGIN, role(), from, "stay connected", refusal));
      end.run();
    }
  }

  @Override
  public void closed() {
    isClosed = true;
    if (login != null) {
      login.usage().endConnection();
    }
    if (expiry != null) {
      expiry.cancel();
    }
  }
}
