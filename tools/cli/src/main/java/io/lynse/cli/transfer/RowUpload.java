package io.lynse.cli.transfer;

import io.lynse.cli.CommandFailedException;
import io.lynse.cli.client.HttpStatusException;
import io.lynse.cli.client.LynseUnreachable;
import io.lynse.cli.client.TerminalText;
import io.lynse.cli.rowfile.FileRow;
import io.lynse.cli.rowfile.RowReader;
import io.lynse.cli.rowfile.RowSource;

import java.io.IOException;
import java.util.Map;

/** Writes the rows of a file to a collection, one batch at a time and in the file's order. */
final class RowUpload {

    private final RemoteCollection collection;
    private final RowSource source;
    private final TransferProgress progress;
    private long written;
    private long firstGeneratedId = -1;

    RowUpload(RemoteCollection collection, RowSource source, TransferProgress progress) {
        this.collection = collection;
        this.source = source;
        this.progress = progress;
    }

    /**
     * Writes all rows.
     *
     * @param beforeFirstWrite runs once the first batch is known to be valid
     */
    void run(RowChecks checks, int batchRows, Runnable beforeFirstWrite) throws IOException {
        try (RowReader reader = source.open()) {
            FileRow row = reader.read();
            while (row != null) {
                var batch = new WriteBatch(batchRows);
                for (; row != null; row = reader.read()) {
                    checks.check(row);
                    if (!batch.offer(row)) break;
                }
                if (written == 0) beforeFirstWrite.run();
                send(batch);
            }
        }
    }

    long written() {
        return written;
    }

    String summary() {
        String ids =
                firstGeneratedId < 0
                        ? ""
                        : " with the ids %s to %s"
                                .formatted(firstGeneratedId, firstGeneratedId + written - 1);
        return "Imported %s rows into %s%s in %s"
                .formatted(written, collection.name(), ids, progress.elapsed());
    }

    private void send(WriteBatch batch) {
        if (written == 0 && batch.rows().getFirst().id() == null) {
            firstGeneratedId = firstFreeId();
        }
        try {
            collection.write(batch, firstGeneratedId + written);
        } catch (HttpStatusException | LynseUnreachable failure) {
            String advice =
                    firstGeneratedId < 0
                            ? "It is safe to repeat the import."
                            : "The file has no ids, so a repeated import would add these rows"
                                    + " again.";
            throw new CommandFailedException(
                    "%s%nStopped at %s, after %s rows. The next %s rows may be stored in part. %s"
                            .formatted(
                                    TerminalText.escape(String.valueOf(failure.getMessage())),
                                    source.locate(batch.rows().getFirst().position()),
                                    written,
                                    batch.rows().size(),
                                    advice),
                    failure);
        }
        written += batch.rows().size();
        progress.addRows(batch.rows().size());
    }

    private long firstFreeId() {
        long highest = collection.call("/max_id", Map.of()).path("max_id").asLong();
        if (highest < Long.MAX_VALUE) return highest + 1;
        throw new CommandFailedException(
                "the collection already has the highest integer id. Add ids to the file.");
    }
}
