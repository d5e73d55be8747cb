package io.lynse.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

import java.util.concurrent.Callable;

/**
 * Lists {@code server} in the help. {@code bin/lynse} starts the node's jar instead of running this
 * command.
 */
@Command(
        name = "server",
        description = {
            "Starts a complete node, alone or in a cluster of equal nodes.",
            "See lynse server --help for the options."
        })
final class ServerHelpCommand implements Callable<Integer> {

    @Unmatched private String[] arguments = {};

    @Override
    public Integer call() {
        throw new CommandFailedException(
                ("run bin/lynse server " + String.join(" ", arguments)).strip()
                        + " instead: the launcher starts the node from its own jar");
    }
}
