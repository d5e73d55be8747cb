package io.lynse.coordinator.reshard;

import io.lynse.metadata.Command;
import io.lynse.metadata.Resharding;
import io.lynse.model.reshard.ChangeCursor;
import io.lynse.model.reshard.ChangedKeys;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.reshard.ContentChecksum;
import io.lynse.model.reshard.KeyHashes;
import io.lynse.model.reshard.KeyKind;
import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One action of a {@link ReshardingRun}. The caller performs it on the primaries of all its parts,
 * in any order, and passes the result to {@code then}. If any call fails, the run has ended.
 */
public sealed interface Step {
    /** Reads the access of each part. The result omits unavailable groups, which is no failure. */
    record ReadAccess(
            List<GenerationPart> parts, Function<Map<GenerationPart, CollectionAccess>, Step> then)
            implements Step {}

    /** Proposes the command under the lease. The result is the state that the command has set. */
    record Advance(Command.AdvanceResharding command, Function<Resharding, Step> then)
            implements Step {}

    /** Proposes the command under the lease. */
    record Finish(Command.FinishResharding command, Supplier<Step> then) implements Step {}

    /** Creates the missing parts without indexes, and sets the access of all. */
    record Create(List<GenerationPart> parts, CollectionAccess access, Supplier<Step> then)
            implements Step {}

    record SetAccess(List<GenerationPart> parts, CollectionAccess access, Supplier<Step> then)
            implements Step {}

    record ReadChanges(
            Map<GenerationPart, ChangeCursor> cursors,
            Function<Map<GenerationPart, ChangedKeys>, Step> then)
            implements Step {}

    /** Reads one page of each part, with the keys above {@code after}. */
    record ListHashes(
            List<GenerationPart> parts,
            KeyKind kind,
            @Nullable RowId after,
            Function<Map<GenerationPart, KeyHashes>, Step> then)
            implements Step {}

    /**
     * Reads the current state of each key from the source, and writes it to the target. A key that
     * the source lacks is removed from the target.
     *
     * @param keys distinct, and not empty
     * @param version see {@link CollectionAccess#acceptsCopies}
     */
    record Copy(KeyKind kind, List<RowId> keys, long version, Supplier<Step> then)
            implements Step {}

    /** Requests the collection's indexes, and waits briefly. The result has the ready parts. */
    record BuildIndexes(List<GenerationPart> parts, Function<Set<GenerationPart>, Step> then)
            implements Step {}

    record ReadChecksums(
            List<GenerationPart> parts, Function<Map<GenerationPart, ContentChecksum>, Step> then)
            implements Step {}

    /** Uploads a checkpoint of each group, if there is an object store. */
    record UploadCheckpoints(List<GenerationPart> parts, Supplier<Step> then) implements Step {}

    /** Uploads the cluster image, if there is an object store. */
    record UploadImage(Supplier<Step> then) implements Step {}

    /** Waits while clients may retry writes that they sent before the switch. */
    record AwaitGracePeriod(Supplier<Step> then) implements Step {}

    record Drop(List<GenerationPart> parts, Supplier<Step> then) implements Step {}

    /** The resharding is complete or cancelled. */
    record Done() implements Step {}

    /** The run cannot continue. The caller starts another one. */
    record Failed(String reason) implements Step {}
}
