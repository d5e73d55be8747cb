/** The routes for snapshots, exports and imports. The logic is in {@code io.lynse.snapshots}. */
@NullMarked
package io.lynse.http.snapshot;

import org.jspecify.annotations.NullMarked;
