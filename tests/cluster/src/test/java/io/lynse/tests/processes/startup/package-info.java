/** Starts nodes and clusters with the documented commands, and with invalid settings. */
@NullMarked
package io.lynse.tests.processes.startup;

import org.jspecify.annotations.NullMarked;
