package io.lynse.alerts;

import io.lynse.backend.health.HealthCode;
import io.lynse.backend.health.HealthProblem;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The leader's summary for the health route of every node. Read keys see it, so it has no rule
 * names and no query errors.
 *
 * @param deliveryErrors the reason for each failing destination
 */
record AlertHealth(long failingRules, Map<String, String> deliveryErrors) {
    static final AlertHealth HEALTHY = new AlertHealth(0, Map.of());

    List<HealthProblem> problems() {
        var problems = new ArrayList<HealthProblem>();
        if (failingRules > 0)
            problems.add(
                    ruleProblem(
                            failingRules
                                    + (failingRules == 1
                                            ? " alert rule fails"
                                            : " alert rules fail")));
        deliveryErrors.forEach((destination, reason) ->
                problems.add(
                        HealthProblem.of(
                                HealthCode.ALERT_DELIVERY_FAILED,
                                HealthProblem.Level.WARNING,
                                destination,
                                List.of(),
                                "The leader cannot deliver alerts to the "
                                        + destination
                                        + ": "
                                        + reason,
                                "Check the receiver and --alerts-"
                                        + destination
                                        + "-url. The leader retries the notifications")));
        return problems;
    }

    static HealthProblem ruleProblem(String cause) {
        return HealthProblem.of(
                        HealthCode.ALERT_RULE_FAILED,
                        HealthProblem.Level.WARNING,
                        "alert rules",
                        List.of(),
                        cause,
                        "List the rules with an admin key to see the errors")
                .withCommand("lynse alerts list");
    }
}
