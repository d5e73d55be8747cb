/** The immutable views that reads use: the segments and memtables of a collection at one LSN. */
@NullMarked
package io.lynse.engine.view;

import org.jspecify.annotations.NullMarked;
