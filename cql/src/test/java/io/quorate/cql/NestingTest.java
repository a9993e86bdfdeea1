package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * If this breaks, a statement with many brackets overflows the stack of a shard and stops the node.
 * The test uses a quarter of a shard's stack, because interpreted code on a busy machine needs
 * larger frames.
 */
class NestingTest {
  private static final int QUARTER_OF_A_STACK = 256 << 10;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "INSERT INTO t (k, li) VALUES (1, | [ | ])",
        "INSERT INTO t (k, li) VALUES (1, | {1: | })",
        "INSERT INTO t (k, tu) VALUES (1, | ( | ))",
        "SELECT i FROM t WHERE k = | (int) | 1",
        "SELECT i FROM t WHERE k = | f( | )",
        "SELECT i | .f | FROM t",
        "SELECT i | [1] | FROM t",
        "SELECT i FROM t WHERE k = | - | 1",
        "SELECT i FROM t WHERE | ( | k = 1)",
        "SELECT | token( | k) FROM t",
        "SELECT | i + | 1 FROM t",
        "SELECT | (1 * | i FROM t",
        "SELECT | [ | i FROM t",
        "SELECT | {i: | i FROM t",
        "SELECT i FROM t WHERE k = | 1 - | 1",
        "SELECT i FROM t WHERE k = | abs( | 1",
        "SELECT | cast( | i as int) FROM t",
        "CREATE TABLE u (k int PRIMARY KEY, v | list< | >)",
        "CREATE TABLE u (k int PRIMARY KEY, v | frozen<list< | >)",
        "CREATE TABLE u (k int PRIMARY KEY, v | tuple<int, | >)",
      })
  @Tag("soak")
  void nestedStatementsFitIntoAQuarterOfAStack(String start, String nested, String end)
      throws Exception {
    for (int depth = 10; depth < 1_200; depth += depth / 4) {
      String opened = start + nested.repeat(depth);
      assertThat(failureOf(opened + end)).as("depth %d", depth).isNull();
      assertThat(failureOf(opened + closing(nested).repeat(depth) + end)).isNull();
    }
  }

  /** Returns the closing brackets for {@code nested}. */
  private static String closing(String nested) {
    return new StringBuilder(nested.replaceAll("[^(\\[{<]", ""))
        .reverse()
        .toString()
        .replace('(', ')')
        .replace('[', ']')
        .replace('{', '}')
        .replace('<', '>');
  }

  private static @Nullable Throwable failureOf(String text) throws InterruptedException {
    AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    Thread thread = new Thread(null, () -> run(text), "small stack", QUARTER_OF_A_STACK);
    thread.setUncaughtExceptionHandler((which, thrown) -> failure.set(thrown));
    thread.start();
    thread.join();
    return failure.get();
  }

  private static void run(String text) {
    Cql cql = new Cql();
    cql.run("CREATE TABLE t (k int PRIMARY KEY, i int, li list<int>, tu tuple<int, int>)");
    Request.Query request = new Request.Query(text, QueryParameters.of(ConsistencyLevel.ONE));
    cql.answer(answer -> cql.processor.query(request, cql.client, answer));
  }
}
