/** The routes and metrics that report the cluster's state. */
@NullMarked
package io.lynse.coordinator.app.status;

import org.jspecify.annotations.NullMarked;
