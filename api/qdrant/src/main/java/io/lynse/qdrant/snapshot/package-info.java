/** Qdrant's routes for the snapshots of a collection. The files have Lynse's own format. */
@NullMarked
package io.lynse.qdrant.snapshot;

import org.jspecify.annotations.NullMarked;
