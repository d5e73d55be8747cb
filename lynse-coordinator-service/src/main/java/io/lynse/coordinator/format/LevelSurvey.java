package io.lynse.coordinator.format;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.ShardClient;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.ProbeOutcome;
import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;

import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;

/**
 * The format levels that nodes report now. An earlier report is not enough, because a node that is
 * down may return on an older release.
 *
 * @param levels by URI; empty for a node that did not respond
 */
public record LevelSurvey(SortedMap<String, OptionalInt> levels) {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    public LevelSurvey {
        levels = Collections.unmodifiableSortedMap(new TreeMap<>(levels));
    }

    /** Queries equal nodes or shard nodes in parallel. Blocks. */
    public static LevelSurvey take(
            Collection<NodeAddress> nodes, boolean equalNodes, ShardClients shards) {
        var levels = new TreeMap<String, OptionalInt>();
        try (var calls = Executors.newVirtualThreadPerTaskExecutor()) {
            var replies = new TreeMap<String, CompletableFuture<OptionalInt>>();
            for (NodeAddress node : nodes) {
                replies.computeIfAbsent(
                        node.uri(),
                        uri ->
                                CompletableFuture.supplyAsync(
                                        () -> query(shards.at(uri), equalNodes), calls));
            }
            replies.forEach((uri, reply) -> levels.put(uri, reply.join()));
        }
        return new LevelSurvey(levels);
    }

    /** An equal node may have no member to probe. */
    private static OptionalInt query(ShardClient node, boolean equalNode) {
        Deadline deadline = Deadline.after(TIMEOUT);
        try {
            if (equalNode) return OptionalInt.of(node.owner().formatLevel(deadline));
            return node.probe(deadline) instanceof ProbeOutcome.Responded(var report)
                    ? OptionalInt.of(report.formatLevel())
                    : OptionalInt.empty();
        } catch (LynseException unreachable) {
            return OptionalInt.empty();
        }
    }

    List<String> unreachable() {
        return levels.entrySet().stream()
                .filter(each -> each.getValue().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    List<String> below(int level) {
        return levels.entrySet().stream()
                .filter(each -> each.getValue().orElse(level) < level)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the highest level that this build and every node are known to support. */
    int commonLevel() {
        return levels.values().stream()
                .mapToInt(level -> level.orElse(FormatLevel.VECTORS.number()))
                .reduce(FormatLevel.CURRENT.number(), Math::min);
    }
}
