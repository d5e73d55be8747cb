package io.lynse.engine.resources;

/**
 * The use of one memory budget for derived indexes.
 *
 * @param refusals how often an index was needed but did not fit, since the process started
 */
public record BudgetUsage(long bytes, long bytesMax, long refusals) {}
