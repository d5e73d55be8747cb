/** Starts an equal node: finds its address, and decides whether it forms or joins a cluster. */
@NullMarked
package io.lynse.coordinator.formation;

import org.jspecify.annotations.NullMarked;
