package io.quorate.cql.request;

import io.quorate.protocol.BoundValues;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The location of a value in an array. Reused; not thread-safe. */
public final class ValueSlot {
  private static final byte[] NOTHING = {};

  public byte[] bytes = NOTHING;
  public int offset;

  /** The length in bytes, {@link BoundValues#NULL} or {@link BoundValues#UNSET}. */
  public int length = BoundValues.NULL;

  public void set(byte @Nullable [] value) {
    if (value == null) {
      setNull();
    } else {
      set(value, 0, value.length);
    }
  }

  public void set(byte[] newBytes, int newOffset, int newLength) {
    bytes = newBytes;
    offset = newOffset;
    length = newLength;
  }

  void setNull() {
    set(NOTHING, 0, BoundValues.NULL);
  }

  public void setUnset() {
    set(NOTHING, 0, BoundValues.UNSET);
  }

  public boolean isUnset() {
    return length == BoundValues.UNSET;
  }

  public boolean isNull() {
    return length == BoundValues.NULL;
  }

  public boolean isAbsent() {
    return length < 0;
  }

  public byte @Nullable [] copy() {
    return length < 0 ? null : Arrays.copyOfRange(bytes, offset, offset + length);
  }
}
