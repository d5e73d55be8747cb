package io.lynse.alerts.rulefile;

import io.lynse.alerts.AlertRule;
import io.lynse.alerts.LogQlOptions;
import io.lynse.alerts.LogQlOptions.Origin;
import io.lynse.alerts.rulefile.YamlMap.InvalidNodeException;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.Checksums;
import io.lynse.query.api.QueryException;
import io.lynse.query.logql.PrometheusDuration;

import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.Node;

import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/** Converts the rule files of one import to rules, and collects everything that it must refuse. */
final class RuleFileReader {
    private static final long INTERVAL_MILLIS_DEFAULT = 60_000;

    /** Aliases can repeat groups and rules, so the size of a file does not bound their number. */
    private static final int PARTS_MAX = 2000;

    private static final int NAME_PREFIX_CHARS_MAX = 80;
    private static final int MESSAGE_CHARS_MAX = 1000;

    final List<AlertRule> rules = new ArrayList<>();
    final List<Refusal> refusals = new ArrayList<>();
    final Set<String> namespaces = new HashSet<>();

    /** The groups that may have an alert rule which is missing from {@link #rules}. */
    final Set<Origin> incompleteGroups = new HashSet<>();

    private final Set<Origin> groups = new HashSet<>();
    private final RuleImport.Options options;
    private final Consumer<AlertRule> validator;
    private int parts;

    /** What a group passes on to its rules. */
    private record Group(
            Origin origin,
            long intervalMillis,
            long offsetMillis,
            int limit,
            Map<String, String> labels) {}

    RuleFileReader(RuleImport.Options options, Consumer<AlertRule> validator) {
        this.options = options;
        this.validator = validator;
    }

    void read(RuleFile file) {
        var limits = new LoaderOptions();
        limits.setMaxAliasesForCollections(PARTS_MAX);
        try {
            boolean isEmpty = true;
            for (Node document : new Yaml(limits).composeAll(new StringReader(file.content()))) {
                if (YamlMap.isNull(document)) continue;
                isEmpty = false;
                if (!countPart()) break;
                attempt(file, document, "", false, () -> readDocument(file, document));
            }
            if (isEmpty)
                refuse(file.name() + ": the file is empty; write 'groups: []' for no rules", false);
        } catch (MarkedYAMLException malformed) {
            refuse(
                    "%s:%d: invalid YAML: %s"
                            .formatted(
                                    file.name(),
                                    malformed.getProblemMark().getLine() + 1,
                                    malformed.getProblem()),
                    false);
        } catch (YAMLException malformed) {
            refuse(file.name() + ": invalid YAML: " + malformed.getMessage(), false);
        }
        if (parts > PARTS_MAX)
            throw new LynseException(
                    LynseError.invalid(
                            "files",
                            "files must have at most "
                                    + PARTS_MAX
                                    + " documents, groups and rules in total"));
    }

    /** Returns whether the import is still within its limit. */
    private boolean countPart() {
        return ++parts <= PARTS_MAX;
    }

    private void readDocument(RuleFile file, Node node) {
        var document = new YamlMap(node, "a rule file");
        document.allowOnly("namespace", "groups");
        if (!document.has("groups"))
            throw document.invalid("groups", "is required; write 'groups: []' for no rules");
        String given = document.text("namespace");
        String namespace = given.isEmpty() ? file.defaultNamespace() : given;
        namespaces.add(namespace);
        for (Node group : document.list("groups")) {
            if (!countPart()) return;
            attempt(file, group, "group: ", false, () -> readGroup(file, namespace, group));
        }
    }

    private void readGroup(RuleFile file, String namespace, Node node) {
        var group = new YamlMap(node, "a group");
        var origin = new Origin(namespace, group.requiredText("name"));
        if (!groups.add(origin))
            throw group.invalid(
                    "name",
                    "'%s' is repeated in the namespace '%s'; rename the group, or set another namespace in the file"
                            .formatted(origin.group(), namespace));
        if (!attempt(
                file,
                node,
                "group '" + origin.group() + "': ",
                true,
                () -> readRules(file, origin, group))) incompleteGroups.add(origin);
    }

    private void readRules(RuleFile file, Origin origin, YamlMap yaml) {
        yaml.allowOnly("name", "interval", "query_offset", "limit", "labels", "rules");
        long interval = millis(yaml, "interval");
        String limit = yaml.text("limit");
        if (!limit.matches("|0|[1-9]\\d{0,8}"))
            throw yaml.invalid("limit", "must be a whole number from 0");
        var group =
                new Group(
                        origin,
                        interval == 0 ? INTERVAL_MILLIS_DEFAULT : interval,
                        millis(yaml, "query_offset"),
                        limit.isEmpty() ? 0 : Integer.parseInt(limit),
                        yaml.texts("labels"));
        var countsByAlert = new HashMap<String, Integer>();
        for (Node node : yaml.list("rules")) {
            if (!countPart()) return;
            if (!attempt(
                    file,
                    node,
                    "group '" + origin.group() + "': ",
                    true,
                    () -> readRule(file, group, node, countsByAlert))) incompleteGroups.add(origin);
        }
    }

    private void readRule(
            RuleFile file, Group group, Node node, Map<String, Integer> countsByAlert) {
        var rule = new YamlMap(node, "a rule");
        if (!rule.text("record").isEmpty()) {
            if (!rule.text("alert").isEmpty())
                throw rule.invalid("record", "cannot be combined with alert");
            refuse(
                    "%s:%d: recording rule '%s': Lynse stores no metrics, so it does not run recording rules"
                            .formatted(file.name(), YamlMap.line(node), rule.text("record")),
                    true);
            return;
        }
        String alert = rule.requiredText("alert");
        String name = ruleName(group.origin(), alert, countsByAlert.merge(alert, 1, Integer::sum));
        if (!attempt(
                file,
                node,
                "alert '" + alert + "': ",
                true,
                () -> addRule(name, alert, group, rule))) incompleteGroups.add(group.origin());
    }

    private void addRule(String name, String alert, Group group, YamlMap yaml) {
        yaml.allowOnly("alert", "expr", "for", "keep_firing_for", "labels", "annotations");
        var labels = new HashMap<>(group.labels());
        labels.putAll(yaml.texts("labels"));
        AlertRule rule =
                AlertRule.ofLogQl(
                        name,
                        yaml.requiredText("expr").strip(),
                        group.intervalMillis(),
                        millis(yaml, "for"),
                        group.offsetMillis(),
                        labels,
                        yaml.texts("annotations"),
                        true,
                        new LogQlOptions(
                                alert,
                                options.stream(),
                                millis(yaml, "keep_firing_for"),
                                group.limit(),
                                options.externalLabels(),
                                group.origin()));
        validator.accept(rule);
        rules.add(rule);
    }

    /**
     * Returns a valid rule name that depends only on the rule's place. A repeated import therefore
     * finds the rule again, whatever else has changed. The derivation must never change.
     *
     * @param occurrence the position among the group's rules with this alert name, from 1
     */
    private String ruleName(Origin origin, String alert, int occurrence) {
        String place =
                String.join(
                        "\0",
                        Objects.toString(options.stream(), ""),
                        origin.namespace(),
                        origin.group(),
                        alert);
        String hash =
                HexFormat.of()
                        .formatHex(
                                Checksums.sha256().digest(place.getBytes(StandardCharsets.UTF_8)),
                                0,
                                4);
        String prefix = alert.replaceAll("\\W+", "_");
        return prefix.substring(0, Math.min(prefix.length(), NAME_PREFIX_CHARS_MAX))
                + "-"
                + hash
                + (occurrence == 1 ? "" : "-" + occurrence);
    }

    private static long millis(YamlMap yaml, String key) {
        String text = yaml.text(key);
        if (text.isEmpty()) return 0;
        return PrometheusDuration.millis(text)
                .orElseThrow(() ->
                        yaml.invalid(
                                key,
                                "must be a duration such as 30s, 5m or 1h30m, but is '"
                                        + text
                                        + "'"));
    }

    /** Reads one part of a file. Returns false, and records why, if the part is refused. */
    private boolean attempt(
            RuleFile file, Node node, String subject, boolean skippable, Runnable read) {
        try {
            read.run();
            return true;
        } catch (InvalidNodeException | LynseException | QueryException refused) {
            int line =
                    refused instanceof InvalidNodeException invalid
                            ? invalid.line()
                            : YamlMap.line(node);
            String field = refused instanceof QueryException ? "expr: " : "";
            refuse(
                    "%s:%d: %s%s%s"
                            .formatted(file.name(), line, subject, field, refused.getMessage()),
                    skippable);
            return false;
        }
    }

    private void refuse(String message, boolean skippable) {
        refusals.add(
                new Refusal(
                        message.length() <= MESSAGE_CHARS_MAX
                                ? message
                                : message.substring(0, MESSAGE_CHARS_MAX) + "...",
                        skippable));
    }
}
