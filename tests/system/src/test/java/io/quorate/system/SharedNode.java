package io.quorate.system;

import io.quorate.client.Session;
import io.quorate.metadata.schema.KeyspaceMetadata;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * One node for the test classes of a JVM that only send statements. They run one after the other,
 * and each finds the node without keyspaces. A class that changes settings or roles, or reads
 * metrics, starts a node of its own.
 */
public final class SharedNode {
  public static final String ADDRESS = Subnet.reserve().address(1);

  private static InProcessNode node;

  private SharedNode() {}

  /** A class of its own, because JUnit also creates it where there is no {@link #ADDRESS}. */
  public static final class Extension implements BeforeAllCallback, AfterAllCallback {
    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
      if (node == null) {
        Path directory = Files.createTempDirectory("quorate-shared");
        node = new InProcessNode(directory, ADDRESS, "");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(directory)));
      }
      node.awaitReady();
    }

    @Override
    public void afterAll(ExtensionContext context) {
      try (Session session = Clients.connect(ADDRESS)) {
        for (KeyspaceMetadata keyspace : node.metadata().keyspaces()) {
          session.execute("DROP KEYSPACE \"" + keyspace.name() + '"');
        }
      }
      node.assertNoTaskFailed();
    }
  }

  private static void delete(Path directory) {
    node.stop();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.toList().reversed()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
