/** Translates Qdrant's filters and payload paths into the native filter language. */
@NullMarked
package io.lynse.qdrant.filter;

import org.jspecify.annotations.NullMarked;
