/**
 * The shell's {@code COPY}: moves rows between a table and a CSV file.
 *
 * <ul>
 *   <li>{@link io.quorate.tools.copy.CopyCommand}: a parsed {@code COPY}, with its {@code
 *       CopyOption}s. {@code CopyColumn}: a column of its table.
 *   <li>{@link io.quorate.tools.copy.CopyTo} and {@link io.quorate.tools.copy.CopyFrom} run it.
 *       {@code CopyRetry} says when they send a request again, and {@code CopyProgress} shows their
 *       speed.
 *   <li>{@code RowImporter} keeps many rows in flight. {@code ImportTimestamps} orders them, {@code
 *       StaticCounters} adds each static counter once, and {@code RefusedRows} collects the rows
 *       that were not written.
 *   <li>{@code CsvReader} reads each {@code CsvRecord} of a file, in the {@code CsvFormat} that the
 *       command names or that {@code FormatGuess} finds. {@code LosslessReader} keeps bytes that
 *       are not valid text.
 *   <li>{@code CsvValues} converts values, with {@code CsvScalars}, {@code CollectionParser} and
 *       {@code TimeFormat}.
 * </ul>
 */
@NullMarked
package io.quorate.tools.copy;

import org.jspecify.annotations.NullMarked;
