package io.lynse.storage.snapshot;

import io.lynse.storage.directory.AtomicFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Atomically replaces a node's data with a fetched snapshot. The marker file {@code install} is the commit point. A crash before it is durable leaves the old data. After a later crash, the next startup finishes the installation.
 *
 * <p>Each top-level file or directory is replaced separately: the old one moves to {@code outgoing}, and then the new one moves into place. A name that is still in {@code incoming} has not been installed yet, so every step is idempotent. Other files in the data directory (node id, membership, cluster metadata) are not part of the snapshot and are kept.
 */
public final class Replacement {

    private static final Logger log = LoggerFactory.getLogger(Replacement.class);

    private static final String DECISION = "install";
    private static final String OUTGOING = "outgoing";
    private static final Duration ABANDONED = Duration.ofHours(24);

    private final Path directory;
    private final List<String> names;
    private final List<String> obsolete;

    /**
     * @param directory a data directory that this process has locked
     * @param names the top-level files and directories to replace. The snapshot must contain each of them.
     * @param obsolete the files that describe only the old data and are deleted
     */
    public Replacement(Path directory, List<String> names, List<String> obsolete) {
        this.directory = directory;
        this.names = names;
        this.obsolete = obsolete;
    }

    /** Commits the installation by writing the marker file. {@link #finish} then moves the files, and the old data must be closed by that time. */
    public void decide() {
        try {
            Folders.delete(outgoing());
            for (String name : names) {
                if (!Files.exists(incoming().resolve(name))) throw new IllegalStateException("the staged snapshot is missing " + name);
            }
        } catch (IOException failure) {
            throw refused(failure);
        }
        AtomicFile.write(decision(), "the files in incoming replace those here\n".getBytes(StandardCharsets.UTF_8));
    }

    /** Completes a committed installation. Does nothing if there is no marker file. */
    public void finish() {
        if (!Files.exists(decision())) return;
        try {
            for (String name : obsolete) Files.deleteIfExists(directory.resolve(name));
            Files.createDirectories(outgoing());
            for (String name : names) move(name);
            Folders.delete(directory.resolve(IncomingFiles.FOLDER)); // Only empty directories remain.
            AtomicFile.delete(decision());
            Folders.delete(outgoing());
            log.atInfo().addKeyValue("directory", directory).log("installed snapshot, replacing the local data");
        } catch (IOException failure) {
            throw refused(failure);
        }
    }

    private void move(String name) throws IOException {
        Path fetched = incoming().resolve(name);
        if (!Files.exists(fetched)) return; // Already installed.
        Path place = directory.resolve(name);
        if (Files.exists(place)) {
            Files.move(place, outgoing().resolve(name), StandardCopyOption.ATOMIC_MOVE);
            force();
        }
        Files.move(fetched, place, StandardCopyOption.ATOMIC_MOVE);
        force();
    }

    /** Fsyncs all directories involved in a move. In any sync order, a moved name survives a crash in one of them. */
    private void force() throws IOException {
        AtomicFile.forceDirectory(outgoing());
        AtomicFile.forceDirectory(incoming());
        AtomicFile.forceDirectory(directory);
    }

    /** Deletes old data that a crash left behind, and staged files that have not changed for a day. Newer staged files are kept, so that a fetch can resume. */
    public void clean(Instant now) {
        try {
            Folders.delete(outgoing());
            Path incoming = directory.resolve(IncomingFiles.FOLDER);
            Instant last = Instant.MIN;
            for (Path found : Folders.below(incoming)) {
                if (Files.isDirectory(found)) continue;
                Instant changed = Files.getLastModifiedTime(found).toInstant();
                if (changed.isAfter(last)) last = changed;
            }
            if (last.isBefore(now.minus(ABANDONED))) Folders.delete(incoming);
        } catch (IOException failure) {
            throw refused(failure);
        }
    }

    private Path incoming() {
        return directory.resolve(IncomingFiles.FOLDER).resolve("files");
    }

    private Path outgoing() {
        return directory.resolve(OUTGOING);
    }

    private Path decision() {
        return directory.resolve(DECISION);
    }

    private UncheckedIOException refused(IOException failure) {
        return new UncheckedIOException("cannot install the snapshot in " + directory + ": " + failure.getMessage(), failure);
    }
}
