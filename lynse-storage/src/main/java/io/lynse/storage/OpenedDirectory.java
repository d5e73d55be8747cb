package io.lynse.storage;

import io.lynse.storage.dataset.DatasetFormat;
import io.lynse.storage.directory.DamagedCopyException;
import io.lynse.storage.directory.DataDirectory;
import io.lynse.storage.directory.DataDirectoryException;
import io.lynse.storage.directory.EngineOpenException;
import io.lynse.storage.directory.GivenUp;
import io.lynse.storage.log.LogDamagedException;
import io.lynse.storage.resource.StorageResources;
import io.lynse.storage.snapshot.IncomingCopy;
import java.io.UncheckedIOException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A locked data directory with either its open store or the reason why it is quarantined.
 *
 * @param store the store, or null if the log or catalog is corrupt or the data is being replaced
 * @param quarantine a human-readable reason if there is no store, and otherwise null
 * @param givenUp the rebuild marker, or null if there is none
 */
record OpenedDirectory(DataDirectory directory, Ways ways, @Nullable Store store, @Nullable String quarantine, @Nullable GivenUp givenUp) {

    private static final Logger log = LoggerFactory.getLogger(OpenedDirectory.class);

    /** The options for opening the directory, which are reused after its data is replaced. */
    record Ways(StorageSettings settings, DatasetFormat format, StorageResources resources) {}

    /** See {@link NodeCopy#open}. */
    static OpenedDirectory open(Ways ways) {
        DataDirectory directory = null;
        try {
            directory = DataDirectory.open(ways.settings.directory());
            var replacement = IncomingCopy.replacement(directory);
            replacement.finish();
            replacement.clean(Instant.now());
            return opened(directory, ways);
        } catch (RuntimeException failure) {
            closeQuietly(directory, failure);
            throw failure instanceof DataDirectoryException || failure instanceof UncheckedIOException
                    ? new EngineOpenException(String.valueOf(failure.getMessage()), failure)
                    : failure;
        }
    }

    private static OpenedDirectory opened(DataDirectory directory, Ways ways) {
        GivenUp givenUp = GivenUp.read(directory);
        try {
            Store store = Store.open(directory, ways);
            if (givenUp != null) store.checkpoints.keepLog();
            return new OpenedDirectory(directory, ways, store, null, givenUp);
        } catch (LogDamagedException | DamagedCopyException damage) {
            return quarantined(directory, ways, damage, givenUp);
        }
    }

    /** Durably marks the data for rebuild. It is still served, and its log is no longer trimmed. */
    OpenedDirectory givenUp(GivenUp why) {
        why.write(directory);
        if (store != null) store.checkpoints.keepLog();
        log.atWarn().addKeyValue("node", directory.nodeId()).addKeyValue("state", why.state().text()).log("data marked for rebuild: {}", why.reason());
        return new OpenedDirectory(directory, ways, store, quarantine, why);
    }

    /** Returns a state that serves nothing. The caller must close the store. */
    OpenedDirectory withoutStore(String reason) {
        return new OpenedDirectory(directory, ways, null, reason, givenUp);
    }

    /** Installs the fetched snapshot and reopens the directory. The old store must be closed. */
    OpenedDirectory replaced() {
        IncomingCopy.replacement(directory).finish();
        return opened(directory, ways);
    }

    private static OpenedDirectory quarantined(DataDirectory directory, Ways ways, RuntimeException damage, @Nullable GivenUp givenUp) {
        String reason = "this node's data is corrupt and has been quarantined: " + damage.getMessage() + "; its files were left unchanged; restore "
                + directory.path() + " from a backup, or start with an empty directory to rebuild the node";
        log.atError().addKeyValue("directory", directory.path()).addKeyValue("node", directory.nodeId()).setCause(damage).log("data is corrupt and has been quarantined");
        return new OpenedDirectory(directory, ways, null, reason, givenUp);
    }

    private static void closeQuietly(@Nullable DataDirectory opened, Exception because) {
        if (opened == null) return;
        try {
            opened.close();
        } catch (RuntimeException failure) {
            because.addSuppressed(failure);
        }
    }
}
