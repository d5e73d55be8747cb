package io.lynse.shard.metadata;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.lynse.wire.v1.DescribeOwnerRequest;
import io.lynse.wire.v1.MetadataOwnerGrpc;
import io.lynse.wire.v1.Owner;
import io.lynse.wire.v1.OwnerReport;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Queries the status of the other metadata owners, outside of Raft. */
record OwnerPeers(Function<String, ManagedChannel> connect) {

    /** The timeout of one query. */
    static final Duration RESPONSE_TIMEOUT = Duration.ofMillis(500);

    /**
     * Queries the other owners in a report, one after another.
     *
     * @return the report of each owner, or empty for an owner that did not respond
     */
    Map<Owner, Optional<OwnerReport>> query(OwnerReport local) {
        var reports = new LinkedHashMap<Owner, Optional<OwnerReport>>();
        for (Owner owner : local.getOwnersList()) {
            if (!owner.getNodeId().equals(local.getNodeId())) reports.put(owner, query(owner));
        }
        return reports;
    }

    private Optional<OwnerReport> query(Owner owner) {
        ManagedChannel channel = connect.apply(owner.getAddress());
        try {
            return Optional.of(
                    MetadataOwnerGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                            .describe(DescribeOwnerRequest.getDefaultInstance()));
        } catch (StatusRuntimeException unresponsive) {
            return Optional.empty();
        } finally {
            channel.shutdownNow();
        }
    }
}
