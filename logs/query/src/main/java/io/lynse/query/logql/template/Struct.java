package io.lynse.query.logql.template;

import java.util.Map;

/** A value with fixed fields. Reading any other field is an error. */
public record Struct(Map<String, Object> fields) {}
