package io.quorate.sstable.commitlog;

import io.quorate.environment.Shard;
import io.quorate.sstable.row.ApplyCallback;
import io.quorate.sstable.row.ApplyOutcome;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.Mutation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * The records of one shard on their way to the commit log, and the callers that wait for them. A
 * batch has one owner at a time: first the shard that fills it, then the log's thread. After it was
 * written, the shards on which callers wait read it; the last of them clears it and gives it back.
 */
final class LogBatch {
  private static final int INITIAL_BYTES = 16 << 10;
  private static final int LARGEST_KEPT_BYTES = 4 << 20;

  /** Size of a record's head: the length u32 and the checksum u32 of its payload. */
  static final int HEAD_BYTES = 8;

  /** The records, one after the other. Their positions in a segment are not known yet. */
  ByteWriter bytes = new ByteWriter(INITIAL_BYTES);

  /** The waiting callers, by the index of the shard on which they are called back. */
  private final List<List<ApplyCallback>> waiting;

  private final LogAppender owner;
  private int awaited;
  private int awaitedBefore;

  /** True if the batch is synced even when no caller waits for it. */
  boolean syncForced;

  LogBatch(LogAppender owner, int shardCount) {
    this.owner = owner;
    this.waiting = new ArrayList<>(shardCount);
    for (int i = 0; i < shardCount; i++) {
      waiting.add(new ArrayList<>());
    }
  }

  /** Begins a record, and returns its offset for {@link #endRecord}. */
  int beginRecord(int payloadBytes) {
    bytes.reserve(HEAD_BYTES + payloadBytes);
    int start = bytes.length();
    bytes.putInt(payloadBytes);
    bytes.putInt(0);
    return start;
  }

  void add(int generation, Mutation mutation) {
    bytes.putInt(generation);
    bytes.putInt(mutation.sizeBytes());
    bytes.put(mutation.bytes());
  }

  void endRecord(int start) {
    int payload = start + HEAD_BYTES;
    bytes.setInt(start + 4, CommitLogFormat.crc(bytes.bytes(), payload, bytes.length() - payload));
  }

  void await(Shard shard, ApplyCallback callback) {
    waiting.get(shard.index()).add(callback);
    awaited++;
  }

  /** Number of callers that have begun to wait since the last call. */
  int newlyAwaited() {
    int newly = awaited - awaitedBefore;
    awaitedBefore = awaited;
    return newly;
  }

  boolean needsSync() {
    return syncForced || awaited > 0;
  }

  /** Number of callers that wait on a shard. */
  int waitingOn(Shard shard) {
    return waiting.get(shard.index()).size();
  }

  /** Calls the callers back that wait on a shard. Called on that shard. */
  void callBack(Shard shard, ApplyOutcome outcome) {
    for (ApplyCallback callback : waiting.get(shard.index())) {
      callback.applied(outcome);
    }
  }

  /** Tells the shard that has filled this batch that the log does not have its records. */
  void reportRefused() {
    Map<UUID, NavigableSet<Long>> tokens = new TreeMap<>();
    byte[] records = bytes.bytes();
    int recordEnd = 0;
    for (int at = 0; at < bytes.length(); ) {
      if (at == recordEnd) {
        recordEnd = at + HEAD_BYTES + ByteReader.intAt(records, at);
        at += HEAD_BYTES;
      }
      int mutation = at + CommitLogFormat.MUTATION_HEAD_BYTES;
      at = mutation + ByteReader.intAt(records, mutation - Integer.BYTES);
      int table = mutation + Mutation.TABLE_OFFSET;
      tokens
          .computeIfAbsent(
              new UUID(ByteReader.longAt(records, table), ByteReader.longAt(records, table + 8)),
              id -> new TreeSet<>())
          .add(ByteReader.longAt(records, mutation + Mutation.TOKEN_OFFSET));
    }
    owner.refused(tokens);
  }

  /** All callers were called back. */
  void giveBack() {
    clear();
    owner.giveBack(this);
  }

  private void clear() {
    if (bytes.bytes().length > LARGEST_KEPT_BYTES) {
      bytes = new ByteWriter(INITIAL_BYTES);
    }
    bytes.clear();
    waiting.forEach(List::clear);
    awaited = 0;
    awaitedBefore = 0;
    syncForced = false;
  }
}
