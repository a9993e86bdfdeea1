package io.quorate.node.access;

import io.quorate.coordinator.request.MetadataRing;
import io.quorate.cql.roles.Passwords;
import io.quorate.environment.Callback;
import io.quorate.environment.Environment;
import io.quorate.environment.LogLimit;
import io.quorate.environment.Shard;
import io.quorate.environment.TlsSession;
import io.quorate.metadata.roles.Login;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.RoleUsage;
import io.quorate.metadata.roles.Roles;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the proof with which a client logs in: a password, a client certificate or a token. Logs
 * each failure. Safe for concurrent use.
 *
 * <p>A right password is remembered together with the hash that it has matched. So the next login
 * needs no bcrypt, and an old password is useless as soon as the role has another hash.
 */
public final class Authenticator {
  private static final Logger log = LoggerFactory.getLogger(Authenticator.class);
  private static final LoginVerdict STARTING =
      new LoginVerdict.Busy("This node is starting. Try again");

  /** No role has a longer name. */
  private static final int MAX_NAME_LENGTH = 256;

  private final Environment environment;
  private final Shard shard;
  private final MetadataRing ring;
  private final String datacenter;
  private final Passwords passwords;
  private final AuditLog audit;
  private final LoginQueues queues;
  private final LogLimit logLimit;
  private final Map<UUID, RoleUsage> usages = new ConcurrentHashMap<>();
  private final AtomicLong failures = new AtomicLong();

  /** The fingerprint of each role's right password. Owned by the first shard. */
  private final Map<UUID, byte[]> verified = new HashMap<>();

  private volatile boolean isOpen;
  private long rolesEpoch;

  /**
   * @param datacenter the data centre of this node
   */
  public Authenticator(
      Environment environment,
      MetadataRing ring,
      String datacenter,
      Passwords passwords,
      AuditLog audit) {
    this.environment = environment;
    this.shard = environment.shards().get(0);
    this.ring = ring;
    this.datacenter = datacenter;
    this.passwords = passwords;
    this.audit = audit;
    this.queues = new LoginQueues(environment.clock(), shard);
    this.logLimit = new LogLimit(environment.clock());
    ring.onMetadata(newer -> shard.execute(this::forgetDroppedRoles));
  }

  /** Begins to accept logins. Before, this node may have outdated roles. */
  void open() {
    isOpen = true;
  }

  /** Returns the roles as this node has them now. */
  public Roles roles() {
    return ring.metadata().roles();
  }

  /** Returns the number of refused logins since the start of the node. */
  public long failures() {
    return failures.get();
  }

  private void forgetDroppedRoles() {
    Roles roles = roles();
    if (roles.epoch() != rolesEpoch) {
      rolesEpoch = roles.epoch();
      Set<UUID> ids = roles.all().stream().map(Role::id).collect(Collectors.toSet());
      usages.keySet().retainAll(ids);
      verified.keySet().retainAll(ids);
    }
  }

  /**
   * Checks a password.
   *
   * @param answer called on the calling shard; after a pause if the login has failed
   */
  public void byPassword(
      String role, String password, InetSocketAddress from, Consumer<LoginVerdict> answer) {
    if (!isOpen) {
      answer.accept(STARTING);
      return;
    }
    // An attempt may wait for seconds. It keeps no more of its texts than a check can use.
    String name = cut(role, MAX_NAME_LENGTH + 1);
    String secret = cut(password, Passwords.MAX_BYTES + 1);
    Shard caller = environment.shards().currentOrFirst();
    shard.execute(() ->
        queues.add(
            from.getAddress(),
            name,
            verdict -> check(name, secret, from, verdict),
            verdict -> caller.execute(() -> answer.accept(verdict))));
  }

  private static String cut(String text, int length) {
    return text.substring(0, Math.min(length, text.length()));
  }

  private void check(
      String name, String password, InetSocketAddress from, Consumer<LoginVerdict> answer) {
    Role role = roles().named(name);
    String hash = role == null ? "" : role.credentials().passwordHash();
    // The hash contains a random salt, so the fingerprint is salted too.
    byte[] fingerprint = Passwords.fastHash(hash + password).getBytes(StandardCharsets.US_ASCII);
    if (role != null && MessageDigest.isEqual(fingerprint, verified.get(role.id()))) {
      answer.accept(admit(role, "", from));
      return;
    }
    passwords.verify(
        password,
        hash,
        Callback.of(
            isRight -> {
              Role now = roles().named(name);
              if (isRight && now != null && now.credentials().passwordHash().equals(hash)) {
                verified.put(now.id(), fingerprint);
                answer.accept(admit(now, "", from));
              } else {
                String why = "Provided username " + name + " and/or password are incorrect";
                // An unknown name is not logged: it may be a password in the wrong field.
                record(
                    now == null ? "" : name, from, now == null ? "unknown role" : "wrong password");
                answer.accept(new LoginVerdict.Refused(why));
              }
            },
            why -> answer.accept(new LoginVerdict.Busy(why))));
  }

  /** Checks the certificate of a client. Returns null if it has none that belongs to a role. */
  public @Nullable LoginVerdict byCertificate(@Nullable TlsSession tls, InetSocketAddress from) {
    if (tls == null || environment.clock().wallSeconds() >= tls.expiresSeconds()) {
      return null;
    }
    for (String identity : tls.identities()) {
      Role role = roles().withIdentity(identity);
      if (role != null) {
        return isOpen ? admit(role, identity, from) : STARTING;
      }
    }
    return null;
  }

  /** Checks a token. Nobody can guess a token, so failures need no pause. */
  public LoginVerdict byToken(String token, InetSocketAddress from) {
    if (!isOpen) {
      return STARTING;
    }
    Role role = roles().withTokenHash(Passwords.fastHash(token));
    if (role == null) {
      record("", from, "unknown token");
      return new LoginVerdict.Refused(
          "The token is unknown. Check it, or ask an administrator for a new one");
    }
    return admit(role, "", from);
  }

  /** Applies the limits of a role whose proof is right. */
  private LoginVerdict admit(Role role, String identity, InetSocketAddress from) {
    RoleUsage usage =
        usages.computeIfAbsent(role.id(), id -> new RoleUsage(environment.clock().nanos()));
    Login login = new Login(role, identity, from.getAddress(), datacenter, usage);
    String refusal = login.refusal(roles());
    if (refusal == null) {
      return new LoginVerdict.Accepted(login);
    }
    record(role.name(), from, refusal);
    return new LoginVerdict.Refused(refusal);
  }

  private void record(String role, InetSocketAddress from, String why) {
    failures.incrementAndGet();
    audit.add(new AuditEvent(AuditEvent.Kind.LOGIN, role, from, "log in", why));
    if (logLimit.permits()) {
      log.warn("refusing the login of '{}' from {}: {}", role, from.getHostString(), why);
    }
  }
}
