package io.lynse.http.upgrade;

import io.lynse.backend.status.Upgrade;
import io.lynse.backend.status.UpgradeStatus;
import io.lynse.model.version.FormatLevel;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

import java.util.function.Predicate;

/** Exports the {@link UpgradeStatus}. The values are NaN on a shard node of a cluster. */
public final class UpgradeMetrics implements MeterBinder {
    private final Upgrade upgrade;

    public UpgradeMetrics(Upgrade upgrade) {
        this.upgrade = upgrade;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("lynse.upgrade.finalized", () -> flag(UpgradeStatus::isFinalized))
                .register(registry);
        for (String release : FormatLevel.releases()) {
            Gauge.builder(
                            "lynse.upgrade.oldest.release",
                            () -> flag(status -> status.oldestRelease().equals(release)))
                    .tag("version", release)
                    .register(registry);
        }
    }

    private double flag(Predicate<UpgradeStatus> condition) {
        return upgrade.status()
                .map(status -> condition.test(status) ? 1.0 : 0.0)
                .orElse(Double.NaN);
    }
}
