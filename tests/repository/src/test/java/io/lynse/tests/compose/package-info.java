/** Checks the Compose files without starting a container. */
@NullMarked
package io.lynse.tests.compose;

import org.jspecify.annotations.NullMarked;
