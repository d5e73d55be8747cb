package io.lynse.coordinator.shardclient.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.inprocess.InProcessChannelBuilder;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.data.ReadFence;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.EncodedAttachments;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.page.PageRequest;
import io.lynse.model.page.RowPage;
import io.lynse.model.page.RowSource;
import io.lynse.model.page.WholeRowRequest;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Rows;
import io.lynse.model.row.WholeRow;
import io.lynse.tls.Tls;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

class LocalChannelsTest {

    @Test
    void onlyTheMembersOfTheLocalHostShareItsInProcessChannel() {
        var opened = new AtomicInteger();
        var local =
                new LocalChannels(
                        NodeAddress.parse("grpc://127.0.0.1:1"),
                        () -> InProcessChannelBuilder.forName("host-" + opened.incrementAndGet()),
                        (_, _, request, _, _) -> request,
                        (_, _) -> new OneRow(),
                        _ -> {
                            throw new AssertionError("Unexpected search");
                        });
        try (var clients = ShardClients.create(null, Tls.NONE, local)) {
            clients.at("grpc://127.0.0.1:2/g00-1");
            assertThat(opened).hasValue(0);

            clients.at("grpc://127.0.0.1:1/g00-2");
            clients.at("grpc://127.0.0.1:1/g01-3");
            assertThat(opened).hasValue(1);
        }
    }

    @Test
    void aLogQueryReachesALocalMemberWithoutTheChannel() {
        // No server listens on this channel, so a call through it would fail.
        var local =
                new LocalChannels(
                        NodeAddress.parse("grpc://127.0.0.1:1"),
                        () -> InProcessChannelBuilder.forName("no-server"),
                        (member, fence, _, _, _) ->
                                (member + " " + fence.getPrimaryEpoch()).getBytes(UTF_8),
                        (_, _) -> new OneRow(),
                        _ -> {
                            throw new AssertionError("Unexpected search");
                        });
        var fence =
                new ReadFence(
                        new ShardGroupId("g00"), new Epoch(7), ReadFence.ReadConsistency.DEFAULT);

        try (var clients = ShardClients.create(null, Tls.NONE, local)) {
            Optional<byte[]> response =
                    clients.at("grpc://127.0.0.1:1/g00-2")
                            .queryEvents(
                                    fence,
                                    new byte[1],
                                    _ -> {},
                                    Deadline.after(Duration.ofMinutes(1)));

            assertThat(response.orElseThrow()).asString(UTF_8).isEqualTo("g00-2 7");
        }
    }

    @Test
    void onlyASmallReadOfRowsReachesALocalMemberWithoutTheChannel() {
        var local =
                new LocalChannels(
                        NodeAddress.parse("grpc://127.0.0.1:1"),
                        () -> InProcessChannelBuilder.forName("no-server"),
                        (_, _, request, _, _) -> request,
                        (_, _) -> new OneRow(),
                        _ -> {
                            throw new AssertionError("Unexpected search");
                        });
        var fence =
                new ReadFence(
                        new ShardGroupId("g00"), new Epoch(7), ReadFence.ReadConsistency.DEFAULT);
        try (var clients = ShardClients.create(null, Tls.NONE, local)) {
            IntFunction<List<WholeRow>> scan =
                    limit ->
                            clients.at("grpc://127.0.0.1:1/g00-2")
                                    .pages()
                                    .readWholeRows(
                                            fence,
                                            new CollectionId(1),
                                            new WholeRowRequest(
                                                    new WholeRowRequest.Scan(null, null, limit),
                                                    true,
                                                    false),
                                            RequestMemory.unbounded(),
                                            Deadline.after(Duration.ofMinutes(1)));

            assertThat(scan.apply(256)).containsExactly(OneRow.ROW);
            assertThatExceptionOfType(LynseException.class)
                    .isThrownBy(() -> scan.apply(257))
                    .extracting(LynseException::error)
                    .isInstanceOf(LynseError.Unavailable.class);
        }
    }

    private static final class OneRow implements RowSource {
        static final WholeRow ROW =
                new WholeRow(RowId.of("a"), Fields.EMPTY, null, EncodedAttachments.NONE);

        @Override
        public Rows read(
                CollectionId id,
                RowSelection selection,
                boolean withVectors,
                boolean withFields,
                RequestMemory memory,
                Deadline deadline) {
            throw new AssertionError("Unexpected read");
        }

        @Override
        public RowPage readPage(
                CollectionId id, PageRequest request, RequestMemory memory, Deadline deadline) {
            throw new AssertionError("Unexpected read of a page");
        }

        @Override
        public List<WholeRow> readWholeRows(
                CollectionId id, WholeRowRequest request, RequestMemory memory, Deadline deadline) {
            return List.of(ROW);
        }
    }
}
