/** Reduces a coordinator's observations to root causes, each with an action that ends it. */
@NullMarked
package io.lynse.coordinator.diagnosis;

import org.jspecify.annotations.NullMarked;
