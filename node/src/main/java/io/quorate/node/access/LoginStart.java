package io.quorate.node.access;

import io.quorate.coordinator.request.MetadataRing;
import io.quorate.cql.roles.Passwords;
import io.quorate.environment.Answer;
import io.quorate.environment.Backoff;
import io.quorate.environment.Environment;
import io.quorate.environment.Shard;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.roles.Credentials;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.Roles;
import io.quorate.node.state.NodeService;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares the logins when a node starts.
 *
 * <ol>
 *   <li>The node catches up with the metadata ring, because permissions may have been revoked while
 *       it was down. If the ring does not answer for five seconds, the node uses the roles on its
 *       disk. Otherwise the loss of the ring's majority would lock out all clients.
 *   <li>If no superuser can log in, the node creates one. When several nodes try, one of them wins.
 *       Only that node reports its generated password.
 * </ol>
 *
 * <p>Owned by the metadata ring's shard.
 */
public final class LoginStart implements NodeService {
  private static final Logger log = LoggerFactory.getLogger(LoginStart.class);
  private static final String SUPERUSER = "admin";
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Environment environment;
  private final Shard shard;
  private final MetadataRing ring;
  private final Passwords passwords;
  private final Authenticator authenticator;
  private final @Nullable String password;
  private final Backoff backoff;
  private boolean hasCaughtUp;

  /**
   * @param password the password for the first superuser; null to generate one
   */
  public LoginStart(
      Environment environment,
      MetadataRing ring,
      Passwords passwords,
      Authenticator authenticator,
      @Nullable String password) {
    this.environment = environment;
    this.shard = environment.shards().get(0);
    this.ring = ring;
    this.passwords = passwords;
    this.authenticator = authenticator;
    this.password = password;
    this.backoff = Backoff.afterRefusal(environment.random());
  }

  /** Takes the first step. Called when the node has read its log of the metadata. */
  @Override
  public void start() {
    catchUp(environment.clock().nanos() + PATIENCE_NANOS);
  }

  private void catchUp(long deadlineNanos) {
    ring.catchUp(
        deadlineNanos,
        () -> shard.execute(this::open),
        why -> {
          if (environment.clock().nanos() - deadlineNanos < 0) {
            shard.schedule(backoff.nextNanos(), () -> catchUp(deadlineNanos));
          } else {
            log.warn("using the roles on the disk until the metadata ring answers: {}", why);
            shard.execute(this::open);
          }
        });
  }

  private void open() {
    hasCaughtUp = true;
    authenticator.open();
  }

  /**
   * Takes the second step. Called when the node has joined the cluster.
   *
   * @param generated receives the name and the generated password, if this node has created them
   * @param then called on the shard when a superuser can log in
   */
  public void ensureSuperuser(BiConsumer<String, String> generated, Runnable then) {
    Runnable again =
        () -> shard.schedule(backoff.nextNanos(), () -> ensureSuperuser(generated, then));
    if (!hasCaughtUp) {
      again.run();
    } else if (superuser(ring.metadata().roles()) != null) {
      then.run();
    } else {
      String chosen = password == null ? passwords.generate() : password;
      Creation creation =
          new Creation(password == null ? generated : (name, secret) -> {}, chosen, then);
      passwords.hash(chosen, Answer.of(creation::propose, busy -> again.run()));
    }
  }

  private static @Nullable Role superuser(Roles roles) {
    return roles.all().stream()
        .filter(role -> role.canLogin() && roles.isSuperuser(role))
        .findFirst()
        .orElse(null);
  }

  /** Proposes the first superuser until the cluster has one. */
  private final class Creation {
    private final UUID id = environment.random().nextUuid();
    private final BiConsumer<String, String> created;
    private final String password;
    private final Runnable then;

    Creation(BiConsumer<String, String> created, String password, Runnable then) {
      this.created = created;
      this.password = password;
      this.then = then;
    }

    void propose(String hash) {
      ClusterMetadata metadata = ring.metadata();
      Role found = superuser(metadata.roles());
      if (found != null) {
        if (found.id().equals(id)) {
          log.info("created the first superuser, {}", found.name());
          created.accept(found.name(), password);
        }
        then.run();
        return;
      }
      Role role =
          Role.named(id, freeName(metadata.roles()))
              .withStatus(true, true)
              .with(Credentials.NONE.withPasswordHash(hash));
      Runnable again = () -> shard.schedule(backoff.nextNanos(), () -> propose(hash));
      ring.change(
          new MetadataChange.ChangeRoles(metadata.epoch(), List.of(role), new TreeSet<>()),
          environment.clock().nanos() + PATIENCE_NANOS,
          Answer.ended(again));
    }

    private static String freeName(Roles roles) {
      String name = SUPERUSER;
      for (int number = 2; roles.named(name) != null; number++) {
        name = SUPERUSER + number;
      }
      return name;
    }
  }
}
