package io.lynse.query.command;

import io.lynse.query.budget.CommandMemory;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.stage.RowOperator;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The rows that a command keeps. They are encoded, which takes a fraction of the memory of their
 * maps and makes their size known exactly. Not thread-safe.
 *
 * <p>A row is its number of fields, and then the number of the name and the value of each field.
 */
final class RowBuffer {
    /** An array's header and padding, and its slot in a list that is being resized. */
    private static final int ROW_BYTES = 48;

    private static final int NAME_BYTES = 80;
    private static final byte[] TAKEN = {};

    /** A decoded row can be many times larger, so it is charged if its encoding exceeds this. */
    private static final int UNCHARGED_ROW_BYTES_MAX = 4 << 10;

    private final CommandMemory memory;
    private final List<byte[]> rows = new ArrayList<>();
    private final List<String> names = new ArrayList<>();
    private final Map<String, Integer> nameNumbers = new HashMap<>();
    private final ValueOutput out = ValueOutput.forRows();

    private long decodedBytes;

    RowBuffer(CommandMemory memory) {
        this.memory = memory;
    }

    /** Appends a row, and returns its index. */
    int add(Map<String, Object> row) {
        memory.checkDeadline();
        out.writeLong(row.size());
        row.forEach((name, value) -> out.writeLong(numberOf(name)).writeValue(value));
        byte[] encoded = out.take();
        memory.reserve(ROW_BYTES + (long) encoded.length);
        rows.add(encoded);
        return rows.size() - 1;
    }

    private int numberOf(String name) {
        Integer known = nameNumbers.get(name);
        if (known != null) return known;
        memory.reserve(NAME_BYTES + QueryBudget.sizeOf(name));
        nameNumbers.put(name, names.size());
        names.add(name);
        return names.size() - 1;
    }

    int size() {
        return rows.size();
    }

    /** Returns the names of the fields of all rows, in the order of their first occurrence. */
    List<String> fieldNames() {
        return Collections.unmodifiableList(names);
    }

    /** Returns the known columns, and then the other names of {@link #fieldNames()}. */
    List<String> fieldNames(@Nullable List<String> columns) {
        return columns == null
                ? fieldNames()
                : Stream.concat(columns.stream(), names.stream()).distinct().toList();
    }

    /** Returns an operator that keeps all its input here, and then runs the output step. */
    RowOperator collecting(Runnable output, RowOperator next) {
        return RowOperator.of(
                row -> {
                    add(row);
                    return true;
                },
                () -> {
                    output.run();
                    close();
                    next.finish();
                });
    }

    /** Returns a new, mutable map. A large one is charged until the next row is read. */
    Map<String, Object> get(int index) {
        memory.checkDeadline();
        var in = new ValueInput(rows.get(index));
        int count = in.readCount();
        Map<String, Object> row = LinkedHashMap.newLinkedHashMap(count);
        for (int i = 0; i < count; i++) row.put(names.get(in.readInt()), in.readValue());
        if (decodedBytes > 0) memory.release(decodedBytes);
        decodedBytes = in.length() > UNCHARGED_ROW_BYTES_MAX ? QueryBudget.sizeOf(row) : 0;
        if (decodedBytes > 0) memory.reserve(decodedBytes);
        return row;
    }

    /** Returns a row for the last time, and releases its memory. Other rows keep their indexes. */
    Map<String, Object> take(int index) {
        Map<String, Object> row = get(index);
        memory.release(rows.set(index, TAKEN).length);
        return row;
    }

    /** Takes the rows in order until the consumer returns false, and returns its last answer. */
    boolean drain(Predicate<Map<String, Object>> consumer) {
        long mark = QueryWork.mark();
        for (int i = 0; i < rows.size(); i++) {
            if (!consumer.test(take(i))) return false;
            QueryWork.releaseTo(mark);
        }
        return true;
    }

    /** Drops all rows, and releases all memory of the command. */
    void close() {
        rows.clear();
        decodedBytes = 0;
        memory.releaseAll();
    }
}
