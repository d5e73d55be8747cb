package io.lynse.model.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.error.ReasonCode;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.wire.ErrorWire;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;

class CostlyFilterTest {

    @Test
    void writesEveryRowOnce() {
        var written = new ArrayList<RowId>();

        long changed =
                CostlyFilter.writeInParts(
                        Ids.range(0, 11),
                        part -> {
                            if (part.size() > 2) throw CostlyFilter.refusal();
                            written.addAll(part.toList());
                            return part.size();
                        });

        assertThat(changed).isEqualTo(11);
        assertThat(written).isEqualTo(Ids.range(0, 11).toList());
    }

    @Test
    void aRefusedRowPromisesNoWriteOnlyIfThereWasNone() {
        assertFailsWith(RowId.of(0), LynseError.InvalidArgument.class);
        assertFailsWith(RowId.of(3), LynseError.OutcomeUnknown.class);
    }

    @Test
    void theCodeIdentifiesARefusal() {
        String quote = "invalid value: " + CostlyFilter.refusal().getMessage();
        assertThat(
                        CostlyFilter.isRefusal(
                                ErrorWire.error(
                                        ErrorWire.detail(LynseError.invalid("where", quote)))))
                .isFalse();
        assertThat(
                        CostlyFilter.isRefusal(
                                new LynseError.InvalidArgument(
                                        "where", "reworded", ReasonCode.COSTLY_FILTER)))
                .isTrue();
    }

    @Test
    void recognizesTheRefusalOfAnOlderShard() {
        var sent =
                ErrorWire.detail(CostlyFilter.refusal().error()).toBuilder()
                        .clearReasonCode()
                        .build();
        assertThat(CostlyFilter.isRefusal(ErrorWire.error(sent))).isTrue();
    }

    private static void assertFailsWith(RowId costly, Class<? extends LynseError> error) {
        assertThatThrownBy(() ->
                        CostlyFilter.writeInParts(
                                Ids.range(0, 4),
                                part -> {
                                    if (part.toList().contains(costly))
                                        throw CostlyFilter.refusal();
                                    return part.size();
                                }))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failed -> assertThat(failed.error()).isInstanceOf(error));
    }
}
