/**
 * Float16 vector storage in Lucene segments. Components take two bytes on disk and are read as
 * float32.
 */
@NullMarked
package io.lynse.engine.vector.half;

import org.jspecify.annotations.NullMarked;
