package io.lynse.metadata;

/**
 * The move of a collection to a new generation.
 *
 * @param version the metadata version of the last change before the switch. Every command names it,
 *     and the shard groups use it to fence delayed entries.
 */
public record Resharding(Phase phase, long version, Generation source, Generation target) {
    public enum Phase {
        /** The source serves requests, and the target receives its rows. */
        COPYING,
        /** The source may reject requests, while the last changes are copied. */
        SEALING,
        /** The source is opened again, and the target is dropped. */
        CANCELLING,
        /** The target serves requests, but the object store may still lack its rows. */
        SWITCHED,
        /** No restore needs the source. It is dropped after a grace period. */
        UPLOADED
    }

    public boolean isSwitched() {
        return phase == Phase.SWITCHED || phase == Phase.UPLOADED;
    }

    /** Returns the generation to which requests are routed. */
    public Generation current() {
        return isSwitched() ? target : source;
    }

    /** Returns the generation that is stored in addition to the current one. */
    public Generation other() {
        return isSwitched() ? source : target;
    }

    Resharding in(Phase next, long nextVersion) {
        return new Resharding(next, nextVersion, source, target);
    }
}
