package io.lynse.shard.app;

import io.lynse.backend.status.Upgrade;
import io.lynse.backend.status.UpgradeStatus;
import io.lynse.engine.Engine;
import io.lynse.http.history.ClusterEvent;
import io.lynse.http.history.EventHistory;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;
import io.lynse.shard.membership.NodeMembership;

import java.util.Optional;

/** Finalizes the upgrade of a standalone node with a marker in its data directory. */
final class StandaloneUpgrade implements Upgrade {
    /** The catalog does not track all formats up to this level, so they count as used. */
    private static final int LEVEL_MIN = FormatLevel.RESHARDING.number();

    private final Engine engine;
    private final NodeMembership membership;
    private final EventHistory events;

    StandaloneUpgrade(Engine engine, NodeMembership membership, EventHistory events) {
        this.engine = engine;
        this.membership = membership;
        this.events = events;
    }

    @Override
    public Optional<UpgradeStatus> status() {
        if (membership.state().persistent().assignment() != null) return Optional.empty();
        int level = Math.max(LEVEL_MIN, membership.finalizedLevel());
        if (level == FormatLevel.CURRENT.number()) return Optional.of(new UpgradeStatus(level));
        if (membership.isRestoring() || engine.quarantine() != null) return Optional.empty();
        return Optional.of(
                new UpgradeStatus(Math.max(level, engine.catalog().formatLevel().number())));
    }

    @Override
    public synchronized boolean finalizeUpgrade(Deadline deadline) {
        membership.requireStandalone("finalize the upgrade");
        if (membership.finalizedLevel() == FormatLevel.CURRENT.number()) return false;
        membership.setFinalizedLevel(FormatLevel.CURRENT.number());
        events.add(ClusterEvent.ofFormatLevel(FormatLevel.CURRENT.number()));
        return true;
    }
}
