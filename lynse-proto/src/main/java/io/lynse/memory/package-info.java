/**
 * Memory accounting for requests: the machine's memory, a budget for each kind of memory, and each
 * request's share of those budgets.
 */
@NullMarked
package io.lynse.memory;

import org.jspecify.annotations.NullMarked;
