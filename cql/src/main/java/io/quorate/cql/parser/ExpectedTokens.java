package io.quorate.cql.parser;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.antlr.v4.runtime.BaseErrorListener;
import org.antlr.v4.runtime.CommonToken;
import org.antlr.v4.runtime.CommonTokenStream;
import org.antlr.v4.runtime.ListTokenSource;
import org.antlr.v4.runtime.RecognitionException;
import org.antlr.v4.runtime.Recognizer;
import org.antlr.v4.runtime.Token;
import org.antlr.v4.runtime.misc.ParseCancellationException;
import org.jspecify.annotations.Nullable;

/**
 * The tokens that can follow the beginning of a statement. A shell uses them to explain syntax
 * errors and to complete words.
 *
 * <p>Example: {@code SELECT a} can be followed by the words {@code FROM} and {@code AS}, and by the
 * symbols {@code , . [ (} and the operators.
 *
 * @param words keywords. Those that can also be names are left out where a name can follow
 * @param acceptsName whether the name of a table, column or another object can follow
 * @param acceptsValue whether a literal can follow
 * @param acceptsEnd whether the statement is complete
 */
public record ExpectedTokens(
    List<String> words,
    List<String> symbols,
    boolean acceptsName,
    boolean acceptsValue,
    boolean acceptsEnd) {

  public static final ExpectedTokens NONE =
      new ExpectedTokens(List.of(), List.of(), false, false, false);

  /** Longer texts are not examined, because each token of the grammar is tried after the text. */
  private static final int MAX_LENGTH = 10_000;

  /** Tokens that begin a literal or stand for one. {@link #acceptsValue} covers them. */
  private static final Set<String> LITERALS = Set.of("NULL", "NAN", "INFINITY", "-", "?", ":");

  /** The keywords that can also be names. Only a name can follow {@code USE}. */
  private static final Set<Integer> NAMES =
      IntStream.range(1, CqlParser.BOOLEAN)
          .filter(type -> isAccepted(type, List.of(new CommonToken(CqlParser.USE, "USE"))))
          .boxed()
          .collect(Collectors.toSet());

  public ExpectedTokens {
    words = List.copyOf(words);
    symbols = List.copyOf(symbols);
  }

  /**
   * Returns the tokens that can follow a text. Returns {@link #NONE} if the text is not the
   * beginning of a statement that is supported.
   */
  public static ExpectedTokens after(String beginning) {
    if (beginning.length() > MAX_LENGTH) {
      return NONE;
    }
    List<Token> before = new ArrayList<>(Tokens.lexer(beginning).getAllTokens());
    int refused = firstRefused(before);
    if (refused < before.size() || isAccepted(CqlParser.ANY, before)) {
      return NONE;
    }
    List<String> words = new ArrayList<>();
    List<String> symbols = new ArrayList<>();
    boolean acceptsName = isAccepted(CqlParser.IDENTIFIER, before);
    boolean acceptsValue = isAccepted(CqlParser.INTEGER, before);
    for (int type = 1; type < CqlParser.BOOLEAN; type++) {
      String text = CqlParser.VOCABULARY.getLiteralName(type).replace("'", "");
      boolean isWord = Character.isLetter(text.charAt(0));
      boolean isCovered =
          (acceptsName && NAMES.contains(type)) || (acceptsValue && LITERALS.contains(text));
      if (!isCovered && isAccepted(type, before)) {
        (isWord ? words : symbols).add(text);
      }
    }
    return new ExpectedTokens(words, symbols, acceptsName, acceptsValue, refused > before.size());
  }

  private static boolean isAccepted(int type, List<Token> before) {
    List<Token> tokens = new ArrayList<>(before);
    tokens.add(new CommonToken(type, "x"));
    return firstRefused(tokens) > before.size();
  }

  /**
   * Returns the index of the first token that the grammar refuses. It is the number of tokens if
   * the grammar refuses only the end, and larger if the tokens are a complete statement.
   */
  private static int firstRefused(List<Token> tokens) {
    CqlParser parser = new CqlParser(new CommonTokenStream(new ListTokenSource(tokens)));
    parser.removeErrorListeners();
    FirstError error = new FirstError();
    parser.addErrorListener(error);
    parser.addParseListener(new RuleDepth());
    try {
      tokens.forEach(new Nesting()::add);
      parser.query();
      return tokens.size() + 1;
    } catch (ParseCancellationException e) {
      return error.index;
    } catch (SyntaxException tooDeep) {
      return 0;
    }
  }

  /** Remembers the position of the first error, and ends the parser. */
  private static final class FirstError extends BaseErrorListener {
    private int index;

    @Override
    public void syntaxError(
        Recognizer<?, ?> recognizer,
        @Nullable Object symbol,
        int line,
        int column,
        String message,
        @Nullable RecognitionException error) {
      if (symbol instanceof Token refused) {
        index = refused.getTokenIndex();
      }
      throw new ParseCancellationException(message);
    }
  }
}
