/** The interfaces through which a query reads the stored events of one shard. */
@NullMarked
package io.lynse.query.source;

import org.jspecify.annotations.NullMarked;
