package io.lynse.http.ingest;

import io.lynse.backend.LogBackend;
import io.lynse.http.auth.Caller;
import io.lynse.http.auth.KeyScope;
import io.lynse.http.quota.StorageQuotas;
import io.lynse.http.scope.ScopedLogBackend;
import io.lynse.ingest.IngestMeters;
import io.lynse.ingest.IngestProtocol;
import io.lynse.ingest.ListenerBatch;
import io.lynse.ingest.RetryKeys;
import io.lynse.ingest.StreamBuckets;
import io.lynse.maintenance.retention.ActiveLogSettings;
import io.lynse.model.request.Deadline;
import io.micrometer.core.instrument.MeterRegistry;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

import java.io.IOException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/** Starts the ingest requests of all protocols. */
public final class IngestService {
    private final Supplier<LogBackend> backend;
    private final StorageQuotas quotas;
    private final ActiveLogSettings settings;
    private final Duration requestTimeout;
    private final RetryKeys retryKeys = new RetryKeys();
    private final StreamBuckets buckets = new StreamBuckets(System::nanoTime);
    private final Map<IngestProtocol, IngestMeters> meters = new EnumMap<>(IngestProtocol.class);

    IngestService(
            Supplier<LogBackend> backend,
            StorageQuotas quotas,
            ActiveLogSettings settings,
            Duration requestTimeout,
            MeterRegistry registry) {
        this.backend = backend;
        this.quotas = quotas;
        this.settings = settings;
        this.requestTimeout = requestTimeout;
        for (IngestProtocol protocol : IngestProtocol.values())
            meters.put(protocol, IngestMeters.register(registry, protocol));
    }

    /** Starts the request that the calling thread serves, and reports in its response headers. */
    public IngestRequest begin(HttpServletRequest request, IngestProtocol protocol)
            throws IOException {
        var exchange = (ServletRequestAttributes) RequestContextHolder.currentRequestAttributes();
        return begin(request, Objects.requireNonNull(exchange.getResponse()), protocol);
    }

    /** Starts a request that the calling thread serves outside Spring MVC. */
    public IngestRequest begin(
            HttpServletRequest request, HttpServletResponse response, IngestProtocol protocol)
            throws IOException {
        KeyScope scope = Caller.scope();
        return new IngestRequest(
                request,
                response,
                ScopedLogBackend.forCaller(backend.get(), quotas),
                settings,
                retryKeys,
                buckets,
                stream -> scope.allows(KeyScope.Kind.STREAM, stream),
                Objects.requireNonNull(meters.get(protocol)),
                Deadline.after(requestTimeout));
    }

    /**
     * Starts a batch outside any HTTP request.
     *
     * @param zone the zone of times that have none
     */
    public ListenerBatch beginBatch(IngestProtocol protocol, ZoneId zone) {
        return new ListenerBatch(
                backend.get(),
                settings,
                buckets,
                Objects.requireNonNull(meters.get(protocol)),
                zone);
    }
}
