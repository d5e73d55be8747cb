/** Inverted indexes on the heap and in mapped files, and top-k scoring. */
@NullMarked
package io.lynse.engine.inverted.postings;

import org.jspecify.annotations.NullMarked;
