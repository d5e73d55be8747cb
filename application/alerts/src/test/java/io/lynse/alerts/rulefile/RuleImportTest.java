package io.lynse.alerts.rulefile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.alerts.AlertRule;
import io.lynse.alerts.LogQlOptions;
import io.lynse.alerts.SavedRule;
import io.lynse.error.LynseException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

class RuleImportTest {
    private static final RuleImport.Options DEFAULTS =
            new RuleImport.Options(null, Map.of(), false, false);
    private static final RuleImport.Options SKIP_AND_PRUNE =
            new RuleImport.Options(null, Map.of(), true, true);
    private static final String TWO_RULES =
            "groups: [{name: g, rules: [{alert: A, expr: a}, {alert: B, expr: b}]}]";

    private final Map<String, SavedRule> stored = new TreeMap<>();
    private long now;

    private static RuleImport read(String name, String yaml, RuleImport.Options options) {
        return new RuleImport(List.of(new RuleFile(name, yaml)), options, _ -> {});
    }

    /** Returns each action with the rule's query. */
    private List<String> apply(String name, String yaml, RuleImport.Options options) {
        return read(name, yaml, options).applyTo(stored, ++now).changes().stream()
                .map(each -> each.action() + " " + each.rule().query())
                .toList();
    }

    @Test
    void aRuleInheritsFromItsGroupAndKeepsTheSpellingOfScalars() {
        String yaml =
                """
                namespace: shop
                groups:
                  - name: api
                    interval: 1m30s
                    query_offset: 20s
                    limit: 7
                    labels: {team: core, severity: low}
                    rules:
                      - &first
                        alert: "Größe: too large"
                        expr: |
                          first
                        for: 0
                        keep_firing_for: 1h
                        labels: {severity: high, page: no, version: 1.10, pod: }
                      - <<: *first
                        expr: second
                ---
                groups: [{name: api, rules: [{alert: Other, expr: third}]}]
                ---
                """;
        var options = new RuleImport.Options("tenant", Map.of("site", "oslo"), false, false);
        assertThat(apply("rules/web.yaml", yaml, options))
                .containsExactly("CREATE first", "CREATE second", "CREATE third");

        // Stored rules are found again by these names.
        assertThat(stored)
                .containsOnlyKeys(
                        "Gr_e_too_large-574b19aa", "Gr_e_too_large-574b19aa-2", "Other-74e98989");
        assertThat(stored.values().iterator().next().rule())
                .isEqualTo(
                        AlertRule.ofLogQl(
                                "Gr_e_too_large-574b19aa",
                                "first",
                                90_000,
                                0,
                                20_000,
                                Map.of(
                                        "team",
                                        "core",
                                        "severity",
                                        "high",
                                        "page",
                                        "no",
                                        "version",
                                        "1.10",
                                        "pod",
                                        ""),
                                Map.of(),
                                true,
                                new LogQlOptions(
                                        "Größe: too large",
                                        "tenant",
                                        3_600_000,
                                        7,
                                        Map.of("site", "oslo"),
                                        new LogQlOptions.Origin("shop", "api"))));
    }

    @Test
    void aRepeatedImportChangesOnlyWhatDiffersAndKeepsARuleDisabled() {
        apply("a.yaml", TWO_RULES, DEFAULTS);
        stored.replaceAll((_, saved) -> new SavedRule(saved.rule().withEnabled(false), 1));
        assertThat(apply("other/a.yml", TWO_RULES.replace("expr: b", "expr: c"), DEFAULTS))
                .containsExactly("UNCHANGED a", "UPDATE c");
        assertThat(stored.values())
                .noneMatch(saved -> saved.rule().enabled())
                .extracting(SavedRule::updatedMillis)
                .containsExactly(1L, 2L);
    }

    @Test
    void onlyPruneDeletesAndOnlyInTheSameNamespaceAndStream() {
        apply("a.yaml", TWO_RULES, DEFAULTS);
        apply("b.yaml", TWO_RULES, DEFAULTS);
        apply("a.yaml", TWO_RULES, new RuleImport.Options("tenant", Map.of(), false, false));
        assertThat(apply("a.yaml", "groups: []", DEFAULTS))
                .containsExactly("OBSOLETE a", "OBSOLETE b");
        assertThat(stored).hasSize(6);
        assertThat(apply("a.yaml", "groups: []", SKIP_AND_PRUNE))
                .containsExactly("DELETE a", "DELETE b");
        assertThat(stored).hasSize(4);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    {name: g, rules: [{alert: A, expr: a}, {alert: B, expr: b, fr: 1m}]}; OBSOLETE b
                    {name: g, rules: [{alert: A, expr: a}, {alrt: B, expr: b}]}; OBSOLETE b
                    {name: g, rule: [{alert: A, expr: a}]}; OBSOLETE b
                    {name: g, rules: [{alert: A, expr: a}, {record: B, expr: b}]}; DELETE b
                    """)
    void pruneKeepsARuleThatMayOnlyBeRefused(String group, String expected) {
        apply("a.yaml", TWO_RULES, DEFAULTS);
        assertThat(apply("a.yaml", "groups: [" + group + "]", SKIP_AND_PRUNE)).contains(expected);
    }

    @Test
    void anUnrelatedRuleWithTheSameNameIsNeverOverwritten() {
        apply("a.yaml", TWO_RULES, DEFAULTS);
        stored.replaceAll((name, _) ->
                new SavedRule(
                        new AlertRule(
                                name,
                                "x",
                                "count > 0",
                                List.of(),
                                1000,
                                1000,
                                0,
                                0,
                                Map.of(),
                                Map.of(),
                                true,
                                null),
                        1));
        assertThatThrownBy(() -> apply("a.yaml", TWO_RULES, SKIP_AND_PRUNE))
                .isInstanceOf(LynseException.class);
        assertThat(stored.values()).hasSize(2).allMatch(saved -> saved.rule().logql() == null);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '^',
            textBlock =
                    """
                    groups: [{name: g, rules: [{record: "job:lines", expr: a}]}]; job:lines; true
                    groups: [{name: g, remote_write: [], rules: []}]; remote_write; true
                    groups: [{name: g, limit: -1}]; limit; true
                    groups: [{name: g, rules: [{alert: A, expr: a, for: 30}]}]; for; true
                    groups: [{name: g, rules: [{alert: A, expr: a, for: 1.5m}]}]; 1.5m; true
                    groups: [{name: g, rules: [{alert: A, expr: a, for: 1m, for: 2m}]}]; repeated; true
                    groups: [{name: g, rules: [{alert: A}]}]; expr; true
                    groups: [{name: g, rules: [{alert: A, expr: a, labels: {a-b: c}}]}]; a-b; true
                    groups: [{name: g, rules: [{alert: A, expr: a, labels: {pod: {{ x }} }}]}]; quote; true
                    groups: [{name: g, rules: [{alert: A, expr: !env a}]}]; !env; true
                    groups: [{name: g}, {name: g}]; repeated; false
                    groups: [{rules: []}]; name; false
                    groups: &self [*self]; mapping; false
                    groups: [; YAML; false
                    namespace: shop; groups; false
                    groups:; groups; false
                    {kind: PrometheusRule, spec: {groups: []}}; kind; false
                    ^# only a comment^; empty; false
                    """)
    void aRefusalNamesItsCause(String yaml, String cause, boolean skippable) {
        RuleImport.Plan plan = read("a.yaml", yaml, DEFAULTS).plan(stored);
        assertThat(plan.valid()).isFalse();
        assertThat(plan.refusals())
                .singleElement()
                .extracting(Refusal::message)
                .asString()
                .startsWith("a.yaml:")
                .contains(cause);
        assertThat(read("a.yaml", yaml, SKIP_AND_PRUNE).plan(stored).valid()).isEqualTo(skippable);
    }

    @Test
    void aliasesCannotMultiplyTheWorkWithoutLimit() {
        String groups =
                IntStream.range(0, 50)
                        .mapToObj(n -> ", {name: g" + n + ", rules: *all}")
                        .collect(Collectors.joining());
        String yaml =
                "groups: [{name: g, rules: &all [&one {record: r}"
                        + ", *one".repeat(50)
                        + "]}"
                        + groups
                        + "]";
        assertThatThrownBy(() -> read("a.yaml", yaml, SKIP_AND_PRUNE))
                .isInstanceOf(LynseException.class);
    }

    @Test
    void aPlanFailsIfTheRulesWouldExceedTheStore() {
        String yaml =
                "groups: [{name: g, rules: [&one {alert: A, expr: a}"
                        + ", *one".repeat(200)
                        + "]}]";
        assertThatThrownBy(() -> read("a.yaml", yaml, DEFAULTS).plan(stored))
                .isInstanceOf(LynseException.class)
                .hasMessageContaining("201");
    }
}
