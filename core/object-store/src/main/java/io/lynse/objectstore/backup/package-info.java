/** Lists, writes, verifies and deletes backups, and sweeps garbage from the store. */
@NullMarked
package io.lynse.objectstore.backup;

import org.jspecify.annotations.NullMarked;
