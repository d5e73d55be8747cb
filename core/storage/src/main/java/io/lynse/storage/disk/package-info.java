/** Monitors free disk space and rejects writes before it runs out. */
@NullMarked
package io.lynse.storage.disk;

import org.jspecify.annotations.NullMarked;
