/** LogQL's selectors, filters, parsers and formatters, which run on the shards. */
@NullMarked
package io.lynse.query.logql.pipeline;

import org.jspecify.annotations.NullMarked;
