package io.lynse.coordinator.collection;

import io.lynse.coordinator.collection.CatalogDiff.Comparison;
import io.lynse.coordinator.shardclient.control.GroupCatalog;
import io.lynse.metadata.ClusterImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The state machine that reconciles one group's catalog. The caller performs each step and reports
 * its result. Not thread-safe.
 *
 * <p>The catalog is listed first, and then the image is confirmed. Every listed collection was
 * therefore created before the image was read, so one that the image lacks has been dropped. In the
 * opposite order, a new collection could be mistaken for a dropped one.
 */
public final class Reconciliation {

    public sealed interface Step {
        /** List the primary's catalog, then call {@link #onListed}. */
        record ListCatalog() implements Step {}

        /** Fetch a newly confirmed image, then call {@link #onImageConfirmed}. */
        record ConfirmImage() implements Step {}

        /** Apply the repairs in order, then call {@link #onRepaired}. */
        record Repair(List<CatalogRepair> repairs) implements Step {}

        /**
         * The catalog matches, or the round limit was reached. In the second case, a later failure
         * report triggers another reconciliation.
         */
        record Done() implements Step {}

        /**
         * The metadata is older than the group, so the group must not be changed.
         *
         * @param unknown collection ids that the metadata has not allocated
         */
        record MetadataIsOlder(List<CollectionId> unknown) implements Step {}
    }

    /**
     * The maximum number of rounds. Each round picks up changes that were made during the previous
     * one.
     */
    private static final int ROUNDS_MAX = 5;

    private final ShardGroupId group;
    private @Nullable GroupCatalog listing;
    private Step step = new Step.ListCatalog();
    private int rounds;

    public Reconciliation(ShardGroupId group) {
        this.group = group;
    }

    public Step next() {
        return step;
    }

    public void onListed(GroupCatalog catalog) {
        listing = catalog;
        step = new Step.ConfirmImage();
    }

    public void onImageConfirmed(ClusterImage image) {
        GroupCatalog listed = listing;
        if (listed == null) throw new IllegalStateException("the catalog has not been listed yet");
        step =
                switch (CatalogDiff.between(image, group, listed)) {
                    case Comparison.Differs(var repairs) ->
                            repairs.isEmpty() ? new Step.Done() : new Step.Repair(repairs);
                    case Comparison.MetadataIsOlder(var unknown) ->
                            new Step.MetadataIsOlder(unknown);
                };
    }

    public void onRepaired() {
        step = ++rounds < ROUNDS_MAX ? new Step.ListCatalog() : new Step.Done();
    }
}
