/**
 * Derives the history of cluster events from the metadata and from the probes of this coordinator.
 */
@NullMarked
package io.lynse.coordinator.events;

import org.jspecify.annotations.NullMarked;
