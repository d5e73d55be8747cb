package io.lynse.engine.filter;

import io.lynse.compute.ComputePool;
import io.lynse.engine.segment.PartRows;
import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.RowFinder;
import io.lynse.engine.view.ViewPart;
import io.lynse.model.change.CostlyFilter;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.Ids;

import java.io.IOException;
import java.time.Duration;

/**
 * Evaluates the filter of a write before its entry is appended, to find out what it will cost the
 * apply thread. Call it on the {@link ComputePool}, with the view retained.
 *
 * <p>A write is refused only if it exceeds both limits. The steps of a regular expression are an
 * upper bound, and the time depends on the machine and its compiler, so either limit alone would
 * refuse ordinary writes.
 */
public final class FilterTrial {

    private static final long STEPS_MAX = 1 << 25;
    private static final Duration TIME_MAX = Duration.ofMillis(200);

    private FilterTrial() {}

    /**
     * Returns the steps of the evaluation, which take a few nanoseconds each.
     *
     * @param deadline its control must count the CPU time of the current task
     * @throws io.lynse.error.LynseException {@link CostlyFilter#refusal}, or DeadlineExceeded
     */
    public static long run(Filter filter, ReadView view, Ids ids, Deadline deadline)
            throws IOException {
        long nanosMax = deadline.control().cpuNanos() + TIME_MAX.toNanos();
        Filter.Matcher matcher = filter.matcher(deadline);
        matcher.onProgress(() -> {
            if (matcher.evaluationSteps() > STEPS_MAX && deadline.control().cpuNanos() > nanosMax) {
                throw CostlyFilter.refusal();
            }
        });
        var finder = new RowFinder(view);
        PartRows[] parts = view.parts().stream().map(ViewPart::rows).toArray(PartRows[]::new);
        for (int i = 0; i < ids.size(); i++) {
            if (finder.find(ids.get(i))) {
                matcher.matches(parts[finder.part()], finder.row());
            } else {
                ComputePool.checkpoint();
            }
        }
        return matcher.evaluationSteps();
    }
}
