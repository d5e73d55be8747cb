package io.lynse.cli.transfer;

import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.Target;

import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

import java.time.Duration;

/** The options that size and retry the requests of an import or an export. */
final class RequestOptions {

    private static final int BATCH_ROWS_MAX = 10_000;

    @Option(
            names = "--batch-rows",
            paramLabel = "N",
            defaultValue = "1000",
            description = "the maximum number of rows per request; default ${DEFAULT-VALUE}")
    private int batchRows;

    @Option(
            names = "--retry-secs",
            paramLabel = "N",
            defaultValue = "60",
            description =
                    "how long to retry a request after a temporary failure; default"
                            + " ${DEFAULT-VALUE}")
    private int retrySeconds;

    void validate(CommandLine command) {
        if (batchRows < 1 || batchRows > BATCH_ROWS_MAX) {
            throw new ParameterException(
                    command, "--batch-rows must be from 1 to " + BATCH_ROWS_MAX);
        }
        if (retrySeconds < 0)
            throw new ParameterException(command, "--retry-secs must not be negative");
    }

    int batchRows() {
        return batchRows;
    }

    RemoteCollection collection(LynseClient client, Target target, TransferProgress progress) {
        return new RemoteCollection(
                client, target, Duration.ofSeconds(retrySeconds), progress::warn);
    }
}
