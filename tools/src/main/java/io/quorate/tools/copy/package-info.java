/**
 * The shell's {@code COPY}: moves rows between a table and a file.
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
 *   <li>{@code FileFormat} chooses a {@code RecordReader}, which gives each {@code CsvRecord} of a
 *       {@code TextInput}: {@code CsvReader} for a {@code CsvFormat}, or {@code JsonLinesReader}.
 *       {@code CsvHeader} and {@code ColumnNames} find the columns.
 *   <li>It also chooses a {@code RecordWriter}: {@code CsvWriter}, {@code JsonLinesWriter} or
 *       {@code SheetWriter}.
 *   <li>{@code CsvValues} converts values, with {@code CsvScalars}, {@code CollectionParser} and
 *       {@code TimeFormat}.
 * </ul>
 */
@NullMarked
package io.quorate.tools.copy;

import org.jspecify.annotations.NullMarked;
