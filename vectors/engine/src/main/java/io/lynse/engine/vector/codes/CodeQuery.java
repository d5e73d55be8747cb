package io.lynse.engine.vector.codes;

/**
 * One query for {@link RowCodes}.
 *
 * @param vector a vector with a {@linkplain VectorMath#isSafeNorm safe norm}
 * @param k the number of results, at least 1
 * @param worstScore rows with a worse score, in the terms of the metric, are not needed
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared or modified.
public record CodeQuery(float[] vector, int k, float worstScore) {}
