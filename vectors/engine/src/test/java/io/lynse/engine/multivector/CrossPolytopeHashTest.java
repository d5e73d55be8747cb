package io.lynse.engine.multivector;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Random;

class CrossPolytopeHashTest {

    /** Index files store buckets, so a change of the hash needs a new version of those files. */
    @Test
    void bucketsNeverChange() {
        assertThat(new CrossPolytopeHash(128).buckets(vector(128, 1)))
                .startsWith(2183, 6566, 10854, 12477)
                .endsWith(53084, 54372, 61198, 61884);
    }

    @ParameterizedTest
    @ValueSource(ints = {64, 127, 1_024, 1_537})
    void theFirstProbeIsTheBucketOfTheSameDirection(int dimension) {
        var hash = new CrossPolytopeHash(dimension);
        int[] buckets = hash.buckets(vector(dimension, 1e30f));
        List<CrossPolytopeHash.Probe> probes = hash.probes(vector(dimension, 1e-30f));

        for (int table = 0; table < CrossPolytopeHash.TABLES; table++)
            assertThat(probes.get(table * CrossPolytopeHash.PROBES_PER_TABLE).bucket())
                    .isEqualTo(buckets[table]);
        assertThat(probes)
                .allMatch(probe -> probe.weight() > 0)
                .extracting(CrossPolytopeHash.Probe::bucket)
                .doesNotHaveDuplicates();
    }

    private static float[] vector(int dimension, float scale) {
        var random = new Random(1);
        var vector = new float[dimension];
        for (int i = 0; i < dimension; i++) vector[i] = (random.nextFloat() - 0.5f) * scale;
        return vector;
    }
}
