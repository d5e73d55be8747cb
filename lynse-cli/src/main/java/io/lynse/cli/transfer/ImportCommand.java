package io.lynse.cli.transfer;

import io.lynse.cli.CommandFailedException;
import io.lynse.cli.client.ConnectionOptions;
import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.Target;
import io.lynse.cli.client.TargetConverter;
import io.lynse.cli.rowfile.FileRow;
import io.lynse.cli.rowfile.InputFile;
import io.lynse.cli.rowfile.JsonLinesWriter;
import io.lynse.cli.rowfile.NpySource;
import io.lynse.cli.rowfile.RowFileException;
import io.lynse.cli.rowfile.RowReader;
import io.lynse.cli.rowfile.RowSource;
import io.lynse.cli.transfer.RemoteCollection.Schema;
import io.lynse.model.ElementType;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;

/** Writes the rows of a file to a collection. */
@Command(
        name = "import",
        description =
                "Validates a JSON Lines, CSV or NumPy file, and then writes its rows to a"
                        + " collection. Creates the database and the collection if needed. Replaces"
                        + " rows that have the same id.",
        sortOptions = false)
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class ImportCommand implements Runnable {

    @Spec private CommandSpec spec;

    @Parameters(
            index = "0",
            paramLabel = "DATABASE/COLLECTION",
            converter = TargetConverter.class,
            description = "the collection to write to")
    private Target target;

    @Parameters(
            index = "1",
            paramLabel = "FILE",
            description = "a file, optionally compressed with gzip, or - for standard input")
    private String file;

    @Option(
            names = "--companion",
            paramLabel = "FILE",
            description = "JSON Lines or CSV with the ids and fields of a NumPy file's rows")
    private @Nullable String companion;

    @Option(
            names = "--dry-run",
            description = "only validate and describe the file; contacts no server")
    private boolean dryRun;

    @Option(
            names = "--preview",
            paramLabel = "N",
            defaultValue = "3",
            description = "the number of rows that --dry-run prints; default ${DEFAULT-VALUE}")
    private int previewRows;

    @Option(
            names = "--no-validate",
            description = "start writing before the whole file is validated")
    private boolean skipValidation;

    @Option(
            names = "--dtype",
            paramLabel = "TYPE",
            description = "float32 or float16; default float32, or float16 for such a NumPy file")
    private @Nullable ElementType dtype;

    @Mixin private ReadOptions readOptions;
    @Mixin private RequestOptions requestOptions;
    @Mixin private ConnectionOptions connection;

    private @Nullable RowUpload upload;

    @Override
    public void run() {
        validateOptions();
        try (var progress = new TransferProgress(spec.commandLine().getErr());
                LynseClient client =
                        dryRun
                                ? null
                                : connection.connect(
                                        spec.commandLine(), RemoteCollection.CALL_TIMEOUT)) {
            RemoteCollection collection =
                    client == null ? null : requestOptions.collection(client, target, progress);
            // A wrong URL or key fails here, before a large file is read.
            Schema existing = collection == null ? null : collection.schema();
            try (InputFile input = InputFile.open(file, progress::update);
                    InputFile details =
                            companion == null ? null : InputFile.open(companion, (_, _) -> {})) {
                RowSource source = readOptions.analyze(input, details);
                source.description().forEach(line -> print(progress, line));
                Schema schema = schema(existing, source, firstRow(source, input));
                int requiredDimension = existing == null ? 0 : existing.dimension();
                if (!skipValidation)
                    validate(
                            source,
                            new RowChecks(source, requiredDimension, schema.type()),
                            progress);
                if (collection == null) return;
                progress.startPhase("Writing");
                upload = new RowUpload(collection, source, progress);
                upload.run(
                        new RowChecks(source, requiredDimension, schema.type()),
                        requestOptions.batchRows(),
                        () -> {
                            if (existing == null) collection.create(schema);
                        });
                print(progress, upload.summary());
            }
        } catch (IOException failure) {
            long written = upload == null ? 0 : upload.written();
            throw new CommandFailedException(
                    (failure instanceof RowFileException
                                    ? failure.getMessage()
                                    : "cannot read the input: " + failure)
                            + (written == 0
                                    ? "\nNothing was written."
                                    : "\nThe first " + written + " rows were written."),
                    failure);
        }
    }

    private void validateOptions() {
        readOptions.validate(spec.commandLine());
        requestOptions.validate(spec.commandLine());
        if (file.equals("-") && "-".equals(companion))
            throw usageError("standard input (-) can be read only once");
        if (dryRun && skipValidation)
            throw usageError("pass only one of --dry-run and --no-validate");
        if (previewRows < 0) throw usageError("--preview must not be negative");
    }

    private static FileRow firstRow(RowSource source, InputFile input) throws IOException {
        try (RowReader reader = source.open()) {
            FileRow row = reader.read();
            if (row == null) throw new RowFileException(input.name(), "the file contains no rows.");
            return row;
        }
    }

    private Schema schema(@Nullable Schema existing, RowSource source, FileRow first) {
        if (existing != null) {
            if (dtype == null || dtype == existing.type()) return existing;
            throw new CommandFailedException(
                    "the collection stores %s. Remove --dtype, or import into another collection."
                            .formatted(existing.type().text()));
        }
        boolean half =
                source instanceof NpySource array && array.header().elementBytes() == Short.BYTES;
        ElementType inferred = half ? ElementType.FLOAT16 : ElementType.FLOAT32;
        return new Schema(first.vector().length, dtype == null ? inferred : dtype);
    }

    private void validate(RowSource source, RowChecks checks, TransferProgress progress)
            throws IOException {
        progress.startPhase("Validating");
        var duplicates = new DuplicateIds();
        long rows = 0;
        int dimension = 0;
        boolean hasIds = false;
        try (RowReader reader = source.open()) {
            for (FileRow row = reader.read(); row != null; row = reader.read()) {
                checks.check(row);
                if (row.id() != null) duplicates.add(row.id());
                if (dryRun && rows < previewRows) print(progress, JsonLinesWriter.line(row));
                rows++;
                dimension = row.vector().length;
                hasIds = row.id() != null;
                progress.addRows(1);
            }
        }
        duplicates.requireNone(source);
        if (hasIds && rows > DuplicateIds.ROWS_MAX) {
            progress.warn(
                    "only the first " + DuplicateIds.ROWS_MAX + " ids were checked for duplicates");
        }
        print(
                progress,
                "Validated %s rows of dimension %s%s"
                        .formatted(
                                rows,
                                dimension,
                                hasIds
                                        ? ""
                                        : ". The file has no ids, so the import generates them."));
    }

    private void print(TransferProgress progress, String line) {
        progress.print(spec.commandLine().getOut(), line);
    }

    private ParameterException usageError(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
