package io.lynse.metadata.wire;

import io.lynse.metadata.Generation;
import io.lynse.metadata.Resharding;
import io.lynse.metadata.Resharding.Phase;
import io.lynse.model.collection.CollectionId;
import io.lynse.wire.v1.MetadataResharding;

/** Converts {@link Resharding} to and from protobuf. */
final class ReshardingWire {
    private ReshardingWire() {}

    static MetadataResharding message(Resharding resharding) {
        return MetadataResharding.newBuilder()
                .setPhase(phase(resharding.phase()))
                .setVersion(resharding.version())
                .setSourceId(resharding.source().id().value())
                .setSourceBuckets(ImageWire.buckets(resharding.source().table()))
                .setTargetId(resharding.target().id().value())
                .setTargetBuckets(ImageWire.buckets(resharding.target().table()))
                .build();
    }

    static Resharding resharding(MetadataResharding message) {
        return new Resharding(
                phase(message.getPhase()),
                message.getVersion(),
                new Generation(
                        new CollectionId(message.getSourceId()),
                        ImageWire.buckets(message.getSourceBuckets())),
                new Generation(
                        new CollectionId(message.getTargetId()),
                        ImageWire.buckets(message.getTargetBuckets())));
    }

    static MetadataResharding.Phase phase(Phase phase) {
        return switch (phase) {
            case COPYING -> MetadataResharding.Phase.COPYING;
            case SEALING -> MetadataResharding.Phase.SEALING;
            case CANCELLING -> MetadataResharding.Phase.CANCELLING;
            case SWITCHED -> MetadataResharding.Phase.SWITCHED;
            case UPLOADED -> MetadataResharding.Phase.UPLOADED;
        };
    }

    static Phase phase(MetadataResharding.Phase message) {
        return switch (message) {
            case COPYING -> Phase.COPYING;
            case SEALING -> Phase.SEALING;
            case CANCELLING -> Phase.CANCELLING;
            case SWITCHED -> Phase.SWITCHED;
            case UPLOADED -> Phase.UPLOADED;
            case PHASE_UNSPECIFIED, UNRECOGNIZED ->
                    throw new IllegalArgumentException("a resharding has no phase");
        };
    }
}
