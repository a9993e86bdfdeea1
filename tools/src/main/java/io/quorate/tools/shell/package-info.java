/**
 * {@code shell}: the CQL shell.
 *
 * <ul>
 *   <li>{@link io.quorate.tools.shell.ShellCommand}: the command; reads statements from a terminal,
 *       a file, an option or a pipe. {@code DiscreetHistory} keeps passwords out of its history.
 *   <li>{@link io.quorate.tools.shell.Interpreter}: runs statements and the shell's own commands.
 *       {@link io.quorate.tools.shell.Translation} understands commands of psql and MySQL.
 *   <li>{@link io.quorate.tools.shell.Screen}: the terminal, or the output of a script. {@code
 *       Colour} and {@code InputColours} colour the terminal.
 *   <li>{@link io.quorate.tools.shell.StatementSplitter}: splits text into statements; pure.
 *   <li>{@link io.quorate.tools.shell.SyntaxErrorText}: shows the place of a syntax error; pure.
 *       {@code SqlLessons} explains what CQL lacks of SQL, and {@code SimilarName} corrects a name.
 *   <li>{@code BriefDescription}, {@code Watch}, {@code ExternalEditor}: {@code \d}, {@code \watch}
 *       and {@code \e}.
 *   <li>{@link io.quorate.tools.shell.ResultPrinter}: prints rows as a table, JSON or CSV. {@link
 *       io.quorate.tools.shell.TracePrinter} prints the trace of a statement.
 *   <li>{@link io.quorate.tools.shell.CopyCommand}: a parsed {@code COPY}. {@link
 *       io.quorate.tools.shell.CopyTo} and {@link io.quorate.tools.shell.CopyFrom} run it, {@link
 *       io.quorate.tools.shell.RowImporter} keeps many rows in flight, and {@link
 *       io.quorate.tools.shell.CsvValues} converts values. {@code CsvReader} reads the rows of a
 *       file, in the {@code CsvFormat} that the command names or that {@code FormatGuess} finds.
 *   <li>{@link io.quorate.tools.shell.Completions}: tab completion. {@link
 *       io.quorate.tools.shell.Suggestions} chooses the words for a place in a statement, and
 *       {@link io.quorate.tools.shell.SchemaCache} reads the names in the background.
 * </ul>
 */
@NullMarked
package io.quorate.tools.shell;

import org.jspecify.annotations.NullMarked;
