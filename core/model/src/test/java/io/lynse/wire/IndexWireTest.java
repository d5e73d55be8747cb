package io.lynse.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Descriptors.FieldDescriptor;

import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameter;
import io.lynse.model.index.IndexParameters;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.HashMap;

class IndexWireTest {

    @Test
    void messageHasExactlyOneFieldPerParameter() {
        var fields = io.lynse.wire.v1.IndexParameters.getDescriptor().getFields();
        assertThat(fields)
                .extracting(FieldDescriptor::getName)
                .containsExactlyInAnyOrderElementsOf(
                        Arrays.stream(IndexParameter.values()).map(IndexParameter::text).toList());
    }

    @Test
    void roundTripsEveryParameter() {
        for (String family :
                new String[] {"FLAT-L2", "HNSW-L2", "DISKANN-L2", "IVF-L2", "SPANN-L2"}) {
            IndexMode mode = IndexMode.parse(family).orElseThrow();
            var values = new HashMap<IndexParameter, Number>();
            for (IndexParameter parameter : IndexParameter.values()) {
                if (parameter.appliesTo(mode.family())) {
                    values.put(
                            parameter,
                            switch (parameter) {
                                case ALPHA -> 1.25;
                                case ON_DISK -> 1;
                                default -> 7 + values.size();
                            });
                }
            }
            var parameters = new IndexParameters(values);
            assertThat(IndexWire.parameters(mode, IndexWire.message(parameters)))
                    .isEqualTo(parameters);
        }
    }

    @Test
    void rejectsOutOfRangeParameterByName() {
        IndexMode mode = IndexMode.parse("HNSW-L2").orElseThrow();
        var none = io.lynse.wire.v1.IndexParameters.newBuilder().setM(0).build();
        assertThatThrownBy(() -> IndexWire.parameters(mode, none))
                .hasMessageContaining("m must be an integer between 1 and 512: 0");
        // 4,294,967,295.
        var unsigned = io.lynse.wire.v1.IndexParameters.newBuilder().setEfSearch(-1).build();
        assertThatThrownBy(() -> IndexWire.parameters(mode, unsigned))
                .hasMessageContaining("ef_search must be");
    }
}
