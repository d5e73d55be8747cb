package io.lynse.query.expression;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;

/** Collects the elements of several fields for one row, within the limits. Not thread-safe. */
public final class MultivalueFields {
    private final Map<String, List<Object>> fields = new LinkedHashMap<>();
    private long elements;
    private long chars;

    /** Appends an element to a field, unless the element is null. */
    public void add(String field, @Nullable Object element) {
        if (element == null) return;
        chars += Multivalues.chars(element);
        Multivalues.requireChars(chars);
        Multivalues.requireWithinLimit(++elements);
        QueryWork.allocate(Multivalues.SLOT_BYTES + QueryBudget.sizeOf(element));
        fields.computeIfAbsent(field, _ -> new ArrayList<>()).add(element);
    }

    /** Returns null, the only element of the field, or a List of several. */
    public @Nullable Object get(String field) {
        return Multivalues.of(fields.getOrDefault(field, List.of()));
    }

    public void forEach(BiConsumer<String, Object> consumer) {
        for (String field : fields.keySet())
            consumer.accept(field, Objects.requireNonNull(get(field)));
    }
}
