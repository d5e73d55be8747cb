package io.lynse.cli.status;

import io.lynse.text.DurationSyntax;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses a duration such as {@code 30s}. A number without a unit is in seconds. */
final class WaitDurationConverter implements ITypeConverter<Duration> {

    private static final Pattern DURATION = Pattern.compile("([0-9]{1,6})(ms|s|m|h|)");

    @Override
    public Duration convert(String text) {
        Matcher parts = DURATION.matcher(text);
        if (!parts.matches()) {
            throw new TypeConversionException("expected a duration such as 30s, 5m or 1h");
        }
        String unit = parts.group(2).isEmpty() ? "s" : parts.group(2);
        return DurationSyntax.unit(unit).multipliedBy(Long.parseLong(parts.group(1)));
    }
}
