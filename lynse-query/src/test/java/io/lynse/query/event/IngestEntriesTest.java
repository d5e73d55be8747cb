package io.lynse.query.event;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.lynse.error.LynseError;
import io.lynse.model.IdempotencyKey;
import io.lynse.wire.v1.AppendEvents;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.io.IOException;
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
        return new IngestPart(
                shard,
                number,
                List.of(new IngestPart.StreamEvents("main", events, ByteBuffer.allocateDirect(8))));
    }

    private static IngestEntries request(List<IngestPart> parts, @Nullable IdempotencyKey key) {
        return new IngestEntries(parts, 1, key, 42, 1 << 20);
    }

    private static List<ByteString> writeIds(IngestEntries request) throws IOException {
        var ids = new ArrayList<ByteString>();
        for (IngestPart part : PARTS) {
            ByteString.Output out = ByteString.newOutput();
            request.append(part).writeTo(out);
            ids.add(AppendEvents.parseFrom(out.toByteString()).getWriteId());
        }
        return ids;
    }

    @Test
    void aKeyGivesEachPartItsOwnRepeatableWriteId() throws IOException {
        assertThat(writeIds(request(PARTS, KEY)))
                .doesNotHaveDuplicates()
                .isEqualTo(writeIds(request(PARTS, KEY)))
                .doesNotContain(
                        ByteString.copyFrom(request(PARTS, KEY).claim().orElseThrow().writeId()));
    }

    @Test
    void withoutAKeyNothingIsClaimedAndWriteIdsAreRandom() throws IOException {
        assertThat(request(PARTS, null).claim()).isEmpty();
        assertThat(writeIds(request(PARTS, null)))
                .doesNotContainAnyElementsOf(writeIds(request(PARTS, null)));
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
        IngestEntries request = request(PARTS, KEY);
        assertThat(request.failure(List.of(DOWN)).error()).isEqualTo(DOWN);
        assertThat(
                        request.failure(List.of(DOWN, new LynseError.OutcomeUnknown("no response")))
                                .error())
                .isInstanceOf(LynseError.OutcomeUnknown.class);

        request.markStored(PARTS.getFirst());

        LynseError partial = request.failure(List.of(DOWN)).error();
        assertThat(partial).isInstanceOf(LynseError.OutcomeUnknown.class);
        assertThat(partial.message()).contains("3 of 12", DOWN.message());
    }

    @Test
    void aClientErrorAfterAStoredPartRemainsAClientError() {
        IngestEntries request = request(PARTS, null);
        request.markStored(PARTS.getFirst());

        LynseError error =
                request.failure(List.of(LynseError.invalid("stream", "too many streams"))).error();

        assertThat(error).isInstanceOf(LynseError.InvalidArgument.class);
        assertThat(error.message()).contains("3 of 12");
    }
}
