package io.lynse.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

import java.util.concurrent.Callable;

/**
 * A placeholder that lists {@code serve} in the help text. For this command, {@code bin/lynse}
 * starts the service's jar directly.
 */
@Command(
        name = "serve",
        aliases = "run",
        description = {
            "Starts a shard node, or a coordinator if --role coordinator is given.",
            "See lynse serve --help and lynse serve --role coordinator --help for the options."
        })
final class ServeHelpCommand implements Callable<Integer> {

    @Unmatched private String[] arguments = {};

    @Override
    public Integer call() {
        throw new CommandFailedException(
                "run bin/lynse serve "
                        + String.join(" ", arguments).strip()
                        + " instead: the launcher starts the service from its own jar");
    }
}
