package io.quorate.sstable.block;

import com.github.luben.zstd.Zstd;
import io.quorate.sstable.row.ByteWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes a dictionary from samples of the blocks that it will compress. Not thread-safe. */
public final class DictionaryTrainer {
  /** The data is at least this many times as large as its dictionary. */
  private static final int DATA_PER_BYTE = 64;

  /** The samples are this many times as large as the dictionary. */
  private static final int SAMPLES_PER_BYTE = 16;

  /** Less data would get a smaller dictionary than Zstandard accepts. */
  public static final int LEAST_DATA_BYTES = 256 * DATA_PER_BYTE;

  /** One of this number of samples is not used for the training, but to test its result. */
  private static final int TEST_EVERY = 8;

  private static final int MIN_SAMPLES = 2 * TEST_EVERY;

  /** Later parts of a block can refer to its start, so they gain little from a dictionary. */
  private static final int MAX_SAMPLE_BYTES = 16 << 10;

  private final long dataBytes;
  private final DeltaEncoder encoder = new DeltaEncoder();
  private final List<byte[]> training = new ArrayList<>();
  private final List<byte[]> tests = new ArrayList<>();

  /**
   * @param dataBytes the size of all data before compression
   */
  public DictionaryTrainer(long dataBytes) {
    this.dataBytes = dataBytes;
  }

  /** Returns the size of the dictionary that suits the data; 0 if the data is too small. */
  public int dictionaryBytes() {
    return dataBytes < LEAST_DATA_BYTES
        ? 0
        : (int) Math.min(dataBytes / DATA_PER_BYTE, CompressionDictionary.MAX_BYTES);
  }

  /** Returns the number of samples that it needs, if the blocks have this size. */
  public int wantedSamples(long blockBytes) {
    return dictionaryBytes() * SAMPLES_PER_BYTE / Math.clamp(blockBytes, 256, MAX_SAMPLE_BYTES);
  }

  /** Adds a packed block. */
  public void add(ByteWriter packed) {
    ByteWriter deltas = encoder.encode(packed);
    byte[] sample = Arrays.copyOf(deltas.bytes(), Math.min(deltas.length(), MAX_SAMPLE_BYTES));
    ((training.size() + tests.size()) % TEST_EVERY == 0 ? tests : training).add(sample);
  }

  /** Returns null if a dictionary would not pay. Takes up to a few tenths of a second. */
  public @Nullable CompressionDictionary train(long nowSeconds) {
    if (training.size() + tests.size() < MIN_SAMPLES) {
      return null;
    }
    double plainShare = compressedShare(null);
    if (plainShare > 0.95) {
      return null; // images or encrypted values
    }
    byte[] bytes = new byte[dictionaryBytes()];
    long length =
        Zstd.trainFromBuffer(training.toArray(byte[][]::new), bytes, false, StrongCompressor.LEVEL);
    if (Zstd.isError(length)) {
      return null; // the samples are too small or too uniform
    }
    CompressionDictionary trained =
        new CompressionDictionary(Arrays.copyOf(bytes, (int) length), nowSeconds);
    double savedShare = plainShare - compressedShare(trained);
    // It takes room in each SSTable and in memory.
    return savedShare > plainShare / 32 && savedShare * dataBytes > 2 * length ? trained : null;
  }

  /** Returns the samples, in the form that Zstandard gets. */
  public List<byte[]> samples() {
    return Stream.concat(tests.stream(), training.stream()).toList();
  }

  /** Returns the first sample as a dictionary, without any training; null if there is none. */
  public @Nullable CompressionDictionary excerpt(long nowSeconds) {
    return tests.isEmpty()
        ? null
        : new CompressionDictionary(Arrays.copyOf(tests.getFirst(), dictionaryBytes()), nowSeconds);
  }

  private double compressedShare(@Nullable CompressionDictionary dictionary) {
    ByteWriter out = new ByteWriter(MAX_SAMPLE_BYTES);
    long bytes = 0;
    try (StrongCompressor compressor = new StrongCompressor(dictionary)) {
      for (byte[] sample : tests) {
        compressor.compress(sample, sample.length, out);
        bytes += sample.length;
      }
    }
    return (double) out.length() / bytes;
  }
}
