package io.lynse.query.lookup;

import io.lynse.query.api.QueryException;
import io.lynse.query.budget.CommandMemory;
import io.lynse.query.expression.Multivalues;
import io.lynse.query.expression.Values;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * A hash index over the key columns of a table. It holds only positions, so a table of a million
 * rows needs no object per row. Not thread-safe.
 *
 * <p>Values match if their texts are equal. JSON loses the spelling of a fraction, so a double also
 * matches text such as {@code 1.50}. A multivalue on either side matches with each of its values.
 */
public final class LookupIndex {

    private static final int COMBINATIONS_MAX = 100_000;

    /** An entry's hash, position and link, and at most two slots. */
    private static final int ENTRY_BYTES = 5 * Integer.BYTES;

    private static final int NONE = -1;

    private final List<Integer> keyColumns;
    private final LookupTable.Cursor cursor;
    private final CommandMemory memory;
    private final int[] slots;
    private final int[] links;
    private int[] hashes = {};
    private int[] positions = {};
    private int entries;

    LookupIndex(LookupTable table, List<Integer> keyColumns, CommandMemory memory) {
        this.keyColumns = keyColumns;
        this.memory = memory;
        cursor = table.rows();
        growTo(table.description().rows());
        while (cursor.hasNext()) {
            int position = cursor.position();
            memory.checkDeadline();
            forEachKey(keyCells(cursor.next()), key -> add(hash(key), position));
        }
        slots = new int[2 * Integer.highestOneBit(Math.max(1, entries))];
        links = new int[entries];
        Arrays.fill(slots, NONE);
        // Linking from the end leaves each chain in the order of the rows.
        for (int entry = entries - 1; entry >= 0; entry--) {
            int slot = hashes[entry] & (slots.length - 1);
            links[entry] = slots[slot];
            slots[slot] = entry;
        }
    }

    private void add(int hash, int position) {
        if (entries == hashes.length) growTo(2 * entries);
        hashes[entries] = hash;
        positions[entries++] = position;
    }

    private void growTo(int capacity) {
        memory.reserve((long) ENTRY_BYTES * (capacity - hashes.length));
        hashes = Arrays.copyOf(hashes, capacity);
        positions = Arrays.copyOf(positions, capacity);
    }

    /**
     * Passes on the matching rows, in the order of the given values and then of the table.
     *
     * @param values one for each key column. A null matches no row.
     */
    public void forEachMatch(
            List<@Nullable Object> values, Consumer<List<@Nullable Object>> action) {
        forEachKey(
                values,
                key -> {
                    int hash = hash(key);
                    int previous = NONE;
                    for (int entry = slots[hash & (slots.length - 1)];
                            entry != NONE;
                            entry = links[entry]) {
                        memory.checkDeadline();
                        if (hashes[entry] != hash || positions[entry] == previous) continue;
                        previous = positions[entry];
                        List<@Nullable Object> row = cursor.seek(previous).next();
                        if (matches(key, keyCells(row))) action.accept(row);
                    }
                });
    }

    private List<@Nullable Object> keyCells(List<@Nullable Object> row) {
        var cells = new ArrayList<@Nullable Object>(keyColumns.size());
        for (int column : keyColumns) cells.add(row.get(column));
        return cells;
    }

    /** Passes on each combination of one element of each value. */
    private void forEachKey(List<@Nullable Object> values, Consumer<List<Object>> action) {
        long combinations = 1;
        for (Object value : values)
            combinations =
                    Math.min(
                            COMBINATIONS_MAX + 1L,
                            combinations * Multivalues.elements(value).size());
        if (combinations > COMBINATIONS_MAX) {
            throw new QueryException(
                    QueryException.Code.QUERY_MEMORY_EXCEEDED,
                    "The multivalue keys of one row of a lookup have more than "
                            + COMBINATIONS_MAX
                            + " combinations.",
                    "Use fewer keys, or filter their values first.");
        }
        for (int combination = 0; combination < combinations; combination++) {
            memory.checkDeadline();
            var key = new Object[values.size()];
            int rest = combination;
            for (int i = key.length - 1; i >= 0; i--) {
                List<Object> elements = Multivalues.elements(values.get(i));
                key[i] = elements.get(rest % elements.size());
                rest /= elements.size();
            }
            action.accept(Arrays.asList(key));
        }
    }

    private static boolean matches(List<Object> key, List<@Nullable Object> cells) {
        for (int i = 0; i < key.size(); i++) {
            if (!hasMatch(Multivalues.elements(cells.get(i)), key.get(i))) return false;
        }
        return true;
    }

    private static boolean hasMatch(List<Object> elements, Object value) {
        String text = Values.text(value);
        for (Object element : elements) {
            if (text.equals(value instanceof Double ? normalized(element) : Values.text(element)))
                return true;
        }
        return false;
    }

    private static int hash(List<Object> key) {
        long hash = 0;
        for (Object value : key) hash = (hash + normalized(value).hashCode()) * 0x9E3779B97F4A7C15L;
        return (int) (hash >>> Integer.SIZE);
    }

    /** Returns the text of a value, with a decimal fraction in its shortest form. */
    private static String normalized(Object value) {
        String text = Values.text(value);
        Number number = text.indexOf('.') < 0 ? null : Values.number(text);
        return number == null ? text : Values.text(number);
    }
}
