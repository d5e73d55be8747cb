package io.lynse.objectstore.restore;

import io.lynse.error.IoErrors;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.objectstore.store.ObjectStoreException.StoreFailure;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The lists of what a restore has left out, as text with one loss per line. They are in the store,
 * so that every coordinator reports them, also after a restart.
 */
public final class LossReports {
    private static final Logger log = LoggerFactory.getLogger(LossReports.class);
    private static final int BYTES_MAX = 1 << 16;

    private LossReports() {}

    /** Logs and stores a list, unless it is empty. */
    public static void record(ObjectStore store, String key, List<String> losses) {

        losses.forEach(loss ->
                log.atWarn().addKeyValue("missing", loss).log("data is missing from the restore"));
        put(store, key, losses);
    }

    /** Logs and stores the notices about collections that were dropped after a checkpoint. */
    public static void recordLateDrops(ObjectStore store, String cluster, List<String> notices) {
        notices.forEach(notice ->
                log.atWarn()
                        .addKeyValue("dropped", notice)
                        .log("the restore includes only a part of a drop"));
        put(store, BucketLayout.lateDrops(cluster), notices);
    }

    private static void put(ObjectStore store, String key, List<String> lines) {
        if (lines.isEmpty()) return;
        store.put(key, (String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns the losses of a cluster. Of a long list, it returns the beginning and the location.
     */
    public static List<String> read(ObjectStore store, String cluster) {
        return readLines(
                store,
                store.list(BucketLayout.lossesPrefix(cluster)).stream()
                        .filter(info -> !info.key().equals(BucketLayout.lateDrops(cluster)))
                        .toList());
    }

    public static List<String> readLateDrops(ObjectStore store, String cluster) {
        return readLines(store, store.list(BucketLayout.lateDrops(cluster)));
    }

    private static List<String> readLines(ObjectStore store, List<ObjectStore.ObjectInfo> lists) {
        var losses = new ArrayList<String>();
        for (ObjectStore.ObjectInfo info : lists) {
            try (InputStream in = store.get(info.key(), 0)) {
                String text = new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8);
                text.substring(0, text.lastIndexOf('\n') + 1).lines().forEach(losses::add);
            } catch (IOException failure) {
                throw new ObjectStoreException(
                        StoreFailure.UNAVAILABLE,
                        "cannot read "
                                + store.locate(info.key())
                                + ": "
                                + IoErrors.describe(failure)
                                + "; try again",
                        failure);
            }
            if (info.bytes() > BYTES_MAX)
                losses.add("the complete list is in " + store.locate(info.key()));
        }
        return losses;
    }
}
