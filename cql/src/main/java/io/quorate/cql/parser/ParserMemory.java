package io.quorate.cql.parser;

/**
 * The estimated memory for the tokens of one request. It depends on their number, and not on their
 * length: a literal of 4 MB is one token. Not thread-safe.
 */
public final class ParserMemory {
  /** Enough for every statement that is planned on a shard. */
  private static final long MIN_LIMIT_BYTES = 32 << 20;

  /** The memory of a token until it is parsed, and later of its part of the statement and plan. */
  private static final int TOKEN_BYTES = 80;

  /** The further memory of a token while it is in the parse tree. */
  private static final int TREE_BYTES = 320;

  private final long limitBytes;
  private long tokens;
  private long tokensInTree;

  /** Creates the account of a request; a small limit is raised to 32 MiB. */
  public ParserMemory(long limitBytes) {
    this.limitBytes = Math.max(MIN_LIMIT_BYTES, limitBytes);
  }

  /** The estimated size of the plans of the parsed statements, without their literals. */
  public long planBytes() {
    return tokens * TOKEN_BYTES;
  }

  /** Counts a token that the lexer has read. */
  void addToken() {
    tokens++;
    if (planBytes() + tokensInTree * TREE_BYTES > limitBytes) {
      throw new SyntaxException(
          "The text of this request has too many words, values and symbols: "
              + tokens
              + " fill the memory of the parser. Split it, bind whole collections to markers, or"
              + " raise max_statement_length");
    }
  }

  /**
   * Counts tokens that are added to the parse tree.
   *
   * @param count negative if they are removed
   */
  void addToTree(int count) {
    tokensInTree += count;
  }

  /**
   * Forgets the parse tree.
   *
   * @param unusedTokens the tokens that will be read again
   */
  void endTree(int unusedTokens) {
    tokensInTree = 0;
    tokens -= unusedTokens;
  }
}
