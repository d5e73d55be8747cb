package io.lynse.query.logql.template;

import static io.lynse.query.logql.template.Parameter.STRING;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.budget.Regexes;

import java.util.Map;
import java.util.function.Consumer;

/** The functions whose first two arguments are a regular expression and a text. */
final class RegexFunctions {
    static final Map<String, TemplateFunction> ALL =
            Map.of(
                    "count",
                            TemplateFunction.of(
                                    call -> forEachMatch(call, pattern(call), _ -> {}),
                                    STRING,
                                    STRING),
                    "regexReplaceAll",
                            TemplateFunction.of(
                                    call -> replace(call, true), STRING, STRING, STRING),
                    "regexReplaceAllLiteral",
                            TemplateFunction.of(
                                    call -> replace(call, false), STRING, STRING, STRING));

    /** {@code $$}, {@code $name} or <code>${name}</code>. Any other dollar sign is literal. */
    private static final java.util.regex.Pattern REFERENCE =
            java.util.regex.Pattern.compile(
                    "\\$(?:\\$|([\\p{L}\\p{Nd}_]++)|\\{([\\p{L}\\p{Nd}_]++)})");

    private static final java.util.regex.Pattern GROUP_NUMBER =
            java.util.regex.Pattern.compile("0|[1-9]\\d{0,7}");

    private RegexFunctions() {}

    private static Pattern pattern(Call call) {
        return call.evaluation().pattern(call.string(0));
    }

    /** Returns the number of matches. As in Go, an empty match directly after a match is none. */
    private static long forEachMatch(Call call, Pattern pattern, Consumer<Matcher> action) {
        String text = call.string(1);
        call.evaluation().count((long) text.length() * pattern.programSize());
        Matcher match = Regexes.repeatedMatcher(pattern, text);
        long matches = 0;
        int previousEnd = -1;
        int from = 0;
        while (match.find(from)) {
            call.evaluation().count(QueryWork.ITEM_STEPS);
            if (match.end() != previousEnd) {
                matches++;
                action.accept(match);
            }
            previousEnd = match.end();
            if (previousEnd > match.start()) from = previousEnd;
            else if (previousEnd < text.length()) from = text.offsetByCodePoints(previousEnd, 1);
            else break;
        }
        return matches;
    }

    private static String replace(Call call, boolean expandsGroups) {
        Pattern pattern = pattern(call);
        String text = call.string(1);
        String replacement = call.string(2);
        boolean isLiteral = !expandsGroups || replacement.indexOf('$') < 0;
        TextBuffer out = call.newBuffer();
        int[] copied = {0};
        forEachMatch(
                call,
                pattern,
                match -> {
                    out.add(text, copied[0], match.start());
                    copied[0] = match.end();
                    if (isLiteral) out.add(replacement);
                    else expand(replacement, match, text, out);
                });
        return out.add(text, copied[0], text.length()).toString();
    }

    /** A reference to a group that is unknown, or that took no part in the match, is empty. */
    private static void expand(String replacement, Matcher match, String text, TextBuffer out) {
        out.evaluation().count(16L * replacement.length());
        var reference = REFERENCE.matcher(replacement);
        int copied = 0;
        while (reference.find()) {
            out.add(replacement, copied, reference.start());
            copied = reference.end();
            String name = reference.group(1) != null ? reference.group(1) : reference.group(2);
            if (name == null) {
                out.add("$");
                continue;
            }
            int group =
                    GROUP_NUMBER.matcher(name).matches()
                            ? Integer.parseInt(name)
                            : match.pattern().namedGroups().getOrDefault(name, -1);
            if (group >= 0 && group <= match.groupCount() && match.start(group) >= 0)
                out.add(text, match.start(group), match.end(group));
        }
        out.add(replacement, copied, replacement.length());
    }
}
