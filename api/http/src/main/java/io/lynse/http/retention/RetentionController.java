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
import io.lynse.model.logs.IngestRate;
import io.lynse.model.logs.LogSettings;
import io.lynse.model.logs.RetentionRule;
import io.lynse.model.logs.StreamPattern;
import io.lynse.model.request.Deadline;
import io.lynse.text.Quantities;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.ResponseBody;

import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Shows and changes the retention, its rules and the ingest rates. In a cluster, the leader
 * executes a change.
 */
@Controller
public final class RetentionController {
    private static final Logger log = LoggerFactory.getLogger(RetentionController.class);
    private static final String RETENTION = "retention";
    private static final String STREAM = "stream";
    private static final String MAX_SIZE = "max_size";
    private static final String REMOVE = "remove";
    private static final String RATE = "ingest_bytes_per_second";
    private static final String REMOVE_RATE = "remove_ingest_rate";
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
            members = {
                RETENTION,
                STREAM,
                MAX_SIZE,
                REMOVE,
                RATE,
                REMOVE_RATE,
                "accept_clock",
                "confirm"
            },
            conditions = {RETENTION, STREAM, MAX_SIZE, RATE})
    Envelope set(JsonObject body, Deadline deadline) {
        if (Stream.of(STREAM, MAX_SIZE, REMOVE, RATE, REMOVE_RATE).anyMatch(body::has))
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

    /** A request changes the pattern's rule or its ingest rate only if it mentions that part. */
    private Envelope setRule(JsonObject body, Deadline deadline) {
        body.allowOnly(STREAM, RETENTION, MAX_SIZE, REMOVE, RATE, REMOVE_RATE, "confirm");
        boolean confirmed = body.flag("confirm", false);
        StreamPattern pattern = parse(STREAM, body.text(STREAM), StreamPattern::new);
        UnaryOperator<LogSettings> editRule = ruleEdit(pattern, body);
        UnaryOperator<LogSettings> editRate = rateEdit(pattern, body);
        if (editRule == null && editRate == null)
            throw invalid(RETENTION, "a rule needs retention, max_size or " + RATE);
        LogSettingsService.RuleChange change =
                settings.changeRule(
                        pattern,
                        before -> apply(editRate, apply(editRule, before)),
                        confirmed,
                        deadline);

        Object previous = ruleJson(change.before(), pattern);
        Object next = ruleJson(change.after(), pattern);
        Long previousRate = bytesPerSecond(change.before(), pattern);
        Long nextRate = bytesPerSecond(change.after(), pattern);
        if (confirmed && editRule != null) {
            audit(next == null ? "remove_retention_rule" : "set_retention_rule", pattern, previous)
                    .addKeyValue("rule", next)
                    .addKeyValue("expiring_events", change.deletion().total().events())
                    .addKeyValue("outcome", "done")
                    .log("audit");
        }
        if (confirmed && editRate != null) {
            audit(nextRate == null ? REMOVE_RATE : "set_ingest_rate", pattern, previousRate)
                    .addKeyValue(RATE, nextRate)
                    .addKeyValue("outcome", "done")
                    .log("audit");
        }
        String retention = DurationText.exact(change.before().retention());
        return Envelope.of()
                .with("changed", confirmed)
                .with("previous", retention)
                .with(RETENTION, retention)
                .with("previous_rule", previous)
                .with("rule", next)
                .with("previous_" + RATE, previousRate)
                .with(RATE, nextRate)
                .with("deletes", change.deletion().toJson());
    }

    private static LoggingEventBuilder audit(
            String action, StreamPattern pattern, @Nullable Object previous) {
        return Caller.attribute(log.atInfo().addKeyValue("action", action))
                .addKeyValue(STREAM, pattern.text())
                .addKeyValue("previous", previous);
    }

    private static @Nullable Object ruleJson(LogSettings all, StreamPattern pattern) {
        return all.findRule(pattern).map(RetentionStatus::ruleJson).orElse(null);
    }

    private static @Nullable Long bytesPerSecond(LogSettings all, StreamPattern pattern) {
        return all.findIngestRate(pattern).map(IngestRate::bytesPerSecond).orElse(null);
    }

    private static LogSettings apply(@Nullable UnaryOperator<LogSettings> edit, LogSettings all) {
        return edit == null ? all : edit.apply(all);
    }

    /** Returns null if the request does not mention the rule. */
    private static @Nullable UnaryOperator<LogSettings> ruleEdit(
            StreamPattern pattern, JsonObject body) {
        String retention = body.textOrNull(RETENTION);
        String size = body.textOrNull(MAX_SIZE);
        boolean hasLimit = retention != null || size != null;
        if (body.flag(REMOVE, false)) {
            if (hasLimit)
                throw invalid(REMOVE, "remove cannot be combined with retention or max_size");
            // The sender may mean to remove the rate, and removing the rule can delete events.
            if (body.has(RATE))
                throw invalid(
                        REMOVE,
                        "remove cannot be combined with "
                                + RATE
                                + "; to remove a rate, send "
                                + REMOVE_RATE);
            return before -> {
                if (before.findRule(pattern).isEmpty())
                    throw invalid(STREAM, "stream: there is no rule for " + pattern.text());
                return before.withRule(pattern, null);
            };
        }
        if (!hasLimit) return null;
        var rule =
                new RetentionRule(
                        pattern,
                        retention == null
                                ? null
                                : parse(RETENTION, retention, RetentionController::duration),
                        size == null ? null : parse(MAX_SIZE, size, Quantities::positiveBytes));
        return before -> before.withRule(pattern, rule);
    }

    /** Returns null if the request does not mention the ingest rate. */
    private static @Nullable UnaryOperator<LogSettings> rateEdit(
            StreamPattern pattern, JsonObject body) {
        String rate = body.textOrNull(RATE);
        if (body.flag(REMOVE_RATE, false)) {
            if (rate != null)
                throw invalid(REMOVE_RATE, REMOVE_RATE + " cannot be combined with " + RATE);
            return before -> {
                if (before.findIngestRate(pattern).isEmpty())
                    throw invalid(STREAM, "stream: there is no ingest rate for " + pattern.text());
                return before.withIngestRate(pattern, null);
            };
        }
        if (rate == null) return null;
        Long bytesPerSecond = parse(RATE, rate, Quantities::positiveBytes);
        return before -> before.withIngestRate(pattern, bytesPerSecond);
    }

    private static LynseException invalid(String field, String reason) {
        return new LynseException(LynseError.invalid(field, reason));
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
