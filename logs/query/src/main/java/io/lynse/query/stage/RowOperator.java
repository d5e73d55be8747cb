package io.lynse.query.stage;

import java.util.Map;
import java.util.function.Predicate;

/** One stage on the coordinator. It pushes its output to the next operator. Not thread-safe. */
public interface RowOperator {
    /**
     * Receives a row, which the caller does not use afterwards. A null field is absent. Returns
     * false if no further row can change the result.
     */
    boolean accept(Map<String, Object> row);

    /** Ends the input. A stage that needs all its input produces its output here. */
    void finish();

    static RowOperator of(Predicate<Map<String, Object>> onRow, Runnable onFinish) {
        return new RowOperator() {
            @Override
            public boolean accept(Map<String, Object> row) {
                return onRow.test(row);
            }

            @Override
            public void finish() {
                onFinish.run();
            }
        };
    }
}
