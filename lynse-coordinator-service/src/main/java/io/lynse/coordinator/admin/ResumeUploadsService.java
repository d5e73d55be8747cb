package io.lynse.coordinator.admin;

import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;

import java.time.Duration;

/** Lets a primary replace a restore point that has writes which the primary lacks. */
public final class ResumeUploadsService {
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofMinutes(2);

    private final MetadataAuthority authority;
    private final GroupCalls groups;

    public ResumeUploadsService(MetadataAuthority authority, GroupCalls groups) {
        this.authority = authority;
        this.groups = groups;
    }

    /** Returns the key of the group's restore point, once it describes the primary's data. */
    public String resume(ShardGroupId group, Deadline deadline) {
        GroupLookup.requireGroup(authority, group, deadline);
        return groups.onPrimary(
                group,
                ATTEMPT_TIMEOUT,
                deadline,
                (node, fence, attempt) -> node.replaceRestorePoint(fence, attempt));
    }
}
