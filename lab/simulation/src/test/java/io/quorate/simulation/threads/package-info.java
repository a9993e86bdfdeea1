/**
 * Pauses threads in the middle of their tasks, and finds data races. No release contains this code.
 *
 * <ul>
 *   <li>{@code Weaver} and {@code MethodWeaver} insert calls of {@code Hooks} into the server's
 *       classes: in a {@code WeavingLoader} for simulations, and by {@code WeavingAgent} in a real
 *       node.
 *   <li>{@code WatchedThread}: a real or simulated thread, with its vector clock.
 *   <li>{@code RaceDetector}: the happens-before order of one process. {@code LastAccess} is the
 *       history of one variable, and {@code Sharing} classifies the objects of libraries.
 *   <li>{@code PausePlan}: the places and lengths of pauses.
 *   <li>{@code InterleavedProcess}: the threads of a simulated node. Each task is a {@code
 *       Coroutine}, and {@code ParallelBackground} gives the parts of a job their own threads.
 * </ul>
 *
 * <p>Invariant: a seed gives one trace. So no choice depends on an identity hash, or on the classes
 * that earlier seeds have initialised.
 *
 * <p>Woven code finds its thread in a static field. Each {@code WeavingLoader} has its own copy of
 * that field, and runs one simulation at a time.
 */
package io.quorate.simulation.threads;
