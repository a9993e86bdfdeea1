package io.quorate.coordinator.read;

import io.quorate.coordinator.quorum.Replanning;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.replica.AwaitedUpdates;
import io.quorate.coordinator.replica.VectorRequest;
import io.quorate.coordinator.request.NearestRead;
import io.quorate.coordinator.request.Neighbours;
import io.quorate.coordinator.request.Neighbours.Neighbour;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.sstable.VectorCommand;
import io.quorate.sstable.index.WantedRows;
import io.quorate.sstable.row.TokenRange;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Finds the candidates of a vector search in the indexes of the replicas. The nearest row may be
 * anywhere, so all subranges of the ring are asked at once.
 *
 * <p>The result is the union of the answers, with the highest of their floors. With R + W > N, an
 * asked replica has the newest vector of each row. Owned by the calling shard.
 */
public final class VectorLookup extends RingLookup<Neighbours, Neighbours> {
  private final NearestRead read;
  private final NavigableSet<Neighbour> found = new TreeSet<>();
  private float floor = Neighbours.NO_FLOOR;

  private VectorLookup(
      Replicas replicas,
      ClusterMetadata metadata,
      NearestRead read,
      RequestContext context,
      Callback<Neighbours, RequestFailure> answer) {
    super(replicas, metadata, context, answer);
    this.read = read;
  }

  public static void start(
      Replicas replicas,
      NearestRead read,
      RequestContext context,
      Callback<Neighbours, RequestFailure> answer) {
    Replanning.startRead(
        replicas,
        read.table(),
        context.deadlineNanos(),
        answer,
        (metadata, planned) ->
            new VectorLookup(replicas, metadata, read, context, planned).start());
  }

  private void start() {
    split(read.table(), read.tokens(), Integer.MAX_VALUE)
        .ifPresentOrElse(answer::failed, this::begin);
  }

  @Override
  VectorRequest request(List<TokenRange> tokens, AwaitedUpdates updates) {
    WantedRows wanted = new WantedRows(tokens, read.filter());
    return new VectorRequest(
        new VectorCommand(read.table().id(), read.space(), read.vector(), wanted, read.count()),
        read.nowSeconds(),
        updates);
  }

  @Override
  void addAnswer(Neighbours neighbours) {
    if (neighbours.isAbandoned()) {
      complete(neighbours);
      return;
    }
    found.addAll(neighbours.rows());
    if (!neighbours.areAll()) {
      raiseFloor(neighbours.floor());
    }
    while (found.size() > 2 * read.count()) { // the memory must not grow with the cluster
      raiseFloor(found.removeLast().score());
    }
  }

  @Override
  void conclude() {
    complete(new Neighbours(List.copyOf(found), floor, false));
  }

  private void raiseFloor(float score) {
    floor = Float.isNaN(floor) ? score : Math.max(floor, score);
  }
}
