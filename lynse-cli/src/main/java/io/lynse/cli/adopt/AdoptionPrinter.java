package io.lynse.cli.adopt;

import io.lynse.cli.client.Target;

import java.io.PrintWriter;

/** Prints one result line per collection, and at most one progress line per percent of its rows. */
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
    public void onProgress(Target collection, long rowsDone, long rowsTotal) {
        long percent = 100 * rowsDone / rowsTotal;
        if (percent == printedPercent) return;
        printedPercent = percent;
        progress.printf(
                "copying %s/%s: %,d of %,d rows (%d%%)%n",
                collection.database(), collection.collection(), rowsDone, rowsTotal, percent);
        progress.flush();
    }

    @Override
    public void onIndexBuild(Target collection, String indexMode) {
        progress.printf(
                "indexing %s/%s: %s%n", collection.database(), collection.collection(), indexMode);
        progress.flush();
    }

    @Override
    public void onAdopted(Adoption.Adopted result) {
        printedPercent = NONE;
        results.printf(
                "%s/%s: %,d rows copied, %,d already present, %,d deleted rows skipped%n",
                result.collection().database(),
                result.collection().collection(),
                result.copied(),
                result.existing(),
                result.deleted());
        results.flush();
    }
}
