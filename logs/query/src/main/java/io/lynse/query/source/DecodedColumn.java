package io.lynse.query.source;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A column that is built from the values of single rows. Equal values get the same code. */
final class DecodedColumn implements FieldColumn {
    private final int[] codes;
    private final List<Object> values = new ArrayList<>();
    private final Map<Object, Integer> codeOfValue = new HashMap<>();

    DecodedColumn(int rows) {
        codes = new int[rows];
    }

    void set(int row, Object value) {
        int code = codeOfValue.computeIfAbsent(value, _ -> values.size() + 1);
        if (code > values.size()) values.add(value);
        codes[row] = code;
    }

    boolean isEmpty() {
        return values.isEmpty();
    }

    @Override
    public int codeCount() {
        return values.size() + 1;
    }

    @Override
    public int code(int row) {
        return codes[row];
    }

    @Override
    public int[] codes() {
        return codes;
    }

    @Override
    public @Nullable Object value(int code) {
        return code == ABSENT ? null : values.get(code - 1);
    }
}
