package io.lynse.shard.replica;

import io.lynse.model.CopyState;
import io.lynse.storage.NodeCopy;
import io.lynse.storage.apply.ReplicatedLog;
import io.lynse.storage.directory.GivenUp;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** This node's engine, as its membership sees it: a copy that may be given up, lost, and replaced. */
record OwnState(NodeCopy storage, Refill refill) {

    /** Another one after each installation; null: this node's copy is lost. */
    @Nullable ReplicatedLog log() {
        return storage.quarantineReason() == null ? storage.log() : null;
    }

    /** Why there is no log, for people. */
    String lost() {
        return String.valueOf(storage.quarantineReason());
    }

    /** Why nothing is written any more; null: all is well, or there is nothing that could be written to. */
    @Nullable String trouble() {
        return storage.quarantineReason() == null ? storage.writeFailure() : null;
    }

    /** Which collections this copy lacks, and why; null: none. */
    @Nullable String damage() {
        String all = storage.corruptCollections().entrySet().stream().map(each -> each.getKey() + ": " + each.getValue()).collect(Collectors.joining("; "));
        return all.isEmpty() ? null : all;
    }

    /** What this node found of its own copy when it started; null: nothing bad. */
    @Nullable GivenUp found() {
        return storage.quarantineReason() == null ? storage.abandonment() : new GivenUp(CopyState.LOST, lost());
    }

    /** A lost copy is found again by each start, and may be put right meanwhile: that is not kept in mind. */
    void giveUp(GivenUp why) {
        GivenUp known = storage.abandonment();
        boolean isKnown = known != null && known.state().compareTo(why.state()) >= 0;
        if (storage.quarantineReason() == null && !isKnown) storage.giveUp(why);
    }
}
