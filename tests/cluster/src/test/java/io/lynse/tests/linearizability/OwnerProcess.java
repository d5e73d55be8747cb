package io.lynse.tests.linearizability;

import static org.awaitility.Awaitility.await;

import io.lynse.testkit.process.LynseProcess;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * One metadata owner across restarts. Its port, directory and log file stay the same. Its output
 * goes to {@code owner-N.log}.
 */
final class OwnerProcess implements AutoCloseable {

    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    /** The processes are short-lived, so the C2 compiler would cost more than it gains. */
    private static final List<String> JVM =
            List.of(
                    "-XX:TieredStopAtLevel=1",
                    "-XX:ReservedCodeCacheSize=240m",
                    "-XX:MetaspaceSize=64m",
                    "-XX:+UseSerialGC",
                    "-Xmx256m",
                    "--add-modules",
                    "jdk.incubator.vector",
                    "--enable-native-access=ALL-UNNAMED",
                    "--sun-misc-unsafe-memory-access=allow",
                    "-Dlogback.configurationFile=logback-owner.xml");

    private final int number;
    private final Path directory;
    private final ProxyNetwork network;
    private @Nullable LynseProcess process;

    OwnerProcess(int number, Path directory, ProxyNetwork network) throws IOException {
        this.number = number;
        this.directory = directory;
        this.network = network;
        Files.writeString(hostsFile(), network.hosts(number));
    }

    private Path hostsFile() {
        return directory.resolve("hosts-" + number);
    }

    /** Starts the process without waiting for it. */
    void start() throws IOException {
        var command = new ArrayList<>(JVM);
        command.add("-Djdk.net.hosts.file=" + hostsFile());
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.add(OwnerMain.class.getName());
        command.addAll(
                List.of(
                        directory.resolve(ProxyNetwork.name(number)).toString(),
                        Integer.toString(network.address(number).getPort())));
        process = LynseProcess.startJvm(ProxyNetwork.name(number), directory, command);
    }

    void awaitListening() {
        await().atMost(START_TIMEOUT).pollInterval(Duration.ofMillis(20)).until(this::isListening);
    }

    boolean isListening() {
        running().assertAlive();
        try (var socket = new Socket()) {
            socket.connect(network.address(number));
            return true;
        } catch (IOException notYet) {
            return false;
        }
    }

    /** Sends SIGKILL and waits for the process to exit. */
    void kill() {
        running().kill();
    }

    /** Sends SIGSTOP. The process freezes, and its connections stay open. */
    void pause() throws IOException {
        running().signal("STOP");
    }

    void resume() throws IOException {
        running().signal("CONT");
    }

    private LynseProcess running() {
        if (process == null) {
            throw new IllegalStateException(ProxyNetwork.name(number) + " was never started");
        }
        return process;
    }

    @Override
    public void close() {
        if (process != null) process.close();
    }
}
