package io.quorate.admin.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.cookie.Cookie;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import io.quorate.environment.Clock;
import io.quorate.environment.Randomness;
import io.quorate.metadata.roles.Login;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.Roles;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of the browsers that have logged in at this node. They are only in memory, and keep
 * no password.
 *
 * <p>A request needs both secrets of a session. No script can read the <em>cookie</em>, but a
 * browser sends it to all ports of the host. Only the console can read the <em>key</em>, which it
 * sends in a header.
 *
 * <p>Safe for concurrent use.
 */
final class ConsoleSessions {
  /** Each request of the console has this header. It is empty without a session. */
  static final String KEY_HEADER = "Quorate-Session";

  static final long LIFETIME_NANOS = TimeUnit.HOURS.toNanos(12);
  static final int MAX_SESSIONS = 1_000;

  /** A role that logs in again and again ends its own sessions, and not those of other roles. */
  static final int MAX_SESSIONS_OF_A_ROLE = 20;

  private final Clock clock;
  private final Randomness random;

  /** The sessions by their cookies, oldest first. */
  private final SequencedMap<String, Session> sessions = new LinkedHashMap<>();

  record Session(String cookie, String key, Login login, long beganNanos) {}

  ConsoleSessions(Clock clock, Randomness random) {
    this.clock = clock;
    this.random = random;
  }

  synchronized Session begin(Login login) {
    List<Session> ofRole =
        sessions.values().stream()
            .filter(each -> each.login.role().id().equals(login.role().id()))
            .toList();
    if (ofRole.size() >= MAX_SESSIONS_OF_A_ROLE) {
      sessions.remove(ofRole.getFirst().cookie);
    } else if (sessions.size() >= MAX_SESSIONS) {
      sessions.pollFirstEntry();
    }
    Session session = new Session(secret(), secret(), login, clock.nanos());
    sessions.put(session.cookie, session);
    return session;
  }

  private String secret() {
    return HexFormat.of().formatHex(random.secretBytes(32));
  }

  /** Returns the login of a request's session; null if it has none that is valid. */
  synchronized @Nullable Login find(HttpHeaders headers, Roles roles) {
    byte[] key = headers.get(KEY_HEADER, "").getBytes(StandardCharsets.UTF_8);
    for (String cookie : cookies(headers)) {
      Session session = sessions.get(cookie);
      if (session != null
          && MessageDigest.isEqual(key, session.key.getBytes(StandardCharsets.UTF_8))
          && isValid(session, roles)) {
        return session.login.withPresentRole(roles);
      }
    }
    return null;
  }

  /** Ends the session whose cookie a request has, if there is one. */
  synchronized void end(HttpHeaders headers) {
    cookies(headers).forEach(sessions::remove);
  }

  /** Ends the sessions that are not valid now, so that no later change of a role revives them. */
  synchronized void endInvalid(Roles roles) {
    sessions.values().removeIf(each -> !isValid(each, roles));
  }

  private boolean isValid(Session session, Roles roles) {
    Role then = session.login.role();
    Role now = roles.named(then.name());
    return clock.nanos() - session.beganNanos < LIFETIME_NANOS
        && now != null
        && now.credentials().passwordHash().equals(then.credentials().passwordHash())
        && session.login.refusal(roles) == null;
  }

  private static List<String> cookies(HttpHeaders headers) {
    return ServerCookieDecoder.LAX.decodeAll(headers.get(HttpHeaderNames.COOKIE, "")).stream()
        .map(Cookie::value)
        .toList();
  }
}
