package io.lynse.tests.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A simulated network that delays, duplicates, reorders and drops messages. Connections to
 * processes that are down fail immediately.
 *
 * <p>An address is {@code MACHINE} or {@code MACHINE/MEMBER}. A partition is between machines.
 */
public final class SimNetwork {

    private static final long LATENCY_MIN = 100_000;
    private static final long LATENCY_MAX = 2 * World.MILLI;

    private record Link(String from, String to) {}

    private final World world;
    private final RandomSource random;
    private final Set<Link> cut = new HashSet<>();
    private final Map<Link, Long> lastDelivery = new HashMap<>();
    private final Map<String, Endpoint> processes = new HashMap<>();
    private double loss;
    private double duplication;
    private double reordering;

    /** Reports whether a process is listening. */
    public interface Endpoint {
        boolean isListening();
    }

    public SimNetwork(World world) {
        this.world = world;
        random = world.randomSource("network");
    }

    /** Returns a URI without its scheme. */
    public static String addressOf(String uri) {
        return uri.substring(uri.indexOf("://") + "://".length());
    }

    private static String machineOf(String address) {
        int slash = address.indexOf('/');
        return slash < 0 ? address : address.substring(0, slash);
    }

    public void register(String address, Endpoint process) {
        processes.put(address, process);
    }

    public void setUnreliability(double loss, double duplication, double reordering) {
        this.loss = loss;
        this.duplication = duplication;
        this.reordering = reordering;
    }

    public void cut(String from, String to) {
        cut.add(new Link(from, to));
    }

    public void heal(String from, String to) {
        cut.remove(new Link(from, to));
    }

    public void healAll() {
        cut.clear();
        setUnreliability(0, 0, 0);
    }

    /**
     * Returns whether a connection attempt would get "connection refused": the machine is
     * reachable, but no process listens.
     */
    boolean isConnectionRefused(String from, String to) {
        Endpoint process = processes.get(to);
        return process != null && !process.isListening() && !isCut(from, to) && !isCut(to, from);
    }

    public boolean isCut(String from, String to) {
        return !cut.isEmpty() && cut.contains(new Link(machineOf(from), machineOf(to)));
    }

    /**
     * Sends a message.
     *
     * @param deliver runs at the receiver, which may be down by then
     */
    public void send(String from, String to, Runnable deliver) {
        world.counts.messages++;
        var link = new Link(from, to);
        if (isCut(from, to) || random.chance(loss)) return;
        for (int copies = random.chance(duplication) ? 2 : 1; copies > 0; copies--) {
            long at = world.now() + random.between(LATENCY_MIN, LATENCY_MAX);
            if (random.chance(reordering)) {
                at += random.between(0, 50 * World.MILLI);
            } else {
                at = Math.max(at, lastDelivery.getOrDefault(link, 0L));
                lastDelivery.put(link, at);
            }
            world.schedule(
                    at - world.now(),
                    () -> {
                        if (!isCut(from, to)) deliver.run();
                    });
        }
    }

    List<String> addresses() {
        return new ArrayList<>(new java.util.TreeSet<>(processes.keySet()));
    }
}
