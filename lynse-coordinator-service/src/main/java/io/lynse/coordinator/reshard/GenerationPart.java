package io.lynse.coordinator.reshard;

import io.lynse.metadata.Generation;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;

import java.util.List;

/** What one shard group stores of one generation. A group can have a part of both generations. */
public record GenerationPart(ShardGroupId group, CollectionId id) {
    public static List<GenerationPart> of(Generation generation) {
        return generation.table().groups().stream()
                .map(group -> new GenerationPart(group, generation.id()))
                .toList();
    }
}
