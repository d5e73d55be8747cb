package io.lynse.cli.ingest;

import static io.lynse.cli.rowfile.RowFileException.quote;
import static io.lynse.events.extract.EpochTimes.NONE;

import io.lynse.events.extract.FieldExtractor;
import io.lynse.events.model.LogEvent;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.StringJoiner;

/** Turns JSON objects into the events that they would be as lines. */
final class JsonEvents implements JsonSplitter.Receiver {

    private final FormatOptions options;
    private final RecordSink sink;
    private final TimeValues times;
    private final LogEvent members = new LogEvent();
    private boolean sawMissingTime;

    /**
     * Creates a receiver.
     *
     * @throws IllegalArgumentException if the options describe a time, but name no member
     */
    JsonEvents(FormatOptions options, RecordSink sink) {
        if (options.describesTime() && options.timeFields.isEmpty()) {
            throw new IllegalArgumentException(
                    "--date-order and --time-format need --time-field for JSON records.");
        }
        this.options = options;
        this.sink = sink;
        times = new TimeValues(options.zone(), options.dateOrder, options.timeFormat);
    }

    @Override
    public void object(long line, byte[] json, boolean spansLines) {
        if (!FieldExtractor.json(json, 0, json.length, members.reset(json, 0, json.length))) {
            sink.skip(line, "the record is not valid JSON, or is nested more than 64 levels deep");
            return;
        }
        long timeNanos = NONE;
        if (options.describesTime()) {
            String time = timeText();
            if (time.isEmpty()) {
                if (!sawMissingTime)
                    sink.note(
                            "the record on line %d lacks the member of --time-field"
                                    .formatted(line));
                sawMissingTime = true;
            } else if ((timeNanos = times.parse(time)) == NONE) {
                sink.skip(
                        line,
                        quote(time)
                                + " is not a time in a known format. Pass --date-order or"
                                + " --time-format");
                return;
            }
        }
        sink.add(line, new String(json, StandardCharsets.UTF_8), timeNanos, Map.of());
    }

    @Override
    public void broken(long line, String reason) {
        sink.skip(line, reason);
    }

    private String timeText() {
        var text = new StringJoiner(" ");
        for (String name : options.timeFields) {
            LogEvent.Field member = members.find(name);
            if (member != null)
                text.add(
                        new String(
                                member.bytes(),
                                member.offset(),
                                member.length(),
                                StandardCharsets.UTF_8));
        }
        return text.toString().strip();
    }
}
