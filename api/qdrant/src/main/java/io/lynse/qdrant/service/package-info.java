/** Reports on the server itself in Qdrant's formats: its cluster state, metrics and telemetry. */
@NullMarked
package io.lynse.qdrant.service;

import org.jspecify.annotations.NullMarked;
