package io.lynse.config.environment;

import io.lynse.config.SettingsException;
import io.lynse.text.Spelling;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds mistakes in the names and the use of environment variables. */
public final class Variables {

    /** Kubernetes defines these for every Service, such as one named {@code lynse}. */
    private static final Pattern SERVICE_LINK =
            Pattern.compile(".*_(SERVICE_(HOST|PORT(_.*)?)|PORT_\\d+_(TCP|UDP|SCTP)(_.*)?)");

    private static final Pattern SERVICE_URL = Pattern.compile("(tcp|udp|sctp)://.*");

    /** Plausible guesses that are more than a typing error away, by the name without its prefix. */
    private static final Map<String, Pattern> GUESSES =
            Map.of(
                    "API_KEY",
                    Pattern.compile("AUTH_(KEY|TOKEN)|API_TOKEN"),
                    "RETENTION",
                    Pattern.compile("RETENTION_.*|.*_RETENTION"),
                    "TLS_CERTIFICATE",
                    Pattern.compile("(TLS|SSL)_CERT.*"),
                    "TLS_PRIVATE_KEY",
                    Pattern.compile("(TLS|SSL)_(PRIVATE_)?KEY.*"),
                    "STORAGE_S3_BUCKET",
                    Pattern.compile("(S3|STORAGE)_BUCKET"));

    /** Shorter names, such as HOST and PORT, are one edit away from too many words. */
    private static final int NAME_LENGTH_MIN = 6;

    private static final int TWO_EDITS_LENGTH_MIN = 15;

    /** The references that picocli replaces, and for which it has no default. */
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{(?:env:|sys:)?([\\w.]+)}");

    /** The start of any reference that picocli replaces, with or without a default. */
    private static final Pattern REFERENCE_START = Pattern.compile("\\$\\{(?:env:)?(\\w+)");

    /** The references of shells, Kubernetes and template engines, which nothing replaces here. */
    private static final Pattern FOREIGN_REFERENCE =
            Pattern.compile("\\$[A-Z_][A-Z0-9_]*|\\$\\(\\w+\\)|\\$\\{\\w+:?[?=][^}]*}|\\{\\{.*}}");

    private Variables() {}

    /**
     * Returns whether Kubernetes injected the variable, as it does {@code LYNSE_PORT=tcp://...}.
     */
    public static boolean isServiceLink(String name, String value) {
        return SERVICE_LINK.matcher(name).matches()
                || (name.endsWith("_PORT") && SERVICE_URL.matcher(value).matches());
    }

    /**
     * Rejects a variable that is probably a misspelling. Other programs share the environment, so a
     * similar name is accepted if the known variable is set too, or if a value refers to it.
     *
     * @param known the variables that the caller reads
     * @param supplied the known variables whose setting has a value from a file or a flag
     * @param values the values of the file and the command line
     * @return a warning for each misspelling of a supplied variable
     * @throws SettingsException naming both spellings, but no value
     */
    public static List<String> checkSpelling(
            Map<String, String> environment,
            Collection<String> known,
            Collection<String> supplied,
            Collection<String> values) {
        Set<String> referenced =
                values.stream()
                        .flatMap(value -> REFERENCE_START.matcher(value).results())
                        .map(reference -> reference.group(1))
                        .collect(Collectors.toSet());
        var warnings = new ArrayList<String>();
        for (var variable : new TreeMap<>(environment).entrySet()) {
            String name = variable.getKey();
            if (known.contains(name)
                    || referenced.contains(name)
                    || variable.getValue().isBlank()
                    || isServiceLink(name, variable.getValue())) {
                continue;
            }
            for (String intended : known) {
                if (environment.getOrDefault(intended, "").isBlank() && resembles(name, intended)) {
                    String problem =
                            "unknown environment variable %s (did you mean %s?)"
                                    .formatted(name, intended);
                    if (!supplied.contains(intended)) {
                        throw new SettingsException(problem + "; rename or unset it");
                    }
                    warnings.add(problem + " is ignored");
                }
            }
        }
        return warnings;
    }

    private static boolean resembles(String name, String known) {
        String prefix = known.substring(0, known.indexOf('_') + 1);
        String setting = known.substring(prefix.length());
        if (setting.length() < NAME_LENGTH_MIN) return false;
        if (Spelling.isWithin(setting.length() < TWO_EDITS_LENGTH_MIN ? 1 : 2, name, known)) {
            return true;
        }
        Pattern guess = GUESSES.get(setting);
        return guess != null
                && name.startsWith(prefix)
                && guess.matcher(name.substring(prefix.length())).matches();
    }

    /**
     * Returns the problem of a value that refers to a variable which will not be replaced. Such an
     * API key would be empty, or easy to guess. The text does not quote the value.
     */
    public static Optional<String> unresolvedReference(
            String value, Map<String, String> environment) {
        if (FOREIGN_REFERENCE.matcher(value).matches()) {
            return Optional.of(
                    "the value is a placeholder that was not replaced; write the value itself, or"
                            + " ${NAME} for an environment variable");
        }
        return REFERENCE
                .matcher(value)
                .results()
                .map(reference -> reference.group(1))
                .filter(name ->
                        System.getProperty(name, environment.getOrDefault(name, "")).isBlank())
                // Any other name may be a part of a random key.
                .map(name ->
                        name.matches("[A-Z][A-Z0-9_]{2,}") ? "the variable " + name : "a variable")
                .map(variable ->
                        "the value refers to " + variable + ", which is unset or empty; set it")
                .findFirst();
    }
}
