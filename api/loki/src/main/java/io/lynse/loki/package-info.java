/**
 * Loki's query API, which Grafana's Loki data source calls. The package {@code query.logql} runs
 * the queries.
 */
@NullMarked
package io.lynse.loki;

import org.jspecify.annotations.NullMarked;
