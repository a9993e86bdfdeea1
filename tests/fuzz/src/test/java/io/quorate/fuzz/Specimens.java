package io.quorate.fuzz;

import io.quorate.backup.feature.BackupFeature;
import io.quorate.environment.ObjectStore;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.environment.simulated.SimulatedFileSystem;
import io.quorate.metadata.backup.BackupRequest;
import io.quorate.metadata.roles.Requester;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The messages and files of one run of a cluster: statements, a backup, a join and a crash. */
final class Specimens {
  private static @Nullable Specimens made;

  final List<Request> requests = new ArrayList<>();
  final List<Response> responses = new ArrayList<>();
  final List<byte[]> messages = new ArrayList<>();

  /** The files of the first node by their paths, and the objects of the backup by their keys. */
  final Map<String, byte[]> files = new TreeMap<>();

  final FuzzedNodes nodes =
      new FuzzedNodes(
          PeerFuzzing.NODES,
          message -> {
            messages.add(message);
            return message;
          });

  /** The value of each of {@link ValueFuzzing#COLUMNS}. */
  final List<byte[]> values = ValueFuzzing.read(nodes);

  static Specimens get() throws IOException {
    if (made == null) {
      made = new Specimens();
    }
    return made;
  }

  private Specimens() throws IOException {
    PeerFuzzing.OPERATIONS.forEach(operation -> operation.accept(nodes));
    ClientFuzzing.converse(this::send);
    saveFiles(".*\\.log");
    backUp();
    FuzzedNodes.script("changes")
        .forEach(cql -> send(FuzzedNodes.query(cql, ConsistencyLevel.ONE)));
    saveFiles(".*(?<!\\.log)");
    nodes.addNode();
    nodes.hosts.get(1).crash();
    FuzzedNodes.script("rows").forEach(cql -> send(FuzzedNodes.query(cql, ConsistencyLevel.ALL)));
    FuzzedNodes.script("rows").forEach(cql -> send(FuzzedNodes.query(cql, ConsistencyLevel.ONE)));
    nodes.world.runFor(TimeUnit.SECONDS.toNanos(15));
    saveFiles(".*\\.hints");
    nodes.start(1);
    PeerFuzzing.OPERATIONS.forEach(operation -> operation.accept(nodes)); // the replicas differ now
    nodes.world.runFor(TimeUnit.SECONDS.toNanos(15));
    ObjectStore store = BackupFeature.of(nodes.firstParts()).backup().store();
    for (ObjectStore.Entry object : store.list("")) {
      files.put(object.key(), store.get(object.key()));
    }
  }

  private Response send(Request request) {
    requests.add(request);
    responses.add(nodes.send(request));
    return responses.getLast();
  }

  private void backUp() {
    BackupRequest request = new BackupRequest(FileFuzzing.BACKUP, "", "", false, false);
    nodes.onFirst(() ->
        BackupFeature.of(nodes.firstParts())
            .backup()
            .control()
            .commands(Requester.NODE)
            .begin(request, new RecordingCallback<>()));
    nodes.await(() -> nodes.first().metadata().backups().newestWhole() != null);
  }

  private void saveFiles(String pattern) throws IOException {
    SimulatedFileSystem disk = nodes.hosts.getFirst().disk();
    for (Path path : disk.files()) {
      if (path.toString().matches(pattern) && disk.size(path) <= 1 << 20) {
        files.put(path.toString(), disk.readAll(path));
      }
    }
  }
}
