package io.lynse.coordinator.metadata;

import io.lynse.coordinator.config.ConfigValue;
import io.lynse.error.LynseException;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;

import tools.jackson.core.JacksonException;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

import java.util.Map;
import java.util.TreeMap;

/** Converts a named vector field to and from its JSON in a {@link StateDocument}. */
final class VectorFieldDocument {
    private static final JsonMapper JSON = JsonMapper.shared();
    private static final TypeReference<Map<String, Object>> OBJECT = new TypeReference<>() {};

    private VectorFieldDocument() {}

    static Map<String, Object> of(VectorField field) {
        var out = new TreeMap<String, Object>();
        out.put("name", field.name());
        out.put("dim", field.dimension());
        out.put("dtypes", field.elementType().text());
        out.put("index_mode", field.indexMode().text());
        out.put("index_parameters", JSON.writeValueAsString(field.parameters().byName()));
        if (field.multivector()) out.put("multivector", true);
        return out;
    }

    static VectorField field(ConfigValue entry) {
        ConfigValue modeText = entry.get("index_mode");
        IndexMode mode =
                IndexMode.parse(modeText.requiredText())
                        .orElseThrow(() -> modeText.invalid("unknown index mode"));
        return new VectorField(
                entry.get("name").requiredText(),
                entry.get("dim").required("expected a whole number").integer(0),
                StateDocument.elementType(entry.get("dtypes")),
                mode,
                parameters(entry.get("index_parameters"), mode),
                entry.get("multivector").bool(false));
    }

    private static IndexParameters parameters(ConfigValue json, IndexMode mode) {
        try {
            return IndexParameters.of(mode, JSON.readValue(json.requiredText(), OBJECT));
        } catch (JacksonException | LynseException malformed) {
            throw json.invalid("expected index parameters: " + malformed.getMessage());
        }
    }
}
