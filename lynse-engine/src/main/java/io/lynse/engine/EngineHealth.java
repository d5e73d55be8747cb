package io.lynse.engine;

import io.lynse.error.LynseException;
import io.lynse.model.CollectionId;
import io.lynse.model.CollectionName;
import io.lynse.storage.NodeCopy;
import io.lynse.storage.Store;
import io.lynse.storage.disk.DiskGuard;
import io.lynse.storage.disk.DiskLevel;
import io.lynse.storage.integrity.Scrubbed;
import io.lynse.storage.log.Kept;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How a node is, for probes, metrics and people, see {@link Engine#health}. Never blocks, and answers in quarantine, too, but for {@link #disk}
 * and {@link #keptLog}.
 */
public final class EngineHealth {

    private final NodeCopy copy;
    private final EngineResources resources;

    EngineHealth(NodeCopy copy, EngineResources resources) {
        this.copy = copy;
        this.resources = resources;
    }

    /** Why nothing is written any more, or not to some collection, until this process is started again. For people; null: all is well. */
    public @Nullable String trouble() {
        return copy.writeFailure();
    }

    /** Whether code is being compiled in spare time, or waits for some; see {@link EngineSettings#warmUp}. */
    public boolean isWarmingUp() {
        VectorDataset dataset = datasetIfOpen();
        return dataset != null && dataset.isWarmingUp();
    }

    /**
     * How much room the disk has, and whether writes are refused for it.
     * @throws LynseException Unavailable, in quarantine
     */
    public DiskGuard disk() {
        return copy.served().diskGuard();
    }

    /** Whether writes are refused for want of room. */
    public boolean isFull() {
        Store store = copy.storeIfOpen();
        return store != null && store.diskGuard().level() == DiskLevel.FULL;
    }

    /** Whether the log waits for room on a full disk. */
    public boolean isStalled() {
        Store store = copy.storeIfOpen();
        return store != null && store.isLogStalled();
    }

    /** For how long the disk has kept the log waiting by now, for a force or for room; zero: it does not. */
    public Duration diskSilence() {
        Store store = copy.storeIfOpen();
        return store == null ? Duration.ZERO : store.logWaitTime();
    }

    /**
     * How much log there is, and for whom.
     * @throws LynseException Unavailable, in quarantine
     */
    public Kept keptLog() {
        return copy.served().retainedLog();
    }

    /**
     * Collections whose files are still being looked at, because they were too large to be looked at before the start. They answer:
     * what is returned with its vector is held against its hash, but a search may pass over a row whose vector is damaged. When damage
     * is found, the collection answers nothing more.
     */
    public List<CollectionId> verifying() {
        VectorDataset dataset = datasetIfOpen();
        return dataset == null ? List.of() : dataset.collections.verifying();
    }

    /** How much was read again in the background, see {@link EngineSettings#scrubBytesPerSecond}. */
    public Scrubbed scrubbed() {
        Store store = copy.storeIfOpen();
        return store == null ? Scrubbed.NOTHING : store.scrubProgress();
    }

    /**
     * Why collections answer nothing, and take no writes, while the others do: their files are damaged or failed. By their names, in their
     * order; a collection that waits for room on the disk is among them, too.
     */
    public SortedMap<CollectionName, String> unavailableCollections() {
        VectorDataset dataset = datasetIfOpen();
        return dataset == null ? new TreeMap<>(Comparator.comparing(CollectionName::toString)) : dataset.unavailableCollections();
    }

    /** Those among them whose files are damaged, or failed otherwise than for want of room or memory: this copy lacks them for good. */
    public SortedMap<CollectionName, String> damagedCollections() {
        return copy.corruptCollections();
    }

    /** Memory outside the heap that one-byte copies of segments take. */
    public long copyBytes() {
        return resources.quantizedVectors.bytes();
    }

    private @Nullable VectorDataset datasetIfOpen() {
        Store store = copy.storeIfOpen();
        return store == null ? null : store.dataset(VectorDataset.class);
    }
}
