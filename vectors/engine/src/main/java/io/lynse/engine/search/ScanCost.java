package io.lynse.engine.search;

/**
 * The amount of data that an exact search of a collection currently reads.
 *
 * @param bytes the size of the quantized vectors, plus the full vectors of parts that are not
 *     quantized. Rescoring is not counted.
 * @param waiting the number of segments on this node that are waiting for quantization. Later
 *     searches will read less.
 */
public record ScanCost(long bytes, long waiting) {}
