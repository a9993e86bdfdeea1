package io.quorate.environment.simulated;

import io.quorate.environment.Bucket;
import io.quorate.environment.ColdObjectException;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.environment.Invariant;
import io.quorate.environment.LimitedFile;
import io.quorate.environment.ObjectStore;
import io.quorate.environment.Randomness;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A bucket that all hosts share, and that outlives them. It refuses requests, loses requests and
 * answers, fills up, and damages objects.
 */
public final class SimulatedBucket {
  private final Randomness random;
  private final NavigableMap<String, byte[]> objects = new TreeMap<>();
  private final Set<String> cold = new TreeSet<>();
  private final List<Store.Upload> uploads = new ArrayList<>();
  private final LongConsumer block;
  private long readBytesPerSecond = Long.MAX_VALUE;
  private @Nullable String refusal;
  private double lossProbability;
  private long capacityBytes = Long.MAX_VALUE;
  private Observer observer = (request, key) -> {};

  /**
   * The kinds of requests. An upload makes a {@code PART} for each write, and then a {@code PUT}.
   */
  public enum Request {
    PART,
    PUT,
    GET,
    LIST,
    DELETE
  }

  /** Sees each request before it takes effect. It may fail the request, or cause other faults. */
  public interface Observer {
    void before(Request request, String key) throws IOException;
  }

  /**
   * @param block lets the current thread wait for some nanoseconds
   */
  SimulatedBucket(Randomness random, LongConsumer block) {
    this.random = random;
    this.block = block;
  }

  /** Lets each thread download at a rate. */
  public void slowReads(long bytesPerSecond) {
    readBytesPerSecond = bytesPerSecond;
  }

  /** Refuses all requests for a reason, such as bad credentials; null ends this. */
  public void refuse(@Nullable String reason) {
    refusal = reason;
  }

  /** Loses this share of the requests, and the same share of the answers to changes. */
  public void lose(double probability) {
    lossProbability = probability;
  }

  public void limitTo(long bytes) {
    capacityBytes = bytes;
  }

  public void observe(Observer next) {
    observer = next;
  }

  /** Flips a bit of an object that is not empty. */
  public void damage(String key) {
    byte[] bytes = Objects.requireNonNull(objects.get(key), key);
    bytes[random.nextInt(bytes.length)] ^= 1;
  }

  /** Moves an object to a storage class that serves no reads. */
  public void freeze(String key) {
    cold.add(key);
  }

  /** Returns the keys of all objects, in order. */
  public List<String> keys() {
    return List.copyOf(objects.keySet());
  }

  /** Returns the keys of the uploads that were neither completed nor aborted. */
  public List<String> unfinishedUploads() {
    return uploads.stream().map(upload -> upload.fullKey).toList();
  }

  /** Returns a client for a folder of this bucket. */
  public ObjectStore open(Bucket address) {
    return new Store(address);
  }

  private final class Store implements ObjectStore {
    private final Bucket address;

    Store(Bucket address) {
      this.address = address;
    }

    private String full(String key) {
      return ObjectStore.key(address.prefix(), key);
    }

    private String prefix(String folder) {
      return full(folder.isEmpty() ? "" : folder + "/");
    }

    private void send(Request request, String key) throws IOException {
      observer.before(request, full(key));
      if (refusal != null) {
        throw new IOException(describe(key) + ": " + refusal);
      }
      maybeLose(key);
    }

    private void maybeLose(String key) throws IOException {
      if (lossProbability > 0 && random.nextDouble() < lossProbability) {
        throw new IOException(describe(key) + ": the connection has failed: Connection reset");
      }
    }

    private void store(String key, byte[] bytes) throws IOException {
      if (capacityBytes != Long.MAX_VALUE
          && objects.values().stream().mapToLong(object -> object.length).sum() + bytes.length
              > capacityBytes) {
        throw new IOException(describe(key) + ": the store refuses the request (QuotaExceeded)");
      }
      objects.put(full(key), bytes);
      cold.remove(full(key));
    }

    @Override
    public String describe(String key) {
      return address.url(key);
    }

    @Override
    public StoredFile upload(String key, long sizeBytes) {
      Upload upload = new Upload(key);
      uploads.add(upload);
      return upload;
    }

    private final class Upload extends LimitedFile {
      private final String key;
      private final String fullKey;
      private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

      Upload(String key) {
        this.key = key;
        this.fullKey = full(key);
      }

      @Override
      public void write(ByteBuffer source, long position) throws IOException {
        Invariant.check(position == bytes.size(), "an object is written in order");
        send(Request.PART, key);
        byte[] part = new byte[source.remaining()];
        source.get(part);
        bytes.writeBytes(part);
      }

      @Override
      public long size() {
        return bytes.size();
      }

      @Override
      public void sync() throws IOException {
        send(Request.PUT, key);
        if (!uploads.contains(this)) {
          throw new IOException(describe(key) + ": the store refuses the request (NoSuchUpload)");
        }
        store(key, bytes.toByteArray());
        uploads.remove(this);
        maybeLose(key);
      }

      @Override
      public void close() throws IOException {
        if (uploads.contains(this)) {
          maybeLose(key);
          uploads.remove(this);
        }
      }
    }

    @Override
    public StoredFile open(String key) throws IOException {
      send(Request.GET, key);
      byte[] bytes = objects.get(full(key));
      if (bytes == null) {
        throw new NoSuchFileException(describe(key));
      }
      return new LimitedFile() {
        @Override
        public int read(ByteBuffer target, long position) throws IOException {
          if (position >= bytes.length) {
            return -1;
          }
          send(Request.GET, key);
          if (isCold(key)) {
            throw new ColdObjectException(describe(key));
          }
          if (!Arrays.equals(objects.get(full(key)), bytes)) {
            throw new IOException(describe(key) + ": the object was replaced while it was read");
          }
          int count = (int) Math.min(target.remaining(), bytes.length - position);
          target.put(bytes, (int) position, count);
          block.accept(count * 1_000_000_000L / readBytesPerSecond);
          return count;
        }

        @Override
        public long size() {
          return bytes.length;
        }
      };
    }

    @Override
    public boolean isCold(String key) {
      return cold.contains(full(key));
    }

    @Override
    public byte[] claim(String key, byte[] bytes) throws IOException {
      send(Request.PUT, key);
      if (!objects.containsKey(full(key))) {
        store(key, bytes.clone());
      }
      return get(key);
    }

    @Override
    public List<Entry> list(String folder) throws IOException {
      send(Request.LIST, folder);
      String prefix = prefix(folder);
      int skipped = prefix("").length();
      return objects.tailMap(prefix).entrySet().stream()
          .takeWhile(object -> object.getKey().startsWith(prefix))
          .map(object ->
              new Entry(
                  object.getKey().substring(skipped),
                  object.getValue().length,
                  cold.contains(object.getKey()) ? Tier.COLD : Tier.WARM))
          .toList();
    }

    @Override
    public List<String> children(String folder) throws IOException {
      int skipped = ObjectStore.key(folder, "").length();
      return list(folder).stream()
          .map(object -> object.key().substring(skipped).replaceFirst("/.*", ""))
          .sorted()
          .distinct()
          .toList();
    }

    @Override
    public void delete(String key) throws IOException {
      send(Request.DELETE, key);
      objects.remove(full(key));
      maybeLose(key);
    }

    @Override
    public void abortUploads(String folder) throws IOException {
      send(Request.LIST, folder);
      uploads.removeIf(upload -> upload.fullKey.startsWith(prefix(folder)));
    }

    @Override
    public void close() {}
  }
}
