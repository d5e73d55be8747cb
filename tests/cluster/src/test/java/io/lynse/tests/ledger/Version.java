package io.lynse.tests.ledger;

import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;

/**
 * One version of one row. Its vector and fields are derived from the id and the version number, so
 * a stored row can be verified exactly without keeping what was sent.
 *
 * @param number starts at 1 and increases with each write of the row
 */
public record Version(RowId id, int number, boolean deleted) {

    public static final int DIMENSION = 8;

    public static Version first(RowId id) {
        return new Version(id, 1, false);
    }

    public Version next() {
        return new Version(id, number + 1, false);
    }

    public Version tombstone() {
        return new Version(id, number, true);
    }

    /** A tombstone comes after the version that it deletes. */
    boolean isBefore(Version other) {
        return number < other.number || number == other.number && !deleted && other.deleted;
    }

    public float[] vector() {
        var random = random();
        float[] vector = new float[DIMENSION];
        for (int i = 0; i < DIMENSION; i++) vector[i] = (float) random.nextGaussian();
        return vector;
    }

    public Map<String, ?> fields() {
        var random = random();
        var fields = new LinkedHashMap<String, @Nullable Object>();
        fields.put("version", number);
        fields.put("name", "row " + id + " as of " + number);
        fields.put("nothing", null);
        fields.put("weight", random.nextDouble());
        fields.put("tags", java.util.List.of(random.nextInt(10), "t" + random.nextInt(10)));
        return fields;
    }

    private Random random() {
        return new Random(31L * id.hashCode() + number);
    }
}
