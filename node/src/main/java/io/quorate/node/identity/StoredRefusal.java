package io.quorate.node.identity;

import static io.quorate.environment.Procedure.steps;

import io.quorate.environment.FileSystem;
import io.quorate.node.config.StartupException;
import io.quorate.node.core.NodeCore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a node that its peers have shown to be in the wrong place, and keeps the reason in {@code
 * data/REFUSED}. Otherwise a service manager would restart the node until it finds no peer that
 * objects. Safe for concurrent use.
 */
public final class StoredRefusal {
  /** An operator creates this file to let a copy, or a node that was refused, start once. */
  public static final String CONSENT_FILE = "original-is-off";

  /** The same for a cluster whose disks have all gone back. The node forgets its peers' marks. */
  public static final String ALL_BACK_FILE = "all-went-back";

  private static final Logger log = LoggerFactory.getLogger(StoredRefusal.class);
  private static final String FILE_NAME = "REFUSED";

  /** The longest time for which the stop waits for a disk that hangs. */
  private static final long STORE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final NodeCore node;
  private final Consumer<String> stop;
  private volatile @Nullable String reason;

  /**
   * @param stop gets the reason, in one line for the operator. It may be called twice
   */
  StoredRefusal(NodeCore node, Consumer<String> stop) {
    this.node = node;
    this.stop = stop;
  }

  /** Returns whether the operator lets the node start, although it may be a copy. Blocks. */
  public static boolean hasConsent(FileSystem files, Path directory) {
    return files.exists(directory.resolve(CONSENT_FILE))
        || files.exists(directory.resolve(ALL_BACK_FILE));
  }

  /**
   * Checks the directory at a start. Blocks.
   *
   * @throws StartupException if the node was refused, and the operator has not consented since
   */
  public static void check(FileSystem files, Path directory) throws IOException {
    Path file = directory.resolve(FILE_NAME);
    if (files.exists(file) && !hasConsent(files, directory)) {
      throw new StartupException(
          "this node was stopped earlier: "
              + new String(files.readAll(file), StandardCharsets.UTF_8).strip());
    }
  }

  /** Ends a refusal, and deletes the consent: the next copy would have it too. Blocks. */
  public static void useUpConsent(FileSystem files, Path directory) throws IOException {
    for (String name : List.of(FILE_NAME, CONSENT_FILE, ALL_BACK_FILE)) {
      files.deleteIfExists(directory.resolve(name));
    }
  }

  /** Returns the reason why this node has stopped; null if it was not refused. */
  public @Nullable String reason() {
    return reason;
  }

  Path pathOf(String consent) {
    return node.config().dataDirectory().resolve(consent);
  }

  /** Ends all messages at once, stores the reason, and stops the node. */
  void refuse(String why) {
    node.shard()
        .execute(() -> {
          if (reason == null) {
            reason = why;
            node.ring().raft().stop();
            node.environment().messaging().stop();
            storeAndStop(why);
          }
        });
  }

  private void storeAndStop(String why) {
    Path file = node.config().dataDirectory().resolve(FILE_NAME);
    byte[] text = (why + "\n").getBytes(StandardCharsets.UTF_8);
    var late = node.shard().schedule(STORE_NANOS, () -> stop.accept(why));
    steps()
        .on(
            node.environment().background().serial("refusal"),
            () -> node.environment().files().replace(file, text))
        .ifFailed(failure ->
            log.error(
                "the cluster has refused this node, but that cannot be recorded on its disk: {}."
                    + " Do not start it again with this data directory",
                failure))
        .run(late::cancel)
        .run(() -> stop.accept(why))
        .start(node.shard());
  }
}
