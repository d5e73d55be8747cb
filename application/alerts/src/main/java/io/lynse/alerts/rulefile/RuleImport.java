package io.lynse.alerts.rulefile;

import io.lynse.alerts.AlertRule;
import io.lynse.alerts.AlertStore;
import io.lynse.alerts.LogQlOptions;
import io.lynse.alerts.SavedRule;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Decides how rule files change the stored rules. An import changes only the rules of its own
 * stream and namespaces, so it never touches a rule that a user or another import has created.
 */
public final class RuleImport {
    private static final int REFUSALS_PER_MESSAGE_MAX = 10;

    /**
     * @param stream the stream of Loki's tenant, or null for all streams
     * @param skipRefused whether to import the rest if single rules or groups are refused
     * @param prune whether to delete the obsolete rules
     */
    public record Options(
            @Nullable String stream,
            Map<String, String> externalLabels,
            boolean skipRefused,
            boolean prune) {
        public Options {
            stream = LogQlOptions.checkedStream(stream);
            externalLabels = LogQlOptions.checkedExternalLabels(externalLabels);
        }
    }

    public enum Action {
        CREATE,
        UPDATE,
        UNCHANGED,
        /**
         * An earlier import created the rule, and the files no longer have it. It keeps running.
         */
        OBSOLETE,
        DELETE
    }

    public record Change(Action action, AlertRule rule) {}

    /**
     * @param valid false if a refusal prevents the import
     */
    public record Plan(List<Change> changes, List<Refusal> refusals, boolean valid) {
        /** Throws InvalidArgument with the first refusals, unless the plan is valid. */
        public void requireValid() {
            if (valid) return;
            String first =
                    refusals.stream()
                            .limit(REFUSALS_PER_MESSAGE_MAX)
                            .map(Refusal::message)
                            .collect(Collectors.joining(" | "));
            throw new LynseException(
                    LynseError.invalid(
                            "files",
                            "Nothing was imported. A dry run lists all refused parts. " + first));
        }
    }

    private final Options options;
    private final RuleFileReader files;

    /**
     * @param validator throws QueryException or LynseException if a rule's query or templates are
     *     invalid
     */
    public RuleImport(List<RuleFile> ruleFiles, Options options, Consumer<AlertRule> validator) {
        this.options = options;
        files = new RuleFileReader(options, validator);
        ruleFiles.forEach(files::read);
    }

    public boolean hasRules() {
        return !files.rules.isEmpty();
    }

    /** Changes nothing. Throws if the resulting rules would exceed the limits of the store. */
    public Plan plan(Map<String, SavedRule> stored) {
        var changes = new ArrayList<Change>();
        var refusals = new ArrayList<>(files.refusals);
        var unclaimed = new TreeMap<>(stored);
        for (AlertRule rule : files.rules) {
            SavedRule old = unclaimed.remove(rule.name());
            if (old == null) {
                changes.add(new Change(Action.CREATE, rule));
            } else if (isImported(old.rule())) {
                // A file cannot disable a rule, so the operator's choice stays.
                AlertRule next = rule.withEnabled(old.rule().enabled());
                changes.add(
                        new Change(
                                next.equals(old.rule()) ? Action.UNCHANGED : Action.UPDATE, next));
            } else {
                refusals.add(
                        new Refusal(
                                "The rule "
                                        + rule.name()
                                        + " exists, but does not come from these files. Delete it"
                                        + " first.",
                                false));
            }
        }
        for (SavedRule saved : unclaimed.values()) {
            AlertRule rule = saved.rule();
            if (!isImported(rule)) continue;
            // The rule may still be in the file, in a part that was refused.
            boolean deletes =
                    options.prune()
                            && !files.incompleteGroups.contains(
                                    Objects.requireNonNull(rule.logql()).origin());
            changes.add(new Change(deletes ? Action.DELETE : Action.OBSOLETE, rule));
        }
        var result = new TreeMap<>(stored);
        apply(changes, result, Long.MAX_VALUE);
        AlertStore.requireWithinLimits(result);
        return new Plan(
                changes,
                refusals,
                refusals.stream().allMatch(each -> each.skippable() && options.skipRefused()));
    }

    private boolean isImported(AlertRule rule) {
        LogQlOptions logql = rule.logql();
        return logql != null
                && logql.origin() != null
                && Objects.equals(logql.stream(), options.stream())
                && files.namespaces.contains(logql.origin().namespace());
    }

    /** Changes the map, or throws and leaves it as it is. */
    public Plan applyTo(Map<String, SavedRule> stored, long nowMillis) {
        Plan plan = plan(stored);
        plan.requireValid();
        apply(plan.changes(), stored, nowMillis);
        return plan;
    }

    private static void apply(List<Change> changes, Map<String, SavedRule> rules, long nowMillis) {
        for (Change change : changes) {
            if (change.action() == Action.DELETE) rules.remove(change.rule().name());
            else SavedRule.put(rules, change.rule(), nowMillis);
        }
    }
}
