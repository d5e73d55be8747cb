package io.lynse.cli.cluster;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.stream.Collectors;

/**
 * A small shell process that cleans up if this JVM is killed with SIGKILL. It reads process ids and
 * a directory from its standard input. If the input ends without a {@code dismiss} command, it
 * stops the processes and deletes the directory.
 */
final class Watchdog implements AutoCloseable {

    // A node can be slow to stop, so the directory is deleted only after all nodes have exited.
    // Ctrl-C signals the whole process group, so the watchdog ignores signals in order to outlive
    // this JVM.
    private static final String SCRIPT =
            """
            trap '' INT TERM HUP
            pids='' folder=''
            while read -r word rest; do
              case $word in
                nodes) pids=$rest ;;
                folder) folder=$rest ;;
                dismiss) exit 0 ;;
              esac
            done
            for pid in $pids; do kill "$pid" 2>/dev/null; done
            tries=0
            while [ $tries -lt 50 ]; do
              alive=''
              for pid in $pids; do kill -0 "$pid" 2>/dev/null && alive=yes; done
              [ -n "$alive" ] || break
              sleep 0.2
              tries=$((tries + 1))
            done
            for pid in $pids; do kill -9 "$pid" 2>/dev/null; done
            [ -z "$folder" ] || rm -rf "$folder"
            """;

    private final PrintStream commands;

    private Watchdog(Process shell) {
        this.commands = new PrintStream(shell.getOutputStream(), true, StandardCharsets.UTF_8);
    }

    /**
     * Starts the watchdog.
     *
     * @param directory the directory to delete recursively
     */
    static Watchdog start(Path directory) throws IOException {
        var watchdog =
                new Watchdog(
                        new ProcessBuilder("/bin/sh", "-c", SCRIPT)
                                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                                .redirectError(ProcessBuilder.Redirect.DISCARD)
                                .start());
        watchdog.commands.println("folder " + directory.toAbsolutePath());
        return watchdog;
    }

    /** Replaces the watched processes, because the id of an exited process can be reused. */
    void watch(Collection<Process> nodes) {
        commands.println(
                nodes.stream()
                        .filter(Process::isAlive)
                        .map(node -> Long.toString(node.pid()))
                        .collect(Collectors.joining(" ", "nodes ", "")));
    }

    /** Stops the watchdog without cleaning up. */
    @Override
    public void close() {
        commands.println("dismiss");
        commands.close();
    }
}
