package io.quorate.environment.real;

import static io.quorate.environment.real.ScriptedS3.answer;
import static io.quorate.environment.real.ScriptedS3.error;
import static io.quorate.environment.real.ScriptedS3.listing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.environment.Bucket;
import io.quorate.environment.ColdObjectException;
import io.quorate.environment.ObjectStore;
import io.quorate.environment.ObjectStore.Tier;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, backups hang or fail in a store that behaves otherwise than SeaweedFS. */
@Tag("ci")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class S3StoreTest {
  private static final Duration SILENCE = Duration.ofSeconds(30);
  private static final String CONTINUE = "HTTP/1.1 100 Continue\r\n\r\n";

  /** A part that is larger than the buffers of a connection. */
  private static final byte[] LARGE = new byte[S3Upload.LEAST_PART_BYTES];

  private final Properties properties = (Properties) System.getProperties().clone();

  @TempDir Path directory;

  @BeforeEach
  void keepAwayFromTheCloud() {
    System.setProperty("aws.disableEc2Metadata", "true");
  }

  @AfterEach
  void resetProperties() {
    System.setProperties(properties);
  }

  @Test
  @Tag("soak")
  void anUploadThatStallsOverTlsFails() throws IOException {
    try (ScriptedS3 server = new ScriptedS3(directory, true, _ -> CONTINUE);
        ObjectStore store = new S3Store(server.bucket, Duration.ofMillis(400))) {
      assertThatThrownBy(() -> store.put("key", LARGE)).hasMessageContaining("timed out");
      assertThat(server.requests).isNotEmpty();
    }
  }

  @Test
  void aStalledUploadDoesNotHoldUpTheStop() throws Exception {
    try (ScriptedS3 server = new ScriptedS3(directory, true, _ -> CONTINUE)) {
      ObjectStore store = new S3Store(server.bucket, SILENCE);
      CompletableFuture<?> upload =
          CompletableFuture.runAsync(() ->
              assertThatThrownBy(() -> store.put("key", LARGE)).isInstanceOf(IOException.class));
      await().until(() -> !server.requests.isEmpty());
      store.close();
      upload.get();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theRefusalOfALargeUploadIsNotLost(boolean hasTls) throws IOException {
    System.setProperty("aws.maxAttempts", "2");
    try (ScriptedS3 server = new ScriptedS3(directory, hasTls, _ -> error(503, "SlowDown"));
        ObjectStore store = new S3Store(server.bucket, SILENCE)) {
      assertThatThrownBy(() -> store.put("key", LARGE)).hasMessageContaining("(SlowDown)");
      assertThat(server.requests).hasSize(2);
    }
  }

  @Test
  void aClaimNeedsNoConditionalWrite() throws IOException {
    AtomicBoolean isStored = new AtomicBoolean();
    try (ScriptedS3 server =
            new ScriptedS3(
                directory,
                false,
                request -> {
                  if (request.contains("If-None-Match")) {
                    return error(501, "NotImplemented");
                  }
                  isStored.compareAndSet(false, request.startsWith("PUT /backups/OWNER "));
                  boolean isMissing = request.startsWith("HEAD") && !isStored.get();
                  return request.startsWith("GET")
                      ? listing("")
                      : answer(isMissing ? 404 : 200, "");
                });
        ObjectStore store = new S3Store(server.bucket, SILENCE)) {
      assertThat(store.claim("OWNER", new byte[0])).isEmpty();
      assertThat(isStored).isTrue();
    }
  }

  @Test
  void coldObjectsAreRecognized() throws IOException {
    String objects =
        Stream.of("DEEP_ARCHIVE", "GLACIER", "GLACIER_IR", "INTELLIGENT_TIERING", "OTHER")
            .map(
                "<Contents><Key>%1$s</Key><Size>1</Size><StorageClass>%1$s</StorageClass></Contents>"
                    ::formatted)
            .collect(Collectors.joining());
    try (ScriptedS3 server =
            new ScriptedS3(
                directory,
                true,
                request -> {
                  String key = request.split("[ /]")[3];
                  if (request.startsWith("HEAD")) {
                    String status = key.endsWith("TIERING") ? "archive-status" : "meta-other";
                    return answer(
                        200,
                        "x",
                        "x-amz-storage-class: " + key,
                        "x-amz-" + status + ": ARCHIVE_ACCESS");
                  }
                  return request.contains("list-type")
                      ? listing(objects)
                      : error(403, "InvalidObjectState");
                });
        ObjectStore store = new S3Store(server.bucket, SILENCE)) {
      assertThatThrownBy(() -> store.get("GLACIER"))
          .isInstanceOf(ColdObjectException.class)
          .hasMessageContainingAll("s3://backups/GLACIER", "restore-object");
      assertThat(store.list(""))
          .map(ObjectStore.Entry::tier)
          .containsExactly(Tier.COLD, Tier.COLD, Tier.WARM, Tier.UNKNOWN, Tier.UNKNOWN);
      for (ObjectStore.Entry each : store.list("")) {
        assertThat(store.isCold(each.key())).as(each.key()).isEqualTo(each.tier() != Tier.WARM);
      }
    }
  }

  /** The server acts as a proxy, so that the name of the bucket needs no address. */
  @Test
  void theNameOfTheBucketCanGoIntoTheHostName() throws IOException {
    try (ScriptedS3 server = new ScriptedS3(directory, false, _ -> listing(""))) {
      System.setProperty("http.proxyHost", "127.0.0.1");
      System.setProperty("http.proxyPort", "" + server.bucket.endpoint().getPort());
      URI endpoint = URI.create("http://s3.localhost:" + server.bucket.endpoint().getPort());
      Path credentials = server.bucket.credentialsFile();
      try (ObjectStore store =
          new S3Store(new Bucket("shop", "", endpoint, "here", credentials, null, true), SILENCE)) {
        store.list("");
      }
      assertThat(server.requests).singleElement().asString().contains("Host: shop.s3.localhost");
    }
  }

  /** The SDK treats the property as it treats {@code AWS_REGION}. */
  @Test
  void theRegionOfTheEnvironmentHoldsForAnEndpoint() throws IOException {
    System.setProperty("aws.region", "eu-south-9");
    try (ScriptedS3 server = new ScriptedS3(directory, false, _ -> listing(""));
        ObjectStore store = new S3Store(server.bucket, SILENCE)) {
      store.list("");
      assertThat(server.requests).singleElement().asString().contains("/eu-south-9/s3/");
    }
  }

  /** A rule for a part of the folder would keep the files of all expired backups for ever. */
  @Test
  void theAdvisedLifecycleRuleFreesAllDeletedObjectsAndNoOthers() throws IOException {
    assertThat(Files.readString(Path.of("../docs/guide/backup.md")))
        .contains("backup_s3_url: s3://my-backups/orders\n", "\"Prefix\": \"orders/\"")
        .contains("\"NoncurrentVersionExpiration\"", "\"ExpiredObjectDeleteMarker\": true")
        .doesNotContain("\"Days\"", "\"Transitions\"");
  }
}
