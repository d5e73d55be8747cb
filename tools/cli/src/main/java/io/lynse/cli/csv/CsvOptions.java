package io.lynse.cli.csv;

import io.lynse.cli.rowfile.ColumnNames;
import io.lynse.text.DecimalMark;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The user's overrides of the CSV detection. Null selects the detection.
 *
 * @param headerLine 0 if the file has no header
 * @param vectorPrefix the text before the number in the names of the vector columns
 */
public record CsvOptions(
        ColumnNames names,
        @Nullable Character delimiter,
        @Nullable DecimalMark decimal,
        @Nullable Integer headerLine,
        @Nullable String vectorPrefix,
        List<String> textColumns,
        StoredValues stored) {

    public CsvOptions {
        textColumns = List.copyOf(textColumns);
    }

    boolean isHeaderless() {
        return headerLine != null && headerLine == 0;
    }
}
