package io.lynse.cli.adopt;

import java.io.PrintWriter;
import java.util.Locale;

/** Prints the results, and at most one progress line per percent of a collection or a stream. */
public final class AdoptionPrinter implements Adoption.Listener {

    private static final int NONE = -1;

    private final PrintWriter results;
    private final PrintWriter progress;
    private long printedPercent = NONE;

    public AdoptionPrinter(PrintWriter results, PrintWriter progress) {
        this.results = results;
        this.progress = progress;
    }

    @Override
    public void onProgress(String subject, String kind, long done, long total) {
        long percent = Math.min(100, 100 * done / total);
        if (percent == printedPercent) return;
        printedPercent = percent;
        progress.printf(
                        Locale.ROOT,
                        "copying %s: %,d of %,d %s (%d%%)%n",
                        subject,
                        done,
                        total,
                        kind,
                        percent)
                .flush();
    }

    @Override
    public void onIndexBuild(String subject, String indexMode) {
        progress.printf("indexing %s: %s%n", subject, indexMode).flush();
    }

    @Override
    public void onWarning(String subject, String message) {
        progress.printf("warning: %s: %s%n", subject, message).flush();
    }

    @Override
    public void onCollection(String subject, long copied, long existing, long deleted) {
        printedPercent = NONE;
        results.printf(
                        Locale.ROOT,
                        "%s: %,d rows copied, %,d already present, %,d deleted rows skipped%n",
                        subject,
                        copied,
                        existing,
                        deleted)
                .flush();
    }

    @Override
    public void onStream(String subject, long copied, long existing) {
        printedPercent = NONE;
        results.printf(
                        Locale.ROOT,
                        "%s: %,d events copied, %,d already present%n",
                        subject,
                        copied,
                        existing)
                .flush();
    }

    @Override
    public void onVerified(Comparison counts) {
        results.printf(
                Locale.ROOT,
                "%s %s: %,d %s in the source, %,d in the destination",
                counts.agrees() ? "verified" : "MISMATCH in",
                counts.subject(),
                counts.source(),
                counts.kind(),
                counts.destination());
        if (counts.missing() > 0) results.printf(Locale.ROOT, ", %,d missing", counts.missing());
        if (counts.duplicates() > 0)
            results.printf(Locale.ROOT, ", %,d duplicates", counts.duplicates());
        if (counts.others() > 0)
            results.printf(Locale.ROOT, ", %,d only in the destination", counts.others());
        results.printf("%n").flush();
    }
}
