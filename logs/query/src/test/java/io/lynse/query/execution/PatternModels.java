package io.lynse.query.execution;

import io.lynse.query.execution.RandomConditions.Generated;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/** Models of the pattern commands, for lines whose first word identifies their template. */
final class PatternModels {
    private static final List<String> LINES =
            List.of(
                    "user alice logged in",
                    "user bob logged in",
                    "disk 1 full",
                    "disk 22 full",
                    "stopping");

    private record Group(String pattern, List<Map<String, Object>> rows) {}

    private PatternModels() {}

    static List<CommandModels.Model> all() {
        return List.of(
                new CommandModels.Model("patterns", PatternModels::patterns),
                new CommandModels.Model("cluster", PatternModels::cluster),
                new CommandModels.Model("similar", PatternModels::similar),
                new CommandModels.Model("matchpattern", PatternModels::match));
    }

    /** Sets the field {@code line} to one of the lines, or to null. */
    private static void addLines(RandomQuery query) {
        var tests = new ArrayList<Generated>();
        var lines = new ArrayList<String>();
        var cases = new ArrayList<String>();
        for (int i = 0; i < 6; i++) {
            tests.add(query.generator.condition(0));
            lines.add(RandomEvents.pick(query.random, LINES));
            cases.add(tests.getLast().text() + ", \"" + lines.getLast() + '"');
        }
        query.update(
                "eval line = case(" + String.join(", ", cases) + ")",
                row ->
                        NaiveTable.set(
                                row,
                                "line",
                                IntStream.range(0, tests.size())
                                        .filter(i -> tests.get(i).holds(row))
                                        .mapToObj(lines::get)
                                        .findFirst()
                                        .orElse(null)));
    }

    private static String line(Map<String, Object> row) {
        return String.valueOf(row.getOrDefault("line", ""));
    }

    private static List<Group> groups(NaiveTable table) {
        var groups = new ArrayList<Group>();
        for (String start : List.of("user", "disk", "stopping")) {
            List<Map<String, Object>> rows =
                    table.filter(row -> line(row).startsWith(start)).fields();
            List<String> masks =
                    rows.stream()
                            .map(row -> line(row).replaceAll("\\d+", "<*>"))
                            .distinct()
                            .toList();
            if (!rows.isEmpty())
                groups.add(
                        new Group(
                                masks.size() == 1 ? masks.getFirst() : "user <*> logged in", rows));
        }
        groups.sort(
                Comparator.<Group>comparingInt(group -> -group.rows().size())
                        .thenComparing(Group::pattern));
        return groups;
    }

    /** Returns the newest rows that have the greatest line. */
    private static List<Map<String, Object>> examples(Group group) {
        Comparator<Map<String, Object>> order =
                Comparator.<Map<String, Object>, Instant>comparing(row ->
                                row.containsKey("_time") ? RandomQuery.time(row) : Instant.MIN)
                        .thenComparing(PatternModels::line);
        Map<String, Object> greatest = group.rows().stream().max(order).orElseThrow();
        return group.rows().stream()
                .filter(row -> order.compare(row, greatest) == 0)
                .distinct()
                .toList();
    }

    private static NaiveTable inOrder(List<Map<String, Object>> rows) {
        return new NaiveTable(
                IntStream.range(0, rows.size())
                        .mapToObj(i -> new NaiveTable.Ranked(i, rows.get(i)))
                        .toList());
    }

    private static void patterns(RandomQuery query) {
        addLines(query);
        int limit = query.random.nextInt(3);
        query.add(
                "patterns field=line" + (limit == 0 ? "" : " max_templates=" + limit),
                table -> {
                    var rows = new ArrayList<Map<String, Object>>();
                    for (Group group : groups(table)) {
                        long count = group.rows().size();
                        double percent = 100.0 * count / table.values("line").size();
                        rows.add(
                                new HashMap<>(
                                        Map.of(
                                                "pattern",
                                                group.pattern(),
                                                "count",
                                                count,
                                                "percent",
                                                new NaiveAggregates.Rounded(percent, 1e-9),
                                                "example",
                                                line(examples(group).getFirst()))));
                    }
                    return inOrder(rows).head(limit == 0 ? rows.size() : limit);
                });
        query.aggregated(
                List.of("pattern"),
                List.of("count", "percent", "example"),
                List.of("count", "example"));
    }

    /** Returns the score of {@link KeywordEmbedder} for the question "drive". */
    private static double score(Group group) {
        if (group.pattern().startsWith("disk")) return 1;
        return group.pattern().startsWith("user") ? 0 : 0.6;
    }

    private static void similar(RandomQuery query) {
        addLines(query);
        int limit = query.random.nextInt(1, 4);
        double scoreMin = query.random.nextBoolean() ? -1 : 0.6;
        boolean events = query.random.nextBoolean();
        query.add(
                "similar limit="
                        + limit
                        + " \"drive\" field=line min_score="
                        + scoreMin
                        + " events="
                        + events,
                table -> {
                    List<Group> best =
                            groups(table).stream()
                                    .filter(group -> score(group) >= scoreMin)
                                    .sorted(Comparator.comparingDouble(group -> -score(group)))
                                    .limit(limit)
                                    .toList();
                    return events
                            ? eventsOf(best, table)
                            : inOrder(best.stream().map(PatternModels::rankedRow).toList());
                });
        List<String> values = List.of("score", "count", "example");
        if (events) query.fields.addAll(List.of("_pattern", "_score"));
        else query.aggregated(List.of("pattern"), values, values);
    }

    private static Map<String, Object> rankedRow(Group group) {
        var row = new HashMap<String, Object>();
        row.put("pattern", group.pattern());
        row.put("score", score(group));
        row.put("count", (long) group.rows().size());
        row.put("example", line(examples(group).getFirst()));
        return row;
    }

    private static NaiveTable eventsOf(List<Group> best, NaiveTable table) {
        var byLine = new HashMap<String, Group>();
        for (Group group : best) group.rows().forEach(row -> byLine.put(line(row), group));
        return table.filter(row -> byLine.containsKey(line(row)))
                .update(row -> {
                    Group group = Objects.requireNonNull(byLine.get(line(row)));
                    row.put("_pattern", group.pattern());
                    row.put("_score", score(group));
                });
    }

    private static void cluster(RandomQuery query) {
        addLines(query);
        boolean keepsAll = query.random.nextBoolean();
        query.add(
                "cluster showcount=t field=line labelonly=" + keepsAll,
                table -> {
                    List<Group> groups = groups(table);
                    var examples = new ArrayList<Map<String, Object>>();
                    for (Group group : keepsAll ? List.<Group>of() : groups) {
                        if (examples(group).size() > 1) throw new NaiveValues.UnspecifiedResult();
                        examples.addAll(examples(group));
                    }
                    return (keepsAll ? table : inOrder(examples)).update(row -> label(row, groups));
                });
        query.fields.addAll(List.of("cluster_count", "cluster_label"));
    }

    private static void label(Map<String, Object> row, List<Group> groups) {
        for (int i = 0; i < groups.size(); i++) {
            List<Map<String, Object>> members = groups.get(i).rows();
            if (members.stream()
                    .noneMatch(member -> Objects.equals(member.get("line"), row.get("line"))))
                continue;
            row.put("cluster_count", (long) members.size());
            row.put("cluster_label", i + 1L);
        }
    }

    private static void match(RandomQuery query) {
        addLines(query);
        String pattern =
                query.generator.pick(
                        "user <*> logged in", "user bob logged in", "disk <*> full", "disk <*>");
        query.add(
                "matchpattern \"" + pattern + "\" field=line",
                table -> table.filter(row -> line(row).matches(pattern.replace("<*>", "\\S+"))));
    }
}
