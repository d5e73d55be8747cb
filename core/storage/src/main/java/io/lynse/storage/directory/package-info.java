/** The data directory: locking, node identity and atomic writes of small files. */
@NullMarked
package io.lynse.storage.directory;

import org.jspecify.annotations.NullMarked;
