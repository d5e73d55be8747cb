package io.lynse.query.aggregate;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.expression.Values;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Selects the first groups after a position that fit into some memory.
 *
 * @param leadingKey the index of the key that sorts first. The keys before it sort last.
 * @param after the last position of the previous page, or empty for the first page
 * @param bytesMax a page has its first group even if the group is larger
 */
public record GroupPage(int leadingKey, List<@Nullable Object> after, long bytesMax) {
    /** The encoding of a group usually takes less than half of its memory. */
    public static final long BYTES_MAX = 2L * ValueOutput.BYTES_MAX;

    public GroupPage {
        if (leadingKey < 0 || bytesMax < 0 || bytesMax > BYTES_MAX)
            throw new IllegalArgumentException(
                    "invalid page of groups: key " + leadingKey + ", " + bytesMax + " bytes");
    }

    /** Reduces the page to half of this node's free memory, unless it is already small. */
    public GroupPage fit(QueryBudget budget) {
        long available = Math.max(budget.freeBytes() / 2, budget.bytesMax() / 32);
        return new GroupPage(leadingKey, after, Math.min(bytesMax, available));
    }

    /**
     * Returns the sort position of a group. All spellings of its keys sort equally, on all nodes.
     */
    List<@Nullable Object> positionOf(List<@Nullable Object> keyValues) {
        List<@Nullable Object> position = new ArrayList<>(keyValues.size());
        for (int i = 0; i < keyValues.size(); i++) {
            Object value = keyValues.get((leadingKey + i) % keyValues.size());
            Object key = value instanceof Long ? value : Values.groupKey(value);
            position.add(key instanceof String text ? asReceived(text) : key);
        }
        return position;
    }

    /** The encoding of a response replaces unpaired surrogates. */
    private static String asReceived(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i)))
                return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
        }
        return text;
    }

    static int compare(List<@Nullable Object> left, List<@Nullable Object> right) {
        return GroupValues.compare(left, right, left.size());
    }

    public static GroupPage read(ValueInput in) {
        return new GroupPage(in.readInt(), in.readValues(), in.readLong());
    }

    public ValueOutput write(ValueOutput out) {
        return out.writeLong(leadingKey).writeValues(after).writeLong(bytesMax);
    }
}
