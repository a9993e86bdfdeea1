package io.quorate.tools.copy;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A row of a file.
 *
 * @param text the row as it is in the file, with the end of its last line
 * @param line the number of its first line, from 1
 * @param problem the reason why the values cannot be trusted; null if there is none
 * @param isTypical false if the programs with this dialect would have written it in another way
 */
record CsvRecord(
    List<@Nullable String> values,
    String text,
    long line,
    @Nullable String problem,
    boolean isTypical) {}
