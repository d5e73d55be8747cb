/** Converts between Qdrant's ids, payloads, vectors and errors and the model of Lynse. */
@NullMarked
package io.lynse.qdrant.model;

import org.jspecify.annotations.NullMarked;
