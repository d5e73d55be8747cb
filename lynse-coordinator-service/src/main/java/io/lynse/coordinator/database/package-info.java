/** Implements the Lynse service interface on top of a cluster. */
@NullMarked
package io.lynse.coordinator.database;

import org.jspecify.annotations.NullMarked;
