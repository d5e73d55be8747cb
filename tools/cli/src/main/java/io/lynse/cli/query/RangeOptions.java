package io.lynse.cli.query;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

import java.util.HashMap;
import java.util.Map;

/** The time range and the time zone of a log query. */
final class RangeOptions {
    @Option(
            names = "--since",
            paramLabel = "DURATION",
            description = "only recent events, for example 15m or 7d")
    private @Nullable String since;

    @Option(
            names = "--from",
            paramLabel = "TIME",
            description =
                    "the inclusive start: an RFC 3339 time, now, or a relative time such as -2h")
    private @Nullable String from;

    @Option(names = "--to", paramLabel = "TIME", description = "the exclusive end")
    private @Nullable String to;

    @Mixin private final ZoneOption zone = new ZoneOption();

    /** Returns the request parameters of these options, in a map that the caller can extend. */
    Map<String, Object> parameters(CommandLine command) {
        if (since != null && from != null)
            throw new ParameterException(command, "--since and --from cannot be combined");
        var parameters = new HashMap<String, Object>();
        parameters.put("timezone", zone.id(command));
        if (since != null) parameters.put("from", QueryText.since(command, since));
        if (from != null) parameters.put("from", from);
        if (to != null) parameters.put("to", to);
        return parameters;
    }
}
