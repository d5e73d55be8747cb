package io.lynse.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.AliasAction;
import io.lynse.model.collection.AliasChange;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.collection.CollectionSwitch;
import io.lynse.model.collection.PropertyChange;
import io.lynse.model.index.IndexMode;
import io.lynse.model.row.ElementType;
import io.lynse.model.version.FormatLevel;

import org.junit.jupiter.api.Test;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Compares the indexes and totals with scans. Use {@code -Dlynse.seed=S} to reproduce a run. */
class CollectionCatalogPropertyTest {

    private static final long SEED = Long.getLong("lynse.seed", 1);
    private static final List<String> DATABASES = List.of("db", "db.a", "db0");

    private final SplittableRandom random = new SplittableRandom(SEED);

    @Test
    void indexesMatchScansAfterEveryCommand() {
        var groups =
                IntStream.range(0, 3)
                        .mapToObj(i ->
                                new ShardGroupImage(
                                        new ShardGroupId("g" + i),
                                        new MemberImage("http://n" + i + ":1", null),
                                        new Epoch(1),
                                        1,
                                        List.of()))
                        .toList();
        ClusterImage image =
                ClusterImage.initial("cluster", 8, Durability.DEFAULT, groups)
                        .withFormatLevel(FormatLevel.CURRENT.number());
        ClusterImage earlier = image;
        for (int step = 0; step < 3000; step++) {
            if (!(Decision.decide(image, command(image)) instanceof Decision.Accepted(var records)))
                continue;
            image = image.applyAll(records);
            try {
                assertLookups(earlier, image);
                for (ShardGroupImage group : groups) assertGroup(earlier, image, group.id());
            } catch (AssertionError failure) {
                throw new AssertionError("seed " + SEED + ", step " + step, failure);
            }
            if (random.nextInt(10) == 0) earlier = image;
        }
    }

    private static void assertLookups(ClusterImage earlier, ClusterImage image) {
        List<CollectionImage> all = List.copyOf(image.collections().values());
        Function<Predicate<CollectionImage>, List<CollectionImage>> scan =
                test -> all.stream().filter(test).toList();
        var ids = new HashSet<>(earlier.generationIds());
        ids.addAll(image.generationIds());
        for (CollectionId id : ids) {
            assertThat(image.collection(id).stream())
                    .isEqualTo(scan.apply(each -> each.id().equals(id)));
            assertThat(image.collectionByOrigin(id).stream())
                    .isEqualTo(scan.apply(each -> each.origin().equals(id)));
            assertThat(image.isDropped(id)).isEqualTo(!image.generationIds().contains(id));
        }
        for (String database : DATABASES) {
            var visible =
                    scan.apply(each ->
                            each.name().database().equals(database) && !each.name().isHidden());
            var aliases = new TreeMap<String, String>();
            for (CollectionImage each : visible) {
                for (String alias : each.aliases()) {
                    aliases.put(alias, each.name().collection());
                    assertThat(image.collectionByAlias(new CollectionName(database, alias)))
                            .contains(each);
                }
            }
            assertThat(image.collectionsOf(database)).isEqualTo(visible);
            assertThat(image.aliasesOf(database)).isEqualTo(aliases);
        }
        CollectionCatalog catalog = image.catalog();
        assertThat(List.copyOf(catalog.hidden()))
                .isEqualTo(scan.apply(each -> each.name().isHidden()));
        assertThat(List.copyOf(catalog.resharding()))
                .isEqualTo(scan.apply(each -> each.resharding() != null));
        assertThat(List.copyOf(catalog.switched()))
                .isEqualTo(scan.apply(each -> !each.id().equals(each.origin())));
        assertThat(catalog.propertyBytes())
                .isEqualTo(all.stream().mapToLong(each -> each.properties().bytes()).sum());
        assertThat(catalog.encodedBytesMax())
                .isEqualTo(all.stream().mapToLong(EncodedSizeBound::of).sum());
    }

    private static void assertGroup(ClusterImage earlier, ClusterImage image, ShardGroupId group) {
        var expected = new TreeMap<Long, CollectionProperties>();
        int shards = 0;
        for (CollectionImage each : image.collections().values()) {
            if (each.table().groups().contains(group)) shards++;
            for (Generation generation : each.generations()) {
                if (generation.table().groups().contains(group) && !each.properties().isEmpty())
                    expected.put(generation.id().value(), each.properties());
            }
        }
        GroupDeclarations before = earlier.catalog().declarations(group);
        GroupDeclarations now = image.catalog().declarations(group);
        var member = new TreeMap<>(before.all());
        member.putAll(now.changesSince(before.hash()).orElseThrow());
        member.values().removeIf(CollectionProperties::isEmpty);

        assertThat(image.catalog().shardCount(group)).isEqualTo(shards);
        assertThat(expected).isEqualTo(now.all()).isEqualTo(member);
        assertThat(now.hash())
                .isEqualTo(
                        CollectionCatalog.of(image.collections().values())
                                .declarations(group)
                                .hash());
    }

    private Command command(ClusterImage image) {
        String database = DATABASES.get(random.nextInt(DATABASES.size()));
        if (!image.databases().contains(database)) return new Command.CreateDatabase(database);
        if (random.nextInt(100) == 0) return new Command.DropDatabase(database);
        var name = new CollectionName(database, "c" + random.nextInt(3), random.nextInt(5) / 4);
        CollectionImage collection = image.collection(name);
        int shards = random.nextInt(1, 4);
        if (collection == null)
            return new Command.DeclareCollection(
                    name,
                    new CollectionSpec(2, ElementType.FLOAT32, null, shards),
                    IndexMode.DEFAULT);
        String index = "qdrant.index." + random.nextInt(2);
        return switch (random.nextInt(16)) {
            case 0 -> new Command.DropCollection(name);
            case 1, 2 ->
                    new Command.ChangeAliases(
                            new AliasChange(
                                    database,
                                    List.of(
                                            new AliasAction.Create(
                                                    "a" + random.nextInt(3), name.collection()))));
            case 3, 4 ->
                    new Command.ChangeProperties(
                            collection.id(),
                            new PropertyChange(
                                    CollectionProperties.of(Map.of(index, "v" + shards)),
                                    List.of()));
            case 5 ->
                    new Command.ChangeProperties(
                            collection.id(),
                            new PropertyChange(CollectionProperties.NONE, List.of(index)));
            default -> nextGenerationStep(image, collection, shards);
        };
    }

    private Command nextGenerationStep(ClusterImage image, CollectionImage collection, int shards) {
        if (collection.name().isHidden()) {
            CollectionImage old = image.collection(collection.name().visible());
            return new Command.SwitchCollection(
                    new CollectionSwitch(collection.id(), old == null ? null : old.origin()));
        }
        Resharding running = collection.resharding();
        if (running == null) return new Command.StartResharding(collection.id(), shards);
        Resharding.Phase[] phases = Resharding.Phase.values();
        return random.nextInt(4) == 0
                ? new Command.FinishResharding(collection.origin(), running.version())
                : new Command.AdvanceResharding(
                        collection.origin(),
                        running.version(),
                        phases[random.nextInt(phases.length)]);
    }
}
