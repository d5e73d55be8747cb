/** In-memory inverted indexes and top-k scoring, shared by text search and sparse search. */
@NullMarked
package io.lynse.engine.postings;

import org.jspecify.annotations.NullMarked;
