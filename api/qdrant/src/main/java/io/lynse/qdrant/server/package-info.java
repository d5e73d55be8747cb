/** The ports of the Qdrant-compatible API: routing, framing, errors and forwarding. */
@NullMarked
package io.lynse.qdrant.server;

import org.jspecify.annotations.NullMarked;
