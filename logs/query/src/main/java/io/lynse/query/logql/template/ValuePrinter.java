package io.lynse.query.logql.template;

import io.lynse.query.api.QueryException;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.logql.template.text.Quoting;
import io.lynse.query.logql.template.text.Utf8;
import io.lynse.query.logql.template.time.GoTime;
import io.lynse.query.logql.template.time.Zone;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Prints a value for one {@link Directive}. */
final class ValuePrinter {
    private static final String STRING_VERBS = "vsqxX";

    private ValuePrinter() {}

    /** Prints a value in its default form. */
    static void print(Object value, TextBuffer out) {
        if (value instanceof String text) out.add(text);
        else print(value, Directive.DEFAULT, out);
    }

    static void print(Object value, Directive directive, TextBuffer out) {
        out.evaluation()
                .count(QueryWork.ITEM_STEPS + (value instanceof String text ? text.length() : 0));
        if (directive.verb() == 'T' && !(value instanceof Values.Nil)) {
            string(Values.typeName(value), directive, out);
        } else if (!tryPrint(value, directive, out)) {
            out.add("%!").addCodePoint(directive.verb()).add("(").add(Values.typeName(value));
            if (!(value instanceof Values.Nil)) {
                Object plain =
                        value instanceof TypedInteger typed ? Long.valueOf(typed.value()) : value;
                int verb = plain instanceof Long ? 'd' : plain instanceof Double ? 'g' : 'v';
                print(
                        plain,
                        new Directive(
                                verb == 'v'
                                        ? directive.flags().replace("#", "")
                                        : directive.flags(),
                                directive.width(),
                                directive.precision(),
                                verb),
                        out.add("="));
            }
            out.add(")");
        }
    }

    /** Returns false, and prints nothing, if the verb does not apply to the type. */
    private static boolean tryPrint(Object value, Directive directive, TextBuffer out) {
        switch (value) {
            case String text -> {
                if (!directive.isOneOf(STRING_VERBS)) return false;
                string(text, directive, out);
            }
            case Boolean truth -> {
                if (!directive.isOneOf("vt")) return false;
                directive.pad(truth.toString(), out);
            }
            case Values.Nil _ -> {
                if (!directive.isOneOf("vT")) return false;
                directive.pad("<nil>", out);
            }
            case Long number -> {
                return NumberPrinter.tryPrint(number.longValue(), directive, out);
            }
            case Double number -> {
                if (directive.isOneOf("bxX")) throw unsupported(value, directive);
                return NumberPrinter.tryPrint(number.doubleValue(), directive, out);
            }
            case TypedInteger number -> {
                String name = number.name();
                if (name != null && directive.isOneOf(STRING_VERBS) && !directive.wantsGoSyntax())
                    string(name, directive, out);
                else if (number.type() == TypedInteger.Type.BYTE && directive.wantsGoSyntax())
                    return NumberPrinter.tryPrint(
                            number.value(),
                            new Directive(
                                    directive.flags().replace("+", ""),
                                    directive.width(),
                                    directive.precision(),
                                    'x'),
                            out);
                else return NumberPrinter.tryPrint(number.value(), directive, out);
            }
            case GoTime _, Zone _ -> {
                if (!directive.isOneOf(STRING_VERBS) || directive.wantsGoSyntax())
                    throw unsupported(value, directive);
                string(value instanceof Zone zone ? zone.name() : value.toString(), directive, out);
            }
            default -> container(value, directive, out);
        }
        return true;
    }

    /** Applies the directive to each key and element. */
    private static void container(Object value, Directive directive, TextBuffer out) {
        Map<?, ?> entries = Values.entries(value);
        if (directive.verb() == 'p' || value instanceof Struct) throw unsupported(value, directive);
        boolean isSource = directive.wantsGoSyntax();
        out.add(isSource ? Values.typeName(value) + "{" : entries == null ? "[" : "map[");
        String separator = "";
        for (Object each : entries == null ? (List<?>) value : entries.entrySet()) {
            out.add(separator);
            separator = isSource ? ", " : " ";
            Object element = each;
            if (each instanceof Map.Entry<?, ?> entry) {
                print(Objects.requireNonNull(entry.getKey()), directive, out);
                out.add(":");
                element = entry.getValue();
            }
            if (element == null || element instanceof Values.Nil)
                out.add(isSource ? "interface {}(nil)" : "<nil>");
            else print(element, directive, out);
        }
        out.add(isSource ? "}" : "]");
    }

    private static void string(String whole, Directive directive, TextBuffer out) {
        if (directive.isOneOf("xX")) {
            directive.pad(hexadecimal(whole, directive, new TextBuffer(out.evaluation())), out);
            return;
        }
        String text = directive.precision() < 0 ? whole : Utf8.prefix(whole, directive.precision());
        if (directive.verb() != 'q' && !directive.wantsGoSyntax()) {
            directive.pad(text, out);
            return;
        }
        var quoted = new TextBuffer(out.evaluation());
        if (directive.has('#') && Quoting.fitsInBackticks(text)) {
            quoted.add("`").add(text).add("`");
        } else {
            quoted.add("\"");
            text.codePoints()
                    .forEach(point -> quoted.add(Quoting.escape(point, '"', directive.has('+'))));
            quoted.add("\"");
        }
        directive.pad(quoted.toString(), out);
    }

    private static String hexadecimal(String text, Directive directive, TextBuffer digits) {
        byte[] bytes = Utf8.encode(text);
        HexFormat hex = directive.verb() == 'X' ? HexFormat.of().withUpperCase() : HexFormat.of();
        int count =
                directive.precision() < 0
                        ? bytes.length
                        : Math.min(bytes.length, directive.precision());
        for (int index = 0; index < count; index++) {
            if (index > 0 && directive.has(' ')) digits.add(" ");
            if (directive.has('#') && (index == 0 || directive.has(' ')))
                digits.add("0").addCodePoint(directive.verb());
            digits.add(hex.toHexDigits(bytes[index]));
        }
        return digits.toString();
    }

    /** The type is known only at run time. Failing the query is safer than printing other text. */
    private static QueryException unsupported(Object value, Directive directive) {
        return new QueryException(
                QueryException.Code.UNSUPPORTED_COMMAND,
                "A template cannot print the type "
                        + Values.typeName(value)
                        + " with %"
                        + (directive.wantsGoSyntax() ? "#" : "")
                        + Character.toString(Utf8.scalar(directive.verb()))
                        + ".",
                "Use another verb, or print a field of the value.");
    }
}
