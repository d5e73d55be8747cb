package io.lynse.query.source;

/**
 * A value that every row of a result has, as {@link ChunkReader#mayHaveValue} defines equality.
 *
 * @param text ASCII in lower case, which must not be modified
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record RequiredValue(String field, byte[] text) {}
