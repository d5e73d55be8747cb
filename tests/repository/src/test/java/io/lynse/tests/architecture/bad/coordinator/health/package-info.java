/** Bad examples for the architecture rules. */
@NullMarked
package io.lynse.tests.architecture.bad.coordinator.health;

import org.jspecify.annotations.NullMarked;
