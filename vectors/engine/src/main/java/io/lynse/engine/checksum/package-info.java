/** Checksums of a collection's rows, which the members of a shard group compare. */
@NullMarked
package io.lynse.engine.checksum;

import org.jspecify.annotations.NullMarked;
