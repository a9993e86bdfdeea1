package io.quorate.sstable.commitlog;

import io.quorate.sstable.row.Mutation;

/**
 * A mutation in a record of the commit log.
 *
 * @param generation the generation of its table at the time of the write
 */
public record LoggedMutation(int generation, Mutation mutation) {}
