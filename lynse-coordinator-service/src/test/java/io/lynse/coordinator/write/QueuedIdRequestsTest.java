package io.lynse.coordinator.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.metadata.InMemoryAuthority;
import io.lynse.coordinator.shardclient.HostedClusters;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.Command;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.FutureTask;

class QueuedIdRequestsTest {

    private static final Duration LONG = Duration.ofSeconds(60);
    private static final LynseError UNAVAILABLE = new LynseError.Unavailable("no primary", LONG);

    @Test
    void queuedRequestSharesTheFailureAndALaterRequestTriesAgain() throws Exception {
        var authority = new InMemoryAuthority(HostedClusters.image("a", "b", "c"));
        var collection = new CollectionId(1);
        authority.propose(new Command.CreateDatabase("db"), Deadline.after(LONG));
        authority.propose(
                new Command.DeclareCollection(
                        new CollectionName("db", "docs"),
                        new CollectionSpec(0, ElementType.FLOAT32, null),
                        null),
                Deadline.after(LONG));
        var blocks = new IdBlocks(authority);
        var queued =
                new FutureTask<>(() ->
                        catchThrowableOfType(
                                LynseException.class,
                                () -> blocks.take(collection, 1, () -> 0, Deadline.after(LONG))));
        var thread = new Thread(queued);
        IdBlocks.FirstFreeIdLookup failing =
                () -> {
                    thread.start();
                    await().atMost(LONG)
                            .until(() -> thread.getState() == Thread.State.TIMED_WAITING);
                    throw new LynseException(UNAVAILABLE);
                };

        LynseException first =
                catchThrowableOfType(
                        LynseException.class,
                        () -> blocks.take(collection, 1, failing, Deadline.after(LONG)));

        assertThat(first.error()).isEqualTo(UNAVAILABLE);
        assertThat(queued.get().error()).isEqualTo(UNAVAILABLE);
        assertThat(blocks.take(collection, 1, () -> 7, Deadline.after(LONG)).intAt(0)).isEqualTo(7);
    }
}
