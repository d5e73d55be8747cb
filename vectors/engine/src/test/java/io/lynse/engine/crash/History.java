package io.lynse.engine.crash;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Records which operations each incarnation (run) of an engine completed.
 *
 * @param spans one span for each incarnation with surviving operations, in order
 */
record History(List<Span> spans) {

    /**
     * @param last the LSN of the incarnation's last surviving operation
     */
    record Span(int incarnation, long last) {}

    static final History NONE = new History(List.of());

    History {
        spans = List.copyOf(spans);
    }

    long last() {
        return spans.isEmpty() ? 0 : spans.getLast().last;
    }

    /** Returns this history extended by the operations of the next incarnation. */
    History append(int incarnation, long last) {
        if (last == last()) return this;
        var extended = new ArrayList<>(spans);
        extended.add(new Span(incarnation, last));
        return new History(extended);
    }

    /** Returns this history without the operations after the given LSN, which a crash lost. */
    History upTo(long lsn) {
        var kept = new ArrayList<Span>();
        for (Span span : spans) {
            if (kept.isEmpty() ? lsn > 0 : kept.getLast().last < lsn) {
                kept.add(new Span(span.incarnation, Math.min(span.last, lsn)));
            }
        }
        return new History(kept);
    }

    /** Builds the model by replaying all operations. */
    NaiveEngine model(Workload workload) {
        var model = new NaiveEngine();
        for (Span span : spans) {
            while (model.lsn() < span.last) model.apply(workload.next(span.incarnation, model));
        }
        return model;
    }

    @Override
    public String toString() {
        return spans.stream()
                .map(span -> span.incarnation + ":" + span.last)
                .collect(Collectors.joining(","));
    }

    static History parse(String text) {
        var spans = new ArrayList<Span>();
        for (String part : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            String[] halves = part.split(":", 2);
            spans.add(new Span(Integer.parseInt(halves[0]), Long.parseLong(halves[1])));
        }
        return new History(spans);
    }
}
