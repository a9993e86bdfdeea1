package io.quorate.admin.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.quorate.admin.http.AdminAccess.Caller;
import io.quorate.admin.http.AdminAccess.Proof;
import io.quorate.admin.http.AdminServer.Reply;
import io.quorate.environment.Endpoint;
import io.quorate.metadata.roles.Login;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Resource;
import io.quorate.node.access.AuditEvent;
import io.quorate.node.core.NodeCore;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The login of the console. These requests need a role, but no permission.
 *
 * <pre>
 *   GET  /v1/session   the role of the request, and the pages that it may use
 *   POST /v1/login     begins one of the {@link ConsoleSessions}, for a request with a password
 *   POST /v1/logout    ends it
 * </pre>
 */
record SessionApi(NodeCore node, AdminAccess access, ConsoleSessions sessions) {
  /**
   * @param role empty if the node needs no login
   * @param editorRefusal null if the browser may use the query editor
   */
  private record Identity(
      String cluster,
      Endpoint answeredBy,
      String role,
      boolean hasCookie,
      boolean mayLook,
      boolean mayCommand,
      @Nullable String editorRefusal) {}

  void addTo(AdminServer server) {
    server.forAnyRole("GET /v1/session", (caller, _, reply) -> reply.accept(describe(caller)));
    server.forAnyRole("POST /v1/login", (caller, _, reply) -> reply.accept(logIn(caller)));
    server.forAnyRole("POST /v1/logout", (caller, _, reply) -> reply.accept(logOut(caller)));
  }

  private Reply describe(Caller caller) {
    return Reply.json(
        new Identity(
            node.config().clusterName(),
            node.self().internode(),
            caller.requester().role(),
            caller.proof() == Proof.SESSION,
            has(caller, Permission.SELECT),
            has(caller, Permission.MODIFY),
            QueryApi.refusal(node.config().security(), caller)));
  }

  private boolean has(Caller caller, Permission needed) {
    return caller.login() == null
        || node.metadata().roles().lack(caller.requester().role(), needed, Resource.ALL_NODES)
            == null;
  }

  private Reply logIn(Caller caller) {
    Login login = caller.login();
    if (login == null || caller.proof() != Proof.PASSWORD) {
      return Reply.error(400, "a session needs a password, and a node that requires logins");
    }
    sessions.end(caller.headers());
    ConsoleSessions.Session session = sessions.begin(login);
    access.record(AuditEvent.Kind.LOGIN, caller, "log in to the console");
    return withCookie(Reply.json(Map.of("key", session.key())), caller, session.cookie());
  }

  private Reply logOut(Caller caller) {
    sessions.end(caller.headers());
    access.record(AuditEvent.Kind.LOGIN, caller, "log out of the console");
    return withCookie(Reply.EMPTY, caller, "; Max-Age=0");
  }

  /** The name has the host ID, because the nodes behind the ports of one host share its cookies. */
  private Reply withCookie(Reply reply, Caller caller, String value) {
    boolean isSecure =
        caller.connection().tls() != null
            || caller.headers().get(HttpHeaderNames.ORIGIN, "").startsWith("https:"); // by a proxy
    String cookie =
        "quorate-%s=%s; Path=/; HttpOnly; SameSite=Strict".formatted(node.hostId(), value);
    return reply
        .with("Set-Cookie", isSecure ? "__Host-" + cookie + "; Secure" : cookie)
        .with("Cache-Control", "no-store");
  }
}
