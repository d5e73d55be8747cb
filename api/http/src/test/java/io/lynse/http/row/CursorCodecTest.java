package io.lynse.http.row;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseException;
import io.lynse.model.page.RowCursor;
import io.lynse.model.row.OrderStamp;
import io.lynse.model.row.RowId;

import org.junit.jupiter.api.Test;

import java.util.List;

class CursorCodecTest {

    @Test
    void restoresIntegerAndStringIds() {
        for (RowId id :
                List.of(
                        RowId.of(0),
                        RowId.of(Long.MAX_VALUE),
                        RowId.of("12345678"),
                        RowId.of("käse/"),
                        RowId.of("x".repeat(RowId.TEXT_BYTES_MAX)))) {
            var cursor = new RowCursor(new OrderStamp(1L << 60, 7), id);
            assertThat(CursorCodec.decode(CursorCodec.encode(cursor))).isEqualTo(cursor);
        }
    }

    @Test
    void rejectsOtherText() {
        String valid = CursorCodec.encode(new RowCursor(new OrderStamp(1, 7), RowId.of(3)));
        for (String text :
                List.of(
                        "",
                        "!",
                        valid + "AAAA",
                        valid.substring(0, 20),
                        "B" + valid.substring(1))) {
            assertThatThrownBy(() -> CursorCodec.decode(text))
                    .as(text)
                    .isInstanceOf(LynseException.class);
        }
    }
}
