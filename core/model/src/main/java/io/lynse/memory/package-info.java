/**
 * Memory accounting: the plan that divides the memory of a process, the pool that enforces the
 * plan, and the budgets from which requests and queries reserve memory.
 */
@NullMarked
package io.lynse.memory;

import org.jspecify.annotations.NullMarked;
