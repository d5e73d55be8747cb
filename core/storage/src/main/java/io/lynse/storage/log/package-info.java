/**
 * The write-ahead log: append, sync, read and trim by LSN. Entries are opaque (type, version,
 * bytes) tuples.
 */
@NullMarked
package io.lynse.storage.log;

import org.jspecify.annotations.NullMarked;
