/** Enforces a collection's strict mode: its limits on requests, on their rate and on its size. */
@NullMarked
package io.lynse.qdrant.strict;

import org.jspecify.annotations.NullMarked;
