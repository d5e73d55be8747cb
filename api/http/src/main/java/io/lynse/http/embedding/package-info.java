/** Converts the text of writes and searches to vectors, with an OpenAI-compatible endpoint. */
@NullMarked
package io.lynse.http.embedding;

import org.jspecify.annotations.NullMarked;
