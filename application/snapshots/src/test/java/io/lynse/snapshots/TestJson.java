package io.lynse.snapshots;

import io.lynse.model.field.Fields;
import io.lynse.model.row.RowId;

import tools.jackson.databind.json.JsonMapper;

import java.util.LinkedHashMap;
import java.util.Map;

/** Encodes a line of an export. In production, the HTTP API supplies the encoder. */
final class TestJson {

    private TestJson() {}

    static byte[] encode(Object line) {
        var plain = new LinkedHashMap<Object, Object>((Map<?, ?>) line);
        plain.replaceAll((_, value) ->
                switch (value) {
                    case RowId.IntId(long id) -> id;
                    case RowId.TextId(String id) -> id;
                    case Fields fields -> fields.toMap();
                    case null, default -> value;
                });
        return JsonMapper.shared().writeValueAsBytes(plain);
    }
}
