package io.lynse.net;

import org.slf4j.Logger;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Warns about rejected calls at most once a minute, because any caller can cause them. */
public final class RejectionLog {

    private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Logger log;
    private final String message;
    private final LongSupplier nanoClock;
    private final AtomicLong nextNanos;

    public RejectionLog(Logger log, String message) {
        this(log, message, System::nanoTime);
    }

    RejectionLog(Logger log, String message, LongSupplier nanoClock) {
        this.log = log;
        this.message = message;
        this.nanoClock = nanoClock;
        this.nextNanos = new AtomicLong(nanoClock.getAsLong());
    }

    public void warn(String caller, String reason) {
        long now = nanoClock.getAsLong();
        long next = nextNanos.get();
        if (now - next < 0 || !nextNanos.compareAndSet(next, now + INTERVAL_NANOS)) return;
        log.atWarn().addKeyValue("caller", caller).addKeyValue("reason", reason).log(message);
    }
}
