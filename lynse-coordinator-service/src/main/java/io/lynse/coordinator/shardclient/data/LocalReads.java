package io.lynse.coordinator.shardclient.data;

import io.lynse.coordinator.shardclient.transport.LocalChannels;
import io.lynse.model.page.RowSource;
import io.lynse.model.request.Deadline;
import io.lynse.wire.MemberSearches;

import org.jspecify.annotations.Nullable;

/**
 * Decides which reads reach a member without gRPC.
 *
 * @param host null unless the member runs in this process
 */
public record LocalReads(@Nullable LocalChannels host, @Nullable String member) {
    /**
     * Returns the member's rows, or null if the read needs a gRPC call. A large read does, because
     * the memory of a failed attempt would stay charged to the request. A profiled read does too,
     * because only the call reports the plan.
     */
    public @Nullable RowSource source(ReadFence fence, int rowsMax, Deadline deadline) {
        if (host == null || member == null || !bypassesGrpc(rowsMax, deadline)) return null;
        return host.rowSources().of(member, fence.toMessage());
    }

    /** Like {@link #source}, for a search. */
    public @Nullable MemberSearches searches(int hitsMax, Deadline deadline) {
        if (host == null || member == null || !bypassesGrpc(hitsMax, deadline)) return null;
        return host.searches().apply(member);
    }

    private static boolean bypassesGrpc(int rowsMax, Deadline deadline) {
        return RowSource.isSmall(rowsMax) && deadline.control().profile() == null;
    }
}
