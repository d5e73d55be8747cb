/** Background scrubbing, and the checksums that replicas compare. */
@NullMarked
package io.lynse.storage.integrity;

import org.jspecify.annotations.NullMarked;
