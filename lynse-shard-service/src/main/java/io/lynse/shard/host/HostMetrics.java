package io.lynse.shard.host;

import io.lynse.model.cluster.HostedUri;
import io.lynse.shard.metrics.MemberMetrics;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.prometheus.metrics.model.snapshots.Labels;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Keeps the meters of the open members in the registries. Members open and close both before and
 * after a registry is bound. Thread-safe.
 */
final class HostMetrics {

    private final List<MeterRegistry> registries = new ArrayList<>();
    private final Set<MemberMetrics> members = new HashSet<>();

    static Tags tags(String member) {
        return Tags.of("group", group(member), "member", member);
    }

    static Labels labels(String member) {
        return Labels.of("group", group(member), "member", member);
    }

    /** A member's name is its group, a hyphen and a serial number. */
    private static String group(String member) {
        return HostedUri.serial(member).isPresent()
                ? member.substring(0, member.lastIndexOf('-'))
                : member;
    }

    synchronized void bindTo(MeterRegistry registry) {
        registries.add(registry);
        members.forEach(member -> member.bindTo(registry));
    }

    synchronized void add(MemberMetrics member) {
        members.add(member);
        registries.forEach(member::bindTo);
    }

    synchronized void remove(MemberMetrics member) {
        members.remove(member);
        registries.forEach(member::unbindFrom);
    }
}
