package io.lynse.streams;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.lynse.events.model.ContentHasher;
import io.lynse.events.model.EventId;
import io.lynse.events.model.IdWindowSize;
import io.lynse.model.cluster.Epoch;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.wire.v1.AppendEvents;
import io.lynse.wire.v1.EntryType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;

/** The window of content ids, beside the window of the ids that senders give. */
class ContentIdsIT {
    private static final EntryType GIVEN = EntryType.APPEND_EVENTS_WITH_IDS;
    private static final EntryType CONTENT = EntryType.APPEND_DISTINCT_EVENTS;

    @TempDir Path directory;

    /** Appends one event for each id in a range, and returns the number of stored events. */
    static long append(TestStreams streams, EntryType type, int from, int to) {
        return append(streams, type, TestStreams.entry(1000, Long.MAX_VALUE), from, to);
    }

    static long append(
            TestStreams streams, EntryType type, AppendEvents.Builder header, int from, int to) {
        var hasher = new ContentHasher();
        var ids = ByteBuffer.allocate((to - from) * EventId.BYTES);
        for (int id = from; id < to; id++)
            hasher.put(id).finish().write(ids, (id - from) * EventId.BYTES);
        AppendEvents entry =
                header.addStreams(
                                TestStreams.batch("main", Collections.nCopies(to - from, "a"))
                                        .toBuilder()
                                        .setIds(ByteString.copyFrom(ids)))
                        .build();
        var parsed = StreamEntries.parse(type.getNumber(), 1, ByteBuffer.wrap(entry.toByteArray()));
        var result = streams.replica().requireStore().submit(new Epoch(1), parsed).join().result();
        return ((ApplyResult.EventsAppended) result).events();
    }

    @Test
    void contentIdsDoNotDisplaceGivenIds() {
        try (var streams = new TestStreams(directory, TestStreams.LARGE)) {
            assertThat(append(streams, GIVEN, 0, 2)).isEqualTo(2);
            for (int from = 0; from < IdWindowSize.ORIGINAL.idsMax(); from += 20_000)
                assertThat(append(streams, CONTENT, from, from + 20_000)).isEqualTo(20_000);
            assertThat(append(streams, CONTENT, 0, 2)).isZero();

            assertThat(append(streams, CONTENT, -1, 0)).isOne();
            assertThat(append(streams, CONTENT, 0, 1)).as("has left the window").isOne();
            assertThat(append(streams, GIVEN, 0, 2)).isZero();
        }
    }

    @Test
    void bothWindowsSurviveATransferAndARestartUntilTheyExpire() {
        try (var source = new TestStreams(directory.resolve("source"), TestStreams.SMALL);
                var copy = new TestStreams(directory.resolve("copy"), TestStreams.SMALL)) {
            append(source, GIVEN, 0, 2);
            append(source, CONTENT, 2, 5);
            try (var lease = source.replica().leaseCheckpoint(copy.replica().nodeId())) {
                copy.install(lease);
            }
            assertThat(copy.checksum()).isEqualTo(source.checksum());

            source.pinCheckpoint();
            source.stop();
            assertThat(append(source, GIVEN, 0, 5)).isEqualTo(3);
            assertThat(append(source, CONTENT, 0, 5)).isEqualTo(2);

            source.expire(2000);
            assertThat(append(source, CONTENT, 0, 5)).isEqualTo(5);
        }
    }
}
