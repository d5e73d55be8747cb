package io.lynse.alerts;

import io.lynse.backend.saved.SavedObjects;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.Deadline;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Keeps rules and their state in saved objects. Thread-safe.
 *
 * <p>Requests write the one object with all rules. The leader writes one state object per rule, and
 * the health summary. Each object is the JSON {@code {"version": 1, "content": ...}}. The content
 * has the components of its record in snake case, so renaming a component changes the format.
 */
public final class AlertStore {
    static final int RULES_MAX = 200;
    private static final int RULES_BYTES_MAX = 512 << 10;
    private static final int VERSION = 1;
    private static final String RULES = "alerts/rules";
    private static final String HEALTH = "alerts/health";
    private static final String STATE = "alerts/state/";
    private static final JsonMapper JSON =
            JsonMapper.builder()
                    .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                    .build();

    private record Envelope(int version, Object content) {}

    private final SavedObjects objects;

    public AlertStore(SavedObjects objects) {
        this.objects = objects;
    }

    /** Returns the rules, sorted by name. */
    public Map<String, SavedRule> rules(Deadline deadline) {
        return decodeRules(objects.read(RULES, deadline));
    }

    /** Returns a rule, or throws NotFound. */
    public SavedRule rule(String name, Deadline deadline) {
        SavedRule saved = rules(deadline).get(name);
        if (saved == null) throw notFound(name);
        return saved;
    }

    /**
     * Creates or replaces a rule. An identical definition changes nothing, so its alerts stay
     * active.
     */
    public void put(AlertRule rule, long nowMillis, Deadline deadline) {
        changeRules(
                rules ->
                        rules.merge(
                                rule.name(),
                                new SavedRule(rule, nowMillis),
                                (old, next) -> old.rule().equals(rule) ? old : next),
                deadline);
    }

    /** Deletes a rule, or throws NotFound. The leader then resolves its alerts. */
    public void delete(String name, Deadline deadline) {
        changeRules(
                rules -> {
                    if (rules.remove(name) == null) throw notFound(name);
                },
                deadline);
    }

    private static LynseException notFound(String name) {
        return new LynseException(new LynseError.NotFound("alert rule", name));
    }

    private void changeRules(Consumer<Map<String, SavedRule>> change, Deadline deadline) {
        objects.update(
                RULES,
                stored -> {
                    Map<String, SavedRule> rules = decodeRules(stored);
                    change.accept(rules);
                    if (rules.isEmpty()) return null;
                    byte[] encoded = encode(rules.values());
                    if (rules.size() <= RULES_MAX && encoded.length <= RULES_BYTES_MAX)
                        return encoded;
                    throw AlertRule.invalid(
                            "rules",
                            "are limited to %d, with %d KiB in total; delete some first"
                                    .formatted(RULES_MAX, RULES_BYTES_MAX >> 10));
                },
                deadline);
    }

    private static Map<String, SavedRule> decodeRules(byte @Nullable [] stored) {
        var rules = new TreeMap<String, SavedRule>();
        for (SavedRule saved : decode(stored, SavedRule[].class, new SavedRule[0]))
            rules.put(saved.rule().name(), saved);
        return rules;
    }

    List<String> namesWithState(Deadline deadline) {
        return objects.names(STATE, deadline);
    }

    RuleState state(String name, Deadline deadline) {
        return decode(objects.read(STATE + name, deadline), RuleState.class, RuleState.EMPTY);
    }

    /** Replaces a state. Returns false if the stored state is not the expected one. */
    boolean replaceState(String name, RuleState expected, RuleState next, Deadline deadline) {
        var matched = new AtomicBoolean();
        objects.update(
                STATE + name,
                stored -> {
                    matched.set(decode(stored, RuleState.class, RuleState.EMPTY).equals(expected));
                    if (!matched.get()) return stored;
                    return next.finished() ? null : encode(next);
                },
                deadline);
        return matched.get();
    }

    AlertHealth health(Deadline deadline) {
        return decode(objects.read(HEALTH, deadline), AlertHealth.class, AlertHealth.HEALTHY);
    }

    /** Writes only if the summary has changed. */
    void publish(AlertHealth health, Deadline deadline) {
        objects.update(
                HEALTH, _ -> health.equals(AlertHealth.HEALTHY) ? null : encode(health), deadline);
    }

    private static byte[] encode(Object content) {
        return JSON.writeValueAsBytes(new Envelope(VERSION, content));
    }

    private static <T> T decode(byte @Nullable [] stored, Class<T> type, T absent) {
        if (stored == null) return absent;
        JsonNode envelope = JSON.readTree(stored);
        if (envelope.path("version").asInt(0) != VERSION)
            throw new LynseException(
                    new LynseError.Conflict(
                            "a newer release wrote the alert rules; upgrade this node"));
        return JSON.treeToValue(envelope.path("content"), type);
    }
}
