/**
 * The encoding of the metadata in the log of the metadata ring, in its snapshots and in backups.
 *
 * <p>{@link MetadataCodec} is the entry point. {@code SchemaCodec}, {@code TypeCodec}, {@code
 * RolesCodec}, {@code RoundsCodec}, {@code BackupCodec} and {@code TransactionStateCodec} encode
 * the parts, with {@code MetadataOutput} and {@code MetadataInput}.
 *
 * <p>The bytes of a released version never change. Threading: no class here has shared state.
 */
@NullMarked
package io.quorate.metadata.codec;

import org.jspecify.annotations.NullMarked;
