/**
 * Nodes for the tests of applications.
 *
 * <ul>
 *   <li>{@link io.quorate.testing.QuorateExtension}: gives each JUnit test a keyspace of its own
 *       ({@link io.quorate.testing.TestKeyspace}), on a node in a child process.
 *   <li>{@link io.quorate.testing.EmbeddedNode}: that node, for other test frameworks. {@code
 *       ServerJava} finds the Java for it.
 *   <li>{@link io.quorate.testing.QuorateCluster}, {@link io.quorate.testing.EmbeddedCluster}:
 *       several nodes that a test can stop and partition, each behind a {@code LinkProxy}.
 *   <li>{@code SchemaScript}: splits a script into statements.
 *   <li>{@link io.quorate.testing.QuorateContainer}: a node in a container, for Testcontainers.
 * </ul>
 */
@NullMarked
package io.quorate.testing;

import org.jspecify.annotations.NullMarked;
