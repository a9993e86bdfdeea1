package io.quorate.coordinator.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.sun.management.ThreadMXBean;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Internode.MalformedPayload;
import io.quorate.coordinator.internode.Wire;
import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.environment.Invariant;
import io.quorate.environment.simulated.Seeds;
import io.quorate.protocol.Murmur3;
import io.quorate.sstable.ReadCommand;
import io.quorate.sstable.row.Digest;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.Slice;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * If this breaks, a replica reads other rows than it was asked for, or a damaged message stops a
 * node or takes its memory.
 */
class ReadCodecTest {
  private static final List<Long> SEEDS = Seeds.of(25);

  /** A decoder may allocate a few times the size of its message, and never what a length says. */
  private static final long MAX_ALLOCATED_BYTES = 512 << 10;

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  enum Kind {
    READ(true) {
      @Override
      void write(ByteBuf out, Random random) {
        new RowsRequest(
                new ReadCommand(uuid(random), random.nextLong(), key(random), limits(random, true)),
                random.nextBoolean() ? AwaitedUpdates.ALL : AwaitedUpdates.OF_DATACENTER)
            .write(out);
      }

      @Override
      void copy(ByteBuf in, ByteBuf out) {
        RowsRequest.read(in).write(out);
      }
    },
    RANGE(true) {
      @Override
      void write(ByteBuf out, Random random) {
        Wire.writeId(out, uuid(random));
        ReadCodec.writePosition(out, position(random));
        out.writeLong(random.nextLong());
        out.writeInt(1 + random.nextInt(1_000));
        ReadCodec.writeUpdates(
            out, new AwaitedUpdates(AwaitedUpdates.Scope.ALL, random.nextInt(60_000)));
        ReadCodec.writeLimits(out, limits(random, false));
        out.writeLong(random.nextLong()).writeBoolean(random.nextBoolean());
      }

      @Override
      void copy(ByteBuf in, ByteBuf out) {
        RangeRequest.read(in).write(out);
      }
    },
    MUTATION(false) {
      @Override
      void write(ByteBuf out, Random random) {
        byte[] key = key(random);
        byte[] fragment = fragment(random);
        out.writeBytes(Mutation.of(uuid(random), Murmur3.token(key), key, fragment).bytes());
      }

      @Override
      void copy(ByteBuf in, ByteBuf out) {
        out.writeBytes(ReadCodec.readMutation(in).bytes());
      }
    },
    RESULT(false) {
      @Override
      void write(ByteBuf out, Random random) {
        byte[] reached = random.nextBoolean() ? rowKey(random.nextInt(100)) : null;
        ReadCodec.writeResult(out, new ReadResult(fragment(random), random.nextInt(100), reached));
      }

      @Override
      void copy(ByteBuf in, ByteBuf out) {
        ReadCodec.writeResult(out, ReadCodec.readResult(in));
      }
    },
    DIGEST(true) {
      @Override
      void write(ByteBuf out, Random random) {
        out.writeLong(random.nextLong()).writeLong(random.nextLong());
      }

      @Override
      void copy(ByteBuf in, ByteBuf out) {
        Digest digest = ReadCodec.readDigest(in);
        out.writeLong(digest.high()).writeLong(digest.low());
      }
    },
    RANGE_RESULT(true) {
      @Override
      void write(ByteBuf out, Random random) {
        List<PartitionRows> partitions = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
          byte[] key = key(random);
          partitions.add(new PartitionRows(Murmur3.token(key), key, fragment(random)));
        }
        ReadCodec.writeRows(
            out, new RangeRows(partitions, random.nextBoolean() ? position(random) : null));
      }

      @Override
      void copy(ByteBuf in, ByteBuf out) {
        ReadCodec.writeRows(out, ReadCodec.readRows(in));
      }
    };

    /** True if each part has a length. Otherwise the last part ends with the message. */
    final boolean hasLengths;

    Kind(boolean hasLengths) {
      this.hasLengths = hasLengths;
    }

    /** Writes a message with random contents. */
    abstract void write(ByteBuf out, Random random);

    /** Reads a message and writes what was read. */
    abstract void copy(ByteBuf in, ByteBuf out);
  }

  private static UUID uuid(Random random) {
    return new UUID(random.nextLong(), random.nextLong());
  }

  private static byte[] key(Random random) {
    byte[] key = new byte[1 + random.nextInt(20)];
    random.nextBytes(key);
    return key;
  }

  private static byte[] rowKey(int row) {
    return new byte[] {0x40, (byte) row};
  }

  private static RangePosition position(Random random) {
    return new RangePosition(
        random.nextLong(),
        random.nextBoolean() ? key(random) : new byte[0],
        random.nextBoolean() ? rowKey(random.nextInt(100)) : new byte[0]);
  }

  private static ReadLimits limits(Random random, boolean mayBeReversed) {
    List<Slice> slices = new ArrayList<>();
    for (int row = random.nextInt(40); row < 100; row += 2 + random.nextInt(60)) {
      slices.add(new Slice(rowKey(row), rowKey(row + 1)));
    }
    return new ReadLimits(
        slices,
        random.nextBoolean(),
        mayBeReversed && random.nextBoolean(),
        random.nextBoolean() ? Integer.MAX_VALUE : 1 + random.nextInt(1_000),
        random.nextLong());
  }

  private static byte[] fragment(Random random) {
    FragmentWriter out = new FragmentWriter().begin();
    for (int row = random.nextInt(40); row < 100; row += 1 + random.nextInt(50)) {
      long micros = 1L + random.nextInt(1_000);
      byte[] value = new byte[random.nextInt(30)];
      random.nextBytes(value);
      out.beginRow(rowKey(row)).rowLiveness(micros).cell(1, null, micros, value).endRow();
    }
    return out.finish();
  }

  private static byte[] message(Kind kind, Random random) {
    ByteBuf out = Unpooled.buffer();
    kind.write(out, random);
    return ByteBufUtil.getBytes(out);
  }

  /** Makes the JVM initialise all classes, so that their memory does not count. */
  @BeforeAll
  static void decodeOneOfEach() {
    for (Kind kind : Kind.values()) {
      kind.copy(Unpooled.wrappedBuffer(message(kind, new Random(0))), Unpooled.buffer());
    }
  }

  /** Decodes a message. Returns the copy of its contents; null if it was refused. */
  private static byte @Nullable [] copy(Kind kind, byte[] message) {
    ByteBuf out = Unpooled.buffer(message.length + 64);
    long before = THREADS.getCurrentThreadAllocatedBytes();
    try {
      Internode.decode(
          Unpooled.wrappedBuffer(message),
          in -> {
            kind.copy(in, out);
            return kind;
          });
      return ByteBufUtil.getBytes(out);
    } catch (MalformedPayload e) {
      assertThat(e.getCause())
          .isNotInstanceOf(Invariant.Broken.class)
          .isInstanceOfAny(IllegalArgumentException.class, IndexOutOfBoundsException.class);
      return null;
    } finally {
      assertThat(THREADS.getCurrentThreadAllocatedBytes() - before).isLessThan(MAX_ALLOCATED_BYTES);
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("seeded")
  void whatIsWrittenIsRead(Kind kind) {
    for (long seed : SEEDS) {
      byte[] message = message(kind, Seeds.random(seed));
      assertThat(copy(kind, message)).as("seed %s", seed).isEqualTo(message);
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("seeded")
  void aTruncatedMessageIsRefusedOrShorter(Kind kind) {
    for (long seed : SEEDS) {
      byte[] message = message(kind, Seeds.random(seed));
      for (int length = 0; length < message.length; length++) {
        byte[] truncated = Arrays.copyOf(message, length);
        byte[] copy = copy(kind, truncated);
        if (copy != null) {
          assertThat(kind.hasLengths).as("seed %s, %s bytes", seed, length).isFalse();
          assertThat(copy).isEqualTo(truncated);
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("seeded")
  @Tag("soak")
  void aFlippedBitDoesNoHarm(Kind kind) {
    int refused = 0;
    for (long seed : SEEDS) {
      byte[] message = message(kind, Seeds.random(seed));
      for (int bit = 0; bit < 8 * message.length; bit++) {
        message[bit / 8] ^= (byte) (1 << bit % 8);
        refused += copy(kind, message) == null ? 1 : 0;
        message[bit / 8] ^= (byte) (1 << bit % 8);
      }
    }
    // Every digest is a valid one.
    assertThat(refused > 0).isEqualTo(kind != Kind.DIGEST);
  }

  /** A length that was cut would make the rest of the message unreadable. */
  @Test
  void lengthsThatDoNotFitAreNotWritten() {
    ByteBuf out = Unpooled.buffer();
    Wire.writeBytes16(out, new byte[0xFFFF]);
    assertThat(Wire.readBytes16(out)).hasSize(0xFFFF);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Wire.writeBytes16(out, new byte[0x10000]));
    List<Slice> slices = new ArrayList<>();
    for (int row = 0; row <= 0xFFFF; row++) {
      slices.add(Slice.ofRow(new byte[] {0x40, (byte) (row >> 8), (byte) row}));
    }
    ReadLimits limits = new ReadLimits(slices, false, false, 1, 0);
    assertThatIllegalArgumentException().isThrownBy(() -> ReadCodec.writeLimits(out, limits));
  }
}
