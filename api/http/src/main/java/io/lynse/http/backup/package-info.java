/** The routes for backups and sweeps. The logic is in {@code io.lynse.maintenance.backup}. */
@NullMarked
package io.lynse.http.backup;

import org.jspecify.annotations.NullMarked;
