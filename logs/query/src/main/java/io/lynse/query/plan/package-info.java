/** Splits a parsed query into the part that shards run and the part that the coordinator runs. */
@NullMarked
package io.lynse.query.plan;

import org.jspecify.annotations.NullMarked;
