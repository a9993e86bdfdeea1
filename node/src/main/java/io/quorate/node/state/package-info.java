/**
 * The state of a node, which all other packages of the server may use.
 *
 * <ul>
 *   <li>{@link io.quorate.node.state.Lifecycle}: the present {@link
 *       io.quorate.node.state.NodeState}, and the report of the start to the owner of the node.
 *   <li>{@link io.quorate.node.state.NodeService}: a background service, which the node starts and
 *       stops. A {@link io.quorate.node.state.ServiceGroup} lists its services.
 *   <li>{@link io.quorate.node.state.Problem}: a condition on which an operator has to act. {@link
 *       io.quorate.node.state.Alert} lists the kinds of problems.
 *   <li>{@link io.quorate.node.state.Tasks}: long-running tasks, which can be listed and cancelled.
 * </ul>
 *
 * <p>Threads: any thread may read the state.
 */
@NullMarked
package io.quorate.node.state;

import org.jspecify.annotations.NullMarked;
