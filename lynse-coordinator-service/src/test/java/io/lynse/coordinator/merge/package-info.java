@NullMarked
package io.lynse.coordinator.merge;

import org.jspecify.annotations.NullMarked;
