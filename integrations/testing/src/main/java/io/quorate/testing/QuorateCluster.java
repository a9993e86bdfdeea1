package io.quorate.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Gives a JUnit test class its own cluster. Its tests can take an {@link EmbeddedCluster} and a
 * {@link TestKeyspace} as parameters. They run one at a time, and the cluster is healed after each.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@ExtendWith(QuorateExtension.class)
@Execution(ExecutionMode.SAME_THREAD)
public @interface QuorateCluster {
  /** The number of nodes in each data centre. */
  int[] nodes() default 3;

  /** Class path resources to {@link TestKeyspace#runScript(String) run} in each new keyspace. */
  String[] schema() default {};
}
