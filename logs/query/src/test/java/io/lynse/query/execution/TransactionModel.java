package io.lynse.query.execution;

import io.lynse.query.execution.NaiveValues.UnspecifiedResult;
import io.lynse.query.execution.RandomConditions.Generated;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The model of {@code transaction}. It compares each event with every open transaction.
 *
 * @param spanSeconds 0 for no limit, like the other limits
 */
record TransactionModel(
        List<String> keys,
        int spanSeconds,
        int pauseSeconds,
        int eventsMax,
        @Nullable Generated starts,
        @Nullable Generated ends,
        boolean keepsEvicted) {
    private static final List<String> KEPT = List.of("_time", "id", "host", "n", "w");

    static void add(RandomQuery query) {
        if (!query.hasTime || !query.fields.contains("id")) return;
        Random random = query.random;
        var model =
                new TransactionModel(
                        Stream.of("host", "n", "w").filter(_ -> random.nextBoolean()).toList(),
                        random.nextBoolean() ? 0 : random.nextInt(1, 4_000),
                        random.nextBoolean() ? 0 : random.nextInt(1, 1_000),
                        random.nextBoolean() ? 0 : random.nextInt(1, 6),
                        random.nextBoolean() ? null : query.generator.condition(0),
                        random.nextBoolean() ? null : query.generator.condition(0),
                        random.nextBoolean());
        query.add(model.text(), model::evaluate);
        var columns = new ArrayList<>(KEPT);
        columns.addAll(List.of("duration", "eventcount", "closed_txn"));
        query.update("table " + String.join(", ", columns), r -> r.keySet().retainAll(columns));
        query.fields.clear();
        query.fields.addAll(List.of("eventcount", "closed_txn"));
    }

    private String text() {
        return "transaction "
                + String.join(" ", keys)
                + " mvlist=id keepevicted="
                + keepsEvicted
                + (spanSeconds == 0 ? "" : " maxspan=" + spanSeconds + "s")
                + (pauseSeconds == 0 ? "" : " maxpause=" + pauseSeconds)
                + (eventsMax == 0 ? "" : " maxevents=" + eventsMax)
                + (starts == null ? "" : " startswith=eval(" + starts.text() + ")")
                + (ends == null ? "" : " endswith=eval(" + ends.text() + ")");
    }

    private NaiveTable evaluate(NaiveTable table) {
        List<Map<String, Object>> events =
                CorrelationModels.inOrder(table.sort(NaiveTable.order("_time", false)));
        // A transaction is the positions of its events, in ascending order.
        var all = new ArrayList<List<Integer>>();
        var open = new ArrayList<List<Integer>>();
        var limited = new ArrayList<List<Integer>>();
        for (int i = events.size() - 1; i >= 0; i--) {
            Map<String, Object> event = events.get(i);
            for (List<Integer> each : List.copyOf(open)) {
                if (isBeyond(event, events.get(each.getLast()), spanSeconds)
                        || isBeyond(event, events.get(each.getFirst()), pauseSeconds)) {
                    open.remove(each);
                    limited.add(each);
                }
            }
            if (!keys.isEmpty() && keys.stream().noneMatch(event::containsKey)) continue;
            List<Integer> chosen = null;
            for (List<Integer> each : open) {
                if (fits(event, each.stream().map(events::get).toList())) chosen = each;
            }
            if (chosen != null && ends != null && ends.holds(event)) {
                if (!ends.holds(events.get(chosen.getLast()))) open.remove(chosen);
                chosen = null;
            }
            if (chosen == null) {
                chosen = new ArrayList<>();
                all.add(chosen);
                open.add(chosen);
            }
            chosen.addFirst(i);
            if (chosen.size() == eventsMax) limited.add(chosen);
            if (chosen.size() == eventsMax || (starts != null && starts.holds(event)))
                open.remove(chosen);
        }
        all.sort(Comparator.comparing(List::getFirst));
        var rows = new ArrayList<Map<String, Object>>();
        for (List<Integer> each : all) {
            List<Map<String, Object>> members = each.stream().map(events::get).toList();
            boolean closed =
                    (starts == null || starts.holds(members.getFirst()))
                            && (ends == null || ends.holds(members.getLast()))
                            && (starts != null || ends != null || limited.contains(each));
            if (closed || keepsEvicted || starts == null) rows.add(combine(members, closed));
        }
        return CorrelationModels.ordered(rows);
    }

    private static boolean isBeyond(
            Map<String, Object> event, Map<String, Object> later, int seconds) {
        return seconds > 0
                && RandomQuery.time(event).plusSeconds(seconds).isBefore(RandomQuery.time(later));
    }

    private boolean fits(Map<String, Object> event, List<Map<String, Object>> members) {
        boolean shares = keys.isEmpty();
        for (String key : keys) {
            List<String> own = CorrelationModels.key(event, List.of(key));
            for (Map<String, Object> member : members) {
                if (own == null || !member.containsKey(key)) continue;
                if (!own.equals(CorrelationModels.key(member, List.of(key)))) return false;
                shares = true;
            }
        }
        return shares;
    }

    private static Map<String, Object> combine(List<Map<String, Object>> members, boolean closed) {
        var row = new HashMap<String, Object>();
        for (String field : List.of("host", "n", "w")) {
            var distinct =
                    new TreeMap<String, Object>(
                            Comparator.comparing(
                                    text -> text.codePoints().toArray(), Arrays::compare));
            for (Object value : NaiveTable.unordered(members).values(field))
                distinct.putIfAbsent(NaiveValues.text(value), value);
            setAll(row, field, List.copyOf(distinct.values()));
        }
        if (members.stream().anyMatch(member -> member.containsKey("id")))
            setAll(row, "id", members.stream().map(m -> m.getOrDefault("id", "NULL")).toList());
        Instant first = RandomQuery.time(members.getFirst());
        double seconds =
                Duration.between(first, RandomQuery.time(members.getLast())).toNanos() / 1e9;
        row.put("_time", first);
        row.put("duration", new NaiveAggregates.Rounded(seconds, 1e-9));
        row.put("eventcount", (long) members.size());
        row.put("closed_txn", closed ? 1L : 0L);
        return row;
    }

    private static void setAll(Map<String, Object> row, String field, List<Object> values) {
        if (values.stream().anyMatch(List.class::isInstance)) throw new UnspecifiedResult();
        if (!values.isEmpty()) row.put(field, values.size() == 1 ? values.getFirst() : values);
    }
}
