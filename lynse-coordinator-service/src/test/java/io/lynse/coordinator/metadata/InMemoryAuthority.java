package io.lynse.coordinator.metadata;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.metadata.MetadataRecord;
import io.lynse.model.request.Deadline;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** An in-memory {@link MetadataAuthority} that records every proposed command. */
public final class InMemoryAuthority implements MetadataAuthority {

    private final List<Command> commands = new ArrayList<>();
    private ClusterImage image;
    private boolean unavailable;
    private boolean losesResponses;
    private boolean confirms = true;
    private QuorumHealth quorum = new QuorumHealth(List.of(), null);

    public InMemoryAuthority(ClusterImage image) {
        this.image = image;
    }

    @Override
    public synchronized ClusterImage image() {
        return image;
    }

    @Override
    public ClusterImage awaitNewer(ClusterImage known, Deadline deadline) {
        return await(now -> now.metaEpoch() > known.metaEpoch(), deadline);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // every change creates a new instance
    public ClusterImage awaitChange(ClusterImage known, Deadline deadline) {
        return await(now -> now != known, deadline);
    }

    private synchronized ClusterImage await(Predicate<ClusterImage> condition, Deadline deadline) {
        while (!condition.test(image) && !deadline.passed()) {
            try {
                TimeUnit.NANOSECONDS.timedWait(this, deadline.remainingNanos());
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                return image;
            }
        }
        return image;
    }

    @Override
    public synchronized ClusterImage confirmedImage(Deadline deadline) {
        if (!confirms) throw outage();
        return image;
    }

    @Override
    public synchronized Accepted propose(Command command, Deadline deadline) {
        if (unavailable) throw outage();
        commands.add(command);
        return switch (Decision.decide(image, command)) {
            case Decision.Rejected(var error) -> throw new LynseException(error);
            case Decision.Accepted(var records) -> {
                for (MetadataRecord record : records) image = image.apply(record);
                notifyAll();
                if (losesResponses) {
                    throw new LynseException(
                            new LynseError.OutcomeUnknown("simulated lost response"));
                }
                yield new Accepted(records, image);
            }
        };
    }

    private static LynseException outage() {
        return new LynseException(
                new LynseError.Unavailable("simulated metadata outage", Duration.ofSeconds(1)));
    }

    /** Replaces the image if it is still {@code before}. */
    @SuppressWarnings("ReferenceEquality") // every change creates a new instance
    synchronized void replace(ClusterImage before, ClusterImage next) {
        if (image != before) return;
        image = next;
        notifyAll();
    }

    /** Makes confirmed reads fail. Proposals still work. */
    public synchronized void failConfirmedReads() {
        confirms = false;
    }

    /** Sets whether proposals fail without being applied. */
    public synchronized void setUnavailable(boolean on) {
        unavailable = on;
    }

    /** Sets whether proposals are applied but then fail with an unknown outcome. */
    public synchronized void setLoseResponses(boolean on) {
        losesResponses = on;
    }

    public synchronized List<Command> commands() {
        return List.copyOf(commands);
    }

    @Override
    public List<String> owners() {
        return List.of();
    }

    public synchronized void setQuorumHealth(QuorumHealth next) {
        quorum = next;
    }

    @Override
    public synchronized QuorumHealth quorumHealth() {
        return quorum;
    }

    @Override
    public void close() {}
}
