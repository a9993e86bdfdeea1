/**
 * Streaming: copies a token range from another node to this one.
 *
 * <ul>
 *   <li>{@code FileFetch}: streams SSTables. {@code FileService} answers it on the other node, and
 *       {@code FileCodec} has their messages.
 *   <li>{@code RangeFetch}: streams row by row, where files do not serve.
 * </ul>
 *
 * <p>The module {@code node} decides what is streamed.
 *
 * <p>Threads: a fetch belongs to the shard that started it.
 */
@NullMarked
package io.quorate.coordinator.stream;

import org.jspecify.annotations.NullMarked;
