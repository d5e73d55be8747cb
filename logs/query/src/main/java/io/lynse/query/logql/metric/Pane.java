package io.lynse.query.logql.metric;

import java.util.List;

/**
 * The aggregate of the samples of one series that belong to the same windows.
 *
 * @param id the result of {@link Windows#paneOf}
 * @param value the result of {@link RangeFunction#partial}, if that is a number
 * @param values all samples in time order, if the function needs them
 */
record Pane(long id, long count, double value, double variance, List<?> values) {}
