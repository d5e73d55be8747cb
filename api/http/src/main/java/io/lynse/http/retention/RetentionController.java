package io.lynse.http.retention;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.auth.Caller;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.route.Destructive;
import io.lynse.http.route.Envelope;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.maintenance.retention.DurationText;
import io.lynse.maintenance.retention.LogSettingsService;
import io.lynse.maintenance.retention.RetentionStatus;
import io.lynse.model.logs.RetentionRule;
import io.lynse.model.logs.StreamPattern;
import io.lynse.model.request.Deadline;
import io.lynse.text.Quantities;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.ResponseBody;

import java.time.Duration;
import java.util.Map;
import java.util.function.Function;

/** Shows and changes the retention and its rules. In a cluster, the leader executes a change. */
@Controller
public final class RetentionController {
    private static final Logger log = LoggerFactory.getLogger(RetentionController.class);
    private static final String RETENTION = "retention";
    private static final String STREAM = "stream";
    private static final String MAX_SIZE = "max_size";
    private static final String REMOVE = "remove";
    private static final Duration RETENTION_MAX = Duration.ofDays(365_000);

    private final LogSettingsService settings;

    public RetentionController(LogSettingsService settings) {
        this.settings = settings;
    }

    @GetMapping("/api/v1/cluster/retention")
    @RoutePolicy(access = Access.READ)
    @ResponseBody
    Map<String, Object> show() {
        return Map.of("data", settings.status().toJson());
    }

    /** Without {@code confirm}, only reports what the change would delete. */
    @PostMapping("/cluster/set-retention")
    @RoutePolicy(access = Access.ADMIN)
    @Destructive(
            members = {RETENTION, STREAM, MAX_SIZE, REMOVE, "accept_clock", "confirm"},
            conditions = {RETENTION, STREAM, MAX_SIZE})
    Envelope set(JsonObject body, Deadline deadline) {
        if (body.has(STREAM) || body.has(MAX_SIZE) || body.has(REMOVE))
            return setRule(body, deadline);
        body.allowOnly(RETENTION, "accept_clock", "confirm");
        boolean acceptsClock = body.flag("accept_clock", false);
        boolean confirmed = body.flag("confirm", false);
        String text = acceptsClock ? body.textOrNull(RETENTION) : body.text(RETENTION);

        LogSettingsService.Change change =
                settings.change(
                        text == null ? null : parse(RETENTION, text, RetentionController::duration),
                        acceptsClock,
                        confirmed,
                        deadline);
        String previous = DurationText.exact(change.previous());
        String retention = DurationText.exact(change.retention());
        if (confirmed) {
            Caller.attribute(log.atInfo().addKeyValue("action", "set_retention"))
                    .addKeyValue("previous", previous)
                    .addKeyValue(RETENTION, retention)
                    .addKeyValue("accept_clock", acceptsClock)
                    .addKeyValue("expiring_events", change.deletion().total().events())
                    .addKeyValue("outcome", "done")
                    .log("audit");
        }
        return Envelope.of()
                .with("changed", confirmed)
                .with("previous", previous)
                .with(RETENTION, retention)
                .with("rule_count", settings.current().rules().size())
                .with("deletes", change.deletion().toJson());
    }

    private Envelope setRule(JsonObject body, Deadline deadline) {
        body.allowOnly(STREAM, RETENTION, MAX_SIZE, REMOVE, "confirm");
        boolean confirmed = body.flag("confirm", false);
        StreamPattern pattern = parse(STREAM, body.text(STREAM), StreamPattern::new);
        RetentionRule rule = rule(pattern, body);
        LogSettingsService.RuleChange change =
                settings.changeRule(pattern, rule, confirmed, deadline);
        Object previous =
                change.previous() == null ? null : RetentionStatus.ruleJson(change.previous());
        Object next = rule == null ? null : RetentionStatus.ruleJson(rule);
        if (confirmed) {
            Caller.attribute(
                            log.atInfo()
                                    .addKeyValue(
                                            "action",
                                            rule == null
                                                    ? "remove_retention_rule"
                                                    : "set_retention_rule"))
                    .addKeyValue(STREAM, pattern.text())
                    .addKeyValue("previous", previous)
                    .addKeyValue("rule", next)
                    .addKeyValue("expiring_events", change.deletion().total().events())
                    .addKeyValue("outcome", "done")
                    .log("audit");
        }
        String retention = DurationText.exact(change.retention());
        return Envelope.of()
                .with("changed", confirmed)
                .with("previous", retention)
                .with(RETENTION, retention)
                .with("previous_rule", previous)
                .with("rule", next)
                .with("deletes", change.deletion().toJson());
    }

    /** Returns null if the request removes the rule. */
    private static @Nullable RetentionRule rule(StreamPattern pattern, JsonObject body) {
        String retention = body.textOrNull(RETENTION);
        String size = body.textOrNull(MAX_SIZE);
        boolean hasLimit = retention != null || size != null;
        if (body.flag(REMOVE, false)) {
            if (!hasLimit) return null;
            throw new LynseException(
                    LynseError.invalid(
                            REMOVE, "remove cannot be combined with retention or max_size"));
        }
        if (!hasLimit)
            throw new LynseException(
                    LynseError.invalid(RETENTION, "a rule needs retention, max_size or both"));
        return new RetentionRule(
                pattern,
                retention == null
                        ? null
                        : parse(RETENTION, retention, RetentionController::duration),
                size == null ? null : parse(MAX_SIZE, size, Quantities::positiveBytes));
    }

    private static Duration duration(String text) {
        Duration retention = Quantities.lenientDuration(text);
        if (retention.compareTo(RETENTION_MAX) > 0)
            throw new IllegalArgumentException(
                    "the maximum is " + DurationText.exact(RETENTION_MAX));
        return retention;
    }

    private static <T> T parse(String field, String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException | ArithmeticException invalid) {
            throw new LynseException(
                    LynseError.invalid(field, field + ": " + invalid.getMessage()), invalid);
        }
    }
}
