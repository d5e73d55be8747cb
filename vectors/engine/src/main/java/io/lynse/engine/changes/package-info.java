/** Records which keys of a collection change, so that a resharding can copy them again. */
@NullMarked
package io.lynse.engine.changes;

import org.jspecify.annotations.NullMarked;
