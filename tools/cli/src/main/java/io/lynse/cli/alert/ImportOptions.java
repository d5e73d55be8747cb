package io.lynse.cli.alert;

import io.lynse.cli.CommandFailedException;
import io.lynse.cli.query.QueryText;
import io.lynse.text.TextFile;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Option;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The options of an import of Loki's rule files. The server parses the files. */
final class ImportOptions {
    @Option(
            names = "--dry-run",
            description = "check the files and list the changes, but change nothing")
    boolean dryRun;

    @Option(
            names = "--stream",
            paramLabel = "NAME",
            description =
                    "the only stream that the rules read, which is Loki's tenant; default all"
                            + " streams")
    @Nullable String stream;

    @Option(
            names = "--external-label",
            paramLabel = "NAME=TEXT",
            description = "one of the external_labels of Loki's ruler; repeatable")
    private @Nullable Map<String, String> externalLabels;

    @Option(
            names = "--skip-refused",
            description = "import the other rules if some are refused, such as recording rules")
    private boolean skipRefused;

    @Option(
            names = "--prune",
            description =
                    "delete the imported rules of the same namespaces and stream that the files no"
                            + " longer have")
    private boolean prune;

    Map<String, Object> body(CommandLine command, List<Path> files) {
        var body = new LinkedHashMap<String, Object>();
        if (stream != null) body.put("stream", stream);
        if (externalLabels != null) body.put("external_labels", externalLabels);
        QueryText.requireDecoded(command, body.toString());
        body.put("skip_refused", skipRefused);
        body.put("prune", prune);
        var contents = new LinkedHashMap<String, String>();
        for (Path file : files) {
            try {
                contents.put(file.toString(), TextFile.read(file));
            } catch (TextFile.UnreadableException unreadable) {
                throw new CommandFailedException(
                        String.valueOf(unreadable.getMessage()), unreadable);
            }
        }
        body.put("files", contents);
        return body;
    }
}
