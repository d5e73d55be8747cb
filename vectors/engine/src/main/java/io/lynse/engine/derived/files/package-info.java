/** The index files of large segments: which ones a collection needs, their builds and lifetime. */
@NullMarked
package io.lynse.engine.derived.files;

import org.jspecify.annotations.NullMarked;
