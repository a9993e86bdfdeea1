package io.quorate.admin.http;

import io.quorate.admin.api.NodeAnswers;
import io.quorate.admin.api.NodeAnswers.EncryptionStatus;
import io.quorate.admin.api.NodeAnswers.KeyState;
import io.quorate.admin.api.NodeAnswers.KeyUse;
import io.quorate.admin.api.TaskAnswers.StartedTasks;
import io.quorate.admin.http.AdminServer.Reply;
import io.quorate.admin.http.AdminServer.Responder;
import io.quorate.environment.Callback;
import io.quorate.environment.FileFailure;
import io.quorate.environment.encrypted.MasterKeys;
import io.quorate.node.core.NodeCore;
import io.quorate.node.keys.BackupKeys;
import io.quorate.node.keys.DataFiles.Area;
import io.quorate.node.keys.Encryption;
import io.quorate.node.keys.Encryption.Amount;
import io.quorate.node.keys.Encryption.Group;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Encryption at rest. The POST requests answer at once, with the IDs of their tasks. */
final class EncryptionApi {
  private final NodeCore node;
  private final Encryption encryption;
  private final BackupKeys backupKeys;
  private final Executor rotations;
  private final Executor counts;

  /** True while files are counted. That reads each header, so requests must not pile up. */
  private final AtomicBoolean isCounting = new AtomicBoolean();

  private EncryptionApi(NodeCore node, Encryption encryption) {
    this.node = node;
    this.encryption = encryption;
    this.backupKeys =
        new BackupKeys(
            encryption,
            node.hostId(),
            () -> node.config().backups(),
            () -> node.metadata().backups());
    this.rotations = node.environment().background().serial("encryption");
    this.counts = node.environment().background().serial("encryption");
  }

  static void addTo(AdminServer server, NodeCore node, @Nullable Encryption encryption) {
    if (encryption == null) {
      String advice =
          "set encryption_key_file or encryption_key_command in quorate.yaml, and restart the node";
      AdminServer.Route off = (request, reply) -> reply.error(400, "encryption is off: " + advice);
      server.answer(NodeAnswers.ENCRYPTION, request -> new EncryptionStatus(false, null));
      server.add(NodeAnswers.ROTATE_KEY, off);
      server.add(NodeAnswers.ENCRYPT, off);
      return;
    }
    EncryptionApi api = new EncryptionApi(node, encryption);
    server.add(NodeAnswers.ENCRYPTION, (request, reply) -> api.status(reply));
    server.answer(NodeAnswers.ROTATE_KEY, request -> api.rotate());
    server.answer(NodeAnswers.ENCRYPT, request -> api.rewrite());
  }

  private void status(Responder reply) {
    if (isCounting.getAndSet(true)) {
      reply.error(503, "another request counts the files; try again");
      return;
    }
    counts.execute(() -> {
      Reply answer;
      try {
        answer = Reply.json(describe(backupKeys.count()));
      } catch (IOException e) {
        answer = Reply.error(500, FileFailure.describe(e));
      } finally {
        isCounting.set(false);
      }
      reply.accept(answer);
    });
  }

  private EncryptionStatus describe(Map<Group, Amount> counted) {
    MasterKeys keys = encryption.keys();
    Set<String> ids = new LinkedHashSet<>(keys.ids());
    counted.keySet().stream().map(Group::keyId).filter(Objects::nonNull).sorted().forEach(ids::add);
    List<KeyState> described = new ArrayList<>();
    for (String id : ids) {
      Map<String, Amount> areas = areas(counted, id);
      String state;
      if (id.equals(keys.currentId())) {
        state = "current";
      } else if (!keys.ids().contains(id)) {
        state = "missing";
      } else {
        state = areas.isEmpty() ? "unused" : "needed";
      }
      described.add(new KeyState(id, state, areas));
    }
    return new EncryptionStatus(true, new KeyUse(described, areas(counted, null)));
  }

  private static Map<String, Amount> areas(Map<Group, Amount> counted, @Nullable String keyId) {
    Map<String, Amount> areas = new LinkedHashMap<>();
    for (Area area : Area.values()) {
      Amount amount = counted.get(new Group(keyId, area));
      if (amount != null) {
        areas.put(area.name().toLowerCase(Locale.ROOT), amount);
      }
    }
    return areas;
  }

  private StartedTasks rotate() {
    StorageTask task = new StorageTask(StorageTask.Kind.KEY_ROTATION, "encryption keys");
    node.tasks().add(task);
    StartedTasks begun = new StartedTasks(null, node.tasks().ids(List.of(task)));
    rotations.execute(() -> {
      try {
        Path backups = node.config().backups().directory();
        int changed = encryption.rotate(backups, node.hostId(), backupKeys.ids(), task);
        String current = encryption.keys().currentId();
        task.end(StorageTask.State.DONE, "moved " + changed + " files to key " + current);
      } catch (IOException e) {
        task.end(
            task.isCancelled() ? StorageTask.State.CANCELLED : StorageTask.State.FAILED,
            FileFailure.describe(e));
      }
    });
    return begun;
  }

  /** Includes the internal tables, such as the log of batches. */
  private StartedTasks rewrite() {
    List<StorageTask> tasks =
        node.engine().tableIds().stream()
            .map(id -> node.engine().maintenance().encrypt(id, Callback.ended(() -> {})))
            .toList();
    return new StartedTasks(tasks.size(), node.tasks().ids(tasks));
  }
}
