package io.lynse.shard.app;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;

import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.lynse.engine.Engine;
import io.lynse.http.app.ServeCommand;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.metadata.wire.ImageWire;
import io.lynse.model.Deadline;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.shard.entry.EncodedEntry;
import io.lynse.shard.grpc.Credentials;
import io.lynse.wire.v1.CreateDatabase;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.Fence;
import io.lynse.wire.v1.GroupView;
import io.lynse.wire.v1.JoinOwnersRequest;
import io.lynse.wire.v1.MemberRef;
import io.lynse.wire.v1.MetadataOwnerGrpc;
import io.lynse.wire.v1.Owner;
import io.lynse.wire.v1.OwnerEntry;
import io.lynse.wire.v1.ProbeRequest;
import io.lynse.wire.v1.ProposeRequest;
import io.lynse.wire.v1.ShardGrpc;
import io.lynse.wire.v1.WriteChunk;
import io.lynse.wire.v1.WriteHeader;
import io.lynse.wire.v1.WriteReply;

import org.springframework.context.ConfigurableApplicationContext;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The training run from which {@code bin/lynse prepare} builds the class data sharing (CDS)
 * archive. A node in a scratch directory briefly acts as a cluster member: it owns the metadata,
 * becomes the primary of a group, and writes. A process that starts with the archived classes
 * starts and fails over faster.
 */
public final class CdsTrainingRun {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String GROUP = "training";

    private final ManagedChannel node;
    private final String address;
    private final NodeId id;

    private CdsTrainingRun(ManagedChannel node, String address, NodeId id) {
        this.node = node;
        this.address = address;
        this.id = id;
    }

    /**
     * Starts a node, exercises it and exits.
     *
     * @param args as for {@link ShardMain}; the data directory must be new, because the node is
     *     unusable afterwards
     */
    public static void main(String[] args) {
        var main =
                new ShardMain(
                        started -> {
                            exercise(started);
                            started.close();
                        });
        System.exit(ServeCommand.run(main, main.options(), List.of(args), Map.of()));
    }

    /**
     * Exercises the node and blocks until it has completed a write.
     *
     * @throws IllegalStateException if the node already has data, which the run would make unusable
     */
    static void exercise(ConfigurableApplicationContext started) {
        Engine engine = started.getBean(Engine.class);
        if (engine.lastLsn().value() > 0) {
            throw new IllegalStateException(
                    engine.directory()
                            + " is not a new directory: the CDS training run would turn this node"
                            + " into a separate cluster");
        }
        String address =
                "127.0.0.1:"
                        + started.getEnvironment().getRequiredProperty("lynse.grpc.local-port");
        ManagedChannel node = started.getBean(Credentials.class).channels().apply(address);
        try {
            var trainingRun = new CdsTrainingRun(node, address, engine.nodeId());
            trainingRun.becomeMetadataOwner();
            trainingRun.becomePrimary();
            trainingRun.write(
                    EntryType.CREATE_DATABASE,
                    CreateDatabase.newBuilder().setDatabase(GROUP).build());
        } finally {
            node.shutdownNow();
        }
    }

    private void becomeMetadataOwner() {
        var owner =
                MetadataOwnerGrpc.newBlockingStub(node)
                        .withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        owner.join(
                JoinOwnersRequest.newBuilder()
                        .setGroupId(UUID.randomUUID().toString())
                        .addOwners(Owner.newBuilder().setNodeId(id.value()).setAddress(address))
                        .build());
        var group =
                new ShardGroupImage(
                        new ShardGroupId(GROUP),
                        new MemberImage("http://" + address, id),
                        new Epoch(1),
                        1,
                        List.of());
        var form =
                ProposeRequest.newBuilder()
                        .setProposerId(ByteString.copyFrom(new byte[16]))
                        .setProposalId(1)
                        .setEntry(
                                OwnerEntry.newBuilder()
                                        .setForm(
                                                ImageWire.image(
                                                        ClusterImage.initial(
                                                                GROUP,
                                                                1,
                                                                Durability.DEFAULT,
                                                                List.of(group)))))
                        .build();
        await(
                "the node to become the metadata leader",
                () -> {
                    try {
                        owner.propose(form);
                        return true;
                    } catch (StatusRuntimeException withoutLeader) {
                        return false;
                    }
                });
    }

    private void becomePrimary() {
        var shard =
                ShardGrpc.newBlockingStub(node)
                        .withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        var view =
                GroupView.newBuilder()
                        .setClusterId(GROUP)
                        .setGroup(GROUP)
                        .setPrimaryEpoch(1)
                        .setMetaEpoch(1)
                        .setPrimary(MemberRef.newBuilder().setUri("http://" + address));
        var probe = ProbeRequest.newBuilder().setView(view).setUri("http://" + address).build();
        await("the node to become the primary of its group", () -> shard.probe(probe).getCanLead());
    }

    private void write(EntryType type, MessageLite message) {
        EncodedEntry entry = EncodedEntry.of(type, message);
        ByteString bytes = ByteString.copyFrom(entry.payload().duplicate());
        var header =
                WriteHeader.newBuilder()
                        .setFence(Fence.newBuilder().setGroup(GROUP).setPrimaryEpoch(1))
                        .setEntryType(entry.type())
                        .setEntryVersion(entry.version())
                        .setEntryBytes(bytes.size());
        var call =
                ShardGrpc.newBlockingV2Stub(node)
                        .withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                        .write();
        try {
            call.write(WriteChunk.newBuilder().setHeader(header).build());
            call.write(WriteChunk.newBuilder().setData(bytes).build());
            call.halfClose();
            WriteReply reply = call.read();
            if (reply == null || reply.hasRefused()) {
                throw new IllegalStateException("the training write failed: " + reply);
            }
        } catch (StatusException | InterruptedException failed) {
            throw new IllegalStateException(failed);
        }
    }

    private static void await(String what, BooleanSupplier done) {
        Deadline deadline = Deadline.after(TIMEOUT);
        while (!done.getAsBoolean()) {
            if (deadline.passed()) {
                throw new IllegalStateException(
                        "timed out after " + TIMEOUT + " waiting for " + what);
            }
            try {
                Thread.sleep(50);
            } catch (InterruptedException stopped) {
                throw new IllegalStateException(stopped);
            }
        }
    }
}
