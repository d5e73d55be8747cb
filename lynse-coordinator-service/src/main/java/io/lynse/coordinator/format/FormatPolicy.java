package io.lynse.coordinator.format;

import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.version.FormatLevel;

import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Decides whether the log entries of a {@link FormatLevel} may be sent. A member of an older
 * version stops when it receives one, so the first entry waits until the whole cluster is upgraded.
 * After that, a member that has never reported must not block ingest, because a restarted
 * coordinator knows nothing about a member that is down.
 */
final class FormatPolicy {
    private FormatPolicy() {}

    sealed interface Verdict {
        record Supported() implements Verdict {}

        /** The member's last report showed a lower level. */
        record Outdated(ShardGroupId group, String uri) implements Verdict {}

        /** The member has never reported to this coordinator. */
        record Unreported(ShardGroupId group, String uri) implements Verdict {}
    }

    /**
     * Checks the members.
     *
     * @param targets the groups that would receive entries
     * @param confirmed whether the whole cluster is known to have supported the level
     * @param formatLevel returns the last level that the member at a URI has reported
     */
    static Verdict decide(
            FormatLevel required,
            Iterable<ShardGroupImage> groups,
            Set<ShardGroupId> targets,
            boolean confirmed,
            Function<String, Optional<Integer>> formatLevel) {
        Verdict verdict = new Verdict.Supported();
        for (ShardGroupImage group : groups) {
            if (confirmed && !targets.contains(group.id())) continue;
            for (MemberImage member : group.members()) {
                Optional<Integer> level = formatLevel.apply(member.uri());
                if (level.isPresent() && level.get() < required.number()) {
                    return new Verdict.Outdated(group.id(), member.uri());
                }
                if (level.isEmpty() && !confirmed)
                    verdict = new Verdict.Unreported(group.id(), member.uri());
            }
        }
        return verdict;
    }

    /**
     * Returns an in-sync member if all of them are known to lack the level, so that none can serve
     * a read.
     */
    static Optional<String> blocksReads(
            FormatLevel required,
            ShardGroupImage group,
            Function<String, Optional<Integer>> formatLevel) {
        boolean allOutdated =
                group.activeMembers().stream()
                        .allMatch(member ->
                                formatLevel
                                        .apply(member.uri())
                                        .filter(level -> level < required.number())
                                        .isPresent());
        return allOutdated ? Optional.of(group.primary().uri()) : Optional.empty();
    }
}
