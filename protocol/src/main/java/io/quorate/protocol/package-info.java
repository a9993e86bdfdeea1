/**
 * The CQL native protocol, versions 3 to 5: frames, messages and (in {@link
 * io.quorate.protocol.types}) values. The server and the client driver both use it. It does no I/O,
 * and uses no threads and no clock.
 *
 * <ul>
 *   <li>{@link io.quorate.protocol.FrameDecoder}: decodes received bytes into {@link
 *       io.quorate.protocol.Envelope}s. {@link io.quorate.protocol.FrameEncoder}: the reverse. Both
 *       support LZ4 and the segments of version 5 with their checksums.
 *   <li>{@link io.quorate.protocol.Request}, {@link io.quorate.protocol.Response}: the messages.
 *       {@link io.quorate.protocol.RequestCodec}, {@link io.quorate.protocol.ResponseCodec}: their
 *       encoding.
 *   <li>{@link io.quorate.protocol.BoundValues}: the values of a request, as slices of its frame.
 *   <li>{@link io.quorate.protocol.ResultMetadata}: the columns of a result, encoded once for all
 *       results of a statement.
 *   <li>{@link io.quorate.protocol.ErrorDetails}: the additional data of an error.
 * </ul>
 *
 * <p>The body of a message is one array on the heap, copied once from the socket's buffer. Decoded
 * values are offsets into this array. The garbage collector frees it when nothing refers to it, so
 * no reference counts are needed. Messages are encoded into a {@link
 * io.quorate.protocol.types.ByteSink} that belongs to the connection, and then copied once to the
 * socket's buffer.
 *
 * <p>Decoders and encoders are owned by their connection and are not thread-safe. Messages are
 * immutable.
 */
@NullMarked
package io.quorate.protocol;

import org.jspecify.annotations.NullMarked;
