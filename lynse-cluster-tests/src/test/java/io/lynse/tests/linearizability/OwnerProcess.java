package io.lynse.tests.linearizability;

import static org.awaitility.Awaitility.await;

import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.Repository;
import java.io.File;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One owner over all its runs: port, folder and log stay, processes come and go. What it prints goes to {@code owner-N.log}. */
final class OwnerProcess implements AutoCloseable {

    private static final Duration START_TIMEOUT = Duration.ofSeconds(120);

    /** Short-lived: the second compiler costs more than it gives. */
    private static final List<String> JVM = List.of(
            "-XX:TieredStopAtLevel=1", "-XX:ReservedCodeCacheSize=240m", "-XX:MetaspaceSize=64m", "-XX:+UseSerialGC", "-Xmx256m", "--add-modules", "jdk.incubator.vector",
            "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow", "-Dlogback.configurationFile=logback-owner.xml");

    private final int number;
    private final Path folder;
    private final ProxyNetwork network;
    private @Nullable LynseProcess process;

    OwnerProcess(int number, Path folder, ProxyNetwork network) throws IOException {
        this.number = number;
        this.folder = folder;
        this.network = network;
        Files.writeString(hosts(), network.hosts(number));
    }

    private Path hosts() {
        return folder.resolve("hosts-" + number);
    }

    /** Returns at once. */
    void start() throws IOException {
        var command = new ArrayList<>(JVM);
        command.add("-Djdk.net.hosts.file=" + hosts());
        command.addAll(classes());
        command.add(OwnerMain.class.getName());
        command.addAll(List.of(folder.resolve(ProxyNetwork.name(number)).toString(), Integer.toString(network.address(number).getPort())));
        process = LynseProcess.startJvm(ProxyNetwork.name(number), folder, command);
    }

    /**
     * With {@code -Dlynse.packed=true}, after a build, those of the packed shard node: they are laid out for the JVM, which saves a third of a start. Otherwise those
     * just compiled, which may be newer.
     */
    private static List<String> classes() {
        Path packed = Repository.root().resolve("lynse-shard-service/target/start");
        Path archive = packed.resolve("classes.jsa");
        if (!Boolean.getBoolean("lynse.packed")) return List.of("-cp", System.getProperty("java.class.path"));
        String own = OwnerMain.class.getProtectionDomain().getCodeSource().getLocation().getPath();
        return List.of("-XX:SharedArchiveFile=" + archive, "-Xlog:cds*=off", "-Xlog:aot*=off", "-cp", packed.resolve("app.jar") + File.pathSeparator + own);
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

    /** SIGKILL. Returns when it is gone. */
    void kill() {
        running().kill();
    }

    /** SIGSTOP: it does nothing from one instruction to the next, and its connections stay. */
    void pause() throws IOException {
        running().signal("STOP");
    }

    void resume() throws IOException {
        running().signal("CONT");
    }

    private LynseProcess running() {
        if (process == null) throw new IllegalStateException(ProxyNetwork.name(number) + " was never started");
        return process;
    }

    @Override
    public void close() {
        if (process != null) process.close();
    }
}
