package io.lynse.cli.query;

import io.lynse.events.extract.ZoneNames;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

import java.time.ZoneId;

/** The time zone of a log query. */
final class ZoneOption {
    @Option(
            names = "--timezone",
            paramLabel = "ZONE",
            description =
                    "the zone of days, weeks and formatted times; default: that of this computer")
    private @Nullable String name;

    /** Returns the value of the request parameter. */
    String id(CommandLine command) {
        try {
            return (name == null ? ZoneId.systemDefault() : ZoneNames.parse(name)).getId();
        } catch (IllegalArgumentException unknown) {
            throw new ParameterException(command, "--timezone: " + unknown.getMessage());
        }
    }
}
