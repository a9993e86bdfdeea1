package io.quorate.metadata.ring;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A new node that has asked for a place in a cluster with rows. It waits until a change of
 * ownership begins for it, and stays a joining node until that change is complete. So several
 * joining nodes can join in one change, and a joining node keeps its turn if a more urgent change
 * comes first.
 *
 * @param node the new node with its future tokens
 * @param replaced the dead node whose place it takes; null if it adds a place
 * @param acceptsLoss whether rows may be lost whose only replica was the dead node
 */
public record JoiningNode(NodeInfo node, @Nullable UUID replaced, boolean acceptsLoss) {
  public UUID hostId() {
    return node.hostId();
  }
}
