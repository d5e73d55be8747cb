package io.lynse.tests.simulation;

/**
 * The clocks of one machine. The monotonic clock gets a new origin at every boot, runs at a varying
 * rate within 5% of real time, and stops while the machine is suspended. The wall clock follows it,
 * but can also jump forward and back.
 */
final class SimClock {

    private final World world;
    private final RandomSource random;
    private double rate;
    private long changedAt; // in simulation time
    private long monotonicAtChange;
    private long wallOffset; // relative to the monotonic clock
    private boolean suspended;
    private long suspendedAt;
    private long setBackAt = Long.MIN_VALUE; // the wall clock's last jump back, in simulation time
    private long wokeAt; // in simulation time

    SimClock(World world, String machine) {
        this.world = world;
        random = world.randomSource("clock " + machine);
        drift();
        boot();
    }

    long nanos() {
        return suspended
                ? monotonicAtChange
                : monotonicAtChange + (long) ((world.now() - changedAt) * rate);
    }

    /**
     * Returns the simulation time until the monotonic clock reaches {@code nanos}, at its current
     * rate.
     */
    long until(long nanos) {
        return (long) Math.ceil((nanos - nanos()) / rate) + 1;
    }

    long wallNanos() {
        return nanos() + wallOffset;
    }

    long wallMillis() {
        return wallNanos() / World.MILLI;
    }

    /** Resets the monotonic clock to a random origin. The wall clock is unaffected. */
    void boot() {
        long wall = wallNanos();
        changedAt = world.now();
        monotonicAtChange = random.between(0, 1_000 * World.SECOND);
        wallOffset = wall - monotonicAtChange;
    }

    /** Changes the clock's rate. */
    void drift() {
        monotonicAtChange = nanos();
        changedAt = world.now();
        rate = 0.95 + random.fraction() * 0.1;
    }

    /** Makes the wall clock jump forward or back. */
    void jumpWallClock() {
        long jump = random.between(-30 * World.SECOND, 30 * World.SECOND);
        wallOffset += jump;
        if (jump < 0) setBackAt = world.now();
    }

    /**
     * Returns whether the wall clock was set back around a suspend that has just ended. Neither
     * clock may then show that the time has passed.
     */
    boolean mayHideSuspend() {
        return wokeAt > 0
                && world.now() - wokeAt < World.SECOND
                && setBackAt > suspendedAt - World.SECOND;
    }

    void suspend() {
        monotonicAtChange = nanos();
        suspended = true;
        suspendedAt = world.now();
    }

    long wokeAt() {
        return wokeAt;
    }

    boolean isSuspended() {
        return suspended;
    }

    void wake() {
        if (!suspended) return;
        suspended = false;
        wokeAt = world.now();
        changedAt = world.now();
        wallOffset += world.now() - suspendedAt;
    }
}
