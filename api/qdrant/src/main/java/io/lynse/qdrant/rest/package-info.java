/**
 * Qdrant's REST routes, and the conversion between their JSON and the protobuf messages that the
 * operations use. This package validates only the shape of a request.
 */
@NullMarked
package io.lynse.qdrant.rest;

import org.jspecify.annotations.NullMarked;
