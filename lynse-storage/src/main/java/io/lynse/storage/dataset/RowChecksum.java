package io.lynse.storage.dataset;

/**
 * What the rows of one collection come to. Equal rows have equal sums, in whatever order, segments
 * and tables they lie.
 *
 * @param rows tombstoned ones included
 * @param checksum the sum of the hashes of all rows, modulo 2^64
 */
public record RowChecksum(long rows, long checksum) {}
