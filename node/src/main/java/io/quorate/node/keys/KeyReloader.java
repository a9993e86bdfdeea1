package io.quorate.node.keys;

import io.quorate.environment.Environment;
import io.quorate.environment.FileFailure;
import io.quorate.environment.Shard;
import io.quorate.environment.Tls;
import io.quorate.environment.TlsMode;
import io.quorate.node.config.SecretSource;
import io.quorate.node.config.TlsConfig;
import io.quorate.node.state.Alert;
import io.quorate.node.state.Problem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the certificates and secrets for TLS, at the start and whenever their files have changed.
 * The files are replaced one after the other, so they may not fit together for a moment. The
 * previous keys stay in use until the new ones pass all checks. Safe for concurrent use.
 */
public final class KeyReloader {
  private static final Logger log = LoggerFactory.getLogger(KeyReloader.class);
  private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** Anyone who reaches the port for nodes can test guesses of the secret on their own machine. */
  private static final int MIN_SECRET_LENGTH = 32;

  /** The expiry is reported this early, or in the last fifth of a short-lived certificate. */
  private static final Duration NOTICE = Duration.ofDays(14);

  private final Environment environment;
  private final TlsConfig config;

  /** The keys in use. Owned by the thread that reads the files. */
  private Tls.@Nullable Keys keys;

  private volatile @Nullable Tls tls;
  private volatile @Nullable X509Certificate firstToExpire;

  /** The reason why the present files are not in use; null if they are. */
  private volatile @Nullable String failure;

  public KeyReloader(Environment environment, TlsConfig config) {
    this.environment = environment;
    this.config = config;
  }

  /** Reads the keys for the first time, and then follows their files. Blocks. */
  public void start() throws IOException {
    if (!config.isOff()) {
      tls = environment.network().tls();
      load();
      poll(environment.background().serial("certificates"));
    }
  }

  private void poll(Executor thread) {
    Runnable next =
        () -> {
          try {
            reload();
          } finally {
            poll(thread);
          }
        };
    Shard shard = environment.shards().get(0);
    shard.execute(() -> shard.schedule(POLL_NANOS, () -> thread.execute(next)));
  }

  private void reload() {
    try {
      if (load()) {
        log.info("new connections use the changed certificates or secrets");
      }
      failure = null;
    } catch (IOException e) {
      String reason = FileFailure.describe(e);
      if (!reason.equals(failure)) {
        log.warn(
            "the previous certificates and secrets stay in use: {}. Correct the files; the node loads them without a restart",
            reason);
      }
      failure = reason;
    }
  }

  /** Returns whether the files have changed. */
  private boolean load() throws IOException {
    Tls.Keys found =
        new Tls.Keys(
            read(config.certificateFile()),
            read(config.keyFile()),
            read(config.caFile()),
            read(config.clientCaFile()),
            secrets(),
            config.internode() != TlsMode.OFF);
    if (found.equals(keys)) {
      return false;
    }
    firstToExpire = environment.network().tls().use(found).orElse(null);
    keys = found;
    return true;
  }

  private Tls.@Nullable Pem read(@Nullable Path file) throws IOException {
    if (file == null) {
      return null;
    }
    byte[] bytes = environment.files().readAll(file);
    return new Tls.Pem(file.toString(), new String(bytes, StandardCharsets.ISO_8859_1));
  }

  /** Returns the secrets, one in each line. There are two while one replaces the other. */
  private List<String> secrets() throws IOException {
    SecretSource source = config.clusterSecret();
    if (source == null) {
      return List.of();
    }
    List<String> secrets =
        source
            .read(environment.files())
            .lines()
            .map(String::strip)
            .filter(line -> !line.isEmpty())
            .toList();
    if (secrets.isEmpty() || secrets.stream().anyMatch(s -> s.length() < MIN_SECRET_LENGTH)) {
      throw new IOException(
          "the cluster secret in %s must have at least %d characters: make one with 'openssl rand -hex 32'"
              .formatted(source, MIN_SECRET_LENGTH));
    }
    return secrets;
  }

  public TlsStatus status() {
    X509Certificate certificate = firstToExpire;
    Tls used = tls;
    return new TlsStatus(
        config.clients().toString(),
        config.admin().toString(),
        config.internode().toString(),
        used == null ? 0 : used.plaintextNodeConnections(),
        certificate == null ? 0 : certificate.getNotAfter().toInstant().getEpochSecond());
  }

  public List<Problem> problems() {
    List<Problem> problems = new ArrayList<>();
    String reason = failure;
    if (reason != null) {
      problems.add(
          Alert.CERTIFICATE_NOT_LOADED.because("the previous keys stay in use: " + reason));
    }
    X509Certificate certificate = firstToExpire;
    if (certificate != null && expiresSoon(certificate)) {
      problems.add(
          Alert.CERTIFICATE_EXPIRES.because(
              "the certificate '%s' %s %s"
                  .formatted(
                      certificate.getSubjectX500Principal().getName(),
                      hasExpired()
                          ? "fails all new connections, because it expired at"
                          : "is valid only until",
                      certificate.getNotAfter().toInstant())));
    }
    return problems;
  }

  /** Returns whether the certificate in use, or one of its issuers, has expired. */
  public boolean hasExpired() {
    X509Certificate certificate = firstToExpire;
    return certificate != null
        && environment.clock().wallSeconds()
            > certificate.getNotAfter().toInstant().getEpochSecond();
  }

  private boolean expiresSoon(X509Certificate certificate) {
    Instant end = certificate.getNotAfter().toInstant();
    Duration lifetime = Duration.between(certificate.getNotBefore().toInstant(), end);
    long noticeSeconds = Math.min(NOTICE.toSeconds(), lifetime.toSeconds() / 5);
    return environment.clock().wallSeconds() >= end.getEpochSecond() - noticeSeconds;
  }
}
