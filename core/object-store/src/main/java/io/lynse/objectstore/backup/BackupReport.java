package io.lynse.objectstore.backup;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The outcome of a backup command.
 *
 * @param lines the text for an operator
 * @param result the same information as JSON values
 * @param error why the command counts as failed, or null if it succeeded
 */
public record BackupReport(List<String> lines, Map<String, Object> result, @Nullable String error) {

    public BackupReport {
        lines = List.copyOf(lines);
        result = new TreeMap<>(result);
    }

    public static BackupReport of(String line, Map<String, Object> result) {
        return new BackupReport(List.of(line), result, null);
    }

    public static BackupReport failed(String error) {
        return new BackupReport(List.of(), Map.of(), error);
    }

    /** Returns this report with the objects that the backup references, but the store has lost. */
    public BackupReport lacking(List<String> missing) {
        if (missing.isEmpty()) return this;
        var text = new ArrayList<>(lines);
        missing.forEach(each -> text.add("missing: " + each));
        text.add(
                "the backup is incomplete; put the objects back, or restore it with"
                        + " --accept-data-loss");
        var values = new TreeMap<>(result);
        values.put("missing", missing);
        return new BackupReport(text, values, error);
    }
}
