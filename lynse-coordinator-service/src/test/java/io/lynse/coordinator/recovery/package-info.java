@NullMarked
package io.lynse.coordinator.recovery;

import org.jspecify.annotations.NullMarked;
