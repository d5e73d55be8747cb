package io.lynse.cli.ingest;

import io.lynse.cli.ingest.TimeValues.DateOrder;
import io.lynse.events.extract.ZoneNames;
import io.lynse.text.DecimalMark;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

import java.nio.charset.Charset;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;

/** The options of {@code ingest} that determine how an input is read. Null selects detection. */
final class FormatOptions {

    /** The formats of an input. */
    enum Format {
        AUTO,
        LINES,
        CSV,
        TSV,
        JSON
    }

    @Option(
            names = "--timezone",
            paramLabel = "ZONE",
            description =
                    "the zone of times that have none, such as Europe/Berlin or +08:00; default"
                            + " UTC")
    @Nullable String timezone;

    @Option(
            names = "--multiline",
            description = "join continuation lines, such as a stack trace, to their first line")
    boolean multiline;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "auto, lines, csv, tsv or json; default auto")
    Format format = Format.AUTO;

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            description = "the text encoding, such as windows-1250")
    @Nullable Charset encoding;

    @Option(
            names = "--time-field",
            paramLabel = "NAME",
            description =
                    "CSV and JSON: the column or member with the time, or none; repeat it for a"
                            + " separate date and time")
    List<String> timeFields = new ArrayList<>();

    @Option(
            names = "--date-order",
            paramLabel = "ORDER",
            description = "CSV and JSON: dmy, mdy or ymd, for dates such as 03/04/2026")
    @Nullable DateOrder dateOrder;

    @Option(
            names = "--time-format",
            paramLabel = "PATTERN",
            description =
                    "CSV and JSON: a Java pattern of the time, such as 'yyyy.DDD HH:mm', or serial")
    @Nullable String timeFormat;

    @Option(names = "--delimiter", paramLabel = "CHAR", description = "CSV: one character, or tab")
    @Nullable String delimiter;

    @Option(names = "--decimal", paramLabel = "MARK", description = "CSV: point or comma")
    @Nullable DecimalMark decimal;

    void validate(CommandLine command) {
        if (delimiter != null && !delimiter.matches("tab|\\\\t|[^\"\\r\\n&&[\\x{0}-\\x{FFFF}]]")) {
            throw new ParameterException(
                    command,
                    "--delimiter must be tab, or one character other than a quote or a line end");
        }
        if (timeFields.size() > 2) {
            throw new ParameterException(
                    command, "pass --time-field at most twice: first the date, then the time");
        }
        String option = "--timezone";
        try {
            ZoneId zone = zone();
            option = "--time-format";
            var _ = new TimeValues(zone, dateOrder, timeFormat);
        } catch (IllegalArgumentException invalid) {
            throw new ParameterException(command, option + ": " + invalid.getMessage(), invalid);
        }
    }

    ZoneId zone() {
        return timezone == null ? ZoneOffset.UTC : ZoneNames.parse(timezone);
    }

    @Nullable Character delimiterChar() {
        if (delimiter != null) return delimiter.length() == 1 ? delimiter.charAt(0) : '\t';
        return format == Format.TSV ? (Character) '\t' : null;
    }

    /** Returns whether an option is set that a server of release 0.2.0 would ignore. */
    boolean needsServerSupport() {
        return timezone != null || multiline;
    }

    /** Returns whether an option other than the encoding is set. */
    boolean describesFormat() {
        return format != Format.AUTO
                || needsServerSupport()
                || describesTime()
                || hasNoTimeField()
                || delimiter != null
                || decimal != null;
    }

    /** Returns whether the user has switched off the search for a time column. */
    boolean hasNoTimeField() {
        return timeFields.equals(List.of("none"));
    }

    /** Returns whether an option is set that describes the time of a record. */
    boolean describesTime() {
        return (!timeFields.isEmpty() && !hasNoTimeField())
                || dateOrder != null
                || timeFormat != null;
    }
}
