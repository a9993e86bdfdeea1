package io.quorate.sstable.index;

import io.quorate.sstable.row.ByteWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Divides the points of one segment of an SSTable into {@link CodeList}s. The first points are a
 * sample, from which it computes the {@link Centroids}. Rows arrive in the order of their tokens,
 * so this is usually a random sample. Of each further point it keeps only the code.
 *
 * <p>The <em>directory</em> of the segment is a {@link CodeList} too. It has the code of the
 * centroid of each stored list, and the address of that list as the key. Not thread-safe.
 */
public final class SegmentBuilder {
  private static final int MIN_SAMPLE = 8;
  private static final int MAX_SAMPLE = 16_384;
  private static final int MAX_POINTS = 1 << 18;

  /** The points of the sample for each centroid, if further points follow. */
  private static final int SAMPLE_PER_CENTROID = 16;

  /**
   * The first segment has fewer points and centroids, by up to this factor. Most SSTables are
   * small, and would otherwise have short lists, whose centroids take longer to read than their
   * codes. Short vectors have cheap centroids, so their factor is smaller.
   */
  private static final int MAX_FIRST_FACTOR = 8;

  /** The points for each centroid, if the sample is all. Each list has a fixed cost. */
  private static final int POINTS_PER_CENTROID = 128;

  /** A list of this size is stored, and another one with the same centroid begins. */
  private static final int LIST_BYTES = 64 << 10;

  /** The centroids no longer fit if the squared distances to them have grown by this factor. */
  private static final double MAX_DRIFT = 1.5;

  private static final int DRIFT_POINTS = 2_048;

  /** The store of the lists. */
  public interface Lists {
    /** Stores a list, and returns its address. */
    byte[] append(ByteWriter list) throws IOException;
  }

  private final Lists out;
  private final long memoryBytes;
  private final int factor;
  private final List<float[]> sample = new ArrayList<>();
  private final List<byte[]> sampleKeys = new ArrayList<>();
  private @Nullable Trained trained;
  private long usedBytes;
  private int count;

  /** The sum of the squared distances of the last points, and that of the first such group. */
  private double distances;

  private double firstDistances;
  private boolean hasDrifted;

  /** The state after the sample. */
  private record Trained(
      Centroids centroids, List<CodeList.Builder> lists, CodeList.Builder directory) {}

  /**
   * @param memoryBytes the memory for the sample, and later for the lists that are not stored yet
   * @param width the number of dimensions of a point
   * @param isFirst whether this is the first segment of its SSTable
   */
  public SegmentBuilder(Lists out, long memoryBytes, int width, boolean isFirst) {
    this.factor = isFirst ? Math.min(width / Long.SIZE, MAX_FIRST_FACTOR) : 1;
    this.out = out;
    this.memoryBytes = memoryBytes;
  }

  public boolean isEmpty() {
    return count == 0;
  }

  /** Returns whether the next point belongs into another segment. */
  public boolean isFull() {
    return trained != null
        && (hasDrifted || count >= MAX_POINTS / factor || usedBytes >= memoryBytes);
  }

  public void add(float[] point, byte[] key, int offset, int length) throws IOException {
    count++;
    if (trained != null) {
      noteDistance(assign(trained, point, key, offset, length));
      return;
    }
    sample.add(point);
    sampleKeys.add(Arrays.copyOfRange(key, offset, offset + length));
    usedBytes += (long) point.length * Float.BYTES + length;
    if (count == MAX_SAMPLE || (count >= MIN_SAMPLE && usedBytes >= memoryBytes)) {
      train(Math.max(2, count / SAMPLE_PER_CENTROID / factor));
    }
  }

  /** The rows of large partitions are no random sample. Each may be about another topic. */
  private void noteDistance(float squared) {
    distances += squared;
    if (count % DRIFT_POINTS == 0) {
      firstDistances = Math.max(firstDistances, count <= MAX_SAMPLE + DRIFT_POINTS ? distances : 0);
      hasDrifted = distances > MAX_DRIFT * firstDistances;
      distances = 0;
    }
  }

  private Trained train(int centroidCount) throws IOException {
    Centroids centroids = Centroids.of(sample, centroidCount);
    List<CodeList.Builder> lists = new ArrayList<>();
    centroids.all().forEach(centroid -> lists.add(new CodeList.Builder(centroid)));
    Trained state = new Trained(centroids, lists, new CodeList.Builder(centroids.mean()));
    trained = state;
    usedBytes = lists.stream().mapToLong(CodeList.Builder::memoryBytes).sum();
    for (int i = 0; i < sample.size(); i++) {
      assign(state, sample.get(i), sampleKeys.get(i), 0, sampleKeys.get(i).length);
    }
    sample.clear();
    sampleKeys.clear();
    return state;
  }

  private float assign(Trained state, float[] point, byte[] key, int offset, int length)
      throws IOException {
    int number = state.centroids.nearest(point);
    CodeList.Builder list = state.lists.get(number);
    usedBytes -= list.memoryBytes();
    float squared = list.add(point, key, offset, length);
    if (list.sizeBytes() >= LIST_BYTES) {
      store(list, state.directory);
      list = new CodeList.Builder(list.centroid());
      state.lists.set(number, list);
    }
    usedBytes += list.memoryBytes();
    return squared;
  }

  private void store(CodeList.Builder list, CodeList.Builder directory) throws IOException {
    byte[] address = out.append(list.encode());
    directory.add(list.centroid(), address, 0, address.length);
  }

  /** Stores the remaining lists, and returns the directory. The segment must not be empty. */
  public ByteWriter finish() throws IOException {
    Trained state = trained != null ? trained : train(Math.max(1, count / POINTS_PER_CENTROID));
    for (CodeList.Builder list : state.lists) {
      if (list.count() > 0) {
        store(list, state.directory);
      }
    }
    return state.directory.encode();
  }
}
