package io.quorate.cql.roles;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import io.quorate.environment.Callback;
import io.quorate.environment.Randomness;
import io.quorate.environment.Shard;
import io.quorate.environment.Shards;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Hashes and verifies passwords with bcrypt, as Cassandra does, so that its hashes can be imported.
 * One hash takes about 0.1 s. So the work is done on one background thread, which has a short
 * queue. Safe for concurrent use.
 */
public final class Passwords {
  /** bcrypt ignores all further bytes. */
  public static final int MAX_BYTES = 72;

  /** The highest minimum length. A generated password is longer. */
  public static final int MAX_MIN_LENGTH = 32;

  /** The binary logarithm of the number of rounds, as in Cassandra. */
  private static final int COST = 10;

  /** A greater cost would let one login occupy the thread for many seconds. */
  static final int MAX_COST = 14;

  private static final Pattern HASH =
      Pattern.compile("\\$2[abxy]\\$(0[4-9]|1[0-4])\\$[./A-Za-z0-9]{53}");

  /** Verified in place of a missing hash, so that the time does not show whether a role exists. */
  private static final String NO_HASH = "$2a$" + COST + "$" + ".".repeat(53);

  private static final int SALT_BYTES = 16;
  private static final int GENERATED_BYTES = 24;

  /** The last task of a full queue ends within the time that drivers wait for a login. */
  private static final int MAX_WAITING = 40;

  private final Shards shards;
  private final Executor thread;
  private final Randomness random;
  private final IntSupplier minLength;
  private final AtomicInteger waiting = new AtomicInteger();

  /**
   * @param minLength returns the current minimum length of a new password, in characters
   */
  public Passwords(Shards shards, Executor thread, Randomness random, IntSupplier minLength) {
    this.minLength = minLength;
    this.shards = shards;
    this.thread = thread;
    this.random = random;
  }

  /** Returns a new password or token, which has 192 random bits. */
  public String generate() {
    // A password that begins with a hyphen would look like an option on a command line.
    return "q" + Base64.getUrlEncoder().encodeToString(random.secretBytes(GENERATED_BYTES));
  }

  /** Returns the reason why a text cannot be a password; empty if it can. */
  public static String flaw(String password) {
    int bytes = password.getBytes(StandardCharsets.UTF_8).length;
    return bytes == 0 || bytes > MAX_BYTES || password.indexOf(0) >= 0
        ? "A password must have 1 to " + MAX_BYTES + " bytes, and no NUL character"
        : "";
  }

  int minLength() {
    return minLength.getAsInt();
  }

  static boolean isHash(String text) {
    return HASH.matcher(text).matches();
  }

  /**
   * Hashes a password that has no {@link #flaw}.
   *
   * @param answer called on this shard. It fails if the queue is full
   */
  public void hash(String password, Callback<String, String> answer) {
    byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
    run(
        () -> {
          byte[] hash = BCrypt.withDefaults().hash(COST, random.secretBytes(SALT_BYTES), bytes);
          return new String(hash, StandardCharsets.US_ASCII);
        },
        answer);
  }

  /**
   * Compares a password with a hash.
   *
   * @param hash empty if there is none; then no password is right
   * @param answer called on this shard. It fails if the queue is full
   */
  public void verify(String password, String hash, Callback<Boolean, String> answer) {
    byte[] given = password.getBytes(StandardCharsets.UTF_8);
    byte[] stored = (hash.isEmpty() ? NO_HASH : hash).getBytes(StandardCharsets.US_ASCII);
    // Cassandra accepts longer passwords, and its hashes are those of their first bytes.
    BCrypt.Verifyer verifier =
        BCrypt.verifyer(null, LongPasswordStrategies.truncate(BCrypt.Version.VERSION_2A));
    run(() -> verifier.verify(given, stored).verified && !hash.isEmpty(), answer);
  }

  private <T> void run(Supplier<T> work, Callback<T, String> answer) {
    if (waiting.incrementAndGet() > MAX_WAITING) {
      waiting.decrementAndGet();
      answer.failed("This node has too many passwords to check. Try again");
      return;
    }
    Shard caller = shards.currentOrFirst();
    thread.execute(() -> {
      waiting.decrementAndGet();
      T result = work.get();
      caller.execute(() -> answer.succeeded(result));
    });
  }

  /** Returns the SHA-256 hash of a text. This is enough for a secret that nobody can guess. */
  public static String fastHash(String secret) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      return HexFormat.of().formatHex(digest.digest(secret.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
