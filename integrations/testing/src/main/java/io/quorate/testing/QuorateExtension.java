package io.quorate.testing;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Gives tests a {@link TestKeyspace} as a parameter. All tests of a process share one node, which
 * starts with the first of them, unless their class has a {@link QuorateCluster}. Works with JUnit
 * 5 and 6.
 *
 * <pre>
 * &#064;ExtendWith(QuorateExtension.class)
 * class OrdersTest {
 *   &#064;Test
 *   void anOrderIsStored(TestKeyspace keyspace) {
 *     keyspace.execute("CREATE TABLE orders (id int PRIMARY KEY, item text)");
 * </pre>
 */
public final class QuorateExtension implements ParameterResolver, AfterEachCallback {
  private static final ExtensionContext.Namespace NAMESPACE =
      ExtensionContext.Namespace.create(QuorateExtension.class);

  /** The number is added to the name, which may have 48 characters in all. */
  private static final int MAX_NAME = 36;

  private static final AtomicInteger KEYSPACES = new AtomicInteger();

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return type == TestKeyspace.class || type == EmbeddedCluster.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    if (parameter.getParameter().getType() == TestKeyspace.class) {
      return keyspace(context);
    }
    return Declared.in(context)
        .orElseThrow(() ->
            new ParameterResolutionException(
                "an EmbeddedCluster needs @QuorateCluster on the test class"))
        .cluster();
  }

  private static TestKeyspace keyspace(ExtensionContext context) {
    Declared declared = Declared.in(context).orElse(null);
    if (declared == null) {
      EmbeddedNode node =
          stored(context.getRoot(), "node", EmbeddedNode.class, EmbeddedNode::start);
      return stored(
          context,
          node,
          TestKeyspace.class,
          () -> new TestKeyspace(List.of(node), keyspaceName(context)));
    }
    EmbeddedCluster cluster = declared.cluster();
    return stored(
        context,
        cluster,
        TestKeyspace.class,
        () -> {
          TestKeyspace keyspace = cluster.createKeyspace(keyspaceName(context));
          try {
            List.of(declared.settings().schema()).forEach(keyspace::runScript);
            return keyspace;
          } catch (RuntimeException e) {
            keyspace.close();
            throw e;
          }
        });
  }

  /** Runs before JUnit closes the test's keyspace. */
  @Override
  public void afterEach(ExtensionContext context) {
    Declared.in(context).ifPresent(declared -> declared.cluster().heal());
  }

  /** The innermost class around a test that asks for a cluster. */
  private record Declared(ExtensionContext owner, QuorateCluster settings) {
    static Optional<Declared> in(ExtensionContext context) {
      return AnnotationSupport.findAnnotation(context.getElement(), QuorateCluster.class)
          .map(settings -> new Declared(context, settings))
          .or(() -> context.getParent().flatMap(Declared::in));
    }

    EmbeddedCluster cluster() {
      return stored(
          owner, settings, EmbeddedCluster.class, () -> EmbeddedCluster.start(settings.nodes()));
    }
  }

  /** Returns the resource of a context. JUnit closes it at the end of the test, or of the run. */
  @SuppressWarnings("deprecation") // JUnit 5 has no other method for this
  private static <T extends AutoCloseable> T stored(
      ExtensionContext context, Object key, Class<T> type, Supplier<T> create) {
    Stored stored =
        context
            .getStore(NAMESPACE)
            .getOrComputeIfAbsent(key, absent -> new Stored(create.get()), Stored.class);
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
