package io.lynse.backend.status;

import io.lynse.events.model.Rotation;
import io.lynse.query.source.StreamSummary;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How the stored events are spread over the shard groups.
 *
 * @param groups in shard order, at least one
 * @param shardWithoutHost the index of the home group of the events that have no host
 */
public record StreamDistribution(List<GroupStreams> groups, int shardWithoutHost) {
    /** An uneven spread of fewer events is not worth reporting. */
    private static final long SKEW_EVENTS_MIN = 1000;

    /** A group is overloaded if it has more than this multiple of the other groups' average. */
    private static final long SKEW_FACTOR = 3;

    /**
     * The streams of one group.
     *
     * @param current false if the group did not respond, so that the sizes are the last known ones
     */
    public record GroupStreams(String name, List<StreamSummary> streams, boolean current) {
        long events() {
            return streams.stream().mapToLong(StreamSummary::events).sum();
        }
    }

    public StreamDistribution {
        groups = List.copyOf(groups);
    }

    long streamCount() {
        return allStreams().map(StreamSummary::name).distinct().count();
    }

    /** Returns the number of segments, counting one replica per group. */
    long segmentCount() {
        return allStreams().mapToLong(StreamSummary::segments).sum();
    }

    private Stream<StreamSummary> allStreams() {
        return groups.stream().flatMap(group -> group.streams().stream());
    }

    private long events() {
        return groups.stream().mapToLong(GroupStreams::events).sum();
    }

    /** Describes the skew and its remedy, or returns empty if the events are spread well enough. */
    Optional<String> skewAdvice() {
        long total = events();
        if (total < SKEW_EVENTS_MIN || !groups.stream().allMatch(GroupStreams::current)) {
            return Optional.empty();
        }
        GroupStreams largest =
                Collections.max(groups, Comparator.comparingLong(GroupStreams::events));
        if (largest.events() * (groups.size() - 1) <= SKEW_FACTOR * (total - largest.events())) {
            return Optional.empty();
        }
        String remedy =
                largest.name().equals(groups.get(shardWithoutHost).name())
                        ? "This is the group of the events without a host. Send larger batches, the"
                                + " X-Host header, or a host field in each event."
                        : "Send larger batches, or use more distinct host values, such as one per"
                                + " container.";
        return Optional.of(
                "Shard group %s has %d%% of the events. Requests with fewer than %d events, and documents with an _id, stay in the group of their host. The Loki entries of a host stay in one group for up to 73 minutes, so their skew evens out with time. %s"
                        .formatted(
                                largest.name(),
                                100 * largest.events() / total,
                                Rotation.EVENTS_MIN,
                                remedy));
    }

    /**
     * Adds the counts to the body of {@code /api/v1/cluster/status}.
     *
     * @param collections the number of vector collections, which count as indexes too
     */
    public void addTo(Map<String, Object> status, int collections) {
        status.put("index_count", collections + streamCount());
        status.put("segment_count", segmentCount());
        status.put("pending_uploads", 0);
        status.put("events", toJson());
    }

    private Map<String, Object> toJson() {
        Optional<String> advice = skewAdvice();
        var json = new LinkedHashMap<String, Object>();
        json.put("total", events());
        json.put("groups", groups.stream().map(StreamDistribution::toJson).toList());
        json.put("skewed", advice.isPresent());
        advice.ifPresent(text -> json.put("advice", text));
        return json;
    }

    private static Map<String, Object> toJson(GroupStreams group) {
        var json = new LinkedHashMap<String, Object>();
        json.put("group", group.name());
        json.put("events", group.events());
        json.put("current", group.current());
        return json;
    }
}
