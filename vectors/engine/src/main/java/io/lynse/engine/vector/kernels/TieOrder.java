package io.lynse.engine.vector.kernels;

/**
 * A total order on row ordinals that breaks ties between equal scores. In a collection, it is the
 * order of the row ids.
 */
@FunctionalInterface
public interface TieOrder {

    TieOrder ORDINALS = Integer::compare;

    /**
     * Returns a negative value if row {@code a} comes first, a positive value if row {@code b}
     * does, and 0 only for the same row.
     */
    int compare(int a, int b);
}
