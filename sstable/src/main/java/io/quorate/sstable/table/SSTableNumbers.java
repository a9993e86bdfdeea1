package io.quorate.sstable.table;

import io.quorate.environment.FileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Gives numbers to new SSTables. A number is not reused while a file with it is in the directory of
 * a table or in the quarantine. Otherwise an old quarantined file could be taken for an SSTable
 * that is damaged now. Safe for concurrent use.
 */
public final class SSTableNumbers {
  /**
   * Names of SSTables: {@code 12.sst} in a table's directory, {@code <table id>-12.sst} and the
   * same with {@code .scrubbed} or {@code .writes} in the quarantine.
   */
  private static final Pattern FILE =
      Pattern.compile("(?:.*-)?(\\d{1,18})\\.sst(?:\\.scrubbed|\\.writes)?");

  private final AtomicLong next = new AtomicLong(1);

  public long next() {
    return next.getAndIncrement();
  }

  /** Excludes the numbers of all files in a directory. */
  public void excludeAllIn(FileSystem files, Path directory) throws IOException {
    for (String name : files.list(directory)) {
      Matcher matcher = FILE.matcher(name);
      if (matcher.matches()) {
        exclude(Long.parseLong(matcher.group(1)));
      }
    }
  }

  public void exclude(long number) {
    next.accumulateAndGet(number + 1, Math::max);
  }
}
