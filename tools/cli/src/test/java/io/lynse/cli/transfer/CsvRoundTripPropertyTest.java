package io.lynse.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import de.siegmar.fastcsv.reader.CsvReader;

import io.lynse.cli.csv.CsvRowWriter;
import io.lynse.cli.csv.StoredValues;
import io.lynse.cli.rowfile.FileRow;
import io.lynse.cli.rowfile.InputFile;
import io.lynse.cli.rowfile.RowReader;
import io.lynse.cli.rowfile.RowValues;
import io.lynse.model.field.Fields;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;

class CsvRoundTripPropertyTest {

    private static final List<String> TEXTS =
            List.of(
                    "plain",
                    "007",
                    "12",
                    "-5",
                    "1.234",
                    "1,234",
                    "1e5",
                    "true",
                    "null",
                    "NA",
                    "-",
                    "=1+1",
                    " =1",
                    "@x",
                    "+x",
                    "\t=1",
                    "'",
                    "''",
                    "'=1",
                    "'tis",
                    " a ",
                    "a\nb",
                    "a\r\nb",
                    "a;b",
                    "a|b",
                    "\"q\"",
                    "[1]",
                    "{}",
                    "é😀",
                    "id",
                    "ID",
                    "vector",
                    "v0",
                    "v1",
                    "a:json",
                    "#1",
                    "sep=;",
                    Character.toString(27),
                    Character.toString(0xFEFF));
    private static final List<@Nullable Object> OTHER_VALUES =
            Arrays.asList(
                    null,
                    "",
                    true,
                    false,
                    0L,
                    -5L,
                    Long.MIN_VALUE,
                    new BigInteger("18446744073709551615"),
                    1.0,
                    -0.0,
                    1.234,
                    -1e-300,
                    Double.MAX_VALUE,
                    List.of(),
                    List.of(1L, "=x"),
                    Map.of("a", 1.0));

    @TempDir Path directory;

    @Test
    void anImportReadsTheExportedValuesAndNoCellIsAFormula() throws IOException {
        long seed = Long.getLong("lynse.seed", 1);
        System.out.println("seed " + seed);
        var random = new Random(seed);
        for (int round = 0; round < Integer.getInteger("lynse.seeds", 150); round++) {
            check(randomRows(random));
        }
    }

    private void check(List<FileRow> rows) throws IOException {
        Path path = directory.resolve("rows.csv");
        try (OutputStream out = Files.newOutputStream(path);
                var writer = new CsvRowWriter(out, true)) {
            for (FileRow row : rows) writer.write(row);
            writer.finish();
        }
        String text = Files.readString(path);
        try (InputFile file = InputFile.open(path.toString(), (_, _) -> {});
                RowReader reader =
                        new ReadOptions().analyze(file, null, StoredValues.NONE, false).open()) {
            for (FileRow row : rows) {
                assertThat(values(Objects.requireNonNull(reader.read())))
                        .as(text)
                        .isEqualTo(values(row));
            }
            assertThat(reader.read()).isNull();
        } catch (IOException rejected) {
            throw new AssertionError(text, rejected);
        }
        try (var records = CsvReader.builder().ofCsvRecord(text)) {
            assertThat(records.stream().flatMap(record -> record.getFields().stream()))
                    .noneMatch(cell ->
                            cell.matches("(?s)\\s*[-=+@].*")
                                    && !cell.matches("-[0-9.]+(E-?[0-9]+)?"));
        }
    }

    private static List<Object> values(FileRow row) {
        return List.of(
                Objects.requireNonNull(row.id()),
                Arrays.toString(row.vector()),
                Objects.requireNonNullElse(row.fields(), Fields.EMPTY).toMap());
    }

    private static List<FileRow> randomRows(Random random) {
        List<String> names = List.of(text(random), text(random), random.nextBoolean() ? "" : "n");
        var rows = new ArrayList<FileRow>();
        for (int left = 1 + random.nextInt(4); left > 0; left--) {
            var fields = new HashMap<String, @Nullable Object>();
            for (String name : names) {
                int kind = random.nextInt(3);
                if (kind == 0) fields.put(name, text(random));
                if (kind == 1)
                    fields.put(name, OTHER_VALUES.get(random.nextInt(OTHER_VALUES.size())));
            }
            Object id = random.nextBoolean() ? text(random) : Long.valueOf(Long.MAX_VALUE - left);
            float anyFinite = Float.intBitsToFloat(random.nextInt(0x7F800000));
            rows.add(
                    new FileRow(
                            0, RowValues.id(id), new float[] {-anyFinite, -0f}, Fields.of(fields)));
        }
        return rows;
    }

    private static String text(Random random) {
        return TEXTS.get(random.nextInt(TEXTS.size()));
    }
}
