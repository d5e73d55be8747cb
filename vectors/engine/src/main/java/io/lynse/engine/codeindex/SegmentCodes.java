package io.lynse.engine.codeindex;

import io.lynse.engine.derived.lifecycle.BuildCheckpoint;
import io.lynse.engine.derived.lifecycle.DerivedIndexes;
import io.lynse.engine.derived.lifecycle.IndexKind;
import io.lynse.engine.derived.lifecycle.IndexWork;
import io.lynse.engine.derived.lifecycle.LoadFailures;
import io.lynse.engine.derived.lifecycle.SegmentIndexes;
import io.lynse.engine.derived.sidecar.SegmentSidecars;
import io.lynse.engine.derived.sidecar.SidecarDirectory;
import io.lynse.engine.derived.sidecar.SidecarFile;
import io.lynse.engine.resources.IndexFileResources;
import io.lynse.engine.vector.codes.CodeIndexKey;
import io.lynse.engine.view.SegmentView;

import org.apache.lucene.index.LeafReader;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.ref.Cleaner;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongConsumer;

/** Opens, builds and verifies the code indexes of one segment. Thread-safe. */
public final class SegmentCodes implements SegmentIndexes {

    /** The state of one index. */
    public enum Status {
        PENDING,
        READY,
        /** The load or the build will be retried. */
        FAILED,
        /** The segment cannot have this index, or needs none. */
        NONE
    }

    private final CollectionCodes collection;
    private final SegmentSidecars segment;
    private final IndexFileResources resources;
    private final LoadFailures<CodeIndexKey> loads = new LoadFailures<>();

    /** An empty value means that the segment cannot have the index. */
    private final Map<CodeIndexKey, Optional<CodeIndex>> loaded = new ConcurrentHashMap<>();

    /** Includes the indexes that have been removed, because a search may still use them. */
    private final Queue<Cleaner.Cleanable> mappings = new ConcurrentLinkedQueue<>();

    /** The indexes that may have a file, or null if they are unknown. */
    private volatile @Nullable List<CodeIndexKey> stored;

    SegmentCodes(CollectionCodes collection, LeafReader reader, IndexFileResources resources) {
        this.collection = collection;
        this.resources = resources;
        segment = SegmentSidecars.require(reader);
        stored = segment.hadFiles(SidecarDirectory.CODES_SUFFIX) ? null : List.of();
    }

    /** Returns the index if it is ready. It is valid while the segment is open. */
    public static @Nullable CodeIndex find(SegmentView segment, CodeIndexKey key) {
        return DerivedIndexes.find(segment.reader(), IndexKind.CODES) instanceof SegmentCodes codes
                ? codes.find(key)
                : null;
    }

    @Nullable CodeIndex find(CodeIndexKey key) {
        return loaded.getOrDefault(key, Optional.empty()).orElse(null);
    }

    public static Status status(SegmentView segment, CodeIndexKey key) {
        return DerivedIndexes.find(segment.reader(), IndexKind.CODES) instanceof SegmentCodes codes
                ? codes.status(key)
                : Status.NONE;
    }

    Status status(CodeIndexKey key) {
        if (rows() < CodeIndex.ROWS_MIN) return Status.NONE;
        if (loaded.get(key) instanceof Optional<CodeIndex> index)
            return index.isPresent() ? Status.READY : Status.NONE;
        return collection.hasFailed(this) ? Status.FAILED : Status.PENDING;
    }

    int rows() {
        return segment.segment().maxDoc();
    }

    @Override
    public boolean isCurrent() {
        List<CodeIndexKey> wanted = wanted();
        return wanted.equals(stored) && loaded.keySet().containsAll(wanted);
    }

    @Override
    public void open(IndexWork work) throws IOException {
        deleteUnwanted();
        loads.loadAll(
                this::missing,
                key -> {
                    if (fileOf(key).sidecar().verify(work::checkCancelled)) load(key);
                });
    }

    @Override
    public void build(IndexWork work) throws IOException {
        loads.buildAll(
                missing(),
                key -> {
                    try (var checkpoint =
                            new BuildCheckpoint(() ->
                                    work.isCancelled().getAsBoolean() || !wanted().contains(key))) {
                        fileOf(key).write(work.segment(), checkpoint);
                    }
                    load(key);
                });
    }

    @Override
    public void verify(LongConsumer progress) throws IOException {
        for (CodeIndexKey key : loaded.keySet()) {
            SidecarFile file = fileOf(key).sidecar();
            if (file.scrub(progress::accept)) continue;
            file.delete(); // The next load could still find intact pages in the page cache.
            unload(key);
        }
    }

    @Override
    public void close() {
        loaded.keySet().forEach(this::unload);
        mappings.forEach(Cleaner.Cleanable::clean);
    }

    private List<CodeIndexKey> wanted() {
        return rows() < CodeIndex.ROWS_MIN ? List.of() : collection.wanted();
    }

    /**
     * Uses the keys of the last cleanup, so that a change of the request leaves no unknown file.
     */
    private List<CodeIndexKey> missing() {
        return Objects.requireNonNull(stored).stream()
                .filter(key -> !loaded.containsKey(key))
                .toList();
    }

    private void deleteUnwanted() {
        List<CodeIndexKey> wanted = wanted();
        if (!wanted.equals(stored)) {
            segment.deleteFilesExcept(
                    SidecarDirectory.CODES_SUFFIX,
                    wanted.stream().map(key -> fileOf(key).sidecar()).toList());
            loaded.keySet().stream().filter(key -> !wanted.contains(key)).forEach(this::unload);
            stored = wanted;
        }
    }

    private CodeIndexFile fileOf(CodeIndexKey key) {
        return new CodeIndexFile(segment, key, resources);
    }

    private void load(CodeIndexKey key) throws IOException {
        Optional<CodeIndex> index = fileOf(key).map();
        index.ifPresent(ready -> mappings.add(ready.mapping()));
        loaded.put(key, index);
    }

    private void unload(CodeIndexKey key) {
        if (loaded.remove(key) instanceof Optional<CodeIndex> index)
            index.ifPresent(ready -> resources.codeIndexes().release(ready.ramBytesUsed()));
    }
}
