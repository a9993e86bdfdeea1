/**
 * The real environment: Netty event loops (with epoll if available), TCP, and NIO file channels.
 *
 * <ul>
 *   <li>{@link io.quorate.environment.real.RealEnvironment}: starts and stops all parts.
 *   <li>{@code NettyShard}: an event loop as a shard.
 *   <li>{@code ThreadedBackground}: threads for blocking work. {@code SerialThread} is one of them.
 *   <li>{@code TcpMessaging}: messages between nodes, which leave by an {@code OutboundConnection}.
 *       {@code MessageFrames} has their format, and {@code SendBudget} the memory of the unsent
 *       ones.
 *   <li>{@code TcpNetwork}: byte streams to clients.
 *   <li>{@code NettyTls}: the TLS settings of both. {@code TlsHandshake} begins an accepted
 *       connection, and {@code NodeTrust} decides which peers are nodes of the cluster.
 *   <li>{@link io.quorate.environment.real.CertificateAuthority}: issues a {@link
 *       io.quorate.environment.real.CertifiedKey}. {@link io.quorate.environment.real.PemFiles}
 *       reads and writes them.
 *   <li>{@code NioFileSystem}: files. {@code LinuxFile} and {@code FileIdentity} have the calls
 *       that the JDK lacks. {@code SystemError} identifies their errors in any language. {@code
 *       ScanBuffers}, {@code BackgroundSync} and {@code GradualDeletion} protect the reads of rows
 *       from work on whole files. {@code DiskSerials} tells a disk from its copies.
 *   <li>{@link io.quorate.environment.real.ImpairedEnvironment}: delays messages and syncs for
 *       experiments, as an {@link io.quorate.environment.real.Impairment} says.
 *   <li>{@code S3Store}: object storage, with {@code S3Upload} and {@code S3Download}.
 *   <li>{@code ExternalCommand}: commands of the operator.
 *   <li>{@link io.quorate.environment.real.NativeLibraries}: the place from which they load.
 *   <li>{@link io.quorate.environment.real.QueuedOutput}: a standard output that never blocks.
 * </ul>
 */
@NullMarked
package io.quorate.environment.real;

import org.jspecify.annotations.NullMarked;
