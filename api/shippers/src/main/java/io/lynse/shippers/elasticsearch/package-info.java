/** Elasticsearch's bulk and document APIs, and the handshake that its clients expect. */
@NullMarked
package io.lynse.shippers.elasticsearch;

import org.jspecify.annotations.NullMarked;
