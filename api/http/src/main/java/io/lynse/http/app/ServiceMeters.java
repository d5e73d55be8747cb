package io.lynse.http.app;

import io.lynse.backend.CatalogOperations;
import io.lynse.error.LynseException;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Registers the readiness gauge, and those of LynseDB's server-wide metrics that the HTTP layer can
 * supply.
 */
final class ServiceMeters implements MeterBinder {

    private static final Path PROCESS_STATUS = Path.of("/proc/self/status");
    private static final Pattern RESIDENT_KIB =
            Pattern.compile("^VmRSS:\\s+(\\d+) kB$", Pattern.MULTILINE);

    private final CatalogOperations catalog;
    private final HealthChecks health;
    private final double startSeconds = System.currentTimeMillis() / 1000.0;

    ServiceMeters(CatalogOperations catalog, HealthChecks health) {
        this.catalog = catalog;
        this.health = health;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("lynsedb.up", () -> 1).register(registry);
        Gauge.builder("lynse.ready", health, self -> self.isReady() ? 1 : 0).register(registry);
        TimeGauge.builder("lynsedb.server.start.time", () -> startSeconds, TimeUnit.SECONDS)
                .register(registry);
        // The names must end in _total, which the client library allows only for counters. These
        // are therefore counters, although they can decrease.
        FunctionCounter.builder(
                        "lynsedb.databases",
                        catalog,
                        nanIfUnavailable(all -> all.listDatabases().size()))
                .register(registry);
        FunctionCounter.builder(
                        "lynsedb.collections",
                        catalog,
                        nanIfUnavailable(ServiceMeters::collections))
                .register(registry);
        Gauge.builder("lynsedb.process.resident.memory", () -> residentBytes(PROCESS_STATUS))
                .baseUnit("bytes")
                .register(registry);
    }

    /**
     * Makes a count return NaN while the service is unavailable, such as when its data is
     * quarantined. An exception would fail the whole scrape.
     */
    private static ToDoubleFunction<CatalogOperations> nanIfUnavailable(
            ToDoubleFunction<CatalogOperations> count) {
        return catalog -> {
            try {
                return count.applyAsDouble(catalog);
            } catch (LynseException unavailable) {
                return Double.NaN;
            }
        };
    }

    private static double collections(CatalogOperations catalog) {
        return catalog.listDatabases().stream()
                .mapToInt(name ->
                        catalog.databaseExists(name) ? catalog.listCollections(name).size() : 0)
                .sum();
    }

    /**
     * Returns the resident set size, or NaN if the system does not report it.
     *
     * @param status a Linux process status file; its unit is KiB, whereas {@code statm} uses pages
     *     of unknown size
     */
    static double residentBytes(Path status) {
        try {
            Matcher resident =
                    RESIDENT_KIB.matcher(Files.readString(status, StandardCharsets.ISO_8859_1));
            return resident.find() ? Long.parseLong(resident.group(1)) * 1024.0 : Double.NaN;
        } catch (IOException | RuntimeException unknown) {
            return Double.NaN;
        }
    }
}
