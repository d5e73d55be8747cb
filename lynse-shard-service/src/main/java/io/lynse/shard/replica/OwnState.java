package io.lynse.shard.replica;

import io.lynse.model.CopyState;
import io.lynse.storage.NodeCopy;
import io.lynse.storage.apply.ReplicatedLog;
import io.lynse.storage.directory.GivenUp;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The replication layer's view of the local engine, whose data can be marked for rebuild, lost or replaced. */
record OwnState(NodeCopy storage, Refill refill) {

    /** Returns the log, or null if the local data is lost. Each snapshot installation creates a new log. */
    @Nullable ReplicatedLog log() {
        return storage.quarantineReason() == null ? storage.log() : null;
    }

    /** Returns a human-readable reason why the local data is lost. */
    String lost() {
        return String.valueOf(storage.quarantineReason());
    }

    /** Returns why the engine has stopped accepting writes, or null if it is healthy or the local data is lost. */
    @Nullable String trouble() {
        return storage.quarantineReason() == null ? storage.writeFailure() : null;
    }

    /** Returns the corrupt collections with their reasons, or null if there are none. */
    @Nullable String damage() {
        String all = storage.corruptCollections().entrySet().stream().map(each -> each.getKey() + ": " + each.getValue()).collect(Collectors.joining("; "));
        return all.isEmpty() ? null : all;
    }

    /** Returns the corruption that the node found at startup, or null if there was none. */
    @Nullable GivenUp found() {
        return storage.quarantineReason() == null ? storage.abandonment() : new GivenUp(CopyState.LOST, lost());
    }

    /** Persists a rebuild marker, unless one that is at least as severe exists. A quarantined engine gets no marker: each startup detects that state again, and an operator may fix it in between. */
    void giveUp(GivenUp why) {
        GivenUp known = storage.abandonment();
        boolean isKnown = known != null && known.state().compareTo(why.state()) >= 0;
        if (storage.quarantineReason() == null && !isKnown) storage.giveUp(why);
    }
}
