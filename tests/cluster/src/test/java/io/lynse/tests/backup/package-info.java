/** Backups, sweeps and restores from copied directories. */
@NullMarked
package io.lynse.tests.backup;

import org.jspecify.annotations.NullMarked;
