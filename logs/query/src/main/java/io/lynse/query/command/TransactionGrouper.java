package io.lynse.query.command;

import io.lynse.query.budget.CommandMemory;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Assigns events to transactions. It receives the events newest first, as Splunk does, because the
 * direction decides where {@code maxspan} and {@code maxevents} divide a run of events. Therefore
 * an {@code endswith} event opens a transaction, and a {@code startswith} event closes it. Not
 * thread-safe.
 *
 * <p>An event fits an open transaction if they share a value in at least one key field, and in
 * every key field that both have. Of several such transactions, the one that was opened last takes
 * it.
 */
final class TransactionGrouper {
    private static final int GROUP_BYTES = 128;
    private static final int OPEN_FIELD_BYTES = 208;
    private static final int OPEN_VALUE_BYTES = 304;

    /**
     * The limits of a transaction, which are inclusive.
     *
     * @param eventsMax 0 for no limit
     * @param connected whether an event must share a value with the transaction
     */
    record Limits(
            @Nullable Duration spanMax,
            @Nullable Duration pauseMax,
            int eventsMax,
            boolean connected) {
        boolean excludes(Group group, Instant time) {
            return exceeds(time, group.last.time, spanMax)
                    || exceeds(time, group.first.time, pauseMax);
        }

        private static boolean exceeds(Instant from, Instant to, @Nullable Duration limit) {
            return limit != null && Duration.between(from, to).compareTo(limit) > 0;
        }
    }

    /** An event, and its link to the next event of its transaction. */
    static final class Event {
        final int row;
        final Instant time;
        @Nullable Event next;

        /** Whether the event belongs to a transaction of the result. */
        boolean isKept;

        /** The transaction of the result whose first event this is. */
        @Nullable Group startOf;

        Event(int row, Instant time) {
            this.row = row;
            this.time = time;
        }
    }

    /** A transaction. */
    static final class Group {
        final long number;
        final Event last;
        final boolean hasEnd;
        Event first;
        int size = 1;
        boolean hasStart;

        boolean reachedLimit;

        /** The values of each key field, while the transaction is open. */
        private List<Set<Object>> keys = List.of();

        private long keyBytes;

        private Group(long number, Event last, boolean hasEnd) {
            this.number = number;
            this.last = last;
            this.hasEnd = hasEnd;
            first = last;
        }
    }

    /** The open transactions, by their values in one key field. Sets are in order of opening. */
    private static final class FieldIndex {
        final Map<Object, NavigableSet<Group>> byValue = new HashMap<>();
        final NavigableSet<Group> withoutValue = newSet();
    }

    private final Limits limits;
    private final CommandMemory memory;
    private final List<FieldIndex> indexes = new ArrayList<>();
    private final NavigableSet<Group> open = newSet();
    private final Consumer<Group> onEnd;
    private long opened;

    /**
     * @param onEnd receives each transaction when no further event can join it
     */
    TransactionGrouper(int fieldCount, Limits limits, CommandMemory memory, Consumer<Group> onEnd) {
        this.limits = limits;
        this.memory = memory;
        this.onEnd = onEnd;
        for (int i = 0; i < fieldCount; i++) indexes.add(new FieldIndex());
    }

    private static NavigableSet<Group> newSet() {
        return new TreeSet<>(Comparator.comparingLong(group -> group.number));
    }

    /**
     * Adds an event that is not newer than the previous one.
     *
     * @param keys the values of each key field, of which at least one has a value
     */
    void add(Event event, List<Set<Object>> keys, boolean starts, boolean ends) {
        Group group = find(keys, event.time);
        if (group != null && ends) {
            // Events after an end would otherwise join an earlier, unfinished transaction.
            if (!group.hasEnd) end(group, false);
            group = null;
        }
        if (group == null) {
            group = open(event, ends);
        } else {
            event.next = group.first;
            group.first = event;
            group.size++;
        }
        group.hasStart = starts;
        boolean isFull = group.size == limits.eventsMax;
        if (starts || isFull) end(group, isFull);
        else index(group, keys);
    }

    /** Ends the transactions that are open after the oldest event. */
    void finish(Instant oldest) {
        while (!open.isEmpty()) end(open.first(), limits.excludes(open.first(), oldest));
    }

    private @Nullable Group find(List<Set<Object>> keys, Instant time) {
        while (true) {
            Group found = null;
            for (NavigableSet<Group> candidates : candidates(keys)) {
                for (Group group : candidates.descendingSet()) {
                    memory.checkDeadline();
                    if (found != null && group.number <= found.number) break;
                    if (limits.excludes(group, time) || fits(group, keys)) found = group;
                }
            }
            if (found == null || !limits.excludes(found, time)) return found;
            end(found, true);
        }
    }

    /**
     * Returns few sets that together have all transactions that fit. With the keys {@code host} and
     * {@code session}, an event is then not compared with every session of its host.
     */
    private List<NavigableSet<Group>> candidates(List<Set<Object>> keys) {
        if (keys.isEmpty()) return List.of(open);
        var choices = new ArrayList<List<NavigableSet<Group>>>();
        var sharingAnyValue = new ArrayList<NavigableSet<Group>>();
        for (int i = 0; i < keys.size(); i++) {
            if (keys.get(i).isEmpty()) continue;
            var compatible = new ArrayList<NavigableSet<Group>>();
            for (Object value : keys.get(i)) {
                NavigableSet<Group> sharing = indexes.get(i).byValue.get(value);
                if (sharing != null) compatible.add(sharing);
            }
            sharingAnyValue.addAll(compatible);
            compatible.add(indexes.get(i).withoutValue);
            choices.add(compatible);
        }
        if (limits.connected) choices.add(sharingAnyValue);
        return Collections.min(choices, Comparator.comparingLong(TransactionGrouper::totalSize));
    }

    private static long totalSize(List<NavigableSet<Group>> sets) {
        long size = 0;
        for (NavigableSet<Group> set : sets) size += set.size();
        return size;
    }

    private boolean fits(Group group, List<Set<Object>> keys) {
        boolean shares = keys.isEmpty() || !limits.connected;
        for (int i = 0; i < keys.size(); i++) {
            if (keys.get(i).isEmpty() || group.keys.get(i).isEmpty()) continue;
            QueryWork.count(16L * keys.get(i).size());
            if (Collections.disjoint(group.keys.get(i), keys.get(i))) return false;
            shares = true;
        }
        return shares;
    }

    private Group open(Event event, boolean ends) {
        var group = new Group(opened++, event, ends);
        group.keyBytes = OPEN_FIELD_BYTES * (indexes.size() + 1L);
        memory.reserve(GROUP_BYTES + group.keyBytes);
        group.keys = new ArrayList<>(indexes.size());
        for (FieldIndex index : indexes) {
            group.keys.add(new HashSet<>());
            index.withoutValue.add(group);
        }
        open.add(group);
        return group;
    }

    private void index(Group group, List<Set<Object>> keys) {
        for (int i = 0; i < keys.size(); i++) {
            for (Object value : keys.get(i)) {
                if (!group.keys.get(i).add(value)) continue;
                long bytes = OPEN_VALUE_BYTES + QueryBudget.sizeOf(value);
                memory.reserve(bytes);
                group.keyBytes += bytes;
                indexes.get(i).withoutValue.remove(group);
                indexes.get(i).byValue.computeIfAbsent(value, _ -> newSet()).add(group);
            }
        }
    }

    private void end(Group group, boolean reachedLimit) {
        memory.checkDeadline();
        for (int i = 0; i < indexes.size(); i++) {
            indexes.get(i).withoutValue.remove(group);
            for (Object value : group.keys.get(i)) {
                indexes.get(i)
                        .byValue
                        .computeIfPresent(
                                value, (_, set) -> set.remove(group) && set.isEmpty() ? null : set);
            }
        }
        open.remove(group);
        memory.release(group.keyBytes);
        group.keys = List.of();
        group.reachedLimit = reachedLimit;
        onEnd.accept(group);
    }
}
