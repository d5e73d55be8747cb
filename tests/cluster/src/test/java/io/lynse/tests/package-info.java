/**
 * Tests of the whole system: architecture rules, API compatibility, real processes and simulation.
 */
@NullMarked
package io.lynse.tests;

import org.jspecify.annotations.NullMarked;
