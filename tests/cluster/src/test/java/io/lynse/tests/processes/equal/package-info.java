/** Tests clusters of equal nodes with real processes. */
@NullMarked
package io.lynse.tests.processes.equal;

import org.jspecify.annotations.NullMarked;
