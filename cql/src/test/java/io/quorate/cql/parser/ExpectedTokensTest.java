package io.quorate.cql.parser;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** If this breaks, the shell suggests words that do not help, or none. */
class ExpectedTokensTest {
  private static ExpectedTokens after(String text) {
    return ExpectedTokens.after(text);
  }

  @Test
  void onlyTokensThatCanFollowAreReturned() {
    assertThat(after("SELECT *").words()).containsExactly("FROM");
    assertThat(after("SELECT a").words()).containsExactly("AS", "FROM");
    assertThat(after("SELECT a").symbols()).contains(",", "*").doesNotContain("=", ")");
    assertThat(after("SELECT * FROM t").words())
        .containsExactly(
            "ALLOW", "BYPASS", "CHANGES", "GROUP", "LIMIT", "ORDER", "PER", "USING", "WHERE");
    assertThat(after("").words()).contains("SELECT", "INSERT", "CREATE").doesNotContain("FROM");
  }

  @Test
  void namesAndValuesAreNotListedAsWords() {
    ExpectedTokens column = after("INSERT INTO t (a, ");
    assertThat(column.acceptsName()).isTrue();
    assertThat(column.words()).isEmpty();
    ExpectedTokens limit = after("SELECT * FROM t LIMIT");
    assertThat(limit)
        .isEqualTo(new ExpectedTokens(limit.words(), limit.symbols(), false, true, false));
    assertThat(limit.words()).isEmpty();
    assertThat(limit.symbols()).isEmpty();
  }

  @Test
  void theEndIsExpectedAfterACompleteStatement() {
    assertThat(after("SELECT * FROM t").acceptsEnd()).isTrue();
    assertThat(after("SELECT * FROM").acceptsEnd()).isFalse();
  }

  @Test
  void nothingIsExpectedAfterAnErrorOrInAStatementThatIsNotSupported() {
    assertThat(after("SELECT FROM FROM")).isEqualTo(ExpectedTokens.NONE);
    assertThat(after("CREATE TRIGGER a ON")).isEqualTo(ExpectedTokens.NONE);
    assertThat(after("(".repeat(1_000))).isEqualTo(ExpectedTokens.NONE);
    assertThat(after("SELECT ".repeat(10_000))).isEqualTo(ExpectedTokens.NONE);
  }
}
