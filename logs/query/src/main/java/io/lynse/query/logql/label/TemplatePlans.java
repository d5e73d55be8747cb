package io.lynse.query.logql.label;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.source.LineTemplate;

import org.jspecify.annotations.Nullable;

import java.util.IdentityHashMap;
import java.util.Map;

/**
 * Keeps what the steps of a pipeline derive from the frequent templates of one chunk. With such a
 * plan, a step does not restore the line. Not thread-safe.
 */
public final class TemplatePlans {
    /** A plan costs as much as a few lines, and many templates occur only once. */
    private static final int USES_MIN = 4;

    /** Bounds the heap of the plans, each of which is a small multiple of its template. */
    private static final int PLANNED_BYTES_MAX = 128 << 10;

    private static final int PLAN_BYTES = 64;

    /** A step that can process the lines of a template together. */
    public interface Planner<T> {
        /** Returns null if the step needs each line. */
        @Nullable T plan(LineTemplate template);
    }

    private record Plan(Planner<?> planner, @Nullable Object value, @Nullable Plan next) {}

    private static final class Usage {
        int rows;
        int lastRow = -1;
        @Nullable Plan plans;
    }

    private final Map<LineTemplate, Usage> usages = new IdentityHashMap<>();
    private int plannedBytes;

    TemplatePlans() {}

    @SuppressWarnings({"unchecked", "ReferenceEquality"}) // The same planner made the value.
    <T> @Nullable T get(LineTemplate template, int row, Planner<T> planner) {
        Usage usage = usages.computeIfAbsent(template, _ -> new Usage());
        for (Plan each = usage.plans; each != null; each = each.next) {
            QueryWork.count(4);
            if (each.planner == planner) return (T) each.value;
        }
        if (row != usage.lastRow) usage.rows++;
        usage.lastRow = row;
        int bytes = PLAN_BYTES + template.bytes();
        if (usage.rows < USES_MIN || plannedBytes + bytes > PLANNED_BYTES_MAX) return null;
        plannedBytes += bytes;
        QueryWork.count(4L * bytes);
        T value = planner.plan(template);
        usage.plans = new Plan(planner, value, usage.plans);
        return value;
    }
}
