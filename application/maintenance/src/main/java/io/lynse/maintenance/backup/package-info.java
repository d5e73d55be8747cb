/** Creates, verifies and deletes backups, and sweeps the object store. */
@NullMarked
package io.lynse.maintenance.backup;

import org.jspecify.annotations.NullMarked;
