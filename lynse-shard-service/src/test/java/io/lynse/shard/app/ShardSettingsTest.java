package io.lynse.shard.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.config.settings.ShardSettings;
import io.lynse.engine.EngineSettings;
import io.lynse.engine.IndexMemory;
import io.lynse.shard.replica.MemberDriver;
import io.lynse.shard.transfer.CatchUpSettings;
import io.lynse.storage.log.RetentionLimits;

import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

class ShardSettingsTest {

    @Test
    void hasDefaults() {
        ShardSettings settings = bind(Map.of("lynse.data-dir", "data"));

        assertThat(settings)
                .isEqualTo(
                        new ShardSettings(
                                Path.of("data"),
                                false,
                                null,
                                null,
                                true,
                                true,
                                null,
                                null,
                                null,
                                null,
                                Duration.ofDays(1),
                                Duration.ofSeconds(1),
                                Duration.ofSeconds(30),
                                true,
                                Duration.ZERO,
                                "",
                                null,
                                null,
                                null,
                                null,
                                null));
        assertThat(engineOf(settings).kernels()).isTrue();
        assertThat(engineOf(settings).warmUp()).isTrue();
        assertThat(engineOf(settings).diskWatermarks()).isNull();
        assertThat(engineOf(settings).retention()).isEqualTo(RetentionLimits.DEFAULT);
    }

    @Test
    void passesSettingsToTheEngine() {
        ShardSettings settings =
                bind(
                        Map.of(
                                "lynse.data-dir",
                                "data/a",
                                "lynse.kernels",
                                "false",
                                "lynse.warm-up",
                                "false",
                                "lynse.disk-soft-free",
                                "2GB",
                                "lynse.disk-hard-free",
                                "1GB"));

        assertThat(engineOf(settings).directory()).isEqualTo(Path.of("data/a"));
        assertThat(engineOf(settings).kernels()).isFalse();
        assertThat(engineOf(settings).warmUp()).isFalse();
        assertThat(engineOf(settings).diskWatermarks()).isNotNull();
    }

    @Test
    void passesMemoryLimitsToTheEngine() {
        var limits =
                Map.of(
                        "lynse.graph-memory",
                        "3GB",
                        "lynse.graph-build-memory",
                        "1GB",
                        "lynse.quantized-memory",
                        "0",
                        "lynse.code-index-memory",
                        "2MB",
                        "lynse.field-index-memory",
                        "1MB");

        var engine = engineOf(bind(limits));

        assertThat(engine.indexMemory())
                .isEqualTo(new IndexMemory(3L << 30, 1 << 30, 2 << 20, 1 << 20));
        assertThat(engine.quantization().bytesMax()).isZero();
    }

    @Test
    void rejectsIndexLimitsThatExceedTheHeap() {
        var factory = new MemberSettingsFactory(bind(Map.of("lynse.code-index-memory", "9TB")));

        assertThatThrownBy(() -> engineOf(factory.shard()))
                .hasMessageContaining("lynse.code-index-memory");
    }

    @Test
    void bindsLogRetention() {
        ShardSettings settings =
                bind(Map.of("lynse.log-follower-bytes", "512MB", "lynse.log-pin-age", "2h"));

        assertThat(engineOf(settings).retention())
                .isEqualTo(new RetentionLimits(512 << 20, Duration.ofHours(2)));
        assertThatThrownBy(() -> bind(Map.of("lynse.log-follower-bytes", "-1MB")))
                .rootCause()
                .hasMessageContaining("lynse.log-follower-bytes");
        assertThatThrownBy(() -> bind(Map.of("lynse.log-pin-age", "0s")))
                .rootCause()
                .hasMessageContaining("lynse.log-pin-age");
    }

    @Test
    void bindsTransferRate() {
        assertThat(new MemberSettingsFactory(bind(Map.of())).catchUp())
                .isEqualTo(CatchUpSettings.DEFAULT);
        assertThat(
                        new MemberSettingsFactory(bind(Map.of("lynse.catch-up-mb-per-sec", "3")))
                                .catchUp()
                                .bytesPerSecond())
                .isEqualTo(3_000_000);
        assertThatThrownBy(() -> bind(Map.of("lynse.catch-up-mb-per-sec", "0")))
                .rootCause()
                .hasMessageContaining("lynse.catch-up-mb-per-sec");
    }

    @Test
    void bindsScrubInterval() {
        var factory = new MemberSettingsFactory(bind(Map.of("lynse.scrub-interval", "7d")));

        assertThat(engineOf(factory.shard()).scrubInterval()).isEqualTo(Duration.ofDays(7));
        assertThatThrownBy(() -> bind(Map.of("lynse.scrub-interval", "0s")))
                .rootCause()
                .hasMessageContaining("lynse.scrub-interval");
    }

    @Test
    void bindsScrubRate() {
        assertThat(engineOf(bind(Map.of("lynse.scrub-mb-per-sec", "3"))).scrubBytesPerSecond())
                .isEqualTo(3_000_000);
        assertThat(engineOf(bind(Map.of("lynse.scrub-mb-per-sec", "0"))).scrubBytesPerSecond())
                .isZero();
        assertThatThrownBy(() -> bind(Map.of("lynse.scrub-mb-per-sec", "-1")))
                .rootCause()
                .hasMessageContaining("lynse.scrub-mb-per-sec");
    }

    @Test
    void readLeasesCanBeTurnedOff() {
        var settings = new MemberSettingsFactory(bind(Map.of("lynse.read-leases", "false")));

        assertThat(settings.replication().readLeases()).isFalse();
    }

    @Test
    void bindsReplicationTimeout() {
        assertThat(new MemberSettingsFactory(bind(Map.of())).replication())
                .isEqualTo(MemberDriver.SETTINGS);
        assertThat(
                        new MemberSettingsFactory(bind(Map.of("lynse.replication-timeout", "3s")))
                                .replication()
                                .replicationTimeout())
                .isEqualTo(Duration.ofSeconds(3));
        assertThatThrownBy(() -> bind(Map.of("lynse.replication-timeout", "499ms")))
                .rootCause()
                .hasMessageContaining("lynse.replication-timeout");
        assertThatThrownBy(() -> bind(Map.of("lynse.replication-timeout", "11s")))
                .rootCause()
                .hasMessageContaining("lynse.replication-timeout");
    }

    @Test
    void bindsChecksumInterval() {
        assertThat(bind(Map.of("lynse.checksum-interval", "5m")).checksumInterval())
                .isEqualTo(Duration.ofMinutes(5));
        assertThatThrownBy(() -> bind(Map.of("lynse.checksum-interval", "0s")))
                .rootCause()
                .hasMessageContaining("lynse.checksum-interval");
    }

    @Test
    void bindsStopWait() {
        assertThat(bind(Map.of("lynse.stop-wait", "30s")).stopWait())
                .isEqualTo(Duration.ofSeconds(30));
        assertThatThrownBy(() -> bind(Map.of("lynse.stop-wait", "-1s")))
                .rootCause()
                .hasMessageContaining("lynse.stop-wait");
    }

    @Test
    void rejectsOneWatermarkWithoutTheOther() {
        assertThatThrownBy(() -> bind(Map.of("lynse.disk-soft-free", "2GB")))
                .isInstanceOf(BindException.class)
                .rootCause()
                .hasMessageContaining("must be set together");
    }

    private static ShardSettings bind(Map<String, String> properties) {
        return new Binder(new MapConfigurationPropertySource(properties))
                .bindOrCreate("lynse", ShardSettings.class);
    }

    private static EngineSettings engineOf(ShardSettings shard) {
        return new MemberSettingsFactory(shard).engineIn(shard.dataDir());
    }
}
