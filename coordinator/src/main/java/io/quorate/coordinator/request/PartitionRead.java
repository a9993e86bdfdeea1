package io.quorate.coordinator.request;

import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.row.ReadLimits;

/** A read of one partition. */
public record PartitionRead(TableMetadata table, long token, byte[] key, ReadLimits limits) {}
