package io.lynse.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.replication.RequestResult;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

class SharedConfirmationsTest {
    private final List<CompletableFuture<RequestResult>> sent = new ArrayList<>();
    private long now;
    private final SharedConfirmations confirmations = new SharedConfirmations(() -> now);

    @Test
    void readsThatArriveDuringARequestShareTheNextOne() {
        var first = read(1);
        var later = IntStream.range(0, 100).mapToObj(_ -> read(1)).toList();
        assertThat(sent).hasSize(1);

        sent.getFirst().complete(readable(5));
        assertThat(first).isCompletedWithValue(readable(5));
        assertThat(later).noneMatch(CompletableFuture::isDone);

        sent.getLast().complete(readable(6));
        assertThat(later).allMatch(read -> read.join().equals(readable(6)));
        assertThat(sent).hasSize(2);
        assertThat(read(1)).isNotDone();
        assertThat(sent).hasSize(3);
    }

    @Test
    void aLostRequestDoesNotBlockLaterReads() {
        var lost = read(1);
        var waiting = read(1);
        now += Duration.ofSeconds(1).toNanos();
        var latest = read(1);

        sent.getLast().complete(readable(6));
        assertThat(List.of(waiting, latest)).allMatch(CompletableFuture::isDone);
        assertThat(lost).isNotDone();
    }

    @Test
    void readsOfDifferentEpochsShareNoRequest() {
        var reads = List.of(read(1), read(1), read(2));
        for (int i = 0; i < reads.size(); i++) {
            assertThat(reads.get(i)).isNotDone();
            sent.get(i).complete(readable(i));
            assertThat(reads.get(i)).isCompletedWithValue(readable(i));
        }
    }

    private CompletableFuture<RequestResult> read(long epoch) {
        return confirmations.confirm(
                new Fence(new ShardGroupId("sg0"), new Epoch(epoch)), sent::add);
    }

    private static RequestResult readable(long lsn) {
        return new RequestResult.Readable(new Lsn(lsn));
    }
}
