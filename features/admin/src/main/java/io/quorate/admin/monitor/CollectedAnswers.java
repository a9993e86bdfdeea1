package io.quorate.admin.monitor;

import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * The answers of all nodes to one question, by host ID.
 *
 * @param refusals the reasons of the nodes that have refused, or whose answer is invalid
 * @param silent the nodes that have not answered several times in a row
 */
public record CollectedAnswers<T>(
    Map<UUID, T> answers, Map<UUID, String> refusals, Set<UUID> silent) {}
