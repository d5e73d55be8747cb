/** Simulates the expiry of log events while nodes have different files and wrong clocks. */
@NullMarked
package io.lynse.tests.simulation.retention;

import org.jspecify.annotations.NullMarked;
