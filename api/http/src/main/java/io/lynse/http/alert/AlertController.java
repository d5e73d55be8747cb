package io.lynse.http.alert;

import static java.util.Objects.requireNonNull;

import io.lynse.alerts.AlertLoop;
import io.lynse.alerts.AlertRule;
import io.lynse.alerts.AlertStore;
import io.lynse.alerts.RuleQuery;
import io.lynse.alerts.rulefile.RuleImport;
import io.lynse.http.auth.Caller;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.codec.QueryParameters;
import io.lynse.http.error.LogErrors;
import io.lynse.http.logs.LogEnvelope;
import io.lynse.http.logs.QueryGate;
import io.lynse.http.route.Destructive;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.memory.RequestMemory;
import io.lynse.model.request.Deadline;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;

import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Serves {@code /api/v1/alerts}. Every route requires {@code admin}, because a rule reads all
 * streams. The leader serves the reads, because the latest values are only in its memory. Changes
 * use PUT and DELETE, which a page of another origin cannot send.
 */
@Controller
final class AlertController {
    private static final Logger log = LoggerFactory.getLogger(AlertController.class);
    private static final String ALERTS = "/api/v1/alerts";
    private static final String RULE = ALERTS + "/rules/{name}";
    private static final String TEST = ALERTS + "/test";
    private static final String IMPORT = ALERTS + "/import";

    private final AlertStore store;
    private final AlertLoop loop;
    private final QueryGate gate;
    private final Consumer<Deadline> requireLogQlSupport;

    /**
     * @param requireLogQlSupport throws if a process that can become the leader cannot read LogQL
     *     rules
     */
    AlertController(
            AlertStore store,
            AlertLoop loop,
            QueryGate gate,
            Consumer<Deadline> requireLogQlSupport) {
        this.store = store;
        this.loop = loop;
        this.gate = gate;
        this.requireLogQlSupport = requireLogQlSupport;
    }

    @GetMapping(ALERTS)
    @RoutePolicy(access = Access.ADMIN, traits = Trait.LEADER_ONLY)
    void list(Deadline deadline, HttpServletResponse response) throws IOException {
        var rules =
                store.rules(deadline).values().stream()
                        .map(saved -> AlertJson.status(loop.status(saved, deadline)))
                        .toList();
        var destinations = loop.destinations().stream().map(this::destination).toList();
        LogEnvelope.send(response, Map.of("rules", rules, "destinations", destinations));
    }

    private Map<String, String> destination(String name) {
        String error = loop.deliveryError(name);
        return error == null ? Map.of("name", name) : Map.of("name", name, "error", error);
    }

    @GetMapping(RULE)
    @RoutePolicy(access = Access.ADMIN, traits = Trait.LEADER_ONLY)
    void get(@PathVariable("name") String name, Deadline deadline, HttpServletResponse response)
            throws IOException {
        LogEnvelope.send(
                response, AlertJson.status(loop.status(store.rule(name, deadline), deadline)));
    }

    @PutMapping(RULE)
    @RoutePolicy(access = Access.ADMIN)
    void put(
            @PathVariable("name") String name,
            HttpServletRequest request,
            RequestMemory memory,
            Deadline deadline,
            HttpServletResponse response)
            throws IOException {
        AlertRule rule = readRule(name, request, memory);
        var _ = loop.compile(rule);
        if (rule.logql() != null) requireLogQlSupport.accept(deadline);
        store.put(rule, loop.nowMillis(), deadline);
        auditSet(rule);
        LogEnvelope.send(
                response,
                Map.of(
                        "name",
                        name,
                        "rule",
                        AlertJson.rule(rule),
                        "destinations",
                        loop.destinations()));
    }

    /** Stores all rules of the files in one change, or none. */
    @PutMapping(IMPORT)
    @RoutePolicy(access = Access.ADMIN)
    @Destructive(
            members = {"files", "stream", "external_labels", "skip_refused", "prune", "dry_run"},
            conditions = {"stream", "dry_run"})
    void importFiles(
            JsonObject body, RequestMemory memory, Deadline deadline, HttpServletResponse response)
            throws IOException {
        boolean dryRun = body.flag("dry_run", false);
        var rules =
                new RuleImport(
                        ImportJson.readFiles(body, memory),
                        ImportJson.readOptions(body),
                        loop::compile);
        RuleImport.Plan plan = rules.plan(store.rules(deadline));
        if (!dryRun) {
            plan.requireValid();
            if (rules.hasRules()) requireLogQlSupport.accept(deadline);
            plan = apply(rules, deadline);
        }
        LogEnvelope.send(response, ImportJson.result(plan, loop.destinations()));
    }

    private RuleImport.Plan apply(RuleImport rules, Deadline deadline) {
        var applied = new AtomicReference<RuleImport.Plan>();
        long now = loop.nowMillis();
        store.changeRules(stored -> applied.set(rules.applyTo(stored, now)), deadline);
        RuleImport.Plan plan = requireNonNull(applied.get());
        for (RuleImport.Change change : plan.changes()) {
            AlertRule rule = change.rule();
            switch (change.action()) {
                case CREATE, UPDATE -> auditSet(rule);
                case DELETE -> audit("delete_alert_rule", rule.name()).log("audit");
                case UNCHANGED, OBSOLETE -> {}
            }
        }
        return plan;
    }

    @DeleteMapping(RULE)
    @RoutePolicy(access = Access.ADMIN)
    @Destructive
    void delete(
            @PathVariable("name") String name, Deadline deadline, HttpServletResponse response) {
        store.delete(name, deadline);
        audit("delete_alert_rule", name).log("audit");
        response.setStatus(HttpServletResponse.SC_NO_CONTENT);
    }

    /** Evaluates one window, and neither stores nor sends anything. */
    @PostMapping(TEST)
    @RoutePolicy(access = Access.ADMIN, traits = Trait.COUNTS_AS_LOG_QUERY)
    void test(HttpServletRequest request, RequestMemory memory, HttpServletResponse response)
            throws IOException {
        AlertRule rule = readRule("test", request, memory);
        long end = endMillis(new QueryParameters(request.getQueryString()).textOrNull("at"));
        RuleQuery query = loop.compile(rule);
        LogEnvelope.send(
                response,
                AlertJson.preview(rule, end, gate.run(deadline -> query.preview(end, deadline))));
    }

    private long endMillis(@Nullable String at) {
        try {
            return at == null ? loop.nowMillis() : Instant.parse(at).toEpochMilli();
        } catch (DateTimeException | ArithmeticException malformed) {
            throw LogErrors.validation("at must be an RFC 3339 time, such as 2026-01-15T08:00:00Z");
        }
    }

    private static AlertRule readRule(String name, HttpServletRequest request, RequestMemory memory)
            throws IOException {
        return AlertJson.readRule(
                name,
                JsonObject.read(request.getInputStream(), request.getContentLengthLong(), memory));
    }

    private static void auditSet(AlertRule rule) {
        audit("set_alert_rule", rule.name()).addKeyValue("enabled", rule.enabled()).log("audit");
    }

    private static LoggingEventBuilder audit(String action, String name) {
        return Caller.attribute(log.atInfo().addKeyValue("action", action))
                .addKeyValue("rule", name)
                .addKeyValue("outcome", "done");
    }
}
