/** Deletes expired rows, and compacts collections automatically. */
@NullMarked
package io.lynse.maintenance.compaction;

import org.jspecify.annotations.NullMarked;
