package io.quorate.sstable.block;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.lang.ref.Cleaner;

/**
 * Memory outside the heap that is freed as a whole. The owner calls {@link #free}. If the owner is
 * dropped without that, the garbage collector frees the memory. Safe for concurrent use.
 */
public final class NativeMemory implements SegmentAllocator {
  private static final Cleaner CLEANER = Cleaner.create();

  private final Arena arena;
  private final Cleaner.Cleanable cleanable;

  @SuppressWarnings("MustBeClosedChecker") // by free, or by the cleaner
  public NativeMemory() {
    // Memory of Arena.ofAuto would count against the JVM's limit for direct buffers.
    this(Arena.ofShared());
  }

  /**
   * @param arena a shared arena, which is closed by {@link #free}
   */
  NativeMemory(Arena arena) {
    this.arena = arena;
    this.cleanable = CLEANER.register(this, arena::close);
  }

  @Override
  public MemorySegment allocate(long bytes, long alignment) {
    return arena.allocate(bytes, alignment);
  }

  /** Frees the memory. A later access to it fails. May be called again. */
  public void free() {
    cleanable.clean();
  }
}
