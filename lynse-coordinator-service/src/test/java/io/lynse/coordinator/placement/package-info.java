@NullMarked
package io.lynse.coordinator.placement;

import org.jspecify.annotations.NullMarked;
