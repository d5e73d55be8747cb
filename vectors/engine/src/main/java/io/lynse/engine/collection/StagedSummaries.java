package io.lynse.engine.collection;

import io.lynse.engine.catalog.CollectionRecord;
import io.lynse.engine.view.ReadView;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;

import org.apache.lucene.store.FSDirectory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Summarizes the small collections of a received checkpoint before its installation. A member
 * answers no probe during the installation, so it must not open thousands of collections then.
 */
public final class StagedSummaries {
    /** Opening a larger collection would start to build its index files. */
    private static final long BYTES_MAX = 1 << 20;

    private StagedSummaries() {}

    /**
     * Adds the summary of a verified collection, unless the collection is large or is being erased.
     */
    public static void add(CollectionEnvironment staged, CollectionRecord record)
            throws IOException {
        CollectionId id = record.info().id();
        Path path = staged.directory(id);
        if (!CollectionFiles.hasCommit(path) || bytes(path) > BYTES_MAX) return;
        try (Collection collection =
                        staged.open(
                                record, record.info().dimension(), Lsn.NONE, new PinnedCommits());
                ReadView view = collection.viewOfCommit(collection.commitGeneration())) {
            if (view == null || !(collection.pinCommit() instanceof LastCommit commit)) return;
            CommitFiles files = CommitFiles.read(path, commit.generation(), commit.fileNames());
            append(
                    staged.root(),
                    id,
                    staged.summarize(
                            collection,
                            record,
                            view,
                            files,
                            commit.lsn(),
                            staged.checksum().read(view)));
        }
    }

    private static synchronized void append(Path root, CollectionId id, CollectionSummary summary) {
        new SummaryFile(root).append(id, summary);
    }

    private static long bytes(Path path) throws IOException {
        long bytes = 0;
        for (String name : FSDirectory.listAll(path)) bytes += Files.size(path.resolve(name));
        return bytes;
    }
}
