package io.quorate.sstable.transfer;

/**
 * The next bytes of the files of a part. They are not encrypted: each node encrypts its files with
 * its own keys.
 *
 * @param bytes belong to one file; empty only in the last chunk of a part without files
 * @param crc the CRC-32C of the file up to the end of this chunk
 * @param level the level of the SSTable at the source
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Chunk(byte[] bytes, int crc, int level, boolean endsFile, boolean endsPart) {}
