package io.lynse.cli.client;

import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/** Parses the argument {@code DATABASE/COLLECTION}. The server validates the two names. */
public final class TargetConverter implements ITypeConverter<Target> {

    /** Parses an argument whose meaning depends on the other arguments. */
    public static Target parse(CommandLine command, String argument) {
        try {
            return new TargetConverter().convert(argument);
        } catch (TypeConversionException invalid) {
            throw new ParameterException(command, invalid.getMessage(), invalid);
        }
    }

    @Override
    public Target convert(String argument) {
        String[] names = argument.split("/", -1);
        if (names.length != 2 || names[0].isEmpty() || names[1].isEmpty()) {
            throw new TypeConversionException(
                    "'%s' must have the form DATABASE/COLLECTION. Run lynse collections to list them."
                            .formatted(TerminalText.escape(argument)));
        }
        return new Target(names[0], names[1]);
    }
}
