package io.lynse.ingest;

import io.lynse.backend.LogBackend;
import io.lynse.model.logs.GroupCounts;
import io.lynse.model.logs.LabelRouting;
import io.lynse.model.version.FormatLevel;
import io.lynse.query.api.DeletionTarget;

/** A backend for tests, which routes as a standalone node does and cannot delete events. */
interface FakeLogBackend extends LogBackend {
    @Override
    default boolean allNodesRotate() {
        return false;
    }

    @Override
    default boolean hasRoomToSpread() {
        return true;
    }

    @Override
    default boolean isFinalized(FormatLevel level) {
        return true;
    }

    @Override
    default boolean allowsLabelSets() {
        return true;
    }

    @Override
    default boolean maySpread() {
        return true;
    }

    @Override
    default GroupCounts groupCounts() {
        return GroupCounts.fixed(shards().size());
    }

    @Override
    default LabelRouting labelRouting() {
        return LabelRouting.ALWAYS;
    }

    @Override
    default DeletionTarget deletionTarget() {
        throw new UnsupportedOperationException("this backend cannot delete events");
    }
}
