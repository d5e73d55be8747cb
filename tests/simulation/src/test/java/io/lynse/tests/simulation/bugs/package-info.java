/**
 * Bugs that are planted in the simulated cluster on purpose, and the tests that prove that the
 * simulation finds each one.
 */
@NullMarked
package io.lynse.tests.simulation.bugs;

import org.jspecify.annotations.NullMarked;
