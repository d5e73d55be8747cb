package io.lynse.coordinator.reshard;

import io.lynse.metadata.Command;
import io.lynse.metadata.Resharding;
import io.lynse.metadata.Resharding.Phase;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.reshard.ChangeCursor;
import io.lynse.model.reshard.ChangedKeys;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.reshard.CollectionAccess.Mode;
import io.lynse.model.reshard.ContentChecksum;
import io.lynse.model.reshard.KeyKind;
import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides the steps of one attempt to complete a resharding. It reads no clock and performs no I/O.
 * Not thread-safe.
 *
 * <p>A run stores no progress. It compares both generations key by key, and copies what differs, so
 * a run after a failure skips the keys that were already copied. It first takes a new version from
 * the metadata, which fences the delayed entries of earlier runs.
 */
public final class ReshardingRun {
    /** The source is sealed once a round of the catch-up has at most this many keys. */
    private static final int SMALL_ROUND_KEYS = 1_000;

    /** Under heavy writes, rounds stop shrinking. The seal then follows this many rounds. */
    private static final int ROUNDS_MAX = 10;

    public enum Stage {
        STARTING,
        COPYING,
        INDEXING,
        CATCHING_UP,
        /** Clients' writes may be waiting, so the steps must be short. */
        SWITCHING,
        UPLOADING,
        GRACE_PERIOD,
        CANCELLING
    }

    /**
     * The progress of a run.
     *
     * @param rowsCompared the rows of the source that the target is known to have received
     * @param backlog the changed keys in the last round of the catch-up
     */
    public record Progress(Stage stage, long rowsCompared, long backlog) {
        /** Returns the progress to show. A retry resumes the copy, and keeps the copied rows. */
        Progress following(Progress shown) {
            boolean resumes = stage == Stage.STARTING && shown.stage != Stage.STARTING;
            return new Progress(
                    resumes ? Stage.COPYING : stage,
                    Math.max(rowsCompared, shown.rowsCompared),
                    backlog);
        }
    }

    /** The outcome of copying the latest changes. */
    private record Round(boolean restarted, boolean more) {}

    private final CollectionId origin;
    private final Resharding initial;
    private final List<GenerationPart> sources;
    private final List<GenerationPart> targets;
    private final Map<GenerationPart, ChangeCursor> cursors = new LinkedHashMap<>();

    private Stage stage = Stage.STARTING;
    private long copyVersion;
    private long rowsCompared;
    private long backlog;

    /**
     * Creates a run.
     *
     * @param resharding any committed state; the commands of an outdated one are rejected
     */
    public ReshardingRun(CollectionId origin, Resharding resharding) {
        this.origin = origin;
        this.initial = resharding;
        this.sources = GenerationPart.of(resharding.source());
        this.targets = GenerationPart.of(resharding.target());
        sources.forEach(part -> cursors.put(part, ChangeCursor.NONE));
    }

    public Progress progress() {
        return new Progress(stage, rowsCompared, backlog);
    }

    public Step first() {
        return switch (initial.phase()) {
            case COPYING, SEALING -> new Step.ReadAccess(allParts(), this::resume);
            case CANCELLING -> cancel();
            case SWITCHED -> upload(initial);
            case UPLOADED -> dropSource(initial);
        };
    }

    /**
     * Recovered or restored metadata can predate the switch. The target may then have acknowledged
     * writes, so it is overwritten only if some group proves that the switch has not happened.
     */
    private Step resume(Map<GenerationPart, CollectionAccess> access) {
        List<GenerationPart> silent =
                allParts().stream().filter(part -> !access.containsKey(part)).toList();
        boolean mayHaveSwitched = isReadyToSwitch(access);
        boolean maybeSealed =
                initial.phase() == Phase.SEALING
                        || sources.stream()
                                .map(access::get)
                                .anyMatch(source -> source != null && !source.acceptsWrites());
        if (!silent.isEmpty() && (mayHaveSwitched || !maybeSealed)) {
            return new Step.Failed("shard group " + silent.getFirst().group() + " is unavailable");
        }
        return mayHaveSwitched
                ? advance(initial.version(), Phase.SWITCHED, this::upload)
                : advance(initial.version(), Phase.COPYING, this::startCopy);
    }

    /**
     * Returns whether the responding groups are in the state that one seal leaves at its end. The
     * source may have been dropped since.
     */
    private boolean isReadyToSwitch(Map<GenerationPart, CollectionAccess> access) {
        var versions = new HashSet<Long>();
        for (var entry : access.entrySet()) {
            CollectionAccess actual = entry.getValue();
            Mode expected = sources.contains(entry.getKey()) ? Mode.RETIRED : Mode.OPEN;
            if (actual.mode() != expected) return false;
            if (!actual.equals(CollectionAccess.MISSING)) versions.add(actual.version());
        }
        return versions.size() <= 1
                && versions.stream().allMatch(each -> each >= initial.version());
    }

    private Step startCopy(Resharding copying) {
        copyVersion = copying.version();
        return new Step.Create(
                sources,
                new CollectionAccess(Mode.OPEN, copyVersion),
                () ->
                        new Step.Create(
                                targets,
                                new CollectionAccess(Mode.RECEIVING, copyVersion),
                                // This starts the lists of changes, before any key is compared.
                                () -> copyChanges(_ -> compareAll())));
    }

    private Step compareAll() {
        stage = Stage.COPYING;
        rowsCompared = 0;
        return compare(KeyKind.ROWS, null);
    }

    private Step compare(KeyKind kind, @Nullable RowId after) {
        return new Step.ListHashes(
                allParts(),
                kind,
                after,
                pages -> {
                    var diff = PageDiff.between(valuesOf(sources, pages), valuesOf(targets, pages));
                    return copy(kind, diff.differing(), () -> afterPage(kind, diff));
                });
    }

    private Step afterPage(KeyKind kind, PageDiff diff) {
        if (kind == KeyKind.ROWS) rowsCompared += diff.compared();
        return keepUp(() -> {
            if (diff.last() != null) return compare(kind, diff.last());
            return kind == KeyKind.ROWS ? compare(KeyKind.BLOBS, null) : buildIndexes(targets);
        });
    }

    private Step buildIndexes(List<GenerationPart> pending) {
        stage = Stage.INDEXING;
        if (pending.isEmpty()) {
            // The groups cache the sums of their segments, which shortens the check under the seal.
            return new Step.ReadChecksums(allParts(), _ -> catchUp(1));
        }
        return new Step.BuildIndexes(
                pending,
                ready -> {
                    var rest = pending.stream().filter(part -> !ready.contains(part)).toList();
                    return keepUp(() -> buildIndexes(rest));
                });
    }

    private Step catchUp(int rounds) {
        stage = Stage.CATCHING_UP;
        return copyChanges(round -> {
            if (round.restarted()) return compareAll();
            if (round.more()) return catchUp(rounds);
            return backlog <= SMALL_ROUND_KEYS || rounds >= ROUNDS_MAX
                    ? advance(copyVersion, Phase.SEALING, this::seal)
                    : catchUp(rounds + 1);
        });
    }

    private Step seal(Resharding sealing) {
        stage = Stage.SWITCHING;
        long version = sealing.version();
        return new Step.SetAccess(
                sources, new CollectionAccess(Mode.SEALED, version), () -> drain(version));
    }

    private Step drain(long version) {
        return copyChanges(round -> {
            if (round.restarted()) return new Step.Failed("a primary changed during the switch");
            if (round.more()) return drain(version);
            // An open target rejects copies, so nothing changes it after the check.
            return new Step.SetAccess(
                    targets, new CollectionAccess(Mode.OPEN, version), () -> verify(version));
        });
    }

    private Step verify(long version) {
        return new Step.ReadChecksums(
                allParts(),
                sums -> {
                    ContentChecksum source = total(valuesOf(sources, sums));
                    ContentChecksum target = total(valuesOf(targets, sums));
                    if (!source.equals(target)) {
                        return new Step.Failed(
                                "the checksum of the copy (%d rows, %d blobs) differs from that of the collection (%d rows, %d blobs)"
                                        .formatted(
                                                target.rows(),
                                                target.blobs(),
                                                source.rows(),
                                                source.blobs()));
                    }
                    // No source may serve a read once the target can acknowledge a write.
                    return new Step.SetAccess(
                            sources,
                            new CollectionAccess(Mode.RETIRED, version),
                            () -> advance(version, Phase.SWITCHED, this::upload));
                });
    }

    private Step upload(Resharding switched) {
        stage = Stage.UPLOADING;
        return new Step.UploadCheckpoints(
                targets, () -> advance(switched.version(), Phase.UPLOADED, this::dropSource));
    }

    private Step dropSource(Resharding uploaded) {
        stage = Stage.UPLOADING;
        return new Step.UploadImage(() -> {
            stage = Stage.GRACE_PERIOD;
            return new Step.AwaitGracePeriod(() -> finish(uploaded.version(), sources));
        });
    }

    /** Takes a new version, because restored groups can be ahead of the metadata. */
    private Step cancel() {
        stage = Stage.CANCELLING;
        return advance(
                initial.version(),
                Phase.CANCELLING,
                cancelling ->
                        new Step.Create(
                                sources,
                                new CollectionAccess(Mode.OPEN, cancelling.version()),
                                () -> finish(cancelling.version(), targets)));
    }

    /** If the drop fails, the reconciliation of the catalogs completes it. */
    private Step finish(long version, List<GenerationPart> unused) {
        return new Step.Finish(
                new Command.FinishResharding(origin, version),
                () -> new Step.Drop(unused, Step.Done::new));
    }

    /** Copies the pending changes between two long steps, so that their lists do not overflow. */
    private Step keepUp(Supplier<Step> then) {
        return copyChanges(round -> {
            if (round.restarted()) return compareAll();
            return round.more() ? keepUp(then) : then.get();
        });
    }

    private Step copyChanges(Function<Round, Step> then) {
        return new Step.ReadChanges(
                new LinkedHashMap<>(cursors),
                changes -> {
                    List<ChangedKeys> all = valuesOf(sources, changes);
                    changes.forEach((part, changed) -> cursors.put(part, changed.next()));
                    var round =
                            new Round(
                                    all.stream().anyMatch(ChangedKeys::restarted),
                                    all.stream().anyMatch(ChangedKeys::more));
                    List<RowId> rows = distinctKeys(all, KeyKind.ROWS);
                    List<RowId> blobs = distinctKeys(all, KeyKind.BLOBS);
                    backlog = (long) rows.size() + blobs.size();
                    return copy(
                            KeyKind.ROWS,
                            rows,
                            () -> copy(KeyKind.BLOBS, blobs, () -> then.apply(round)));
                });
    }

    private Step copy(KeyKind kind, List<RowId> keys, Supplier<Step> then) {
        return keys.isEmpty() ? then.get() : new Step.Copy(kind, keys, copyVersion, then);
    }

    private Step advance(long version, Phase next, Function<Resharding, Step> then) {
        return new Step.Advance(new Command.AdvanceResharding(origin, version, next), then);
    }

    private List<GenerationPart> allParts() {
        return Stream.concat(sources.stream(), targets.stream()).toList();
    }

    private static List<RowId> distinctKeys(List<ChangedKeys> changes, KeyKind kind) {
        return changes.stream().flatMap(each -> each.keys(kind).stream()).distinct().toList();
    }

    private static ContentChecksum total(Collection<ContentChecksum> sums) {
        return sums.stream().reduce(ContentChecksum.EMPTY, ContentChecksum::plus);
    }

    private static <T> List<T> valuesOf(List<GenerationPart> parts, Map<GenerationPart, T> all) {
        var values = new ArrayList<T>();
        parts.forEach(part -> values.add(Objects.requireNonNull(all.get(part))));
        return values;
    }
}
