package io.lynse.tests.faults;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Runs system commands that Java has no API for, such as network and file system setup. */
final class Shell {

    private Shell() {}

    /**
     * Runs a command and returns its output.
     *
     * @throws IOException if the command fails; the message includes its output
     */
    static String run(List<String> command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            int code = process.waitFor();
            if (code != 0) {
                throw new IOException(
                        String.join(" ", command) + " exited with " + code + ": " + output.strip());
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", interrupted);
        }
        return output;
    }

    /** Runs a command whose arguments are separated by spaces. No argument may contain a space. */
    static String run(String command) throws IOException {
        return run(List.of(command.split(" ")));
    }
}
