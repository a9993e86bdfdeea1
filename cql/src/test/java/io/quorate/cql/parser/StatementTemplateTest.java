package io.quorate.cql.parser;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.antlr.v4.runtime.Token;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, a statement that is not prepared gets other values than its text has. */
class StatementTemplateTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          SELECT m['a'], 1 FROM t WHERE k IN (1,-2.5) | SELECT m['a'], 1 FROM t WHERE k IN (?,?)
          update t1 set "1'"={'it''s':0xFF}, b=TRUE   | update t1 set "1'"={?:?}, b=?
          UPDATE t SET c=c+1, d=1h, e=null WHERE k=1  | UPDATE t SET c=c+1, d=1h, e=null WHERE k=?
          DELETE FROM t WHERE k = 1 AND c = ?         | DELETE FROM t WHERE k = 1 AND c = ?
          DELETE FROM t WHERE k = 1 -- 2              | DELETE FROM t WHERE k = 1 -- 2
          DELETE FROM t WHERE k = 1 AND c = $$ 2 $$   | DELETE FROM t WHERE k = 1 AND c = $$ 2 $$
          """)
  void replacesOnlyCertainLiterals(String statement, String template) {
    assertThat(template(statement).text()).isEqualTo(template);
  }

  @Test
  void aStatementWithAPasswordHasNoTemplate() {
    assertThat(StatementTemplate.of("CREATE ROLE a WITH PASSWORD = $$secret$$")).isNull();
  }

  @Test
  @Tag("soak")
  void theLexerReadsTheSameLiterals() {
    String[] pieces =
        ("1|23|-|+|.|e|E|0x|f|h|µs|P|T|true|falſe|'|''|\"|$$|/|*|?|:|,|(| | | |\n|é|_|from|select"
                + "|12345678-1234-1234-1234-123456789abc|abcdefab-1234-1234-1234-123456789012")
            .split("\\|", -1);
    Random random = new Random(1);
    int literals = 0;
    for (int round = 0; round < 50_000; round++) {
      StringBuilder statement = new StringBuilder("UPDATE ");
      random.ints(8, 0, pieces.length).forEach(i -> statement.append(pieces[i]));
      StatementTemplate template = template(statement.toString());
      assertThat(tokens(template.text(), template.literals()))
          .as("%s", statement)
          .isEqualTo(tokens(statement.toString(), List.of()));
      literals += template.literals().size();
    }
    assertThat(literals).isGreaterThan(2_000);
  }

  private static StatementTemplate template(String statement) {
    return Objects.requireNonNull(StatementTemplate.of(statement));
  }

  /** Returns the kinds and texts of the tokens, with some literals in place of the markers. */
  private static List<String> tokens(String text, List<Term.Literal> literals) {
    List<String> tokens = new ArrayList<>();
    int used = 0;
    for (Token token : Tokens.lexer(text).getAllTokens()) {
      String word = token.getText();
      if (word.equals("?") && used < literals.size()) {
        Term.Literal literal = literals.get(used++);
        tokens.add(literal.kind() + " " + literal.text());
      } else {
        String kind = CqlLexer.VOCABULARY.getSymbolicName(token.getType());
        tokens.add(
            kind + " " + (token.getType() == CqlLexer.STRING ? TermBuilder.unquoted(word) : word));
      }
    }
    return tokens;
  }
}
