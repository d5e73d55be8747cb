package io.lynse.query.logql.template;

import io.lynse.query.logql.template.text.Utf8;

/**
 * One directive of a printf format.
 *
 * @param flags any of {@code +-# 0}
 * @param width 0 if there is none
 * @param precision -1 if there is none
 */
record Directive(String flags, int width, int precision, int verb) {
    static final Directive DEFAULT = new Directive("", 0, -1, 'v');

    /** Returns whether a flag applies. With {@code %v}, the flags + and # have other meanings. */
    boolean has(char flag) {
        return flags.indexOf(flag) >= 0 && (verb != 'v' || (flag != '+' && flag != '#'));
    }

    /** Returns whether this is {@code %#v}. */
    boolean wantsGoSyntax() {
        return verb == 'v' && flags.indexOf('#') >= 0;
    }

    boolean padsWithZeros() {
        return has('0') && !has('-');
    }

    boolean isOneOf(String verbs) {
        return verbs.indexOf(verb) >= 0;
    }

    String sign(boolean isNegative) {
        return isNegative ? "-" : has('+') ? "+" : has(' ') ? " " : "";
    }

    void pad(String text, TextBuffer out) {
        pad(text, padsWithZeros() ? "0" : " ", out);
    }

    void pad(String text, String filler, TextBuffer out) {
        int missing = width == 0 ? 0 : width - Utf8.characters(text);
        if (has('-')) out.add(text).repeat(filler, missing);
        else out.repeat(filler, missing).add(text);
    }
}
