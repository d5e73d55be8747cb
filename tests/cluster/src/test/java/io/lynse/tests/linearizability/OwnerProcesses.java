package io.lynse.tests.linearizability;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.lynse.wire.v1.DescribeOwnerRequest;
import io.lynse.wire.v1.MetadataOwnerGrpc;
import io.lynse.wire.v1.OwnerReport;
import io.lynse.wire.v1.ReadImageReply;
import io.lynse.wire.v1.ReadImageRequest;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** The owner processes, with direct channels that bypass the network faults. */
final class OwnerProcesses implements AutoCloseable {

    static final int COUNT = 3;

    /** The search for the leader must not delay a fault while an owner is paused. */
    private static final long DESCRIBE_TIMEOUT_MILLIS = 300;

    private static final long READ_TIMEOUT_MILLIS = 30_000;

    private final List<OwnerProcess> processes = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();

    OwnerProcesses(Path directory, ProxyNetwork network) throws IOException {
        for (int owner = 0; owner < COUNT; owner++) {
            processes.add(new OwnerProcess(owner, directory, network));
            channels.add(
                    NettyChannelBuilder.forAddress(network.address(owner)).usePlaintext().build());
        }
    }

    void start() throws IOException {
        for (OwnerProcess process : processes) process.start();
        processes.forEach(OwnerProcess::awaitListening);
    }

    OwnerProcess get(int owner) {
        return processes.get(owner);
    }

    /**
     * Returns the owner that claims to be the leader in the highest term, or empty if no responding
     * owner does.
     */
    Optional<Integer> leader() {
        record LeaderClaim(int owner, OwnerReport report) {}
        var claims = new ArrayList<LeaderClaim>();
        for (int owner = 0; owner < COUNT; owner++) {
            try {
                OwnerReport report =
                        stub(owner, DESCRIBE_TIMEOUT_MILLIS)
                                .describe(DescribeOwnerRequest.getDefaultInstance());
                if (report.getRole().equals("leader")) claims.add(new LeaderClaim(owner, report));
            } catch (StatusRuntimeException unresponsive) {
                channels.get(owner).resetConnectBackoff();
            }
        }
        return claims.stream()
                .max(Comparator.comparingLong((LeaderClaim each) -> each.report().getTerm()))
                .map(LeaderClaim::owner);
    }

    /** Returns each owner's local image, without consulting the quorum. */
    List<ReadImageReply> images() {
        return IntStream.range(0, COUNT)
                .mapToObj(owner -> {
                    channels.get(owner).resetConnectBackoff();
                    return stub(owner, READ_TIMEOUT_MILLIS)
                            .read(ReadImageRequest.newBuilder().setStale(true).build());
                })
                .toList();
    }

    private MetadataOwnerGrpc.MetadataOwnerBlockingStub stub(int owner, long timeoutMillis) {
        return MetadataOwnerGrpc.newBlockingStub(channels.get(owner))
                .withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        processes.forEach(OwnerProcess::close);
    }
}
