package io.quorate.tools.copy;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A row of a file.
 *
 * @param absent the positions of the columns that the row does not mention. Their values are null
 * @param text the row as it is in the file, with the end of its last line
 * @param problem the reason why this row is refused; null if there is none
 * @param doubt the reason why the whole file may be misread; null if there is none
 */
record CsvRecord(
    List<@Nullable String> values,
    Set<Integer> absent,
    String text,
    @Nullable String problem,
    @Nullable String doubt) {}
