package io.lynse.query.logql.template;

import static io.lynse.query.logql.template.Parameter.ANY;
import static io.lynse.query.logql.template.Parameter.STRING;

import static java.util.Map.entry;

import io.lynse.query.logql.template.text.Utf8;
import io.lynse.query.logql.template.time.GoTime;
import io.lynse.query.logql.template.time.Zone;

import java.util.List;
import java.util.Map;

/** The functions that compare, index and print values of any type. */
final class BuiltInFunctions {
    static final Map<String, TemplateFunction> ALL =
            Map.ofEntries(
                    entry("not", TemplateFunction.of(call -> !Values.isTrue(call.get(0)), ANY)),
                    entry(
                            "default",
                            TemplateFunction.of(
                                            call ->
                                                    call.get(
                                                            call.size() > 1
                                                                            && Values.isTrue(
                                                                                    call.get(1))
                                                                    ? 1
                                                                    : 0),
                                            ANY)
                                    .andMore(ANY)),
                    entry(
                            "eq",
                            TemplateFunction.of(
                                            call ->
                                                    call.from(1).stream()
                                                            .anyMatch(each ->
                                                                    equal(call.get(0), each)),
                                            ANY,
                                            ANY)
                                    .andMore(ANY)),
                    entry(
                            "ne",
                            TemplateFunction.of(
                                    call -> !equal(call.get(0), call.get(1)), ANY, ANY)),
                    entry("lt", TemplateFunction.of(BuiltInFunctions::less, ANY, ANY)),
                    entry(
                            "le",
                            TemplateFunction.of(
                                    call -> less(call) || equal(call.get(0), call.get(1)),
                                    ANY,
                                    ANY)),
                    entry(
                            "gt",
                            TemplateFunction.of(
                                    call -> !less(call) && !equal(call.get(0), call.get(1)),
                                    ANY,
                                    ANY)),
                    entry("ge", TemplateFunction.of(call -> !less(call), ANY, ANY)),
                    entry("len", TemplateFunction.of(call -> (long) length(call.get(0)), ANY)),
                    entry("index", TemplateFunction.of(BuiltInFunctions::index, ANY).andMore(ANY)),
                    entry("slice", TemplateFunction.of(BuiltInFunctions::slice, ANY).andMore(ANY)),
                    entry(
                            "print",
                            TemplateFunction.of(
                                            call -> print(call.from(0), false, call.newBuffer()))
                                    .andMore(ANY)),
                    entry(
                            "println",
                            TemplateFunction.of(call -> print(call.from(0), true, call.newBuffer()))
                                    .andMore(ANY)),
                    entry(
                            "printf",
                            TemplateFunction.of(BuiltInFunctions::printf, STRING).andMore(ANY)));

    private BuiltInFunctions() {}

    private static boolean equal(Object left, Object right) {
        if (left instanceof Values.Nil || right instanceof Values.Nil)
            return left instanceof Values.Nil && right instanceof Values.Nil;
        Long integer = Values.integer(left);
        if (integer != null && Values.integer(right) != null)
            return integer.equals(Values.integer(right));
        if (left instanceof Double a && right instanceof Double b)
            return a.doubleValue() == b.doubleValue();
        boolean isComparable =
                left instanceof String
                        || left instanceof Boolean
                        || left instanceof GoTime
                        || left instanceof Zone;
        if (isComparable && left.getClass() == right.getClass()) return left.equals(right);
        throw incomparable(left, right);
    }

    private static boolean less(Call call) {
        Object left = call.plain(0);
        Object right = call.plain(1);
        if (left instanceof Long a && right instanceof Long b) return a < b;
        if (left instanceof Double a && right instanceof Double b) return a < b;
        if (left instanceof String a && right instanceof String b) return Utf8.compare(a, b) < 0;
        throw incomparable(call.get(0), call.get(1));
    }

    private static TemplateException incomparable(Object left, Object right) {
        return new TemplateException(
                "cannot compare " + Values.typeName(left) + " with " + Values.typeName(right));
    }

    private static int length(Object value) {
        if (value instanceof String text) return Utf8.length(text);
        if (value instanceof List<?> list) return list.size();
        Map<?, ?> entries = Values.entries(value);
        if (entries == null)
            throw new TemplateException("the type " + Values.typeName(value) + " has no length");
        return entries.size();
    }

    private static Object index(Call call) {
        Object value = call.get(0);
        if (value instanceof Values.Nil) throw new TemplateException("cannot index nil");
        for (Object key : call.from(1)) {
            Object container = value;
            if (container instanceof String text) {
                call.evaluation().count(text.length());
                value =
                        new TypedInteger(
                                TypedInteger.Type.BYTE,
                                Utf8.encode(text)[position(key, 0, length(text) - 1)] & 0xFF);
            } else if (container instanceof List<?> list) {
                value = list.get(position(key, 0, list.size() - 1));
            } else {
                value = key instanceof String name ? Values.member(container, name) : null;
            }
            if (value == null)
                throw new TemplateException(
                        "cannot index "
                                + Values.typeName(container)
                                + " with "
                                + Values.typeName(key));
        }
        return value;
    }

    private static Object slice(Call call) {
        Object value = call.get(0);
        int indexesMax = value instanceof String ? 2 : value instanceof List ? 3 : -1;
        if (call.size() - 1 > indexesMax)
            throw new TemplateException(
                    "cannot slice "
                            + Values.typeName(value)
                            + " with "
                            + (call.size() - 1)
                            + " indexes");
        int length = length(value);
        int from = call.size() > 1 ? position(call.get(1), 0, length) : 0;
        int to = call.size() > 2 ? position(call.get(2), from, length) : length;
        if (call.size() > 3) position(call.get(3), to, length);
        if (value instanceof String text) return Utf8.slice(text, from, to);
        // A view of a view keeps its parent, so a loop could build a chain without a bound.
        call.evaluation().charge(16 + 2L * (to - from));
        return List.copyOf(((List<?>) value).subList(from, to));
    }

    private static int position(Object index, int min, int max) {
        Long position = Values.integer(index);
        if (position == null)
            throw new TemplateException("an index cannot have the type " + Values.typeName(index));
        if (position < min || position > max)
            throw new TemplateException("the index is out of range");
        return position.intValue();
    }

    /** A line has a space between all values. Otherwise, there is none beside a string. */
    static String print(List<Object> values, boolean asLine, TextBuffer out) {
        for (int index = 0; index < values.size(); index++) {
            Object value = values.get(index);
            if (index > 0
                    && (asLine
                            || !(value instanceof String
                                    || values.get(index - 1) instanceof String))) out.add(" ");
            ValuePrinter.print(value, out);
        }
        return out.add(asLine ? "\n" : "").toString();
    }

    private static String printf(Call call) {
        TextBuffer out = call.newBuffer();
        Printf.format(call.string(0), call.from(1), out);
        return out.toString();
    }
}
