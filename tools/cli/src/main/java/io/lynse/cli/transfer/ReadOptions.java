package io.lynse.cli.transfer;

import io.lynse.cli.csv.CsvOptions;
import io.lynse.cli.csv.CsvSource;
import io.lynse.cli.csv.StoredValues;
import io.lynse.cli.rowfile.ColumnNames;
import io.lynse.cli.rowfile.InputFile;
import io.lynse.cli.rowfile.JsonLinesSource;
import io.lynse.cli.rowfile.NpyHeader;
import io.lynse.cli.rowfile.NpySource;
import io.lynse.cli.rowfile.RowFileException;
import io.lynse.cli.rowfile.RowSource;
import io.lynse.cli.rowfile.TextFile;
import io.lynse.text.DecimalMark;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;

/** The options that override how an import detects the layout of a file. */
final class ReadOptions {

    @Option(names = "--format", paramLabel = "FORMAT", description = "jsonl, csv or npy")
    private @Nullable FileFormat format;

    @Option(
            names = "--id-column",
            paramLabel = "NAME",
            description = "the column or JSON key of the id; default id")
    private @Nullable String idColumn;

    @Option(
            names = "--vector-column",
            paramLabel = "NAME",
            description = "the column or JSON key of the vector; default vector or embedding")
    private @Nullable String vectorColumn;

    @Option(
            names = "--vector-prefix",
            paramLabel = "TEXT",
            description = "CSV: the vector is in the columns TEXT0, TEXT1 and so on")
    private @Nullable String vectorPrefix;

    @Option(
            names = "--ignore-column",
            paramLabel = "NAME",
            description = "a column or JSON key to skip; repeatable")
    private List<String> ignoredColumns = new ArrayList<>();

    @Option(
            names = "--text-column",
            paramLabel = "NAME",
            description = "CSV: a column to keep as text; repeatable")
    private List<String> textColumns = new ArrayList<>();

    @Option(names = "--delimiter", paramLabel = "CHAR", description = "CSV: one character, or tab")
    private @Nullable String delimiter;

    @Option(names = "--decimal", paramLabel = "MARK", description = "CSV: point or comma")
    private @Nullable DecimalMark decimal;

    @Option(
            names = "--header-line",
            paramLabel = "N",
            description = "CSV: the line of the header, or 0 if there is none")
    private @Nullable Integer headerLine;

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            description = "the text encoding, such as windows-1250")
    private @Nullable Charset encoding;

    void validate(CommandLine command) {
        if (delimiter != null && !delimiter.matches("tab|\\\\t|[^\"\\r\\n&&[\\x{0}-\\x{FFFF}]]")) {
            throw new ParameterException(
                    command,
                    "--delimiter must be tab, or one character other than a quote or a line end");
        }
        if (headerLine != null && headerLine < 0) {
            throw new ParameterException(command, "--header-line must not be negative");
        }
        if (vectorColumn != null && vectorPrefix != null) {
            throw new ParameterException(
                    command, "pass only one of --vector-column and --vector-prefix");
        }
    }

    @Nullable Charset encoding() {
        return encoding;
    }

    /**
     * Determines the format and the layout of a file and of its companion.
     *
     * @param embeds whether the collection accepts rows without vectors
     */
    RowSource analyze(
            InputFile file, @Nullable InputFile companion, StoredValues stored, boolean embeds)
            throws IOException {
        FileFormat known = format != null ? format : formatOf(file);
        if (known == FileFormat.NPY) {
            return NpySource.of(
                    file,
                    companion == null
                            ? null
                            : text(companion, formatOf(companion), false, stored, false));
        }
        if (companion != null) {
            throw new RowFileException(
                    file.name(), "only a NumPy file can have a companion. Remove --companion.");
        }
        return text(
                file, known, true, stored, embeds && vectorColumn == null && vectorPrefix == null);
    }

    private static @Nullable FileFormat formatOf(InputFile file) throws IOException {
        try (InputStream in = file.read().bytes()) {
            return NpyHeader.readMagic(in) ? FileFormat.NPY : FileFormat.ofName(file.name());
        }
    }

    private RowSource text(
            InputFile file,
            @Nullable FileFormat known,
            boolean withVectors,
            StoredValues stored,
            boolean vectorsOptional)
            throws IOException {
        if (known == FileFormat.NPY) {
            throw new RowFileException(file.name(), "a companion file must be JSON Lines or CSV.");
        }
        TextFile text = TextFile.detect(file, encoding);
        var names = new ColumnNames(idColumn, vectorColumn, ignoredColumns);
        if ((known != null ? known : FileFormat.ofContent(text)) == FileFormat.JSONL) {
            return new JsonLinesSource(text, names, withVectors, vectorsOptional);
        }
        Character separator = null;
        if (delimiter != null) separator = delimiter.length() == 1 ? delimiter.charAt(0) : '\t';
        var options =
                new CsvOptions(
                        names, separator, decimal, headerLine, vectorPrefix, textColumns, stored);
        return CsvSource.analyze(
                text, options, vectorsOptional ? CsvSource.hasVectors(text, options) : withVectors);
    }
}
