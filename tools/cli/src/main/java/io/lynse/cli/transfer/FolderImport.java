package io.lynse.cli.transfer;

import io.lynse.cli.CommandFailedException;
import io.lynse.cli.client.HttpStatusException;
import io.lynse.cli.client.LynseUnreachable;
import io.lynse.cli.client.TerminalText;
import io.lynse.cli.document.Chunk;
import io.lynse.cli.document.DocumentFolder;
import io.lynse.cli.rowfile.RowValues;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Makes a folder's rows equal to its chunks. Each run compares every chunk with the stored row and
 * keeps no other state, so the next run completes an interrupted one.
 */
final class FolderImport {

    private final DocumentFolder folder;
    private final TransferProgress progress;
    private final Consumer<String> out;
    private long writtenChunks;
    private long deletedChunks;
    private int changedFiles;
    private int unchangedFiles;

    FolderImport(DocumentFolder folder, TransferProgress progress, Consumer<String> out) {
        this.folder = folder;
        this.progress = progress;
        this.out = out;
    }

    /** Reads all files, and prints the first chunks. */
    void preview(int chunksMax) {
        long count = 0;
        for (String path : folder.paths()) {
            List<Chunk> chunks = folder.read(path);
            if (chunks == null) continue;
            for (Chunk chunk : chunks) {
                if (count++ >= chunksMax) continue;
                out.accept(
                        TerminalText.escape(
                                RowValues.JSON
                                        .createObjectNode()
                                        .put("path", path)
                                        .put("text", chunk.text())
                                        .toString()));
            }
        }
        out.accept("Validated %s chunks. Skipped %s files.".formatted(count, folder.skipped()));
    }

    void run(ChunkStore store, boolean prune) {
        Map<String, Map<Integer, String>> stored = store.checksums();
        List<String> paths = folder.paths();
        progress.startPhase("Writing");
        try {
            for (int i = 0; i < paths.size(); i++) {
                long done = i;
                String path = paths.get(i);
                importFile(
                        store,
                        path,
                        stored.getOrDefault(path, Map.of()),
                        () -> progress.update(done, paths.size()));
            }
            stored.forEach((path, chunks) -> {
                if (!folder.isRemoved(path)) return;
                if (prune) deleteFrom(store, path, chunks.keySet(), 0);
                else
                    progress.warn(
                            TerminalText.escape(path)
                                    + " was removed. Pass --prune to delete its chunks.");
            });
            store.flush();
        } catch (HttpStatusException | LynseUnreachable failure) {
            progress.warn("the import is incomplete. Run the command again to continue.");
            throw failure;
        }
        out.accept(
                "Imported %s files into %s in %s: %s unchanged, %s skipped, %s chunks written, %s deleted"
                        .formatted(
                                changedFiles,
                                store.name(),
                                progress.elapsed(),
                                unchangedFiles,
                                folder.skipped(),
                                writtenChunks,
                                deletedChunks));
        if (changedFiles + unchangedFiles == 0) {
            throw new CommandFailedException("no file could be read. Correct the skipped files.");
        }
    }

    private void importFile(
            ChunkStore store, String path, Map<Integer, String> stored, Runnable redraw) {
        List<Chunk> chunks = folder.read(path);
        if (chunks == null) return;
        if (chunks.isEmpty()) progress.warn(TerminalText.escape(path) + " is empty.");
        long changesBefore = writtenChunks + deletedChunks;
        for (int number = 0; number < chunks.size(); number++) {
            redraw.run();
            if (ChunkStore.checksum(chunks.get(number)).equals(stored.get(number))) continue;
            store.upsert(path, number, chunks.get(number));
            writtenChunks++;
            progress.addRows(1);
        }
        deleteFrom(store, path, stored.keySet(), chunks.size());
        if (writtenChunks + deletedChunks == changesBefore) unchangedFiles++;
        else changedFiles++;
    }

    private void deleteFrom(ChunkStore store, String path, Set<Integer> stored, int first) {
        for (int number : stored) {
            if (number < first) continue;
            store.delete(path, number);
            deletedChunks++;
        }
    }
}
