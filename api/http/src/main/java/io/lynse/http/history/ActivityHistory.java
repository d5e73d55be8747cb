package io.lynse.http.history;

import io.lynse.http.meter.RequestActivity;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;

/** Samples the request activity of this process, and keeps one hour of samples. Thread-safe. */
public final class ActivityHistory implements AutoCloseable {
    static final Duration INTERVAL = Duration.ofSeconds(5);
    static final int SAMPLES_MAX = (int) Duration.ofHours(1).dividedBy(INTERVAL);

    private final RequestActivity activity;
    private final ArrayDeque<ActivitySample> samples = new ArrayDeque<>();

    /** A platform thread, because busy virtual threads would delay a virtual one. */
    private final Thread sampler =
            Thread.ofPlatform().daemon().name("lynse-activity").unstarted(this::run);

    public ActivityHistory(RequestActivity activity) {
        this.activity = activity;
    }

    public void start() {
        sampler.start();
    }

    /** Ends the current interval. Sample times always increase, even if the clock is set back. */
    synchronized void sample(long epochSecond, Duration length) {
        while (!samples.isEmpty() && samples.getLast().epochSecond() >= epochSecond) {
            samples.removeLast();
        }
        if (samples.size() == SAMPLES_MAX) samples.removeFirst();
        samples.addLast(new ActivitySample(epochSecond, length, activity.drain()));
    }

    /** Returns the samples that are newer than the given time, oldest first. */
    synchronized List<ActivitySample> after(long epochSecond) {
        return samples.stream().filter(sample -> sample.epochSecond() > epochSecond).toList();
    }

    private void run() {
        long intervalMillis = INTERVAL.toMillis();
        long startNanos = System.nanoTime();
        try {
            while (true) {
                // Intervals end at multiples of their length, so the samples of several processes
                // have equal times and can be added. No interval is shorter than half the length.
                long nowMillis = System.currentTimeMillis();
                long endMillis =
                        Math.ceilDiv(nowMillis + intervalMillis / 2, intervalMillis)
                                * intervalMillis;
                Thread.sleep(endMillis - nowMillis);
                long endNanos = System.nanoTime();
                sample(endMillis / 1000, Duration.ofNanos(endNanos - startNanos));
                startNanos = endNanos;
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        sampler.interrupt();
    }
}
