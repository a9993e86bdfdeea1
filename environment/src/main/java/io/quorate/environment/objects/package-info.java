/**
 * Object storage, the place of backups: a bucket of S3, or a directory.
 *
 * <ul>
 *   <li>{@link io.quorate.environment.objects.ObjectStore}: the operations that both have.
 *   <li>{@link io.quorate.environment.objects.Bucket}: the address of a bucket. {@code
 *       Network.bucket} opens it.
 *   <li>{@link io.quorate.environment.objects.DirectoryStore}: a store in a directory.
 *   <li>{@link io.quorate.environment.objects.ObjectFile}: the base of uploads and downloads.
 * </ul>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>An object is visible only when it is complete and durable.
 *   <li>A store that does not answer throws an exception. It never looks empty.
 * </ul>
 *
 * <p>Threads: all calls block. Stores are safe for concurrent use, and their files are not.
 */
@NullMarked
package io.quorate.environment.objects;

import org.jspecify.annotations.NullMarked;
