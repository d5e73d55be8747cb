package io.lynse.shard.app;

import io.lynse.config.settings.LogApiSettings;
import io.lynse.config.settings.ShardSettings;
import io.lynse.engine.EngineSettings;
import io.lynse.engine.IndexMemory;
import io.lynse.engine.vector.quantized.QuantizationSettings;
import io.lynse.memory.MemoryPlan;
import io.lynse.objectstore.store.ConfiguredStore;
import io.lynse.shard.member.MemberSettings;
import io.lynse.shard.replica.MemberDriver;
import io.lynse.shard.replication.ReplicationSettings;
import io.lynse.shard.stream.StreamServices;
import io.lynse.shard.transfer.CatchUpSettings;
import io.lynse.storage.disk.Watermarks;
import io.lynse.storage.log.RetentionLimits;
import io.lynse.streams.segment.Compression;

import org.jspecify.annotations.Nullable;
import org.springframework.util.unit.DataSize;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

/** Converts {@link ShardSettings} to the settings of the engine and of replication. */
public record MemberSettingsFactory(ShardSettings shard) {

    private static final long BYTES_PER_MB = 1_000_000;

    /** Rejects watermarks that the engine would reject. */
    public MemberSettingsFactory {
        var _ = watermarks(shard);
    }

    private static Optional<Watermarks> watermarks(ShardSettings shard) {
        if (shard.diskSoftFree() == null || shard.diskHardFree() == null) return Optional.empty();
        return Optional.of(
                new Watermarks(shard.diskSoftFree().toBytes(), shard.diskHardFree().toBytes()));
    }

    /** Returns the settings of the members of this process. */
    public MemberSettings members(LogApiSettings logs, ConfiguredStore store) {
        return new MemberSettings(
                this::engineIn,
                streamOptions(logs),
                replication(),
                catchUp(),
                shard.stopWait(),
                store);
    }

    private static StreamServices.Options streamOptions(LogApiSettings logs) {
        return new StreamServices.Options(
                Compression.valueOf(logs.compression().toUpperCase(Locale.ROOT)),
                logs.cacheMaxBytes().toBytes(),
                StreamServices.Options.DEFAULT.blocksMax());
    }

    EngineSettings engineIn(Path directory) {
        var engine =
                EngineSettings.builder(directory)
                        .kernels(shard.kernels())
                        .warmUp(shard.warmUp())
                        .quantization(quantization())
                        .indexMemory(indexMemory())
                        .scrubInterval(shard.scrubInterval())
                        .retention(retention());
        if (shard.scrubMbPerSec() != null)
            engine.scrubBytesPerSecond(shard.scrubMbPerSec() * BYTES_PER_MB);
        watermarks(shard).ifPresent(engine::diskWatermarks);
        return engine.build();
    }

    ReplicationSettings replication() {
        return MemberDriver.settings(
                shard.replicationTimeout(), shard.checksumInterval(), shard.readLeases());
    }

    CatchUpSettings catchUp() {
        CatchUpSettings defaults = CatchUpSettings.DEFAULT;
        return shard.catchUpMbPerSec() == null
                ? defaults
                : defaults.withBytesPerSecond(shard.catchUpMbPerSec() * BYTES_PER_MB);
    }

    private QuantizationSettings quantization() {
        var defaults = QuantizationSettings.defaults();
        return new QuantizationSettings(
                defaults.rowsMin(),
                bytesOr(shard.quantizedMemory(), defaults.bytesMax()),
                defaults.warmUp());
    }

    private IndexMemory indexMemory() {
        var defaults = IndexMemory.defaults();
        long codeIndexes = bytesOr(shard.codeIndexMemory(), defaults.codeIndexBytes());
        long fieldIndexes = bytesOr(shard.fieldIndexMemory(), defaults.segmentIndexBytes());
        long heapMax = MemoryPlan.ofThisProcess().indexSettingsBytesMax();
        if (codeIndexes > heapMax - fieldIndexes) {
            throw new IllegalArgumentException(
                    "lynse.code-index-memory and lynse.field-index-memory together exceed half of"
                            + " the heap, which is "
                            + (heapMax >> 20)
                            + " MiB; lower them, or raise -Xmx");
        }
        return new IndexMemory(
                bytesOr(shard.graphMemory(), defaults.graphBytes()),
                bytesOr(shard.graphBuildMemory(), defaults.graphBuildBytes()),
                codeIndexes,
                fieldIndexes);
    }

    private static long bytesOr(@Nullable DataSize configured, long defaultBytes) {
        return configured == null ? defaultBytes : configured.toBytes();
    }

    private RetentionLimits retention() {
        RetentionLimits defaults = RetentionLimits.DEFAULT;
        return new RetentionLimits(
                shard.logFollowerBytes() == null
                        ? defaults.followerBytesMax()
                        : shard.logFollowerBytes().toBytes(),
                shard.logPinAge() == null ? defaults.pinAgeMax() : shard.logPinAge());
    }
}
