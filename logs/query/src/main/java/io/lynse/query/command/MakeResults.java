package io.lynse.query.command;

import io.lynse.events.model.LogEvent;
import io.lynse.query.expression.JsonPath;
import io.lynse.query.expression.Values;
import io.lynse.query.format.StructuredFormat;
import io.lynse.query.stage.SourceStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The command {@code makeresults}, which supplies rows without reading events.
 *
 * @param repetitions how often all rows are returned
 */
record MakeResults(List<Map<String, Object>> rows, List<String> columns, int repetitions)
        implements SourceStage {
    private static final Pattern CSV_CELL =
            Pattern.compile(
                    "[ \\t]*+(?:\"((?:[^\"]|\"\")*+)\"[ \\t]*+|([^\",\\r\\n]*+))(,|\\R\\s*+|\\z)");

    private enum Format {
        CSV,
        JSON
    }

    static List<Stage> parse(Arguments arguments) {
        // The rows are always made on the coordinator, so splunk_server has no effect.
        arguments.options("count", "annotate", "splunk_server", "format", "data");
        int count = arguments.count(arguments.option("count", 1));
        Word format = arguments.option("format");
        Word data = arguments.option("data");
        if (format == null && data == null) {
            var row = new LinkedHashMap<String, Object>();
            row.put(LogEvent.TIME, arguments.notes().now());
            if (arguments.option("annotate", false)) row.put("splunk_server", "local");
            return List.of(new MakeResults(List.of(row), List.copyOf(row.keySet()), count));
        }
        if (format == null || data == null || count != 1) {
            throw arguments.invalid(
                    "format and data must be used together, and without a count",
                    "Example: makeresults format=json data=\"[{\\\"n\\\":1}]\"");
        }
        return List.of(
                switch (format.lookUp("format", Format.values())) {
                    case CSV -> ofCsv(data);
                    case JSON -> ofJson(data, arguments.notes().now());
                });
    }

    private static MakeResults ofCsv(Word data) {
        List<List<String>> lines = csvLines(data);
        List<String> header = lines.getFirst();
        if (header.contains("") || Set.copyOf(header).size() < header.size())
            throw data.invalid("the first line must name each column once", "Example: host,count");
        var rows = new ArrayList<Map<String, Object>>();
        for (List<String> line : lines.subList(1, lines.size())) {
            if (line.size() > header.size()) {
                throw data.invalid(
                        "row " + (rows.size() + 1) + " has more values than the header",
                        "Put a value with a comma in quotes.");
            }
            var row = new LinkedHashMap<String, Object>();
            for (int i = 0; i < line.size(); i++)
                Columns.set(row, header.get(i), cellValue(header.get(i), line.get(i)));
            rows.add(row);
        }
        return new MakeResults(rows, header, 1);
    }

    private static List<List<String>> csvLines(Word data) {
        String text = data.text().strip();
        var lines = new ArrayList<List<String>>();
        lines.add(new ArrayList<>());
        Matcher cell = CSV_CELL.matcher(text);
        for (int at = 0; cell.region(at, text.length()).lookingAt(); at = cell.end()) {
            String quoted = cell.group(1);
            lines.getLast()
                    .add(quoted == null ? cell.group(2).strip() : quoted.replace("\"\"", "\""));
            if (cell.group(3).isEmpty()) return lines;
            if (!cell.group(3).equals(",")) lines.add(new ArrayList<>());
        }
        throw data.invalid(
                "line " + lines.size() + " of the data is not valid CSV",
                "Put a value with a quote in quotes, and double its quote.");
    }

    /** Text such as 007 stays text, because its number has another spelling. */
    private static @Nullable Object cellValue(String column, String text) {
        if (text.isEmpty()) return null;
        Instant time = column.equals(LogEvent.TIME) ? Values.time(text) : null;
        if (time != null) return time;
        Number number = Values.number(text);
        return number != null && Values.text(number).equals(text) ? number : text;
    }

    private static MakeResults ofJson(Word data, Instant now) {
        String text = data.text().strip();
        List<Object> objects = text.startsWith("[") ? JsonPath.parse("{}").readAll(text) : null;
        if (objects == null
                || !objects.stream().allMatch(each -> Values.text(each).startsWith("{")))
            throw data.invalid("the data is not a JSON array of objects", "Example: [{\"n\":1}]");
        var rows = new ArrayList<Map<String, Object>>();
        var columns = new LinkedHashSet<String>();
        for (Object object : objects) {
            var row = new LinkedHashMap<String, Object>();
            row.put(LogEvent.TIME, now);
            row.put(LogEvent.RAW, object);
            StructuredFormat.JSON.read(Values.text(object), row::put);
            Instant time = Values.time(row.get(LogEvent.TIME));
            if (time != null) row.put(LogEvent.TIME, time);
            columns.addAll(row.keySet());
            rows.add(row);
        }
        return new MakeResults(rows, List.copyOf(columns), 1);
    }

    @Override
    public List<String> writes() {
        return columns;
    }

    @Override
    public boolean dropsOtherFields() {
        return true;
    }

    @Override
    public void generate(StageContext context, Predicate<Map<String, Object>> consumer) {
        for (int i = 0; i < repetitions; i++) {
            context.budget().checkDeadline(i);
            for (Map<String, Object> row : rows) {
                if (!consumer.test(new LinkedHashMap<>(row))) return;
            }
        }
    }
}
