package io.lynse.query.logql.label;

import io.lynse.events.model.LogEvent;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.LabelCounts;

import java.util.ArrayList;
import java.util.List;

/**
 * Reads the {@link LabelCounts#LEVELS} of a chunk's events in order, as a pipeline sees them. The
 * caller supplies the lines, so they are not restored again. Not thread-safe.
 */
public final class EventLevels {
    private final ChunkLabels labels;
    private int row = -1;

    public EventLevels(ChunkReader reader) {
        labels = new ChunkLabels("", reader); // No level depends on the stream.
    }

    /** Returns the levels of the next event. An absent label is empty. */
    public List<String> next(LogEvent event) {
        LabelScheme scheme = labels.scheme(++row);
        var levels = new ArrayList<String>(LabelCounts.LEVELS.size());
        for (String name : LabelCounts.LEVELS) {
            LabelReader label = scheme.label(name, false);
            String value = label.readInputs(row);
            if (value == null)
                value = label.source().detectsLevel() ? DetectedLevel.ofLine(event.raw()) : "";
            levels.add(value);
        }
        return levels;
    }
}
