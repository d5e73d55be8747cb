/** Fills a cluster to the sizes of the capacity table, and tests its recovery at those sizes. */
@NullMarked
package io.lynse.tests.capacity;

import org.jspecify.annotations.NullMarked;
