/** The open Lucene segments of a collection, and access to their rows. */
@NullMarked
package io.lynse.engine.segment;

import org.jspecify.annotations.NullMarked;
