package io.quorate.testing;

import java.lang.reflect.Method;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Gives tests a {@link TestKeyspace} as a parameter. All tests of a process share one node, which
 * starts with the first of them. Works with JUnit 5 and 6.
 *
 * <pre>
 * &#064;ExtendWith(QuorateExtension.class)
 * class OrdersTest {
 *   &#064;Test
 *   void anOrderIsStored(TestKeyspace keyspace) {
 *     keyspace.execute("CREATE TABLE orders (id int PRIMARY KEY, item text)");
 * </pre>
 */
public final class QuorateExtension implements ParameterResolver {
  private static final ExtensionContext.Namespace NAMESPACE =
      ExtensionContext.Namespace.create(QuorateExtension.class);

  /** The number is added to the name, which may have 48 characters in all. */
  private static final int MAX_NAME = 36;

  private static final AtomicInteger KEYSPACES = new AtomicInteger();

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == TestKeyspace.class;
  }

  @Override
  public TestKeyspace resolveParameter(ParameterContext parameter, ExtensionContext context) {
    EmbeddedNode node = stored(context.getRoot(), EmbeddedNode.class, EmbeddedNode::start);
    return stored(context, TestKeyspace.class, () -> new TestKeyspace(node, keyspaceName(context)));
  }

  /** Returns the resource of a context. JUnit closes it at the end of the test, or of the run. */
  @SuppressWarnings("deprecation") // JUnit 5 has no other method for this
  private static <T extends AutoCloseable> T stored(
      ExtensionContext context, Class<T> type, Supplier<T> create) {
    Stored stored =
        context
            .getStore(NAMESPACE)
            .getOrComputeIfAbsent(type, key -> new Stored(create.get()), Stored.class);
    return type.cast(Objects.requireNonNull(stored).resource());
  }

  /** JUnit before 5.13, as in Spring Boot 3, closes only a {@code CloseableResource}. */
  @SuppressWarnings({"deprecation", "try"})
  private record Stored(AutoCloseable resource)
      implements ExtensionContext.Store.CloseableResource, AutoCloseable {
    @Override
    public void close() throws Exception {
      resource.close();
    }
  }

  /** Returns a name that is unique in this process, and that tells the test. */
  private static String keyspaceName(ExtensionContext context) {
    String test = context.getTestMethod().map(Method::getName).orElse("test");
    String letters = test.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9_]", "");
    return "t_"
        + letters.substring(0, Math.min(MAX_NAME, letters.length()))
        + "_"
        + KEYSPACES.incrementAndGet();
  }
}
