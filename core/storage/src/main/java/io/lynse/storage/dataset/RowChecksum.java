package io.lynse.storage.dataset;

/**
 * A checksum of the rows of one collection. Equal rows give equal checksums, regardless of their
 * order and of the segments or memtables that store them.
 *
 * @param rows the number of rows, including those with a tombstone
 * @param checksum the sum of the hashes of all rows, modulo 2^64
 */
public record RowChecksum(long rows, long checksum) {}
