package io.lynse.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.cli.rowfile.FileRow;
import io.lynse.model.field.Fields;
import io.lynse.model.row.RowId;

import org.junit.jupiter.api.Test;

import java.util.Map;

class WriteBatchTest {

    private final WriteBatch batch = new WriteBatch(2);

    @Test
    void endsAtTheRowLimit() {
        assertThat(batch.offer(row(RowId.of(1)))).isTrue();
        assertThat(batch.offer(row(RowId.of(2)))).isTrue();
        assertThat(batch.offer(row(RowId.of(3)))).isFalse();
    }

    @Test
    void sendsALargeRowAlone() {
        Fields large = Fields.of(Map.of("text", "x".repeat(5 << 20)));
        assertThat(batch.offer(new FileRow(0, RowId.of(1), new float[1], large))).isTrue();
        assertThat(batch.offer(row(RowId.of(2)))).isFalse();
    }

    @Test
    void endsBeforeARepeatedId() {
        assertThat(batch.offer(row(RowId.of(1)))).isTrue();
        assertThat(batch.offer(row(RowId.of(1)))).isFalse();
    }

    @Test
    void separatesRowsWithoutFieldsIfAnIdIsText() {
        assertThat(batch.offer(new FileRow(0, RowId.of(1), new float[1], null))).isTrue();
        assertThat(batch.offer(row(RowId.of("a")))).isFalse();
        assertThat(batch.offer(row(RowId.of(2)))).isTrue();
    }

    private static FileRow row(RowId id) {
        return new FileRow(0, id, new float[1], Fields.EMPTY);
    }
}
