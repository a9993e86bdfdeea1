package io.quorate.environment.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.environment.Bucket;
import io.quorate.environment.DirectoryStore;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.environment.ObjectStore;
import io.quorate.environment.ObjectStore.Entry;
import io.quorate.environment.Randomness;
import io.quorate.environment.encrypted.EncryptedFiles;
import io.quorate.environment.encrypted.MasterKeys;
import io.quorate.environment.simulated.SimulatedWorld;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * If this breaks, a backup is incomplete or unreadable in one kind of store, or the simulated store
 * promises more than S3 does.
 */
@Tag("ci")
class ObjectStoreTest {
  private static final Duration SILENCE = Duration.ofSeconds(30);
  private static final Randomness RANDOM = new Random(1)::nextLong;
  private static final String OLD_KEY = "A".repeat(43) + "=";
  private static final String NEW_KEY = "B".repeat(42) + "A=";

  @TempDir private static Path directory;
  private static SeaweedFs server;

  enum Kind {
    DIRECTORY,
    SIMULATED,
    S3,
    ENCRYPTED_S3;

    ObjectStore newStore() throws IOException {
      String folder = "cluster/" + UUID.randomUUID();
      return switch (this) {
        case DIRECTORY ->
            new DirectoryStore(new NioFileSystem(), RANDOM, directory.resolve(folder));
        case SIMULATED -> new SimulatedWorld(1).bucket("any").open(server.bucket(folder));
        case S3 -> new S3Store(server.bucket(folder), SILENCE);
        case ENCRYPTED_S3 -> encrypted(S3.newStore(), OLD_KEY);
      };
    }
  }

  @BeforeAll
  static void start() throws IOException {
    server = new SeaweedFs(directory.resolve("server"));
  }

  @AfterAll
  static void stop() throws IOException {
    if (server != null) {
      server.close();
    }
  }

  private static ObjectStore encrypted(ObjectStore store, String keys) throws IOException {
    return new EncryptedFiles(new NioFileSystem(), RANDOM, MasterKeys.parse("test", keys))
        .protect(store);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static byte[] ofThreeParts() {
    byte[] bytes = new byte[2 * S3Upload.LEAST_PART_BYTES + 12_345];
    new Random(2).nextBytes(bytes);
    return bytes;
  }

  @ParameterizedTest
  @EnumSource
  void objectsAreStoredListedAndDeleted(Kind kind) throws IOException {
    try (ObjectStore store = kind.newStore()) {
      assertThat(store.list("")).isEmpty();
      store.put("a/b/one", bytes("old"));
      store.put("a/b/one", bytes("one"));
      store.put("a/empty", new byte[0]);
      store.put("ab/two", bytes("two"));

      assertThat(store.get("a/b/one")).asString().isEqualTo("one");
      assertThat(store.get("a/empty")).isEmpty();
      assertThat(store.list("a")).map(Entry::key).containsExactly("a/b/one", "a/empty");
      assertThat(store.children("")).containsExactly("a", "ab");
      assertThat(store.children("a")).containsExactly("b", "empty");

      store.delete("a/b/one");
      store.delete("a/b/one");
      assertThat(store.exists("a/b/one")).isFalse();
      assertThat(store.exists("ab/two")).isTrue();
      assertThatThrownBy(() -> store.get("a/b/one")).isInstanceOf(NoSuchFileException.class);
      assertThat(store.list("")).map(Entry::key).containsExactly("a/empty", "ab/two");
    }
  }

  @ParameterizedTest
  @EnumSource
  void aLargeObjectIsReadAtAnyPosition(Kind kind) throws IOException {
    byte[] bytes = ofThreeParts();
    try (ObjectStore store = kind.newStore()) {
      store.put("large", bytes);
      assertThat(Arrays.mismatch(store.get("large"), bytes)).isEqualTo(-1);
      try (StoredFile object = store.open("large")) {
        Random random = new Random(3);
        for (int i = 0; i < 20; i++) {
          ByteBuffer some = ByteBuffer.allocate(random.nextInt(600_000));
          int position = random.nextInt(bytes.length - some.capacity());
          object.readFully(some, position);
          assertThat(some.flip()).isEqualTo(ByteBuffer.wrap(bytes, position, some.limit()));
        }
        assertThat(object.read(ByteBuffer.allocate(1), bytes.length)).isEqualTo(-1);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void anUnfinishedUploadIsInvisibleAndCanBeAborted(Kind kind) throws IOException {
    try (ObjectStore store = kind.newStore()) {
      StoredFile ofKilledNode = store.upload("files/large", 0);
      ofKilledNode.write(ByteBuffer.wrap(ofThreeParts()), 0);
      try (StoredFile givenUp = store.upload("files/small", 0)) {
        givenUp.write(ByteBuffer.allocate(10), 0);
      }
      assertThat(store.list("")).isEmpty();

      store.abortUploads("files");
      assertThatThrownBy(
              () -> {
                try (ofKilledNode) {
                  ofKilledNode.sync();
                }
              })
          .isInstanceOf(IOException.class);
      assertThat(store.list("")).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource
  void theFirstClaimWins(Kind kind) throws IOException {
    try (ObjectStore store = kind.newStore()) {
      assertThat(store.claim("OWNER", bytes("first"))).asString().isEqualTo("first");
      assertThat(store.claim("OWNER", bytes("second"))).asString().isEqualTo("first");
      assertThat(store.list("")).containsExactly(new Entry("OWNER", 5));
    }
  }

  @Test
  @Tag("soak")
  void ofClaimsAtTheSameTimeAtMostOneWins() throws Exception {
    try (ObjectStore store = Kind.S3.newStore();
        ExecutorService threads = Executors.newFixedThreadPool(2)) {
      for (int round = 0; round < 10; round++) {
        String key = "OWNER" + round;
        Function<String, Callable<Boolean>> claim =
            name -> () -> Arrays.equals(store.claim(key, bytes(name)), bytes(name));
        assertThat(threads.invokeAll(List.of(claim.apply("a"), claim.apply("b"))))
            .filteredOn(each -> each.state() == Future.State.SUCCESS && each.resultNow())
            .hasSizeLessThan(2);
      }
    }
  }

  @Test
  @Tag("soak")
  void aListingContinuesAfterItsFirstPage() throws IOException {
    try (ObjectStore store = Kind.S3.newStore()) {
      for (int i = 0; i < 1_001; i++) {
        store.put("many/" + i, new byte[0]);
      }
      assertThat(store.list("many")).hasSize(1_001);
      assertThat(store.children("many")).hasSize(1_001);
    }
  }

  @Test
  void anObjectThatIsReplacedIsNotReadAsAMixture() throws IOException {
    try (ObjectStore store = Kind.S3.newStore()) {
      store.put("key", bytes("one"));
      try (StoredFile object = store.open("key")) {
        store.put("key", bytes("two"));
        assertThatThrownBy(() -> object.read(ByteBuffer.allocate(3), 0))
            .hasMessageEndingWith("/key: the object was replaced while it was read");
      }
    }
  }

  @Test
  void anEncryptedObjectHidesItsContentAndShowsThatItsKeyIsOld() throws IOException {
    ObjectStore plain = Kind.SIMULATED.newStore();
    ObjectStore before = encrypted(plain, OLD_KEY);
    before.put("secret", bytes("swordfish"));
    plain.put("open", bytes("herring"));

    assertThat(plain.get("secret")).asString().doesNotContain("swordfish");
    assertThat(before.get("open")).asString().isEqualTo("herring");
    assertThat(before.hasOutdatedEncryption("secret")).isFalse();
    assertThat(before.hasOutdatedEncryption("open")).isTrue();
    assertThat(encrypted(plain, OLD_KEY + "\n" + NEW_KEY).hasOutdatedEncryption("secret")).isTrue();
  }

  @Test
  void eachMistakeInTheAddressHasAClearErrorAndNeverLooksLikeAnEmptyStore() throws IOException {
    URI endpoint = server.bucket("").endpoint();
    Path ca = server.bucket("").caFile();
    Path good = server.bucket("").credentialsFile();
    Path wrong = directory.resolve("wrong");
    Files.writeString(wrong, Files.readString(good).replace("test-secret", "hunter2"));
    Path malformed = Files.writeString(directory.resolve("malformed"), "hunter2\n");

    fails(new Bucket("backups", "", endpoint, null, wrong, ca, false), "access is denied");
    fails(new Bucket("backups", "", endpoint, null, malformed), "needs the lines [default]");
    fails(new Bucket("backups", "", endpoint, null, directory.resolve("no")), "does not exist");
    fails(new Bucket("backups", "", endpoint, null, good), "backup_s3_ca_file");
    fails(new Bucket("backups", "", endpoint, null, good, good, false), "has no certificate");
    fails(new Bucket("backups", "", URI.create("http://127.0.211.1:1"), null, good), "refused");
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      URI address = URI.create("http://127.0.0.1:" + silent.getLocalPort());
      try (ObjectStore store =
          new S3Store(new Bucket("backups", "", address, null, good), Duration.ofMillis(100))) {
        assertThatThrownBy(() -> store.list("")).hasMessageContaining("timed out");
      }
    }
    try (ObjectStore store =
        new S3Store(new Bucket("typo", "", endpoint, null, good, ca, false), SILENCE)) {
      assertThatThrownBy(() -> store.list(""))
          .hasMessage("s3://typo: there is no bucket typo; create it");
    }
  }

  private static void fails(Bucket bucket, String reason) throws IOException {
    try (ObjectStore store = new S3Store(bucket, SILENCE)) {
      assertThatThrownBy(() -> store.exists("key"))
          .isInstanceOf(IOException.class)
          .hasMessageStartingWith("s3://backups/key: ")
          .hasMessageContaining(reason)
          .hasMessageNotContaining("hunter2");
    }
  }
}
