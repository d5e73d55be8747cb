package io.lynse.engine.text;

import io.lynse.engine.cache.BuildMemory;
import io.lynse.engine.memtable.PartRows;
import io.lynse.engine.memtable.ViewPart;
import io.lynse.engine.postings.InvertedIndexBuilder;
import io.lynse.engine.postings.RangeIndexKey;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.text.Language;

import org.apache.lucene.util.RamUsageEstimator;

import java.io.IOException;
import java.util.List;

/**
 * Identifies the text index over one set of fields, in one language.
 *
 * @param fields the field names, or empty for all fields
 */
record TextIndexKey(List<String> fields, Language language) implements RangeIndexKey<TextIndex> {
    static final int FIELDS_MAX = 256;
    private static final int NAME_CHARS_MAX = 16_384;

    TextIndexKey {
        if (fields.size() > FIELDS_MAX
                || fields.stream().mapToLong(String::length).sum() > NAME_CHARS_MAX) {
            throw new LynseException(
                    LynseError.invalid(
                            "text_fields",
                            "a text search may name at most %d fields, with %d characters in total"
                                    .formatted(FIELDS_MAX, NAME_CHARS_MAX)));
        }
        fields = fields.stream().distinct().sorted().toList();
    }

    @Override
    public long parameterBytes() {
        return RamUsageEstimator.sizeOfCollection(fields);
    }

    @Override
    public TextIndex build(ViewPart part, int from, int to, BuildMemory memory) throws IOException {
        var builder = InvertedIndexBuilder.ofAllTerms(from, memory);
        var analyzer = new FieldAnalyzer(fields, language);
        PartRows rows = part.rows();
        for (int row = from; row < to; row++) {
            memory.beforeRow(row);
            analyzer.addRow(rows.fields(row), builder);
        }
        return new TextIndex(builder.build(), builder.lengths());
    }
}
