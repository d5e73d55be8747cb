/** Coordinator configuration: cluster.json and the process settings. */
@NullMarked
package io.lynse.coordinator.config;

import org.jspecify.annotations.NullMarked;
