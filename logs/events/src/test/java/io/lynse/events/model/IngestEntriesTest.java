package io.lynse.events.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.logs.SkippedEvents;
import io.lynse.model.request.IdempotencyKey;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.v1.AppendEvents;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.StreamBatch;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

class IngestEntriesTest {
    private static final IdempotencyKey KEY = new IdempotencyKey("key");
    private static final List<IngestPart> PARTS =
            List.of(part(0, 0, 3), part(0, 1, 4), part(1, 0, 5));
    private static final LynseError DOWN =
            new LynseError.Unavailable("sg1 is down", Duration.ofSeconds(1));

    private static IngestPart part(int shard, int number, int events) {
        return new IngestPart(shard, number, List.of(events("main", events, false)), IdKind.GIVEN);
    }

    private static IngestPart.StreamEvents events(String stream, int count, boolean withIds) {
        return new IngestPart.StreamEvents(
                stream,
                count,
                ByteBuffer.allocateDirect(8),
                ByteBuffer.allocate(withIds ? count * EventId.BYTES : 0));
    }

    private static IngestEntries request(List<IngestPart> parts, IdempotencyKey key) {
        return new IngestEntries(
                new Ingest(parts, 1, key, 42, false, false, IngestRouting.fixed(12)),
                42,
                1 << 20,
                true,
                StreamLimit.ORIGINAL,
                IdWindowSize.ORIGINAL);
    }

    private static AppendEvents decode(BulkMessage entry) {
        try {
            ByteString.Output out = ByteString.newOutput();
            entry.writeTo(out);
            return AppendEvents.parseFrom(out.toByteString());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static List<ByteString> writeIds(IngestEntries request) {
        var ids = new ArrayList<ByteString>();
        request.appendInOrder(
                PARTS,
                (_, entry) -> {
                    ids.add(decode(entry).getWriteId());
                    return SkippedEvents.NONE;
                });
        return ids;
    }

    private static @Nullable LynseError failure(int storedParts, LynseError... causes) {
        IngestEntries request = request(PARTS, KEY);
        request.appendInOrder(PARTS.subList(0, storedParts), (_, _) -> SkippedEvents.NONE);
        for (LynseError cause : causes) request.report().failRemaining(PARTS, cause);
        return request.report().failure();
    }

    @Test
    void aKeyGivesEachPartItsOwnRepeatableWriteId() {
        assertThat(writeIds(request(PARTS, KEY)))
                .doesNotHaveDuplicates()
                .isEqualTo(writeIds(request(PARTS, KEY)))
                .doesNotContainAnyElementsOf(writeIds(request(PARTS, new IdempotencyKey("other"))))
                .doesNotContain(
                        ByteString.copyFrom(request(PARTS, KEY).claim().orElseThrow().writeId()));
    }

    @Test
    void aGeneratedKeyIsNotClaimed() {
        assertThat(
                        new IngestEntries(
                                        new Ingest(
                                                PARTS,
                                                1,
                                                KEY,
                                                0,
                                                false,
                                                false,
                                                IngestRouting.fixed(12)),
                                        42,
                                        1,
                                        true,
                                        StreamLimit.ORIGINAL,
                                        IdWindowSize.ORIGINAL)
                                .claim())
                .isEmpty();
    }

    @Test
    void theDigestCoversTheSplitButNotTheOrderOfTheParts() {
        long digest = request(PARTS, KEY).claim().orElseThrow().digest();

        assertThat(request(PARTS.reversed(), KEY).claim().orElseThrow().digest()).isEqualTo(digest);
        assertThat(
                        request(List.of(part(0, 0, 7), part(2, 0, 5)), KEY)
                                .claim()
                                .orElseThrow()
                                .digest())
                .isNotEqualTo(digest);
    }

    @Test
    void aFailureIsDefiniteOnlyIfNothingWasOrMayHaveBeenStored() {
        assertThat(failure(3)).isNull();
        assertThat(failure(0, DOWN)).isEqualTo(DOWN);
        assertThat(failure(0, DOWN, new LynseError.OutcomeUnknown("no response")))
                .isInstanceOf(LynseError.OutcomeUnknown.class);
        assertThat(failure(1, DOWN))
                .isInstanceOf(LynseError.OutcomeUnknown.class)
                .asString()
                .contains("3 of 12", DOWN.message());
    }

    @Test
    void aClientErrorAfterAStoredPartRemainsAClientError() {
        assertThat(failure(1, LynseError.invalid("payload", "malformed")))
                .isInstanceOf(LynseError.InvalidArgument.class)
                .asString()
                .contains("3 of 12");
    }

    @Test
    void onlyTheStreamsOverTheLimitAreRefused() {
        List<String> names = List.of("a", "new-1", "b", "c", "d", "new-2", "e");
        var parts =
                List.of(
                        new IngestPart(
                                0,
                                0,
                                names.stream().map(name -> events(name, 1, false)).toList(),
                                IdKind.GIVEN),
                        part(0, 1, 1));
        IngestEntries request = request(parts, KEY);
        var stored = new ArrayList<String>();
        var writeIds = new ArrayList<ByteString>();

        request.appendInOrder(
                parts,
                (_, entry) -> {
                    writeIds.add(decode(entry).getWriteId());
                    List<String> streams =
                            decode(entry).getStreamsList().stream()
                                    .map(StreamBatch::getStream)
                                    .toList();
                    if (streams.stream().anyMatch(name -> name.startsWith("new")))
                        throw new LynseException(
                                LynseError.invalid(IngestEntries.STREAM_LIMIT_FIELD, "too many"));
                    stored.addAll(streams);
                    return SkippedEvents.NONE;
                });

        assertThat(stored).containsExactly("a", "b", "c", "d", "e", "main");
        assertThat(writeIds).doesNotHaveDuplicates();
        assertThat(request.report().failure()).isNull();
        for (int i = 0; i < names.size(); i++) {
            assertThat(request.report().outcome(new IngestPart.BatchId(0, 0, i)))
                    .isInstanceOf(
                            names.get(i).startsWith("new")
                                    ? IngestReport.Refused.class
                                    : IngestReport.Stored.class);
        }
    }

    @Test
    void onlyEntriesWithIdsCarryALargerWindow() {
        var parts =
                List.of(
                        new IngestPart(0, 0, List.of(events("a", 2, true)), IdKind.CONTENT),
                        new IngestPart(0, 1, List.of(events("a", 2, false)), IdKind.GIVEN));
        var sent = new ArrayList<List<Object>>();

        new IngestEntries(
                        new Ingest(parts, 1, KEY, 0, false, false, IngestRouting.fixed(12)),
                        0,
                        1,
                        true,
                        StreamLimit.RAISED,
                        IdWindowSize.forGroups(3))
                .appendInOrder(
                        parts,
                        (type, message) -> {
                            AppendEvents entry = decode(message);
                            sent.add(List.of(type, entry.getIdsMax(), entry.getContentIds()));
                            return SkippedEvents.NONE;
                        });

        assertThat(sent)
                .containsExactly(
                        List.of(EntryType.APPEND_EVENTS_WITH_ID_WINDOW, 800_000, true),
                        List.of(EntryType.APPEND_EVENTS_WITH_LIMIT, 0, false));
    }

    @Test
    void theWindowsOfAllGroupsCoverTheSameNumberOfIds() {
        assertThat(IdWindowSize.forGroups(1).idsMax()).isEqualTo(2_400_000);
        assertThat(IdWindowSize.forGroups(7).idsMax()).isEqualTo(342_858);
        assertThat(IdWindowSize.forGroups(12)).isEqualTo(IdWindowSize.ORIGINAL);
        assertThat(IdWindowSize.forGroups(50)).isEqualTo(IdWindowSize.ORIGINAL);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void idsAreSentOnlyToGroupsThatSupportThem(boolean supported) {
        var parts = List.of(new IngestPart(0, 0, List.of(events("a", 2, true)), IdKind.GIVEN));
        var request =
                new IngestEntries(
                        new Ingest(parts, 1, KEY, 0, false, false, IngestRouting.fixed(12)),
                        0,
                        1,
                        supported,
                        StreamLimit.ORIGINAL,
                        IdWindowSize.ORIGINAL);
        var sent = new ArrayList<Object>();

        request.appendInOrder(
                parts,
                (type, entry) -> {
                    sent.addAll(List.of(type, decode(entry).getStreams(0).getIds().size()));
                    return SkippedEvents.NONE;
                });

        assertThat(sent)
                .isEqualTo(
                        supported
                                ? List.of(EntryType.APPEND_EVENTS_WITH_IDS, 32)
                                : List.of(EntryType.APPEND_EVENTS, 0));
    }
}
