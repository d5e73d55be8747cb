/**
 * The deduplication table: results of recent writes by write id, so that a retry is not applied
 * twice.
 */
@NullMarked
package io.lynse.storage.dedup;

import org.jspecify.annotations.NullMarked;
