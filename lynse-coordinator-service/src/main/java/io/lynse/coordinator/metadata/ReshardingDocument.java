package io.lynse.coordinator.metadata;

import io.lynse.coordinator.config.ConfigValue;
import io.lynse.metadata.BucketTable;
import io.lynse.metadata.Generation;
import io.lynse.metadata.Resharding;
import io.lynse.model.collection.CollectionId;

import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** Converts a collection's resharding to and from its JSON in a {@link StateDocument}. */
final class ReshardingDocument {
    private ReshardingDocument() {}

    static Map<String, Object> of(Resharding resharding) {
        var out = new TreeMap<String, Object>();
        out.put("phase", text(resharding.phase()));
        out.put("version", resharding.version());
        out.put("source", of(resharding.source()));
        out.put("target", of(resharding.target()));
        return out;
    }

    private static Map<String, @Nullable Object> of(Generation generation) {
        var out = new TreeMap<String, @Nullable Object>();
        out.put("collection_id", generation.id().value());
        out.put("bucket_count", generation.table().bucketCount());
        StateDocument.putCompact(out, generation.table());
        return out;
    }

    static @Nullable Resharding resharding(
            ConfigValue entry, Function<ConfigValue, BucketTable> tables) {
        if (entry.isAbsent()) return null;
        return new Resharding(
                phase(entry.get("phase")),
                number(entry.get("version")),
                generation(entry.get("source"), tables),
                generation(entry.get("target"), tables));
    }

    private static Generation generation(
            ConfigValue entry, Function<ConfigValue, BucketTable> tables) {
        return new Generation(
                new CollectionId(number(entry.get("collection_id"))), tables.apply(entry));
    }

    private static long number(ConfigValue value) {
        return value.required("expected a whole number").integer(0L);
    }

    private static Resharding.Phase phase(ConfigValue value) {
        for (Resharding.Phase phase : Resharding.Phase.values()) {
            if (text(phase).equals(value.requiredText())) return phase;
        }
        throw value.invalid("unknown phase '" + value.requiredText() + "'");
    }

    private static String text(Resharding.Phase phase) {
        return phase.name().toLowerCase(Locale.ROOT);
    }
}
