/** Bad examples for the architecture rules. */
@NullMarked
package io.lynse.tests.architecture.bad.coordinator.search;

import org.jspecify.annotations.NullMarked;
