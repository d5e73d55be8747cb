/** The values that coordinators and shard groups exchange while a collection is resharded. */
@NullMarked
package io.lynse.model.reshard;

import org.jspecify.annotations.NullMarked;
