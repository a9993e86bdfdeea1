package io.quorate.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.fuzz.FuzzTarget.Parser;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Statements in which whole terms are replaced. Changed bytes seldom pass the grammar, so they
 * hardly reach the planner.
 *
 * <pre>
 * input := statement u8 | (place of a term u8 | replacement u8)*
 * </pre>
 */
final class TermFuzzing {
  private static final int MAX_EDITS = 8;
  private static final List<String> STATEMENTS = FuzzedNodes.script("rows", "queries", "changes");

  /** A string, a number, or a column. */
  private static final Pattern TERM =
      Pattern.compile("'[^']*'|(?<![\\w.])(\\d[\\w.-]*|[a-z])(?![\\w.])");

  /** In each replacement, @ stands for the old term. */
  private static final List<String> REPLACEMENTS =
      List.of(
          """
          a b c d e f g h i j k l m n o p q r s t u v w a.v a.m u.x null true ? '' 'a' '%a' '{}' 0x 0xff
          0 -1 1.5 NaN -Infinity 1e400 2147483647 -2147483648 9223372036854775807 -9223372036854775808
          1ns -178956970y '9999-12-31' now() {} [] (@) (@,@) [@] [@,@] {@} {@:@} {x:@} @,@ @[0] @['a']
          m[@] l[@] e[@..] -@ @+@ @-1 @*@ @/0 1%@ (blob)@ (decimal)@ (timestamp)@ (varint)@ token(@)
          ttl(@) writetime(@) count(@) max(@) sum(@) avg(@) abs(@) exp(@) log(@) round(@) floor(@,1h)
          to_json(@) from_json(@) to_date(@) min_timeuuid(@) blob_as_int(0x) blob_as_text(@) map_keys(@)
          collection_sum(@) mask_hash(@) mask_default(@) mask_outer(@,1,1) similarity_dot_product(@,f)
          """
              .split("\\s"));

  private TermFuzzing() {}

  static List<byte[]> seeds() {
    return IntStream.range(0, STATEMENTS.size()).mapToObj(i -> Inputs.of(i, new byte[1])).toList();
  }

  static Parser statements() {
    Parser node = ClientFuzzing.statements();
    return input -> {
      String cql = statement(input);
      try {
        node.parse(cql.getBytes(UTF_8));
      } catch (SimulatedWorld.SimulationFailure | AssertionError finding) {
        throw new AssertionError(cql, finding);
      }
    };
  }

  private static String statement(byte[] input) {
    StringBuilder cql = new StringBuilder(Inputs.choice(input, STATEMENTS));
    for (int at = 1; at + 1 < input.length && at < 2 * MAX_EDITS; at += 2) {
      List<MatchResult> terms = TERM.matcher(cql.toString()).results().toList();
      if (!terms.isEmpty()) {
        MatchResult term = Inputs.choice(Inputs.after(input, at), terms);
        String replacement = Inputs.choice(Inputs.after(input, at + 1), REPLACEMENTS);
        cql.replace(term.start(), term.end(), replacement.replace("@", term.group()));
      }
    }
    return cql.toString();
  }
}
