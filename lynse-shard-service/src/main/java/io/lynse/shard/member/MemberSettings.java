package io.lynse.shard.member;

import io.lynse.engine.EngineSettings;
import io.lynse.objectstore.store.ConfiguredStore;
import io.lynse.shard.replica.MemberDriver;
import io.lynse.shard.replication.ReplicationSettings;
import io.lynse.shard.stream.StreamServices;
import io.lynse.shard.transfer.CatchUpSettings;

import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Function;

/**
 * The settings that apply to every member of a process.
 *
 * @param engine returns the settings of an engine in the given directory
 * @param stopWait how long a stopping node keeps running while the cluster depends on it
 */
public record MemberSettings(
        Function<Path, EngineSettings> engine,
        StreamServices.Options streams,
        ReplicationSettings replication,
        CatchUpSettings catchUp,
        Duration stopWait,
        ConfiguredStore store) {

    public static final MemberSettings DEFAULT =
            new MemberSettings(
                    EngineSettings::of,
                    StreamServices.Options.DEFAULT,
                    MemberDriver.SETTINGS,
                    CatchUpSettings.DEFAULT,
                    Duration.ZERO,
                    ConfiguredStore.NONE);
}
