package io.quorate.sstable.compaction;

import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of a merge for one range of tokens. The table gets the result of each stage at once, and
 * the inputs that end in its range are deleted. So a merge needs little room, however large it is.
 * Example:
 *
 * <pre>
 * tokens    0        30        60       99
 * inputs    |-- A --| |-- B --| |-- C --|      the fragments of an older merge
 *           |------------ D ------------|      flushed later
 *
 * stage 1 reads A and D up to 29, and replaces A
 * stage 2 reads B and D from 30 to 59, and replaces B
 * stage 3 reads C and D from 60 on, and replaces C and D
 * </pre>
 *
 * <p>Until the last stage, reads and a restart find all of D. So D counts as outside of stages 1
 * and 2: they keep the tombstones that may cover its data.
 *
 * @param inputs the SSTables that have some of the tokens
 * @param replaced the inputs that no later stage reads
 * @param bytes the estimated size of the inputs within the tokens
 */
record MergeStage(TokenRange tokens, List<SSTable> inputs, List<SSTable> replaced, long bytes) {

  /** Returns the only stage of a merge that is not divided. */
  static MergeStage whole(List<SSTable> inputs) {
    return new MergeStage(TokenRange.ALL, inputs, inputs, CompactionJob.bytes(inputs));
  }

  /** Divides a merge into stages of about a size. A stage ends where an input ends. */
  static List<MergeStage> divide(List<SSTable> inputs, long stageBytes) {
    if (CompactionJob.bytes(inputs) <= stageBytes) {
      return List.of(whole(inputs));
    }
    long[] ends =
        inputs.stream().mapToLong(input -> input.tokens().last()).distinct().sorted().toArray();
    long[] bytesUpTo = new long[ends.length];
    for (SSTable input : inputs) {
      for (int i = 0; i < ends.length; i++) {
        bytesUpTo[i] += bytesUpTo(input, ends[i]);
      }
    }
    List<MergeStage> stages = new ArrayList<>();
    long first = Long.MIN_VALUE;
    long doneBytes = 0;
    for (int i = 0; i < ends.length; i++) {
      if (bytesUpTo[i] - doneBytes >= stageBytes - stageBytes / 4 || i == ends.length - 1) {
        // Inputs that end soon after are taken along. Otherwise they would stay for another stage.
        long limit = bytesUpTo[i] + stageBytes / 4;
        while (i + 1 < ends.length && bytesUpTo[i + 1] <= limit) {
          i++;
        }
        stages.add(of(inputs, new TokenRange(first, ends[i]), bytesUpTo[i] - doneBytes));
        first = ends[i] + 1;
        doneBytes = bytesUpTo[i];
      }
    }
    return stages;
  }

  private static long bytesUpTo(SSTable input, long token) {
    if (!input.coversToken(token)) {
      return token < input.statistics().minToken() ? 0 : input.fileBytes();
    }
    return input.bytesIn(List.of(new TokenRange(Long.MIN_VALUE, token)));
  }

  private static MergeStage of(List<SSTable> all, TokenRange tokens, long bytes) {
    List<SSTable> inputs = all.stream().filter(input -> input.spans(List.of(tokens))).toList();
    List<SSTable> replaced =
        inputs.stream().filter(input -> input.tokens().last() <= tokens.last()).toList();
    return new MergeStage(tokens, inputs, replaced, bytes);
  }

  /** Returns the size at which the result is cut, so that its fragments are about equally large. */
  long outputBytes(long fragmentBytes) {
    long count = Math.round((double) bytes / fragmentBytes);
    return count <= 1 ? Long.MAX_VALUE : bytes / count + fragmentBytes / 8;
  }
}
