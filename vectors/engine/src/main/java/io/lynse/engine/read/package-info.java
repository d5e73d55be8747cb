/** Reads stored rows by id or in stamp order. */
@NullMarked
package io.lynse.engine.read;

import org.jspecify.annotations.NullMarked;
