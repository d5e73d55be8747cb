/** Converts the text of writes and searches to vectors, with an OpenAI-compatible endpoint. */
@NullMarked
package io.lynse.embeddings;

import org.jspecify.annotations.NullMarked;
