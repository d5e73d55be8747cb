package io.lynse.http.health;

import io.lynse.backend.health.HealthCode;
import io.lynse.backend.health.HealthProblem;
import io.lynse.backend.health.HealthReport;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The optional ports that this process could not open. Release 0.2.0 ignored their settings, so a
 * failure must not prevent the start. Thread-safe.
 */
public final class ListenerFailures {
    private static final Logger log = LoggerFactory.getLogger(ListenerFailures.class);

    private final Map<String, HealthProblem> problemsByFlag = new ConcurrentSkipListMap<>();

    /** Logs a failure, and reports it as a health problem until the process ends. */
    public void record(String flag, String address, String reason) {
        log.atError()
                .addKeyValue("setting", flag)
                .addKeyValue("address", address)
                .addKeyValue("reason", reason)
                .log("cannot open a port; the node starts without it");
        problemsByFlag.put(
                flag,
                HealthProblem.of(
                        HealthCode.LISTENER_FAILED,
                        HealthProblem.Level.WARNING,
                        flag,
                        List.of(),
                        "This node cannot listen on " + address + ": " + reason,
                        "Fix the cause, or set "
                                + flag
                                + " to another address or to off. Then restart the node"));
    }

    /** Returns the report with one more problem for each failure. */
    public HealthReport addProblems(HealthReport report) {
        var problems = new ArrayList<>(report.problems());
        problems.addAll(problemsByFlag.values());
        return HealthReport.of(report.status() == HealthReport.Overall.DOWN, problems);
    }
}
