package io.quorate.system.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Bucket;
import io.quorate.environment.real.SeaweedFs;
import io.quorate.node.TestTimeout;
import io.quorate.system.Clients;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import io.quorate.system.TestLauncher;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, backups do not work with a real S3 server, or the bucket is not enough for a
 * restore.
 */
@Tag("soak")
class S3BackupTest {
  private static final int ROWS = 20;

  @TempDir Path directory;

  private static String newKey(int number) {
    byte[] key = new byte[32];
    Arrays.fill(key, (byte) number);
    return Base64.getEncoder().encodeToString(key) + "\n";
  }

  @Test
  void encryptedBackupsAreScheduledDrilledAndRestoredByAnotherCluster() throws Exception {
    Path keys = Files.writeString(directory.resolve("keys"), newKey(1));
    Files.setPosixFilePermissions(keys, PosixFilePermissions.fromString("rw-------"));
    TestLauncher.install(directory);
    try (SeaweedFs s3 = new SeaweedFs(directory.resolve("s3"))) {
      Bucket bucket = s3.bucket("shop");
      Path credentials = Objects.requireNonNull(bucket.credentialsFile());
      String settings =
          """
          backup_s3_url: %s
          backup_s3_endpoint: %s
          backup_s3_region: us-east-1
          backup_s3_ca_file: %s
          backup_s3_credentials_file: %s
          encryption_key_file: %s
          """
              .formatted(bucket.url(""), bucket.endpoint(), bucket.caFile(), credentials, keys);

      try (TestCluster cluster =
          new TestCluster(directory.resolve("old")).with(settings).startNodes(2)) {
        cluster.shell(
            "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1};"
                + " CREATE TABLE app.t (k int PRIMARY KEY)");
        for (int k = 0; k < ROWS; k++) {
          cluster.session().execute("INSERT INTO app.t (k) VALUES (?)", k);
        }
        assertThat(cluster.tool(0, "backup", "monday"))
            .contains("is complete: 2 nodes", "s3://backups/shop");

        Files.writeString(keys, newKey(1) + newKey(2));
        cluster.atEachNode("encryption", "rotate");
        assertThat(cluster.tool(0, "encryption", "status"))
            .containsPattern("needed +backups")
            .doesNotContain("unused");
        assertThat(
                cluster.tool(
                    0,
                    "backup",
                    "schedule",
                    "--every",
                    "1d",
                    "--at",
                    "03:00",
                    "--keep",
                    "7",
                    "--keep-weeks",
                    "4",
                    "--keep-months",
                    "12"))
            .contains("every 1d from 03:00 UTC; keeps the last 7, 4 weekly, 12 monthly");
        await(() -> cluster.tool(0, "backup", "list").contains("auto-"));
        cluster.tool(0, "backup", "schedule", "--off");
        await(() -> !cluster.tool(0, "backup", "status").contains("Running"));
        cluster.tool(0, "backup", "delete", "monday");
        await(
            () -> cluster.tool(0, "-o", "json", "backup", "status").contains("\"sweeping\":false"));
        assertThat(cluster.tool(0, "encryption", "status")).contains("unused");

        Files.writeString(keys, newKey(2));
        assertThat(
                Clients.run(
                    0,
                    "drill",
                    "restore",
                    cluster.address(1),
                    "--address",
                    Subnet.reserve().address(1),
                    "--key-file",
                    keys.toString(),
                    "--s3-ca-file",
                    String.valueOf(bucket.caFile()),
                    "--s3-credentials-file",
                    credentials.toString()))
            .containsPattern("app.t +" + ROWS);
      }

      try (TestCluster cluster =
          new TestCluster(directory.resolve("new")).with(settings).startNodes(1)) {
        String listed = cluster.tool(0, "backup", "list");
        assertThat(listed).contains("another cluster", "unverified").doesNotContain("monday");
        String name = listed.lines().toList().getLast().replaceFirst(" .*", "");
        assertThat(cluster.tool(0, "backup", "verify", name)).contains("is intact");
        assertThat(cluster.tool(0, "restore", name)).contains("restored the backup schedule");
        await(() -> cluster.tool(0, "backup", "status").contains("Failed"));
        assertThat(cluster.shell("SELECT count(*) FROM app.t")).contains(Integer.toString(ROWS));
        assertThat(cluster.tool(1, "backup", "tuesday")).contains("belongs to another cluster");
        assertThat(cluster.tool(0, "backup", "take-over")).contains(name);
        assertThat(cluster.tool(0, "backup", "tuesday")).contains("is complete: 1 node");
      }
    } finally {
      TestLauncher.uninstall();
    }
  }

  private static void await(Callable<Boolean> condition) {
    TestTimeout.await().pollInterval(Duration.ofMillis(500)).until(condition);
  }
}
