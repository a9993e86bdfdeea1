package io.quorate.node.access;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.steps;

import io.quorate.cql.roles.Passwords;
import io.quorate.environment.Backoff;
import io.quorate.environment.Procedure;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.roles.Credentials;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.Roles;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.Worker;
import io.quorate.node.state.NodeService;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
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
 * <p>Owned by the first shard.
 */
public final class LoginStart implements NodeService {
  private static final Logger log = LoggerFactory.getLogger(LoginStart.class);
  private static final String SUPERUSER = "admin";
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final NodeCore node;
  private final Worker worker;
  private final Passwords passwords;
  private final Authenticator authenticator;
  private final @Nullable String password;
  private final Backoff backoff;
  private boolean hasCaughtUp;

  /**
   * @param password the password for the first superuser; null to generate one
   */
  LoginStart(
      NodeCore node, Passwords passwords, Authenticator authenticator, @Nullable String password) {
    this.node = node;
    this.worker = node.worker();
    this.passwords = passwords;
    this.authenticator = authenticator;
    this.password = password;
    this.backoff = Backoff.afterRefusal(node.environment().random());
  }

  /** Takes the first step. Called when the node has read its log of the metadata. */
  @Override
  public void start() {
    worker.start(catchUp(node.clock().nanos() + TIMEOUT_NANOS).run(this::open));
  }

  private Procedure catchUp(long deadlineNanos) {
    return node.catchUp(() -> deadlineNanos)
        .orElse(why -> {
          if (node.clock().nanos() - deadlineNanos < 0) {
            return pause().then(catchUp(deadlineNanos));
          }
          log.warn(
              "using the roles on the disk until the metadata ring answers: {}. Recent changes of roles may be missing until then. Start the nodes that are down",
              why);
          return NOTHING;
        });
  }

  private Procedure pause() {
    return steps().sleep(backoff.nextNanos());
  }

  private void open() {
    hasCaughtUp = true;
    authenticator.open();
  }

  /**
   * Returns the second step, which ends when a superuser can log in. It follows the join.
   *
   * @param generated receives the name and the generated password, if this node has created them
   */
  public Procedure ensureSuperuser(BiConsumer<String, String> generated) {
    if (!hasCaughtUp) {
      return pause().then(() -> ensureSuperuser(generated));
    } else if (superuser(node.metadata().roles()) != null) {
      if (password != null) {
        log.info("the cluster has a superuser, so the configured password is not applied to it");
      }
      return NOTHING;
    }
    String chosen = password == null ? passwords.generate() : password;
    UUID id = node.environment().random().nextUuid();
    Consumer<String> created = password == null ? name -> generated.accept(name, chosen) : _ -> {};
    return steps()
        .<String, String>ask(
            answer -> passwords.hash(chosen, answer),
            why -> why,
            hash -> propose(id, hash, created))
        .orElse(busy -> pause().then(() -> ensureSuperuser(generated)));
  }

  private static @Nullable Role superuser(Roles roles) {
    return roles.all().stream()
        .filter(role -> role.canLogin() && roles.isSuperuser(role))
        .findFirst()
        .orElse(null);
  }

  /**
   * Proposes the first superuser until the cluster has one.
   *
   * @param created receives its name if the proposal of this node has won
   */
  private Procedure propose(UUID id, String hash, Consumer<String> created) {
    ClusterMetadata metadata = node.metadata();
    Role found = superuser(metadata.roles());
    if (found != null) {
      if (found.id().equals(id)) {
        log.info("created the first superuser, {}", found.name());
        created.accept(found.name());
      }
      return NOTHING;
    }
    Role role =
        Role.named(id, freeName(metadata.roles()))
            .withStatus(true, true)
            .with(Credentials.NONE.withPasswordHash(hash));
    return node.offer(
            new MetadataChange.ChangeRoles(metadata.epoch(), List.of(role), new TreeSet<>()))
        .then(pause())
        .then(() -> propose(id, hash, created));
  }

  private static String freeName(Roles roles) {
    String name = SUPERUSER;
    for (int number = 2; roles.named(name) != null; number++) {
      name = SUPERUSER + number;
    }
    return name;
  }
}
