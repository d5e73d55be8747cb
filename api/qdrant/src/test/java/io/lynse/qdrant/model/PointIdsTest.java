package io.lynse.qdrant.model;

import static io.lynse.qdrant.model.Fixtures.SCHEMA;
import static io.lynse.qdrant.model.Fixtures.assertRejected;
import static io.lynse.qdrant.model.Fixtures.parse;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.row.RowId;
import io.qdrant.client.grpc.Common.PointId;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

class PointIdsTest {
    private static final String UUID = "550e8400-e29b-41d4-a716-44665544000a";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "550E8400-E29B-41D4-A716-44665544000A",
                "550e8400e29b41d4a71644665544000a",
                "urn:uuid:" + UUID,
                "{" + UUID + "}"
            })
    void everyFormOfAUuidNamesTheSameRow(String text) {
        assertThat(PointIds.toRowId(uuid(text), SCHEMA)).isEqualTo(RowId.of(UUID));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1", UUID + "0", "#09223372036854775808"})
    void otherStringsAreRejected(String text) {
        assertRejected(() -> PointIds.toRowId(uuid(text), SCHEMA), 400, "not a valid point ID");
    }

    @Test
    void rowIdsKeepTheOrderOfPointIdsAndConvertBack() {
        List<PointId> ascending =
                Stream.of(
                                "num:0",
                                "num:9223372036854775807",
                                "num:9223372036854775808",
                                "num:10000000000000000000",
                                "num:18446744073709551615",
                                "uuid:'00000000-0000-0000-0000-000000000000'",
                                "uuid:'" + UUID + "'")
                        .map(text -> parse(PointId.class, text))
                        .toList();

        List<RowId> rows = PointIds.toRowIds(ascending, SCHEMA);

        assertThat(rows).isSortedAccordingTo(RowId.ORDER);
        assertThat(rows).map(PointIds::toPointId).isEqualTo(ascending);
    }

    @Test
    void nativeCollectionKeepsAnyString() {
        var schema = new Schema(SCHEMA.name(), 2, Map.of(), Map.of(), true);

        assertThat(PointIds.toRowId(uuid("Doc-1"), schema)).isEqualTo(RowId.of("Doc-1"));
    }

    @Test
    void payloadValueNamesAPointOnlyIfItIsAnId() {
        assertThat(PointIds.ofPayloadValue(7L, SCHEMA)).isEqualTo(RowId.of(7));
        assertThat(PointIds.ofPayloadValue(UUID, SCHEMA)).isEqualTo(RowId.of(UUID));
        assertThat(PointIds.ofPayloadValue(-7L, SCHEMA)).isNull();
        assertThat(PointIds.ofPayloadValue("7", SCHEMA)).isNull();
    }

    private static PointId uuid(String text) {
        return PointId.newBuilder().setUuid(text).build();
    }
}
