package io.lynse.shard.metadata;

import static org.awaitility.Awaitility.await;

import io.grpc.inprocess.InProcessChannelBuilder;
import io.lynse.metadata.Command;
import io.lynse.metadata.wire.CommandWire;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.collection.CollectionId;
import io.lynse.wire.v1.Owner;
import io.lynse.wire.v1.OwnerEntry;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

class RaftSnapshotTriggerIT {
    @TempDir Path directory;

    @Test
    void aFewLargeEntriesCauseARaftSnapshot() throws IOException {
        var group = new UUID(1, 1);
        var command = new Command.UpdateDescription(new CollectionId(1), "x".repeat(40_000));
        var entry = OwnerEntry.newBuilder().setCommand(CommandWire.command(command)).build();
        try (var owner =
                MetadataOwner.start(
                        directory,
                        new NodeId("a"),
                        new OwnerSettings(Duration.ofMillis(50), 10_000, 100_000),
                        address -> InProcessChannelBuilder.forName(address).build())) {
            owner.join(
                    group,
                    List.of(Owner.newBuilder().setNodeId("a").setAddress("127.0.0.1:1").build()));

            for (long proposal : List.of(1L, 2L, 3L)) {
                await().ignoreExceptions()
                        .until(() ->
                                owner.propose(new byte[16], proposal, entry).join()
                                        instanceof ProposalResult.Committed);
            }

            await().until(() -> hasSnapshot(directory.resolve(group + "/sm")));
        }
    }

    private static boolean hasSnapshot(Path folder) throws IOException {
        try (var files = Files.newDirectoryStream(folder, "snapshot.*.md5")) {
            return files.iterator().hasNext();
        }
    }
}
