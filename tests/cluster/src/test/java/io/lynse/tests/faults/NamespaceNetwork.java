package io.lynse.tests.faults;

import io.lynse.testkit.process.Node;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A test network with one network namespace and address per node, all bridged to the host. Packets
 * are dropped or rejected in the node's own namespace, in one or both directions. The bridge also
 * has its own namespace, so that the host's firewall does not interfere. The network can also delay
 * every packet. Requires root.
 */
public final class NamespaceNetwork implements AutoCloseable {

    private static final int PORT = 7638;
    private static final int HOST_OCTET = 254;
    private static final String PREFIX = "lynse-faults-";

    private final String name;
    private final String device;
    private final String subnet;
    private final List<String> namespaces = new ArrayList<>();
    private final Duration delay;
    private final List<DelayedLink> relays = new ArrayList<>();
    private boolean hasNetem;

    private NamespaceNetwork(Duration delay) throws IOException {
        this.delay = delay;
        long pid = ProcessHandle.current().pid();
        name = PREFIX + pid + "-";
        device = "lyf" + pid;
        subnet = freeSubnet(pid);
    }

    private static String freeSubnet(long seed) throws IOException {
        for (long i = seed; i < seed + 256; i++) {
            String subnet = "10.213." + i % 256;
            if (Shell.run("ip route show " + subnet + ".0/24").isBlank()) return subnet;
        }
        throw new IOException("no free subnet in 10.213.0.0/16");
    }

    static NamespaceNetwork open(int nodeCount) throws IOException {
        return open(nodeCount, Duration.ZERO);
    }

    /** Opens a network in which a packet between any two nodes or the host takes this long. */
    public static NamespaceNetwork open(int nodeCount, Duration delay) throws IOException {
        deleteAbandoned();
        var network = new NamespaceNetwork(delay);
        try {
            network.connect(nodeCount);
            return network;
        } catch (IOException failed) {
            network.close();
            throw failed;
        }
    }

    private void connect(int nodeCount) throws IOException {
        String bridge = addNamespace("switch");
        Shell.run("ip -n " + bridge + " link add hub type bridge");
        Shell.run("ip -n " + bridge + " link set hub up");
        hasNetem = delay.isPositive() && supportsNetem(bridge);
        addLink(device, bridge, "outside");
        Shell.run("ip addr add " + subnet + "." + HOST_OCTET + "/24 dev " + device);
        Shell.run("ip link set " + device + " up");
        if (hasNetem) Shell.run("tc " + netem(device));
        for (int index = 0; index < nodeCount; index++) {
            String namespace = addNamespace(Integer.toString(index));
            String end = device + "n";
            addLink(end, bridge, "p" + index);
            Shell.run("ip link set " + end + " netns " + namespace + " name eth0");
            if (hasNetem) Shell.run("tc -n " + namespace + " " + netem("eth0"));
            Shell.run("ip -n " + namespace + " addr add " + host(index) + "/24 dev eth0");
            Shell.run("ip -n " + namespace + " link set eth0 up");
            Shell.run("ip -n " + namespace + " link set lo up");
        }
        Shell.run(inNamespace(0, "iptables", "-L", "INPUT"));
    }

    /** Links a new device in the host's namespace to a new port of the bridge. */
    private void addLink(String end, String bridge, String port) throws IOException {
        if (delay.isPositive() && !hasNetem) {
            String peer = device + "p";
            relays.add(DelayedLink.open(end, peer, delay));
            Shell.run("ip link set " + peer + " netns " + bridge + " name " + port);
        } else {
            Shell.run("ip link add " + end + " type veth peer name " + port + " netns " + bridge);
        }
        attachToBridge(bridge, port);
    }

    private boolean supportsNetem(String namespace) {
        try {
            Shell.run("tc -n " + namespace + " " + netem("lo"));
            return true;
        } catch (IOException unsupported) {
            return false;
        }
    }

    private String netem(String link) {
        return "qdisc add dev " + link + " root netem delay " + delay.toNanos() / 1000 + "us";
    }

    /** Returns the name of the mechanism that delays the packets. */
    public String delayMechanism() {
        if (!delay.isPositive()) return "no delay";
        return hasNetem ? "netem" : "a relay in user space";
    }

    private String addNamespace(String suffix) throws IOException {
        Shell.run("ip netns add " + name + suffix);
        namespaces.add(name + suffix);
        return name + suffix;
    }

    private static void attachToBridge(String bridge, String link) throws IOException {
        Shell.run("ip -n " + bridge + " link set " + link + " master hub");
        Shell.run("ip -n " + bridge + " link set " + link + " up");
    }

    private String host(int index) {
        return subnet + "." + (index + 1);
    }

    public Node.Address nodeAddress(int index) {
        return new Node.Address(host(index), PORT, nsenterPrefix(index));
    }

    private List<String> nsenterPrefix(int index) {
        return List.of("nsenter", "--net=/run/netns/" + name + index);
    }

    private List<String> inNamespace(int index, String... command) {
        var arguments = new ArrayList<>(nsenterPrefix(index));
        arguments.addAll(List.of(command));
        return arguments;
    }

    /** Adds a partition to those already in effect for a node. */
    void partition(int index, Partition partition) throws IOException {
        for (int other : partition.others()) addRules(index, host(other), partition);
        if (partition.includesClients()) addRules(index, subnet + "." + HOST_OCTET, partition);
    }

    private void addRules(int index, String other, Partition partition) throws IOException {
        var target =
                new ArrayList<>(List.of("-p", "tcp", "-j", partition.resets() ? "REJECT" : "DROP"));
        if (partition.resets()) target.addAll(List.of("--reject-with", "tcp-reset"));
        if (partition.direction() != Partition.Direction.OUT) {
            addRule(index, List.of("-A", "INPUT", "-s", other), target);
        }
        if (partition.direction() != Partition.Direction.IN) {
            addRule(index, List.of("-A", "OUTPUT", "-d", other), target);
        }
    }

    private void addRule(int index, List<String> match, List<String> target) throws IOException {
        var command = inNamespace(index, "iptables", "-w");
        command.addAll(match);
        command.addAll(target);
        Shell.run(command);
    }

    /** Removes all partitions of a node. */
    void heal(int index) throws IOException {
        Shell.run(inNamespace(index, "iptables", "-w", "-F"));
    }

    /** Deletes the namespaces that a killed test run left behind. */
    private static void deleteAbandoned() throws IOException {
        for (String line : Shell.run("ip netns list").lines().toList()) {
            String namespace = line.split(" ")[0];
            if (!namespace.startsWith(PREFIX)) continue;
            long pid = Long.parseLong(namespace.substring(PREFIX.length()).split("-")[0]);
            if (ProcessHandle.of(pid).isEmpty()) Shell.run("ip netns del " + namespace);
        }
    }

    /** Deletes the namespaces, which also deletes their veth links. */
    @Override
    public void close() throws IOException {
        relays.forEach(DelayedLink::close);
        relays.clear();
        for (String namespace : namespaces) Shell.run("ip netns del " + namespace);
        namespaces.clear();
    }
}
