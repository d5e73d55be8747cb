/** A mapped file with block checksums that holds several derived indexes of one segment. */
@NullMarked
package io.lynse.engine.derived.container;

import org.jspecify.annotations.NullMarked;
