/**
 * The CQL parser. {@link io.quorate.cql.parser.CqlText} applies the grammar (Cql.g4) and returns a
 * {@link io.quorate.cql.parser.ParsedStatement}, which consists of {@link
 * io.quorate.cql.parser.Term}s, {@link io.quorate.cql.parser.Relation}s and {@link
 * io.quorate.cql.parser.Selector}s. A selection and all other values share the terms, but not the
 * rules of the grammar. The parser does not know the schema: names and types are text. All values
 * are immutable. {@link io.quorate.cql.parser.ExpectedTokens} lists what can follow an incomplete
 * statement. A {@link io.quorate.cql.parser.Fingerprint} is a statement without its values. A
 * {@link io.quorate.cql.parser.StatementTemplate} has markers in place of its literals. A {@link
 * io.quorate.cql.parser.StatementOutline} shortens a batch or transaction for logs. {@link
 * io.quorate.cql.parser.PasswordText} hides the passwords of invalid statements. {@link
 * io.quorate.cql.parser.SqlLessons} explains what CQL lacks of SQL. {@code UnclosedText} names a
 * quote, comment or bracket without an end.
 *
 * <p>A statement may have several megabytes. {@code Characters} and {@code Tokens} read it without
 * a copy, and {@code TreePruning} converts its parts as soon as they are parsed. {@link
 * io.quorate.cql.parser.ParserMemory}, {@code Nesting} and {@code RuleDepth} limit heap and stack.
 * {@code NumberListLexer} reads a long list of numbers as one token.
 */
@NullMarked
package io.quorate.cql.parser;

import org.jspecify.annotations.NullMarked;
