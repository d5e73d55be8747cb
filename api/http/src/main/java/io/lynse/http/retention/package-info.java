/** The routes for log retention. The logic is in {@code io.lynse.maintenance.retention}. */
@NullMarked
package io.lynse.http.retention;

import org.jspecify.annotations.NullMarked;
