package io.lynse.streams;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.lynse.error.LynseError;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.storage.entry.DecodedEntry;
import io.lynse.streams.segment.SegmentDescription;
import io.lynse.streams.segment.SegmentObject;
import io.lynse.wire.v1.AppendEvents;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.RecordRemoteBlock;
import io.lynse.wire.v1.StreamBatch;
import io.lynse.wire.v1.UploadedSegment;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

class StreamEntriesTest {
    private static final StreamBatch BATCH = TestStreams.batch("main", List.of("a"));

    static Stream<AppendEvents.Builder> invalid() {
        return Stream.of(
                TestStreams.entry(1, 1),
                TestStreams.entry(-1, 1).addStreams(BATCH),
                TestStreams.entry(1, 0).addStreams(BATCH),
                TestStreams.entry(1, 1)
                        .addStreams(BATCH)
                        .setWriteId(ByteString.copyFromUtf8("short")),
                TestStreams.entry(1, 1).addStreams(TestStreams.batch("main", List.of())),
                TestStreams.entry(1, 1).addStreams(BATCH.toBuilder().setStream("../up")),
                TestStreams.entry(1, 1).addStreams(BATCH.toBuilder().setStream("")),
                TestStreams.entry(1, 1)
                        .addStreams(
                                BATCH.toBuilder().setEvents(BATCH.getEvents().substring(0, 9))));
    }

    @ParameterizedTest(name = "case {index}")
    @MethodSource("invalid")
    void anInvalidAppendDecodesToAnError(AppendEvents.Builder entry) {
        assertThat(TestStreams.parse(entry.build()).decoded().entry().invalidReason())
                .isInstanceOf(LynseError.InvalidArgument.class);
    }

    @Test
    void onlyItsOwnEntryTypeMayHaveLabelSets() {
        var writer =
                new EventBatchWriter()
                        .add(
                                new LogEvent()
                                        .reset("a")
                                        .startLabelSet()
                                        .set("app", FieldType.STRING, "web"));
        AppendEvents.Builder entry =
                TestStreams.entry(1, 1)
                        .addStreams(
                                BATCH.toBuilder().setEvents(ByteString.copyFrom(writer.toBytes())));

        assertThat(TestStreams.parse(entry.build()).decoded().entry().invalidReason()).isNotNull();
        assertThat(
                        TestStreams.parse(entry.setStreamsMax(1).build())
                                .decoded()
                                .entry()
                                .invalidReason())
                .isNull();
    }

    @Test
    void anInvalidRemoteBlockDecodesToAnError() throws IOException {
        var object =
                new SegmentObject("key", new SegmentDescription(100, 0, 1, 1, 3, 3, 3, 1, 1, 0));
        var operation = new StreamOperation.RecordRemote("main", 1, List.of(object), null);
        RecordRemoteBlock valid = StreamEntries.encode(operation);
        UploadedSegment segment = valid.getSegments(0);

        assertThat(TestStreams.parse(valid).decoded().entry()).isEqualTo(operation);
        assertThat(
                        List.of(
                                valid.toBuilder().clearSegments(),
                                valid.toBuilder().setStream(""),
                                valid.toBuilder().setSegments(0, segment.toBuilder().clearKey()),
                                valid.toBuilder()
                                        .setSegments(0, segment.toBuilder().clearDescription()),
                                valid.toBuilder()
                                        .setSegments(
                                                0,
                                                segment.toBuilder()
                                                        .setDescription(
                                                                ByteString.copyFrom(
                                                                        new byte[72])))))
                .allMatch(entry ->
                        TestStreams.parse(entry.build()).decoded().entry().invalidReason()
                                instanceof LynseError.InvalidArgument);
    }

    @Test
    void anAppendDoesNotReferToThePayload() {
        byte[] payload =
                TestStreams.entry(1, 1).addStreams(BATCH).setRequestDigest(7).build().toByteArray();
        DecodedEntry decoded =
                StreamEntries.decode(EntryType.APPEND_EVENTS_VALUE, 1, ByteBuffer.wrap(payload));
        Arrays.fill(payload, (byte) 0);

        var event = new LogEvent();
        ((StreamOperation.Append) decoded.entry())
                .batches()
                .getFirst()
                .batch()
                .reader()
                .next(event);
        assertThat(event.raw()).isEqualTo("a");
        assertThat(decoded.digest()).isEqualTo(7);
    }
}
