package io.lynse.net;

import java.time.Duration;

/** Waits between the attempts of a call. */
public final class Retries {

    private Retries() {}

    /** Sleeps. If the thread is interrupted, keeps its interrupt status and returns false. */
    public static boolean backOff(Duration time) {
        try {
            Thread.sleep(time);
            return true;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
