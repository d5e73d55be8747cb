package io.lynse.coordinator.stream;

import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.FormatLevel;
import io.lynse.model.cluster.ShardGroupId;

import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Decides whether stream entries may be sent. A member of an older version stops when it receives
 * one, so the first entry waits until the whole cluster is upgraded. After that, a member that has
 * never reported must not block ingest, because a restarted coordinator knows nothing about a
 * member that is down.
 */
final class StreamSupportPolicy {
    private StreamSupportPolicy() {}

    sealed interface Verdict {
        record Supported() implements Verdict {}

        /** The member's last report showed a version without log streams. */
        record Outdated(ShardGroupId group, String uri) implements Verdict {}

        /** The member has never reported to this coordinator. */
        record Unreported(ShardGroupId group, String uri) implements Verdict {}
    }

    /**
     * Checks the members.
     *
     * @param targets the groups that would receive entries
     * @param hasStreams whether any group is known to have a stream
     * @param formatLevel returns the last level that the member at a URI has reported
     */
    static Verdict decide(
            Iterable<ShardGroupImage> groups,
            Set<ShardGroupId> targets,
            boolean hasStreams,
            Function<String, Optional<Integer>> formatLevel) {
        Verdict verdict = new Verdict.Supported();
        for (ShardGroupImage group : groups) {
            if (hasStreams && !targets.contains(group.id())) continue;
            for (MemberImage member : group.members()) {
                Optional<Integer> level = formatLevel.apply(member.uri());
                if (level.isPresent() && level.get() < FormatLevel.STREAMS) {
                    return new Verdict.Outdated(group.id(), member.uri());
                }
                if (level.isEmpty() && !hasStreams)
                    verdict = new Verdict.Unreported(group.id(), member.uri());
            }
        }
        return verdict;
    }
}
