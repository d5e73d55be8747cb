package io.lynse.shard.replication;

import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.Lsn;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The members whose rows differ from the primary's, although all files are intact and no member is
 * outvoted. An operator decides which replica to rebuild.
 *
 * @param lsn the LSN at which the difference was last observed
 * @param members the members that differ from the primary
 * @param description a human-readable description of the rows that differ; empty if unknown
 */
public record Divergence(Lsn lsn, Set<MemberImage> members, String description) {

    public Divergence {
        members = Collections.unmodifiableSet(new LinkedHashSet<>(members));
    }

    @Nullable Divergence without(MemberImage member) {
        var remaining = new LinkedHashSet<>(members);
        remaining.remove(member);
        return remaining.isEmpty() ? null : new Divergence(lsn, remaining, description);
    }
}
