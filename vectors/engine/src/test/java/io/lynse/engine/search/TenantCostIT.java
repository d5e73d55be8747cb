package io.lynse.engine.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.ScratchRows;
import io.lynse.engine.filter.FilterCache;
import io.lynse.engine.filter.FilteredRows;
import io.lynse.engine.indexcache.SegmentIndexCache;
import io.lynse.engine.view.ReadView;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.request.Deadline;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Counts the rows that the search of one tenant evaluates and scores. */
class TenantCostIT {
    private static final Deadline DEADLINE = Deadline.after(Duration.ofHours(1));
    private static final int ROWS = 2_000;
    private static final int TENANTS = 100;

    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    tenant_in('tenant', 't7') AND text LIKE '%x%'
                    text LIKE '%x%' AND any_in('meta.tenant', 't7', 'absent')
                    tenant = 't7' AND text LIKE '%x%'
                    """)
    void theWorkIsProportionalToTheRowsOfTheTenant(String where) throws IOException {
        List<Fields> fields =
                IntStream.range(0, ROWS)
                        .mapToObj(row -> Map.of("tenant", "t" + row % TENANTS))
                        .map(meta ->
                                Map.of("tenant", meta.get("tenant"), "meta", meta, "text", "x"))
                        .map(Fields::of)
                        .toList();
        var indexes = new SegmentIndexCache(64 << 20);
        try (var rows = new ScratchRows(directory)) {
            var filters = new FilterCache(indexes);
            rows.upsert(0, fields, 1);
            rows.flush();
            rows.upsert(ROWS, fields, 2);
            try (ReadView view = rows.view()) {
                FilteredRows selected = filters.select(view, new Condition(where), DEADLINE);

                int tenantRows = 2 * ROWS / TENANTS;
                assertThat(selected.size()).isEqualTo(tenantRows);
                assertThat(filters.evaluatedRows()).isEqualTo(tenantRows);
                // A sparse part is scored row by row.
                assertThat(SearchedPart.of(selected))
                        .hasSize(2)
                        .allMatch(part -> part.isSparse() && part.size() == tenantRows / 2);
            }
        }
    }

    @Test
    void aListOfIdsReadsNoFieldsOfASegment() throws IOException {
        var indexes = new SegmentIndexCache(64 << 20);
        try (var rows = new ScratchRows(directory)) {
            var filters = new FilterCache(indexes);
            rows.upsert(0, Collections.nCopies(ROWS, Fields.of(Map.of("a", 1))), 1);
            rows.flush();
            try (ReadView view = rows.view()) {
                var where = new Condition("has_id(1, 5, 'x') AND NOT has_id(5)");
                assertThat(filters.select(view, where, DEADLINE).size()).isOne();
                assertThat(filters.evaluatedRows()).isLessThanOrEqualTo(2);
            }
        }
    }
}
