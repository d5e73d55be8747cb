package io.lynse.bench.cluster;

import io.lynse.model.filter.FilterTerm;
import io.lynse.model.filter.FilterTerm.Comparison;
import io.lynse.model.filter.Operand;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * Selects the rows whose string field has a value. The benchmark evaluates it without the engine.
 */
record FieldFilter(String field, String value) {

    static FieldFilter parse(String text) {
        if (!text.matches("\\w+=.*"))
            throw new IllegalArgumentException("--filter must have the form FIELD=VALUE");
        int separator = text.indexOf('=');
        return new FieldFilter(text.substring(0, separator), text.substring(separator + 1));
    }

    String where() {
        return FilterTerm.compare(Operand.field(field), Comparison.EQUAL, Operand.of(value)).text();
    }

    String qdrantJson() {
        var condition = Map.of("key", field, "match", Map.of("value", value));
        return JsonMapper.shared().writeValueAsString(Map.of("must", List.of(condition)));
    }

    /**
     * Returns a test for row ids.
     *
     * @throws IOException if no row matches
     */
    IntPredicate matches(ScaledDataSet data) throws IOException {
        List<String> objects = data.fields();
        int storedRows = objects.size();
        var matching = new BitSet();
        try {
            for (int row = 0; row < storedRows; row++) {
                var found = JsonMapper.shared().readTree(objects.get(row)).path(field);
                matching.set(row, found.isString() && found.asString().equals(value));
            }
        } catch (JacksonException malformed) {
            throw new IOException("a line of base.meta.jsonl.gz is not a JSON object", malformed);
        }
        if (matching.isEmpty())
            throw new IOException("--filter " + this + " matches no string in base.meta.jsonl.gz");
        return id -> matching.get(id % storedRows);
    }

    @Override
    public String toString() {
        return field + "=" + value;
    }
}
