package io.lynse.wire;

import com.google.protobuf.Descriptors.FieldDescriptor;

import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;

import java.util.HashMap;
import java.util.Map;

/**
 * Converts index parameters to and from a protobuf message that has one field of the same name per
 * parameter.
 */
public final class IndexWire {

    private IndexWire() {}

    public static io.lynse.wire.v1.IndexParameters message(IndexParameters parameters) {
        var out = io.lynse.wire.v1.IndexParameters.newBuilder();
        var type = io.lynse.wire.v1.IndexParameters.getDescriptor();
        parameters
                .values()
                .forEach(
                        (parameter, value) ->
                                out.setField(type.findFieldByName(parameter.text()), value));
        return out.build();
    }

    /**
     * Decodes the parameters.
     *
     * @param mode determines which parameters apply
     * @throws io.lynse.error.LynseException InvalidArgument if a parameter is out of range
     */
    public static IndexParameters parameters(
            IndexMode mode, io.lynse.wire.v1.IndexParameters message) {
        var given = new HashMap<String, Object>();
        for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
            given.put(field.getKey().getName(), field.getValue());
        }
        return IndexParameters.of(mode, given);
    }
}
