package io.lynse.http.codec;

import io.lynse.model.field.FieldFormatException;
import io.lynse.model.field.FieldWriter;

import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

import java.math.BigInteger;

/**
 * Streams JSON objects into LDBF1. Integers beyond 64 bits become floats, as in LynseDB. Floats
 * must be finite.
 */
final class FieldJson {

    /** The maximum nesting depth of LDBF1. */
    private static final int DEPTH_MAX = 128;

    private FieldJson() {}

    /**
     * Writes the object at the parser's current position as the body of a row's record.
     *
     * @throws FieldFormatException if LDBF1 cannot represent a value
     */
    static void object(JsonParser json, FieldWriter out) {
        int offset = out.begin();
        out.end(offset, pairs(json, out, 1));
    }

    private static int pairs(JsonParser json, FieldWriter out, int depth) {
        if (depth > DEPTH_MAX) throw new FieldFormatException("nested deeper than " + DEPTH_MAX);
        int pairs = 0;
        for (String name; (name = json.nextName()) != null; pairs++) {
            out.name(name);
            value(json, json.nextToken(), out, depth);
        }
        return pairs;
    }

    private static int elements(JsonParser json, FieldWriter out, int depth) {
        if (depth > DEPTH_MAX) throw new FieldFormatException("nested deeper than " + DEPTH_MAX);
        int elements = 0;
        for (JsonToken token; (token = json.nextToken()) != JsonToken.END_ARRAY; elements++) {
            value(json, token, out, depth);
        }
        return elements;
    }

    private static void value(JsonParser json, JsonToken token, FieldWriter out, int depth) {
        switch (token) {
            case VALUE_NULL -> out.nullValue();
            case VALUE_TRUE -> out.bool(true);
            case VALUE_FALSE -> out.bool(false);
            case VALUE_STRING -> out.string(json.getString());
            case VALUE_NUMBER_INT -> integer(json, out);
            case VALUE_NUMBER_FLOAT -> out.number(json.getDoubleValue());
            case START_ARRAY -> {
                int offset = out.beginArray();
                out.end(offset, elements(json, out, depth + 1));
            }
            case START_OBJECT -> {
                int offset = out.beginObject();
                out.end(offset, pairs(json, out, depth + 1));
            }
            default -> throw new FieldFormatException("unexpected " + token);
        }
    }

    private static void integer(JsonParser json, FieldWriter out) {
        if (json.getNumberType() != JsonParser.NumberType.BIG_INTEGER) {
            out.integer(json.getLongValue());
            return;
        }
        BigInteger value = json.getBigIntegerValue();
        boolean fits = value.signum() < 0 ? value.bitLength() < 64 : value.bitLength() <= 64;
        if (fits) {
            out.integer(value);
        } else {
            out.number(value.doubleValue());
        }
    }
}
