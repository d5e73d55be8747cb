/** LogQL's metric queries: aggregation on the shards, and arithmetic on the coordinator. */
@NullMarked
package io.lynse.query.logql.metric;

import org.jspecify.annotations.NullMarked;
