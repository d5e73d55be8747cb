package io.lynse.query.command;

import java.util.Map;
import java.util.function.Predicate;

/** Passes rows to a consumer until it returns false, and drops them afterwards. */
final class RowGate implements Predicate<Map<String, Object>> {
    private final Predicate<Map<String, Object>> consumer;
    private boolean open = true;

    RowGate(Predicate<Map<String, Object>> consumer) {
        this.consumer = consumer;
    }

    @Override
    public boolean test(Map<String, Object> row) {
        open = open && consumer.test(row);
        return open;
    }

    boolean isOpen() {
        return open;
    }
}
