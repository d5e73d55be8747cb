package io.lynse.http.app;

import io.lynse.error.LynseException;
import io.lynse.http.backend.CatalogOperations;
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

/** The original's metrics of a whole server (wire contract 3), as far as this layer knows them, and whether it is ready. */
final class ServiceMeters implements MeterBinder {

    private static final Path PROCESS_STATUS = Path.of("/proc/self/status");
    private static final Pattern RESIDENT_KIB = Pattern.compile("^VmRSS:\\s+(\\d+) kB$", Pattern.MULTILINE);

    private final CatalogOperations catalog;
    private final ServiceFace face;
    private final double startSeconds = System.currentTimeMillis() / 1000.0;

    ServiceMeters(CatalogOperations catalog, ServiceFace face) {
        this.catalog = catalog;
        this.face = face;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("lynsedb.up", () -> 1).register(registry);
        Gauge.builder("lynse.ready", face, self -> self.readiness().ready() ? 1 : 0).description("1 while /readyz answers 200").register(registry);
        TimeGauge.builder("lynsedb.server.start.time", () -> startSeconds, TimeUnit.SECONDS).register(registry);
        // The names end in _total, which the client library gives to counters alone; so counters they are, though they may fall.
        FunctionCounter.builder("lynsedb.databases", catalog, told(all -> all.listDatabases().size())).register(registry);
        FunctionCounter.builder("lynsedb.collections", catalog, told(ServiceMeters::collections)).register(registry);
        Gauge.builder("lynsedb.process.resident.memory", () -> residentBytes(PROCESS_STATUS)).baseUnit("bytes").register(registry);
    }

    /** NaN while the service cannot tell (a copy in quarantine): one failure would cost all other metrics. */
    private static ToDoubleFunction<CatalogOperations> told(ToDoubleFunction<CatalogOperations> count) {
        return catalog -> {
            try {
                return count.applyAsDouble(catalog);
            } catch (LynseException unavailable) {
                return Double.NaN;
            }
        };
    }

    private static double collections(CatalogOperations catalog) {
        return catalog.listDatabases().stream().mapToInt(name -> catalog.databaseExists(name) ? catalog.listCollections(name).size() : 0).sum();
    }

    /**
     * Returns the resident set size, or NaN if the system does not report it.
     * @param status a Linux process status file; it counts in KiB, whereas {@code statm} counts in pages of unknown size
     */
    static double residentBytes(Path status) {
        try {
            Matcher resident = RESIDENT_KIB.matcher(Files.readString(status, StandardCharsets.ISO_8859_1));
            return resident.find() ? Long.parseLong(resident.group(1)) * 1024.0 : Double.NaN;
        } catch (IOException | RuntimeException unknown) {
            return Double.NaN;
        }
    }
}
