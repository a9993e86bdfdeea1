package io.quorate.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.quorate.admin.http.ConsoleSessions.Session;
import io.quorate.environment.Clock;
import io.quorate.metadata.roles.Login;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.RoleUsage;
import io.quorate.metadata.roles.Roles;
import java.net.InetAddress;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** If this breaks, a session lasts for ever, or sessions fill the heap of a node. */
class ConsoleSessionsTest implements Clock {
  private final ConsoleSessions sessions =
      new ConsoleSessions(this, new SplittableRandom(1)::nextLong);
  private Roles roles = Roles.NONE;
  private long nanos;

  @Override
  public long nanos() {
    return nanos;
  }

  @Override
  public long wallMicros() {
    return 0;
  }

  private Session logIn(int number) {
    Role role = Role.named(new UUID(0, number), "role" + number).withStatus(true, false);
    roles = roles.with(role, 1);
    return sessions.begin(
        new Login(role, "", InetAddress.getLoopbackAddress(), "dc", new RoleUsage(0)));
  }

  private boolean isValid(Session session) {
    return sessions.find(
            new DefaultHttpHeaders()
                .set("Cookie", "other=1; quorate=" + session.cookie())
                .set(ConsoleSessions.KEY_HEADER, session.key()),
            roles)
        != null;
  }

  @Test
  void aSessionEndsAfterItsLifetimeEvenIfItIsInUse() {
    Session session = logIn(1);
    nanos = ConsoleSessions.LIFETIME_NANOS - 1;
    assertThat(isValid(session)).isTrue();
    nanos++;
    assertThat(isValid(session)).isFalse();
  }

  @Test
  void aRoleDisplacesOnlyItsOwnSessions() {
    Session other = logIn(1);
    List<Session> many = IntStream.range(0, 2_000).mapToObj(_ -> logIn(2)).toList();
    assertThat(isValid(other)).isTrue();
    assertThat(many.stream().filter(this::isValid))
        .hasSize(ConsoleSessions.MAX_SESSIONS_OF_A_ROLE)
        .contains(many.getLast());
  }

  @Test
  void theOldestSessionMakesRoomForANewOne() {
    List<Session> all =
        IntStream.rangeClosed(0, ConsoleSessions.MAX_SESSIONS).mapToObj(this::logIn).toList();
    assertThat(all.stream().filter(each -> !isValid(each))).containsExactly(all.getFirst());
  }
}
