/** The table of the operations that the Qdrant-compatible API serves, for both protocols. */
@NullMarked
package io.lynse.qdrant.api;

import org.jspecify.annotations.NullMarked;
