package io.quorate.environment.real;

import io.quorate.environment.Tls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** An authority in a directory, and the keys that it issues for tests. */
record TestKeys(Path directory, CertificateAuthority authority) {
  static final Duration DAY = Duration.ofDays(1);
  static final Duration EXPIRED = Duration.ofMinutes(-1);

  static TestKeys in(Path directory) throws IOException {
    return new TestKeys(directory, CertificateAuthority.in(directory));
  }

  static Tls.Keys ofSecrets(String... secrets) {
    return new Tls.Keys(null, null, null, null, List.of(secrets), true);
  }

  CertifiedKey node(Duration validity) throws IOException {
    return authority.node(List.of("127.0.0.1"), validity);
  }

  /** Returns the keys of a node that trusts this authority. */
  Tls.Keys keys(CertifiedKey own, String... secrets) throws IOException {
    Path files = Files.createTempDirectory(directory, "node");
    own.write(files, "own");
    Tls.Pem ca = PemFiles.read(directory.resolve("ca.crt"));
    return new Tls.Keys(
        PemFiles.read(files.resolve("own.crt")),
        PemFiles.read(files.resolve("own.key")),
        ca,
        ca,
        List.of(secrets),
        true);
  }

  /** Returns the settings of a client that trusts this authority. */
  SSLContext client(@Nullable CertifiedKey own) throws IOException {
    return PemFiles.clientContext(directory.resolve("ca.crt"), own);
  }
}
