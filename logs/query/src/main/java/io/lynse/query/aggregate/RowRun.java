package io.lynse.query.aggregate;

import java.util.BitSet;

/** Receives the consecutive rows from {@code from} to before {@code to}. */
interface RowRun {
    void accept(int from, int to);

    static void forEach(BitSet rows, RowRun run) {
        for (int from = rows.nextSetBit(0); from >= 0; ) {
            int to = rows.nextClearBit(from);
            run.accept(from, to);
            from = rows.nextSetBit(to);
        }
    }
}
