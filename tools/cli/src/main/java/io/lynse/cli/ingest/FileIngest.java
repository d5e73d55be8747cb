package io.lynse.cli.ingest;

import io.lynse.cli.CommandFailedException;
import io.lynse.cli.client.LogRequestException;
import io.lynse.cli.client.LogsClient.IngestResult;
import io.lynse.cli.client.LogsClient.IngestRoute;
import io.lynse.cli.client.TerminalText;
import io.lynse.cli.ingest.Batches.Batch;
import io.lynse.cli.ingest.FormatOptions.Format;
import io.lynse.cli.rowfile.RowFileException;
import io.lynse.events.extract.EpochTimes;
import io.lynse.events.extract.FieldExtractor;
import io.lynse.events.model.LogEvent;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Sends one input: lines to the raw route, records to the JSON route, and an export of logcli to
 * Loki's push route.
 */
final class FileIngest implements RecordSink {

    static final String TOO_LONG = "it exceeds the limit of 1 MiB";
    static final String OUTDATED_SERVER =
            "the server does not support --timezone and --multiline. Upgrade the server, or omit"
                    + " these options.";

    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private final String name;
    private final FormatOptions options;
    private final @Nullable LokiSeries series;
    private final BatchSender sender;
    private final IngestProgress progress;
    private final Batches batches = new Batches(this::send);
    private IngestRoute route = IngestRoute.ITEMS;
    private @Nullable String lineContext;
    private long lastSentLine;

    FileIngest(
            String name,
            FormatOptions options,
            @Nullable LokiSeries series,
            BatchSender sender,
            IngestProgress progress) {
        this.name = name;
        this.options = options;
        this.series = series;
        this.sender = sender;
        this.progress = progress;
    }

    /**
     * Reads the source to its end, and closes it.
     *
     * @throws RowFileException if an option must decide how to read the input, or an export is
     *     invalid
     * @throws IOException if reading fails, after the complete events before the failure are sent
     */
    void run(InputStream source) throws IOException {
        try (var input = new InputPump(source, options.encoding, batches, this::note)) {
            String sample = new String(input.sample(), StandardCharsets.UTF_8);
            int marks = 0;
            while (sample.startsWith(BYTE_ORDER_MARK, marks)) marks++;
            input.skipNBytes(
                    (long) marks * BYTE_ORDER_MARK.getBytes(StandardCharsets.UTF_8).length);
            if (series == null) read(input, sample.substring(marks));
            else readExport(input, sample.substring(marks), series);
        } catch (LogcliEntries.InvalidExportException invalid) {
            // The pending entries are discarded, because they can lack labels too.
            if (lastSentLine == 0) throw unclear(invalid.getMessage());
            throw new RowFileException(
                    name,
                    invalid.getMessage() + " Only lines 1 to " + lastSentLine + " were sent.");
        } catch (IOException failure) {
            batches.flush();
            throw failure;
        }
        batches.flush();
    }

    private void read(InputPump input, String sample) throws IOException {
        if (LogcliEntries.isExport(sample, input.hasEnded())) {
            String advice =
                    "the input looks like an export of logcli. To keep its labels, pass the output"
                            + " of logcli series in --series.";
            if (options.format == Format.AUTO)
                throw unclear(advice + " To store the records as they are, pass --format json.");
            note(advice);
        }
        switch (InputFormat.detect(name, sample, input.hasEnded(), options)) {
            case InputFormat.Lines _ -> readLines(input, sample);
            case InputFormat.Json _ -> readJson(input);
            case InputFormat.Table table -> readTable(input, table);
        }
    }

    private void readExport(InputPump input, String sample, LokiSeries known) throws IOException {
        if (sample.stripLeading().contains("\n") && !sample.contains("\"line\""))
            throw unclear("--series requires the output of logcli query --output=jsonl.");
        var splitter = new JsonSplitter(new LogcliEntries(known, batches, this));
        drain(input, splitter::add);
        splitter.finish();
    }

    private void readLines(InputPump input, String sample) throws IOException {
        boolean blank = sample.isBlank();
        if (!blank && (options.describesTime() || options.decimal != null)) {
            throw unclear(
                    "the input is read as lines, but --time-field, --date-order, --time-format and"
                            + " --decimal apply to records. Omit them, or pass --format.");
        }
        if (!blank
                && options.format == Format.AUTO
                && InputFormat.TABLE_NAME.matcher(name).matches())
            note("reading lines, because no row is a header. To read rows, pass --format csv.");
        warnAboutInvalidJson(
                input.hasEnded() ? sample : sample.substring(0, sample.lastIndexOf('\n') + 1));
        route = IngestRoute.LINES;
        var lines =
                new LineBatcher(
                        batches, options.multiline, options.zone(), line -> skip(line, TOO_LONG));
        drain(input, lines::add);
        lines.finish();
    }

    // Only the sample is checked, because parsing every line twice would slow down all imports.
    private void warnAboutInvalidJson(String sample) {
        var event = new LogEvent();
        List<String> lines = sample.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).stripTrailing();
            if (!line.startsWith("{\"") || !line.endsWith("}")) continue;
            byte[] json = event.reset(line).rawBytes();
            if (FieldExtractor.json(json, 0, json.length, event)) continue;
            note(
                    "line %d is not valid JSON. Such lines are stored as text, without their members as fields."
                            .formatted(i + 1));
            return;
        }
    }

    private void readJson(InputPump input) throws IOException {
        JsonSplitter splitter;
        try {
            splitter = new JsonSplitter(new JsonEvents(options, this));
        } catch (IllegalArgumentException invalid) {
            throw unclear(invalid.getMessage());
        }
        drain(input, splitter::add);
        splitter.finish();
    }

    private void readTable(InputPump input, InputFormat.Table table) throws IOException {
        CsvEvents events;
        try {
            events = new CsvEvents(table.layout(), table.sample(), options, this);
        } catch (IllegalArgumentException invalid) {
            throw unclear(invalid.getMessage());
        }
        events.read(new InputStreamReader(input, StandardCharsets.UTF_8));
    }

    private static void drain(InputPump input, Consumer<byte[]> chunks) throws IOException {
        for (byte[] chunk = input.nextChunk(); chunk.length > 0; chunk = input.nextChunk())
            chunks.accept(chunk);
    }

    private RowFileException unclear(@Nullable String problem) {
        return new RowFileException(name, problem + " No event of this input was sent.");
    }

    @Override
    public void add(long line, String text, long timeNanos, Map<String, String> fields) {
        if (text.getBytes(StandardCharsets.UTF_8).length > LineBatcher.LINE_BYTES_MAX) {
            skip(line, TOO_LONG);
            return;
        }
        var item = new LinkedHashMap<String, Object>();
        item.put("event", text);
        if (timeNanos != EpochTimes.NONE)
            item.put("time", Instant.EPOCH.plusNanos(timeNanos).toString());
        if (!fields.isEmpty()) item.put("fields", fields);
        byte[] json = JsonMapper.shared().writeValueAsBytes(item);
        batches.addEvent(json, 0, json.length, line);
    }

    @Override
    public void skip(long line, String reason) {
        progress.warn(
                "%s, line %d: skipped, because %s"
                        .formatted(name, line, TerminalText.escape(reason)));
        progress.add(0, 1);
    }

    @Override
    public void note(String message) {
        progress.warn(name + ": " + TerminalText.escape(message));
    }

    private void send(Batch batch) {
        String lines = "%s, lines %d to %d".formatted(name, batch.firstLine(), batch.lastLine());
        byte[] body = route == IngestRoute.LINES ? batch.body() : asArray(batch.body());
        IngestResult result;
        try {
            result =
                    series == null
                            ? sender.send(route, body, lineContext)
                            : sender.push(asPush(body), batch.events());
        } catch (LogRequestException failure) {
            String outcome = failure.isTemporary() ? "may be stored in part" : "were rejected";
            throw new CommandFailedException(
                    "%s%nStopped at %s. These lines %s, and later lines were not sent."
                            .formatted(failure.getMessage(), lines, outcome),
                    failure);
        }
        if (result.failed() > 0) {
            progress.warn(
                    "%s: the server rejected %d of these lines".formatted(lines, result.failed()));
        }
        progress.add(result.accepted(), result.failed());
        progress.addWithoutTimestamp(result.withoutTimestamp().orElse(0));
        lastSentLine = batch.lastLine();
        lineContext = result.lineContext();
        // During a rolling upgrade, a load balancer can pass any batch to an older node.
        if (result.ignoresOptions() && options.needsServerSupport()) {
            throw new CommandFailedException(
                    "%s%nStopped at %s. These lines were stored without the options."
                            .formatted(OUTDATED_SERVER, lines));
        }
    }

    private static byte[] asPush(byte[] streams) {
        return ("{\"streams\":" + new String(streams, StandardCharsets.UTF_8) + "}")
                .getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] asArray(byte[] items) {
        byte[] array = new byte[items.length + 1];
        array[0] = '[';
        for (int i = 0; i < items.length; i++)
            array[i + 1] = items[i] == '\n' ? (byte) ',' : items[i];
        array[items.length] = ']';
        return array;
    }
}
