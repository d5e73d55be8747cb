package io.lynse.tests.overload;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Generates random texts from the rules in resource files. Thread-safe.
 *
 * <pre>{@code
 * [name]                starts a rule; each further line is one alternative
 * 3* text               an alternative with three times the usual probability
 * $<name>               one expansion of a rule
 * $<name*2-50 ", ">     2 to 50 expansions, with a separator
 * $<#>                  the position in the innermost repetition, from 0
 * $<1-1000>             a number; each order of magnitude is equally likely
 * }</pre>
 *
 * A text that is deep or long continues with the first alternatives, which must not be recursive.
 */
final class Grammar {
    private static final Pattern WEIGHT = Pattern.compile("(\\d+)\\* (.*)");
    private static final Pattern HEADING = Pattern.compile("\\[([a-z-]+)]");
    private static final Pattern PLACEHOLDER =
            Pattern.compile("\\$<(?:#|(\\d+)-(\\d+)|([a-z-]+)(?:\\*(\\d+)-(\\d+) \"([^\"]*)\")?)>");
    private static final int DEPTH_MAX = 9;

    private final Map<String, List<String>> rules = new HashMap<>();
    private final int longTextChars;

    Grammar(String resource, int longTextChars) {
        this.longTextChars = longTextChars;
        read("shared.txt");
        read(resource);
    }

    /** Adds a rule. It must be called before the grammar is shared between threads. */
    Grammar with(String rule, List<String> alternatives) {
        rules.put(rule, List.copyOf(alternatives));
        return this;
    }

    private void read(String resource) {
        List<String> alternatives = new ArrayList<>();
        for (String line : text(resource).lines().toList()) {
            if (line.isBlank() || line.startsWith("# ")) continue;
            Matcher heading = HEADING.matcher(line);
            Matcher weighted = WEIGHT.matcher(line);
            if (heading.matches()) {
                alternatives = new ArrayList<>();
                rules.put(heading.group(1), alternatives);
            } else if (weighted.matches()) {
                alternatives.addAll(
                        Collections.nCopies(
                                Integer.parseInt(weighted.group(1)), weighted.group(2)));
            } else {
                alternatives.add(line);
            }
        }
    }

    private static String text(String resource) {
        try (InputStream in = Grammar.class.getResourceAsStream("/overload/" + resource)) {
            return new String(Objects.requireNonNull(in, resource).readAllBytes(), UTF_8);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    String generate(String rule, RandomGenerator random) {
        var out = new StringBuilder();
        expand(rule, 0, 0, random, out);
        return out.toString();
    }

    private void expand(
            String rule, int depth, int position, RandomGenerator random, StringBuilder out) {
        List<String> alternatives =
                Objects.requireNonNull(rules.get(rule), () -> "no rule " + rule);
        boolean mustEnd = depth >= DEPTH_MAX || out.length() > longTextChars;
        String template = mustEnd ? alternatives.getFirst() : pick(alternatives, random);
        Matcher next = PLACEHOLDER.matcher(template);
        int copied = 0;
        while (next.find()) {
            out.append(template, copied, next.start());
            copied = next.end();
            if (next.group(1) != null) {
                out.append(number(next, 1, random));
            } else if (next.group(3) == null) {
                out.append(position);
            } else if (next.group(4) == null) {
                expand(next.group(3), depth + 1, position, random, out);
            } else {
                for (int i = 0, count = number(next, 4, random); i < count; i++) {
                    if (i > 0) out.append(next.group(6));
                    expand(next.group(3), depth + 1, i, random, out);
                }
            }
        }
        out.append(template, copied, template.length());
    }

    private static int number(Matcher range, int group, RandomGenerator random) {
        return logUniform(
                Integer.parseInt(range.group(group)),
                Integer.parseInt(range.group(group + 1)),
                random);
    }

    /** Returns a number between the inclusive bounds. Each order of magnitude is equally likely. */
    static int logUniform(int min, int max, RandomGenerator random) {
        double scaled = Math.exp(random.nextDouble(Math.log(min + 1.0), Math.log(max + 2.0)));
        return Math.clamp((long) scaled - 1, min, max);
    }

    static <T> T pick(List<T> choices, RandomGenerator random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
