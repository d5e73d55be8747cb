package io.lynse.query.stage;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A field to sort by. A value that is not of the key's type sorts like null, which is last. */
public record SortKey(String field, boolean descending, Type type) {
    /** How values are ordered. Each name is also the function that selects it in {@code sort}. */
    public enum Type {
        /** Numbers, then times, then text. */
        AUTO,
        /** By the number with which a value starts. */
        NUM,
        /** By the code points of the text. */
        STR,
        /** IPv4 addresses, then IPv6 addresses. */
        IP
    }

    private static final Pattern LEADING_NUMBER = Pattern.compile("[-+]?+\\d++(?:\\.\\d++)?+");
    private static final Pattern ADDRESS =
            Pattern.compile("\\d{1,3}(?:\\.\\d{1,3}){3}|\\p{XDigit}{0,4}:[\\p{XDigit}:.]{1,44}");

    public SortKey(String field, boolean descending) {
        this(field, descending, Type.AUTO);
    }

    public SortKey reversed() {
        return new SortKey(field, !descending, type);
    }

    /** Returns a row's values for the keys, in a form that compares quickly. */
    public static List<@Nullable Object> valuesOf(List<SortKey> keys, Row row) {
        List<@Nullable Object> values = new ArrayList<>(keys.size());
        for (SortKey key : keys) {
            Object value = row.get(key.field());
            Object converted = value == null ? null : key.convert(value);
            // Only these keys are not shared with the row.
            if (key.type != Type.AUTO) QueryWork.allocate(QueryBudget.sizeOf(converted));
            values.add(converted);
        }
        return values;
    }

    /** A letter starts each text key, so that it is never compared as a number. */
    private @Nullable Object convert(Object value) {
        return switch (type) {
            case AUTO -> Values.sortKey(value);
            case NUM -> number(value);
            case STR -> "s" + Values.text(value);
            case IP -> address(Values.text(value));
        };
    }

    private static @Nullable Object number(Object value) {
        Number number = Values.exactNumber(value);
        if (number != null) return Values.of(number);
        Matcher start = LEADING_NUMBER.matcher(Values.text(value));
        return start.lookingAt() ? Values.of(Values.exactNumber(start.group())) : null;
    }

    private static @Nullable String address(String text) {
        if (!ADDRESS.matcher(text).matches()) return null;
        try {
            byte[] bytes = InetAddress.ofLiteral(text).getAddress();
            return (bytes.length == Integer.BYTES ? "v4" : "v6") + HexFormat.of().formatHex(bytes);
        } catch (IllegalArgumentException invalid) {
            return null;
        }
    }

    /** Compares two results of {@link #valuesOf}. */
    public static int compare(
            List<SortKey> keys, List<@Nullable Object> left, List<@Nullable Object> right) {
        int order = 0;
        for (int i = 0; i < keys.size() && order == 0; i++)
            order = Values.compareForSort(left.get(i), right.get(i), keys.get(i).descending());
        return order;
    }
}
