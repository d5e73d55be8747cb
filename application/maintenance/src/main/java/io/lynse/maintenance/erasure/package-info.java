/** Starts the erasure of deleted rows, and measures its progress. */
@NullMarked
package io.lynse.maintenance.erasure;

import org.jspecify.annotations.NullMarked;
