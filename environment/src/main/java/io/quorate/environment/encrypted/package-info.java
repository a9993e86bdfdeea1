/**
 * Encryption at rest: a file system that encrypts the files of another one with AES-256-GCM.
 *
 * <ul>
 *   <li>{@link io.quorate.environment.encrypted.EncryptedFiles}: the file system. {@code
 *       EncryptedObjects} encrypts object storage in the same way.
 *   <li>{@link io.quorate.environment.encrypted.MasterKeys}: the keys of the operator, which come
 *       from a {@link io.quorate.environment.encrypted.KeySource}.
 *   <li>{@code FileHeader}: the beginning of each file. It has the data key of the file, encrypted
 *       with a master key. Both are an {@code AesKey}.
 *   <li>{@code PageWriter}, {@code PageReader}: files that are written once, such as SSTables.
 *   <li>{@code FrameWriter}, {@code FrameReader}: logs, which grow between syncs.
 *   <li>{@code ReadOnlyFile}: the base of both readers.
 * </ul>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>No nonce is used twice with a data key. A data key is random, and only the writer that has
 *       created it encrypts with it. That writer counts its pages or frames in memory. So a file is
 *       never continued after a restart, and a recycled file gets a new key.
 *   <li>No write changes synced pages or frames. So a torn write cannot destroy them.
 *   <li>A reader returns only bytes that it has authenticated. In place of damaged bytes it returns
 *       a filler, and no error. The format of the file finds the filler by its checksums, and
 *       handles it like any other damage or torn write.
 *   <li>A missing key is an error of its own, and never looks like damage.
 * </ul>
 *
 * <p>Threads: as for every file system, readers are safe for concurrent use, and a file has one
 * writer.
 */
@NullMarked
package io.quorate.environment.encrypted;

import org.jspecify.annotations.NullMarked;
