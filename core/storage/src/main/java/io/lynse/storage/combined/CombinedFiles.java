package io.lynse.storage.combined;

import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.storage.dataset.CollectionUnavailableException;
import io.lynse.storage.dataset.CommitPin;
import io.lynse.storage.dataset.DatasetFiles;
import io.lynse.storage.dataset.Erasure;
import io.lynse.storage.dataset.StoredCollection;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/** The files of the two datasets of a {@link CombinedFormat}. */
record CombinedFiles(DatasetFiles first, DatasetFiles second) implements DatasetFiles {

    private DatasetFiles filesOf(CollectionId id) {
        return id.equals(StoredCollection.RESERVED_ID) ? second : first;
    }

    @Override
    public void prepareCommits(Lsn applied) {
        first.prepareCommits(applied);
        second.prepareCommits(applied);
    }

    @Override
    public void finishCommits() {
        first.finishCommits();
        second.finishCommits();
    }

    @Override
    public Lsn flushedLsn(CollectionId id, Lsn applied) {
        return filesOf(id).flushedLsn(id, applied);
    }

    @Override
    public Lsn committedLsn(CollectionId id) {
        return filesOf(id).committedLsn(id);
    }

    @Override
    public Lsn appliedLsn(CollectionId id) {
        return filesOf(id).appliedLsn(id);
    }

    @Override
    public @Nullable Lsn pinCommit(
            CollectionId id, Lsn applied, Map<CollectionId, CommitPin> pins) {
        return filesOf(id).pinCommit(id, applied, pins);
    }

    @Override
    public @Nullable String unavailableReason(CollectionId id) {
        return filesOf(id).unavailableReason(id);
    }

    @Override
    public void markUnavailable(
            CollectionId id, Lsn flushed, CollectionUnavailableException cause) {
        filesOf(id).markUnavailable(id, flushed, cause);
    }

    @Override
    public long fixedCommitBytes() {
        return first.fixedCommitBytes() + second.fixedCommitBytes();
    }

    @Override
    public boolean hasReplacedFiles() {
        return first.hasReplacedFiles() || second.hasReplacedFiles();
    }

    @Override
    public boolean hasDroppedDirectories() {
        return first.hasDroppedDirectories() || second.hasDroppedDirectories();
    }

    @Override
    public void deleteDroppedDirectories(Lsn persisted, List<Lsn> retained) {
        first.deleteDroppedDirectories(persisted, retained);
        second.deleteDroppedDirectories(persisted, retained);
    }

    @Override
    public Erasure erasure() {
        return first.erasure().and(second.erasure());
    }

    @Override
    public boolean hasSlowReplay() {
        return first.hasSlowReplay() || second.hasSlowReplay();
    }

    @Override
    public void prepareWrite(CollectionId id) {
        filesOf(id).prepareWrite(id);
    }
}
