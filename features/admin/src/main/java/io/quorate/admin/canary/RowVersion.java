package io.quorate.admin.canary;

import io.netty.buffer.ByteBuf;

/**
 * The version of a canary that was written or read, and its encoding in messages.
 *
 * <pre>
 *   version i64 | ownership epoch i64
 * </pre>
 *
 * @param version {@link CanaryRow#MISSING} if there is no row
 * @param ownershipEpoch epoch of the last change of ownership that the writer or reader knew
 */
record RowVersion(long version, long ownershipEpoch) {

  static RowVersion read(ByteBuf in) {
    return new RowVersion(in.readLong(), in.readLong());
  }

  void write(ByteBuf out) {
    out.writeLong(version).writeLong(ownershipEpoch);
  }
}
