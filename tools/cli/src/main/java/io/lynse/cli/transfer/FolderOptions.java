package io.lynse.cli.transfer;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

import java.io.IOException;
import java.nio.file.Path;

/** The options that apply only to the import of a folder. */
final class FolderOptions {

    @Option(
            names = "--source",
            paramLabel = "NAME",
            description = "folder: identifies its rows; default a hash of its absolute path")
    private @Nullable String source;

    @Option(names = "--prune", description = "folder: delete the chunks of removed files")
    private boolean prune;

    @Option(
            names = "--chunk-size",
            paramLabel = "N",
            defaultValue = "800",
            description = "folder: the most characters per chunk; default ${DEFAULT-VALUE}")
    private int chunkSize;

    void validate(CommandLine command) {
        if (chunkSize < 100 || chunkSize > 32_000) {
            throw new ParameterException(command, "--chunk-size must be from 100 to 32000");
        }
        if (source != null && !source.matches("[A-Za-z0-9._-]{1,100}")) {
            throw new ParameterException(
                    command,
                    "--source must have 1 to 100 ASCII letters, digits, dots, underscores or"
                            + " hyphens");
        }
    }

    /** Returns a name that needs no escaping in a filter or an id. */
    String source(Path folder) throws IOException {
        return source != null
                ? source
                : ChunkStore.checksum(folder.toRealPath().toUri().toString());
    }

    boolean prune() {
        return prune;
    }

    int chunkSize() {
        return chunkSize;
    }
}
