/**
 * The fixture of all tests with real nodes. The tests are in the packages below, by feature. A test
 * that needs package-private classes of the tools has the package of those classes.
 *
 * <ul>
 *   <li>{@link io.quorate.system.Subnet} chooses all addresses.
 *   <li>{@link io.quorate.system.TestNode} is one node: an {@code InProcessNode}, or a {@code
 *       ForkedNode} with its own JVM.
 *   <li>{@link io.quorate.system.TestCluster} starts and stops the nodes of a cluster.
 *   <li>{@link io.quorate.system.SharedNode} is one node for all classes that only send statements.
 *   <li>{@link io.quorate.system.Clients} has the two Java drivers and the command line.
 *   <li>{@link io.quorate.system.TestLauncher} starts JVMs, also for commands such as {@code up}.
 * </ul>
 */
package io.quorate.system;
