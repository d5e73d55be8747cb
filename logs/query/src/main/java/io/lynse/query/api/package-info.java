/** The interface of the query engine: requests, results, errors, and the calls to shards. */
@NullMarked
package io.lynse.query.api;

import org.jspecify.annotations.NullMarked;
