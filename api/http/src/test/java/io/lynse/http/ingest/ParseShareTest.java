package io.lynse.http.ingest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;

@Timeout(60)
class ParseShareTest {
    private static final byte[] SMALL = new byte[1];
    private static final Duration FOREVER = Duration.ofDays(1);

    @Test
    void besideSearchesASecondBodyWaitsForTheFirstOnTwoCores() throws Exception {
        var share = new ParseShare(2, () -> true, FOREVER);
        List<String> order = new CopyOnWriteArrayList<>();
        var second =
                new FutureTask<>(() -> {
                    share.parse(SMALL, _ -> order.add("second"));
                    return true;
                });

        share.parse(
                SMALL,
                _ -> {
                    Thread thread = Thread.startVirtualThread(second);
                    await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
                    order.add("first");
                });

        assertThat(second.get()).isTrue();
        assertThat(order).containsExactly("first", "second");
    }

    @Test
    void bodiesOverlapWithoutSearchesOrIfLargeOrAfterTheLongestWait() throws IOException {
        assertOverlap(new ParseShare(2, () -> false, FOREVER), SMALL);
        assertOverlap(
                new ParseShare(2, () -> true, FOREVER), new byte[ParseShare.BODY_BYTES_MAX + 1]);
        assertOverlap(new ParseShare(2, () -> true, Duration.ofMillis(1)), SMALL);
        assertOverlap(new ParseShare(4, () -> true, FOREVER), SMALL);
    }

    @Test
    void aMalformedBodyReturnsItsPermit() throws IOException {
        var share = new ParseShare(4, () -> true, FOREVER);

        assertThatThrownBy(() ->
                        share.parse(
                                SMALL,
                                _ -> {
                                    throw new IOException("malformed");
                                }))
                .isInstanceOf(IOException.class);

        assertOverlap(share, SMALL);
    }

    private static void assertOverlap(ParseShare share, byte[] outer) throws IOException {
        var parsed = new ArrayList<byte[]>();
        share.parse(outer, _ -> share.parse(SMALL, parsed::add));
        assertThat(parsed).containsExactly(SMALL);
    }
}
