package io.lynse.engine;

import io.lynse.error.LynseException;
import io.lynse.model.CollectionId;
import io.lynse.model.CollectionInfo;
import io.lynse.model.CollectionName;
import io.lynse.storage.disk.DiskGuard;
import io.lynse.storage.disk.DiskLevel;
import io.lynse.storage.log.Kept;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * How a node is, for probes, metrics and people, see {@link Engine#health}. Never blocks, and answers in quarantine, too, but for {@link #disk}
 * and {@link #keptLog}.
 */
public final class EngineHealth {

    private final NodeCopy copy;

    EngineHealth(NodeCopy copy) {
        this.copy = copy;
    }

    /** Why nothing is written any more, or not to some collection, until this process is started again. For people; null: all is well. */
    public @Nullable String trouble() {
        Store store = storeIfAny();
        if (store == null) return copy.opened().quarantine();
        String stopped = store.applying.failure();
        return stopped != null ? stopped : store.collections.starved();
    }

    /** Whether code is being compiled in spare time, or waits for some; see {@link EngineSettings#warmUp}. */
    public boolean isWarmingUp() {
        Store store = storeIfAny();
        return store != null && (store.warmUp.isRunning() || store.copies.isWarmingUp());
    }

    /**
     * How much room the disk has, and whether writes are refused for it.
     * @throws LynseException Unavailable, in quarantine
     */
    public DiskGuard disk() {
        return copy.served().disk;
    }

    /** Whether writes are refused for want of room. */
    public boolean isFull() {
        Store store = storeIfAny();
        return store != null && store.disk.level() == DiskLevel.FULL;
    }

    /** Whether the log waits for room on a full disk. */
    public boolean isStalled() {
        Store store = storeIfAny();
        return store != null && store.wal.isStalled();
    }

    /** For how long the disk has kept the log waiting by now, for a force or for room; zero: it does not. */
    public Duration diskSilence() {
        Store store = storeIfAny();
        return store == null ? Duration.ZERO : store.wal.diskSilence();
    }

    /**
     * How much log there is, and for whom.
     * @throws LynseException Unavailable, in quarantine
     */
    public Kept keptLog() {
        return copy.served().wal.retention().kept();
    }

    /**
     * Collections whose files are still being looked at, because they were too large to be looked at before the start. They answer:
     * what is returned with its vector is held against its hash, but a search may pass over a row whose vector is damaged. When damage
     * is found, the collection answers nothing more.
     */
    public List<CollectionId> verifying() {
        Store store = storeIfAny();
        return store == null ? List.of() : store.collections.verifying();
    }

    /** How much was read again in the background, see {@link EngineSettings#scrubBytesPerSecond}. */
    public Scrubbed scrubbed() {
        Store store = storeIfAny();
        return store == null ? Scrubbed.NOTHING : store.scrubber.scrubbed();
    }

    /**
     * Why collections answer nothing, and take no writes, while the others do: their files are damaged or failed. By their names, in their
     * order; a collection that waits for room on the disk is among them, too.
     */
    public SortedMap<CollectionName, String> unavailableCollections() {
        return reasons(OpenCollections::trouble);
    }

    /** Those among them whose files are damaged, or failed otherwise than for want of room or memory: this copy lacks them for good. */
    public SortedMap<CollectionName, String> damagedCollections() {
        return reasons(OpenCollections::damage);
    }

    private SortedMap<CollectionName, String> reasons(BiFunction<OpenCollections, CollectionId, @Nullable String> ofOne) {
        var reasons = new TreeMap<CollectionName, String>(Comparator.comparing(CollectionName::toString));
        Store store = storeIfAny();
        if (store == null) return reasons;
        for (CollectionInfo info : store.applier.state().catalog().collections()) {
            String reason = ofOne.apply(store.collections, info.id());
            if (reason != null) reasons.put(info.name(), reason);
        }
        return reasons;
    }

    /** Memory outside the heap that one-byte copies of segments take. */
    public long copyBytes() {
        Store store = storeIfAny();
        return store == null ? 0 : store.copies.bytes();
    }

    private @Nullable Store storeIfAny() {
        return copy.opened().store();
    }
}
