/** Manages the metadata owners of a running cluster: monitors them, replaces an owner that lost its disk, and applies operator changes. */
@NullMarked
package io.lynse.coordinator.owners;

import org.jspecify.annotations.NullMarked;
