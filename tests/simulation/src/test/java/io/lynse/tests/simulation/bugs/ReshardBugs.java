package io.lynse.tests.simulation.bugs;

import io.lynse.coordinator.reshard.GenerationPart;
import io.lynse.coordinator.reshard.ReshardingRun.Stage;
import io.lynse.coordinator.reshard.Step;
import io.lynse.coordinator.restore.RestoreSelection;
import io.lynse.coordinator.routing.GenerationWrite;
import io.lynse.coordinator.routing.WriteAttempts;
import io.lynse.coordinator.write.PartOutcome;
import io.lynse.coordinator.write.Resend;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.Resharding;
import io.lynse.metadata.wire.ImageWire;
import io.lynse.model.reshard.ChangeCursor;
import io.lynse.model.reshard.ChangedKeys;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.reshard.CollectionAccess.Mode;
import io.lynse.model.reshard.ContentChecksum;
import io.lynse.tests.simulation.reshard.ReshardBug;
import io.lynse.tests.simulation.reshard.Value;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Bugs in the seal, the catch-up and the switch of a resharding. They need the resharding
 * simulation. The checksum detects a bug in the copy, unless a bug also disables it.
 */
final class ReshardBugs {

    private ReshardBugs() {}

    // ---- the seal

    /** The first source is not sealed. */
    static final class SourceNotSealed extends WithoutChecksum {
        @Override
        public Step step(Step decided, Stage stage) {
            return decided instanceof Step.SetAccess(var parts, var access, var then)
                            && access.mode() == Mode.SEALED
                            && parts.size() > 1
                    ? new Step.SetAccess(parts.subList(1, parts.size()), access, then)
                    : super.step(decided, stage);
        }
    }

    /** The changes that precede the seal are not copied. */
    static final class NoDrain extends ReshardBug {
        @Override
        public Step step(Step decided, Stage stage) {
            return stage == Stage.SWITCHING && decided instanceof Step.ReadChanges read
                    ? withoutChanges(read)
                    : decided;
        }
    }

    /** A delayed entry of an earlier run changes the access. */
    static final class AccessNotFenced extends ReshardBug {
        @Override
        public boolean allowsChange(CollectionAccess current, CollectionAccess next) {
            return true;
        }
    }

    /** A sealed source rejects the retry of a write that it has applied. */
    static final class SealBeforeDeduplication extends ReshardBug {
        @Override
        public boolean checksSealBeforeDeduplication() {
            return true;
        }
    }

    // ---- the catch-up

    /** The lists of changes start after the comparison. */
    static final class ListStartedLate extends ReshardBug {
        @Override
        public Step step(Step decided, Stage stage) {
            if (!(decided instanceof Step.ReadChanges read)
                    || !read.cursors().containsValue(ChangeCursor.NONE)) return decided;
            return stage == Stage.CATCHING_UP ? ignoringRestarts(read) : withoutChanges(read);
        }
    }

    /** The loss of a list of changes causes no new comparison. */
    static final class RestartIgnored extends ReshardBug {
        @Override
        public Step step(Step decided, Stage stage) {
            return decided instanceof Step.ReadChanges read ? ignoringRestarts(read) : decided;
        }
    }

    /** A target accepts the delayed copies of an earlier run. */
    static final class CopiesNotFenced extends ReshardBug {
        @Override
        public boolean acceptsCopies(CollectionAccess access, long version) {
            return true;
        }
    }

    /** A target keeps a key that the source has removed. */
    static final class RemovalsNotCopied extends WithoutChecksum {
        @Override
        public @Nullable Value copied(@Nullable Value source, @Nullable Value target) {
            return source == null ? target : source;
        }
    }

    /** A copy omits the tombstone. */
    static final class TombstonesNotCopied extends WithoutChecksum {
        @Override
        public @Nullable Value copied(@Nullable Value source, @Nullable Value target) {
            return source == null ? null : new Value(source.writer(), source.updates(), false);
        }
    }

    // ---- the switch

    /** The sources still serve reads at the switch. */
    static final class NoRetire extends ReshardBug {
        @Override
        public Step step(Step decided, Stage stage) {
            return decided instanceof Step.SetAccess(_, var access, var then)
                            && access.mode() == Mode.RETIRED
                    ? then.get()
                    : decided;
        }
    }

    /** If any part of a request moves to the new generation, all its rows are sent there. */
    static final class WholeRequestRepeated extends ReshardBug {
        @Override
        public Resend resend(List<PartOutcome> outcomes, boolean keyed) {
            Resend resend = super.resend(outcomes, keyed);
            return resend.moved().isEmpty() ? resend : new Resend(List.of(), outcomes);
        }
    }

    /** A rejection from before the switch counts as proof that no earlier attempt is applied. */
    static final class ResendOnEarlyRejection extends ReshardBug {
        @Override
        public boolean movesWithoutAttempt(
                GenerationWrite write, WriteAttempts attempts, ClusterImage image) {
            boolean rejected = attempts.lastRejection() != null;
            return write.movesWithoutAttempt(rejected ? WriteAttempts.FIRST : attempts, image);
        }
    }

    /** A client's retry with a key goes directly to the new generation. */
    static final class RetrySkipsSource extends ReshardBug {
        @Override
        public GenerationWrite firstGeneration(CollectionImage current, boolean keyed) {
            return new GenerationWrite(current, keyed);
        }
    }

    /** The source is dropped although the targets' checkpoints or the image were not uploaded. */
    static final class DropBeforeUpload extends ReshardBug {
        private final Class<? extends Step> skipped;

        DropBeforeUpload(Class<? extends Step> skipped) {
            this.skipped = skipped;
        }

        @Override
        public Step step(Step decided, Stage stage) {
            if (!skipped.isInstance(decided)) return decided;
            return decided instanceof Step.UploadCheckpoints(_, var then)
                    ? then.get()
                    : ((Step.UploadImage) decided).then().get();
        }
    }

    /** A backup keeps the checkpoints from before a switch. */
    static final class BackupSpansSwitch extends ReshardBug {
        @Override
        public boolean repeatsBackup(ClusterImage before, ClusterImage after) {
            return false;
        }
    }

    /** Recovered metadata accepts a cancellation before a run has checked the groups. */
    static final class CancelAfterRecovery extends ReshardBug {
        @Override
        public Decision decide(ClusterImage image, Command command) {
            Decision decision = super.decide(image, command);
            if (!(command instanceof Command.UnderLease(_, Command.AdvanceResharding advance))
                    || advance.next() != Resharding.Phase.CANCELLING) return decision;
            return image.collectionByOrigin(advance.origin())
                    .map(CollectionImage::resharding)
                    .filter(running -> running.phase() == Resharding.Phase.SEALING)
                    .map(running ->
                            new Resharding(
                                    advance.next(),
                                    image.metaEpoch() + 1,
                                    running.source(),
                                    running.target()))
                    .map(next -> new MetadataRecord.ReshardingChanged(advance.origin(), next))
                    .<Decision>map(record -> new Decision.Accepted(List.of(record)))
                    .orElse(decision);
        }
    }

    // ---- restores

    /** A restore ignores a switch that only some checkpoints show, and overwrites their shards. */
    static final class RestoreIgnoresSwitch extends ReshardBug {
        @Override
        public ClusterImage imageToRestore(RestoreSelection selection) {
            return ImageWire.fromBytes(Objects.requireNonNull(selection.state().image()).content());
        }
    }

    /**
     * The reconciliation treats every generation as a first one, so it creates a missing shard
     * empty.
     */
    static final class IncompleteShardCreatedEmpty extends ReshardBug {
        @Override
        public ClusterImage imageToReconcile(ClusterImage image) {
            ClusterImage seen = image;
            for (CollectionImage each : image.collections().values()) {
                if (each.id().equals(each.origin())) continue;
                seen =
                        seen.apply(
                                new MetadataRecord.CollectionDeclared(
                                        new CollectionImage(
                                                each.id(),
                                                each.name(),
                                                each.dimension(),
                                                each.elementType(),
                                                each.description(),
                                                each.indexMode(),
                                                each.indexParameters(),
                                                each.table(),
                                                each.nextId(),
                                                each.vectorFields(),
                                                each.aliases(),
                                                each.properties(),
                                                each.id(),
                                                each.resharding())));
            }
            return seen;
        }
    }

    /** The checksums always match. */
    private abstract static class WithoutChecksum extends ReshardBug {
        @Override
        public Step step(Step decided, Stage stage) {
            return decided instanceof Step.ReadChecksums(var parts, var then)
                    ? then.apply(
                            parts.stream()
                                    .collect(
                                            Collectors.toMap(
                                                    part -> part, _ -> ContentChecksum.EMPTY)))
                    : decided;
        }
    }

    private static Step withoutChanges(Step.ReadChanges read) {
        var changes = new LinkedHashMap<GenerationPart, ChangedKeys>();
        read.cursors()
                .forEach((part, cursor) ->
                        changes.put(
                                part, new ChangedKeys(cursor, false, List.of(), List.of(), false)));
        return read.then().apply(changes);
    }

    private static Step ignoringRestarts(Step.ReadChanges read) {
        return new Step.ReadChanges(
                read.cursors(),
                changes -> {
                    var seen = new LinkedHashMap<>(changes);
                    seen.replaceAll((_, each) ->
                            new ChangedKeys(
                                    each.next(), false, each.rows(), each.blobs(), each.more()));
                    return read.then().apply(seen);
                });
    }
}
