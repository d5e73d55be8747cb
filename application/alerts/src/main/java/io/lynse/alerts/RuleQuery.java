package io.lynse.alerts;

import io.lynse.model.request.Deadline;
import io.lynse.query.execution.DistributedQueries;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The validated query of a rule, which finds the alerts of one window. */
public abstract sealed class RuleQuery permits NativeRuleQuery, LogQlRuleQuery {
    /**
     * The result of one window.
     *
     * @param matches pending alerts: all that were active, and at most one more new alert than a
     *     rule can have
     * @param hints sentences about likely mistakes
     */
    public record Result(List<Alert> matches, long scanned, List<String> hints) {}

    RuleQuery() {}

    static RuleQuery of(AlertRule rule, DistributedQueries queries) {
        LogQlOptions options = rule.logql();
        return options == null
                ? new NativeRuleQuery(rule, queries)
                : new LogQlRuleQuery(rule, options, queries);
    }

    /** Evaluates a window as if no alert were active. The result has hints. */
    public final Result preview(long endMillis, Deadline deadline) {
        return run(endMillis, Set.of(), true, deadline);
    }

    final List<Alert> matches(long endMillis, List<Alert> active, Deadline deadline) {
        var labels = active.stream().map(Alert::labels).collect(Collectors.toSet());
        return run(endMillis, labels, false, deadline).matches();
    }

    abstract Result run(
            long endMillis, Set<Map<String, String>> active, boolean wantsHints, Deadline deadline);
}
