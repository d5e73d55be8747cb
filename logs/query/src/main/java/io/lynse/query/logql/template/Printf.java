package io.lynse.query.logql.template;

import io.lynse.query.budget.QueryWork;

import java.util.List;

/** Applies a format of Go's package fmt. A mistake in it is printed, as in {@code %!d(MISSING)}. */
final class Printf {
    /** Go's limit for a width and a precision. */
    private static final int NUMBER_MAX = 1_000_000;

    private static final int ABSENT = Integer.MIN_VALUE;

    private final String format;
    private final List<Object> arguments;
    private final TextBuffer out;
    private int at;
    private int next;
    private boolean hasIndexes;
    private boolean hasBadIndex;

    private Printf(String format, List<Object> arguments, TextBuffer out) {
        this.format = format;
        this.arguments = arguments;
        this.out = out;
    }

    static void format(String format, List<Object> arguments, TextBuffer out) {
        new Printf(format, arguments, out).run();
    }

    private void run() {
        for (int percent = format.indexOf('%'); percent >= 0; percent = format.indexOf('%', at)) {
            out.evaluation().count(QueryWork.ITEM_STEPS);
            out.add(format, at, percent);
            at = percent + 1;
            directive();
        }
        out.add(format, at, format.length());
        if (hasIndexes || next == arguments.size()) return;
        for (int index = next; index < arguments.size(); index++) {
            Object extra = arguments.get(index);
            out.add(index == next ? "%!(EXTRA " : ", ");
            if (!(extra instanceof Values.Nil)) out.add(Values.typeName(extra)).add("=");
            ValuePrinter.print(extra, out);
        }
        out.add(")");
    }

    private void directive() {
        hasBadIndex = false;
        String flags = "";
        for (; at < format.length() && "+-# 0".indexOf(format.charAt(at)) >= 0; at++) {
            if (flags.indexOf(format.charAt(at)) < 0) flags += format.charAt(at);
        }
        boolean afterIndex = index();
        int width;
        if (take('*')) {
            width = starArgument();
            if (width == ABSENT) out.add("%!(BADWIDTH)");
            else if (width < 0) flags += "-";
            afterIndex = false;
        } else {
            width = number();
            hasBadIndex |= afterIndex && width != ABSENT;
        }
        int precision = -1;
        if (at + 1 < format.length() && take('.')) {
            hasBadIndex |= afterIndex;
            afterIndex = index();
            if (take('*')) {
                precision = Math.max(starArgument(), -1);
                if (precision < 0) out.add("%!(BADPREC)");
                afterIndex = false;
            } else {
                precision = Math.max(number(), 0);
            }
        }
        if (!afterIndex) index();
        if (at == format.length()) {
            out.add("%!(NOVERB)");
            return;
        }
        int verb = format.codePointAt(at);
        at += Character.charCount(verb);
        if (verb == '%') out.add("%");
        else if (hasBadIndex) out.add("%!").addCodePoint(verb).add("(BADINDEX)");
        else if (next == arguments.size()) out.add("%!").addCodePoint(verb).add("(MISSING)");
        else
            ValuePrinter.print(
                    arguments.get(next++),
                    new Directive(flags, width == ABSENT ? 0 : Math.abs(width), precision, verb),
                    out);
    }

    /** Reads {@code [n]}, which selects the next argument. Returns whether it is well-formed. */
    private boolean index() {
        if (!take('[')) return false;
        hasIndexes = true;
        int close = format.indexOf(']', at);
        out.evaluation().count((close < 0 ? format.length() : close) - at);
        int position = close < 0 ? ABSENT : number();
        boolean isWellFormed = position != ABSENT && at == close;
        if (close >= 0) at = close + 1;
        if (isWellFormed && position >= 1 && position <= arguments.size()) next = position - 1;
        else hasBadIndex = true;
        return isWellFormed;
    }

    private int starArgument() {
        Long value = next < arguments.size() ? Values.integer(arguments.get(next++)) : null;
        return value == null || value > NUMBER_MAX || value < -NUMBER_MAX
                ? ABSENT
                : value.intValue();
    }

    /** A number that is too long consumes the rest of the format. */
    private int number() {
        int value = ABSENT;
        for (; at < format.length() && format.charAt(at) >= '0' && format.charAt(at) <= '9'; at++) {
            if (value > NUMBER_MAX) {
                at = format.length();
                return ABSENT;
            }
            value = 10 * Math.max(value, 0) + (format.charAt(at) - '0');
        }
        return value;
    }

    private boolean take(char wanted) {
        boolean found = at < format.length() && format.charAt(at) == wanted;
        if (found) at++;
        return found;
    }
}
