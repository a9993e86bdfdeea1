package io.quorate.sstable.block;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * The hash table of the {@link BlockCache}: it maps the address of a block to its place. It uses
 * linear probing. One thread at a time changes it, and any thread reads it without a lock.
 *
 * <p>A reader may miss an entry that is being moved, which is a harmless cache miss. It never gets
 * the place of another address: a slot has no place while its address changes, and the reader
 * checks that the place was the same before and after it saw the address.
 */
final class PlaceTable {
  /** Neither an address nor a place. */
  static final long ABSENT = 0;

  /** The lowest bit of a place tells that the block was read since it got the place. */
  static final long WAS_READ = 1;

  private static final VarHandle WORDS = MethodHandles.arrayElementVarHandle(long[].class);

  /** An address and a place for each slot. A slot is known by the index of its address. */
  private final long[] words;

  private final int hashShift;
  private int count;

  PlaceTable() {
    this(128);
  }

  private PlaceTable(int wordCount) {
    words = new long[wordCount];
    hashShift = Long.SIZE - Integer.numberOfTrailingZeros(wordCount);
  }

  private int home(long address) {
    return (int) ((address * 0x9E37_79B9_7F4A_7C15L) >>> hashShift) & ~1;
  }

  private int next(int slot) {
    return (slot + 2) & (words.length - 1);
  }

  private long word(int index) {
    return (long) WORDS.getAcquire(words, index);
  }

  /** Returns the slot of an address, or the free slot that ends the search for it. */
  private int slotOf(long address) {
    int slot = home(address);
    for (long found = word(slot); found != address && found != ABSENT; found = word(slot)) {
      slot = next(slot);
    }
    return slot;
  }

  /** Returns the place of an address, and marks it as read. Returns {@link #ABSENT} for a miss. */
  long read(long address) {
    int slot = slotOf(address);
    long place = word(slot + 1);
    if (place == ABSENT || word(slot) != address || (word(slot + 1) ^ place) >>> 1 != 0) {
      return ABSENT;
    }
    if ((place & WAS_READ) == 0) {
      WORDS.compareAndSet(words, slot + 1, place, place | WAS_READ);
    }
    return place;
  }

  boolean contains(long address) {
    return words[slotOf(address)] == address;
  }

  /** Adds an address that the table does not have. */
  void add(long address, long place) {
    set(slotOf(address), address, place);
    count++;
  }

  /** Removes an address that the table has, and returns its place. */
  long remove(long address) {
    int hole = slotOf(address);
    long place = word(hole + 1);
    int mask = words.length - 1;
    // Later entries move into the hole if their search passes it (Knuth, algorithm 6.4 R).
    for (int slot = next(hole); words[slot] != ABSENT; slot = next(slot)) {
      if (((slot - home(words[slot])) & mask) >= ((slot - hole) & mask)) {
        set(hole, words[slot], word(slot + 1));
        hole = slot;
      }
    }
    set(hole, ABSENT, ABSENT);
    count--;
    return place;
  }

  private void set(int slot, long address, long place) {
    WORDS.setRelease(words, slot + 1, ABSENT);
    WORDS.setRelease(words, slot, address);
    WORDS.setRelease(words, slot + 1, place);
  }

  /** Returns whether half of the slots are used. */
  boolean isFull() {
    return count >= words.length / 4;
  }

  /** Returns a copy with twice as many slots. */
  PlaceTable doubled() {
    PlaceTable larger = new PlaceTable(2 * words.length);
    for (int slot = 0; slot < words.length; slot += 2) {
      if (words[slot] != ABSENT) {
        larger.add(words[slot], word(slot + 1));
      }
    }
    return larger;
  }
}
