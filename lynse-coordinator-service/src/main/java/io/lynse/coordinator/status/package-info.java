/**
 * The states and problem codes that a coordinator reports in {@code /cluster_info} and {@code
 * /coordinator_status}.
 */
@NullMarked
package io.lynse.coordinator.status;

import org.jspecify.annotations.NullMarked;
