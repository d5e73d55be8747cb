package io.lynse.tests.linearizability;

/**
 * The metadata that the writers of one collection change.
 *
 * @param nextId the first integer id that has not been allocated
 * @param dimension the dimension, or 0 if it is not fixed yet
 */
record Counter(long nextId, int dimension) {}
