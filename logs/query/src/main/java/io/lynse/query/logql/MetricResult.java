package io.lynse.query.logql;

import java.util.List;

/**
 * The result of a metric query.
 *
 * @param series sorted by their labels, unless an instant query sorts them. A scalar is one series
 *     without labels.
 * @param scanned the number of events that the shards considered
 * @param truncated whether series were omitted, as {@link LogQl#truncatingSeries} allows
 */
public record MetricResult(List<Series> series, long scanned, boolean truncated) {}
