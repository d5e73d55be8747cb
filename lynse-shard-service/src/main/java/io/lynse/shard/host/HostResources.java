package io.lynse.shard.host;

import io.lynse.memory.RequestMemorySource;
import io.lynse.shard.member.MemberResources;

/**
 * What a host provides to each of its members.
 *
 * @param memoryFactory creates the request memory of each call
 */
record HostResources(
        MemberResources shared,
        HostMetrics metrics,
        RequestMemorySource memoryFactory,
        String version) {}
