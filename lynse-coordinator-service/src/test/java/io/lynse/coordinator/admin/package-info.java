@NullMarked
package io.lynse.coordinator.admin;

import org.jspecify.annotations.NullMarked;
