package io.lynse.coordinator.events;

import io.lynse.http.history.ClusterEvent;
import io.lynse.http.history.ClusterEvent.EventType;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Resharding;
import io.lynse.metadata.Resharding.Phase;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** Derives the events of reshardings. Any number of phases can lie between the two images. */
final class ReshardingEvents {
    private final CollectionImage collection;
    private final List<ClusterEvent> events = new ArrayList<>();

    private ReshardingEvents(CollectionImage collection) {
        this.collection = collection;
    }

    static List<ClusterEvent> between(ClusterImage before, ClusterImage after) {
        var events = new ArrayList<ClusterEvent>();
        var names = new TreeSet<String>();
        for (ClusterImage image : List.of(before, after))
            image.catalog().resharding().forEach(each -> names.add(each.name().toString()));
        for (String name : names) {
            CollectionImage collection = after.collections().get(name);
            if (collection == null || collection.keepsReplacedGeneration()) continue;
            CollectionImage old = before.collection(collection.name());
            boolean same = old != null && old.origin().equals(collection.origin());
            Resharding previous =
                    old != null && same && !old.keepsReplacedGeneration() ? old.resharding() : null;
            if (previous != null || collection.resharding() != null)
                events.addAll(new ReshardingEvents(collection).since(previous));
        }
        return events;
    }

    private List<ClusterEvent> since(@Nullable Resharding previous) {
        Resharding running = collection.resharding();
        boolean continues =
                previous != null
                        && running != null
                        && previous.target().id().equals(running.target().id());
        if (previous != null && !continues) {
            boolean switched =
                    previous.target()
                            .id()
                            .equals(running == null ? collection.id() : running.source().id());
            addOutcome(previous, previous.phase(), switched ? Phase.SWITCHED : Phase.CANCELLING);
            if (switched)
                add(
                        EventType.RESHARDING_FINISHED,
                        previous,
                        "is complete. The old shards are dropped");
        }
        if (running == null) return events;
        if (!continues) add(EventType.RESHARDING_STARTED, running, "has started");
        addOutcome(
                running,
                previous != null && continues ? previous.phase() : Phase.COPYING,
                running.phase());
        return events;
    }

    private void addOutcome(Resharding resharding, Phase from, Phase to) {
        if (from != Phase.COPYING && from != Phase.SEALING) return;
        switch (to) {
            case COPYING, SEALING -> {}
            case CANCELLING -> add(EventType.RESHARDING_CANCELLED, resharding, "was cancelled");
            case SWITCHED, UPLOADED ->
                    add(
                            EventType.RESHARDING_SWITCHED,
                            resharding,
                            "has switched to the new shards");
        }
    }

    private void add(EventType type, Resharding resharding, String change) {
        String message =
                "The resharding of %s from %d to %d shards %s."
                        .formatted(
                                collection.name(),
                                resharding.source().table().groups().size(),
                                resharding.target().table().groups().size(),
                                change);
        events.add(new ClusterEvent(type, null, null, message));
    }
}
