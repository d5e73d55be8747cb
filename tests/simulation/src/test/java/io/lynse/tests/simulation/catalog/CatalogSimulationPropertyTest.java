package io.lynse.tests.simulation.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.metadata.MetadataRecord;
import io.lynse.model.collection.CollectionId;
import io.lynse.tests.oracle.Violation;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Drops and re-creates collections while groups are down, and generates ids. Checks that no dropped
 * row reappears, no row is lost, and no id is allocated twice. {@code -Dlynse.seeds=N} runs N
 * consecutive seeds starting at {@code -Dlynse.seed=S}.
 */
class CatalogSimulationPropertyTest {

    private static final long FIRST_SEED = Long.getLong("lynse.seed", 1);
    private static final int SEEDS = Integer.getInteger("lynse.seeds", 1_000);
    private static final int DETECTION_SEEDS_MAX = 200;

    @Test
    void noInvariantIsViolated() {
        List<CatalogSimulation> runs =
                LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS)
                        .parallel()
                        .mapToObj(CatalogSimulationPropertyTest::runSeed)
                        .toList();
        System.out.printf(
                Locale.ROOT,
                "catalogs: per seed %.0f operations, %.0f ids, %.0f faults, %.0f messages%n",
                runs.stream().mapToLong(run -> run.world.counts.operations).average().orElse(0),
                runs.stream().mapToLong(run -> run.oracle.allocatedIdCount).average().orElse(0),
                runs.stream().mapToLong(run -> run.world.counts.faults).average().orElse(0),
                runs.stream().mapToLong(run -> run.world.counts.messages).average().orElse(0));
        if (SEEDS >= 100) {
            assertThat(
                            runs.stream()
                                    .mapToLong(run -> run.oracle.allocatedIdCount)
                                    .average()
                                    .orElse(0))
                    .isGreaterThan(20);
        }
    }

    static final List<Arguments> PLANTED =
            List.of(
                    arguments(
                            "a coordinator assumes which ids a lost allocation granted",
                            (Supplier<CatalogSimulation.Bug>) ExpectsItsBlock::new,
                            "an id is allocated only once"),
                    arguments(
                            "a re-created collection gets its old id",
                            (Supplier<CatalogSimulation.Bug>) ReuseCollectionId::new,
                            "no row of a dropped collection reappears"),
                    arguments(
                            "reconciliation uses the coordinator's unconfirmed image",
                            (Supplier<CatalogSimulation.Bug>) LocalImage::new,
                            "groups hold only collections that the metadata allocated"),
                    arguments(
                            "a group is reconciled only once per epoch",
                            (Supplier<CatalogSimulation.Bug>) OnceAnEpoch::new,
                            "every group has exactly the declared collections"));

    @ParameterizedTest(name = "{0}: {2}")
    @FieldSource("PLANTED")
    void detectsPlantedBug(
            String description, Supplier<CatalogSimulation.Bug> bug, String invariant) {
        assertThatThrownBy(() ->
                        LongStream.rangeClosed(1, DETECTION_SEEDS_MAX)
                                .forEach(seed -> CatalogSimulation.run(seed, bug.get())))
                .isInstanceOf(Violation.class)
                .hasMessageStartingWith(invariant + ": ");
    }

    private static CatalogSimulation runSeed(long seed) {
        try {
            return CatalogSimulation.run(seed, new CatalogSimulation.Bug());
        } catch (RuntimeException violation) {
            throw new AssertionError("seed " + seed, violation);
        }
    }

    private static final class ExpectsItsBlock extends CatalogSimulation.Bug {
        @Override
        boolean assumesLostAllocation() {
            return true;
        }
    }

    private static final class ReuseCollectionId extends CatalogSimulation.Bug {
        @Override
        public Decision decide(ClusterImage image, Command command) {
            Decision decision = super.decide(image, command);
            if (!(decision instanceof Decision.Accepted(var records))) return decision;
            var changed = new ArrayList<MetadataRecord>();
            for (MetadataRecord record : records) {
                changed.add(
                        record
                                        instanceof
                                        MetadataRecord.CollectionDeclared(CollectionImage declared)
                                ? new MetadataRecord.CollectionDeclared(
                                        sameId(declared, 1_000 * image.metaEpoch()))
                                : record);
            }
            return new Decision.Accepted(changed);
        }

        /** Reuses only the collection id. Row ids keep increasing. */
        private static CollectionImage sameId(CollectionImage declared, long nextId) {
            return new CollectionImage(
                    new CollectionId(declared.name().collection().charAt(0)),
                    declared.name(),
                    declared.dimension(),
                    declared.elementType(),
                    declared.description(),
                    declared.indexMode(),
                    declared.indexParameters(),
                    declared.table(),
                    nextId);
        }
    }

    private static final class LocalImage extends CatalogSimulation.Bug {
        @Override
        boolean confirmsImage() {
            return false;
        }
    }

    private static final class OnceAnEpoch extends CatalogSimulation.Bug {
        @Override
        boolean reconcilesPeriodically() {
            return false;
        }
    }
}
