/**
 * The encoding of the metadata in the log of the metadata ring, in its snapshots and in backups.
 *
 * <ul>
 *   <li>{@link MetadataCodec}: the entrance.
 *   <li>{@code Codec}: the bytes of a value, and of its difference from an earlier one. There is
 *       one for records, for lists, for sets, for maps and for types with several kinds.
 *   <li>{@code Layouts}: finds the codec of a type. {@code SchemaLayouts}, {@code StateLayouts},
 *       {@code ChangeLayouts} and {@code StoredMetadata} declare the codes and the tags.
 * </ul>
 *
 * <p>The bytes of a released version never change. Threading: the codecs are immutable.
 */
@NullMarked
package io.quorate.metadata.codec;

import org.jspecify.annotations.NullMarked;
