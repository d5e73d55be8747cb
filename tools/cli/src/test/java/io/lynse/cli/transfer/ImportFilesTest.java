package io.lynse.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.cli.CommandFailedException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

import picocli.CommandLine;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.GZIPOutputStream;

/** Runs {@code import --dry-run} on files as people save them. */
class ImportFilesTest {

    private static final String PLAIN = "id,vector,name,price\n1,\"[0.5, -2]\",Café,1234.5\n";
    private static final String ROW =
            "{\"id\":1,\"vector\":[0.5,-2.0],\"fields\":{\"name\":\"Café\",\"price\":1234.5}}";

    /** The options, and a file that has the same row as {@link #PLAIN}. */
    static final List<Arguments> EQUIVALENT =
            List.of(
                    arguments("", PLAIN),
                    arguments("", PLAIN.replace("\n1,", "\n1.0,")),
                    arguments("", ROW.replace(":1,", ":1.0,")),
                    arguments("", PLAIN.replace("0.5, -2", "np.float32(0.5), np.int64(-2)")),
                    arguments("", PLAIN.replace("[0.5, -2]", "array([0.5, -2.], dtype=float32)")),
                    arguments("", PLAIN.replace("1234.5", "\"1234,50\"")),
                    arguments("", "id;vector;name;price\r\n1;\"[0,5; -2]\";Café;1.234,5\r\n"),
                    arguments("", "id\tv1\tv0\tname\tprice\r1\t-2\t0,5\tCafé\t1 234,5"),
                    arguments("", "sep=:\nid:vector:name:price\n1:[0.5 -2.]:Café:1,234.5\n"),
                    arguments(
                            "",
                            """
                            Vector;;;

                            id;embedding;name;price;;
                            ;;;
                            1;[0,5, -2];Café;1234,5;;
                            """),
                    arguments(
                            "", " ID , Vector , name , price\n 1 , \"[0.5,-2]\" , Café , 1234.5\n"),
                    arguments("", ",id,0,1,name,price\n0,1,0.5,-2,Café,1234.5\n"),
                    arguments(
                            "--id-column=key --vector-prefix=b --ignore-column=a0"
                                    + " --ignore-column=#3",
                            "key,a0,a1,b0,b1,name,price\n1,0,0,0.5,-2,Café,1234.5\n"),
                    arguments("--header-line=2", "\"unclosed title\n" + PLAIN),
                    arguments("", ROW + "\r\n\r\n"),
                    arguments(
                            "",
                            "[{\"ID\": 1, \"embedding\": [0.5, -2],\n"
                                    + "\"name\": \"Café\", \"price\": 1234.5}]"));

    /** A file, the line that the error names, and the value or the correction that it names. */
    static final List<Arguments> REJECTED =
            List.of(
                    arguments("id;vector;n\n1;[0.5];1.234\n", 2, "--decimal"),
                    arguments("id,vector,n\n1,[0.5],\"1,234\"\n", 2, "--decimal"),
                    arguments("id,vector,n,list\n1,[1],1.234,\"1,2\"\n", 2, "--decimal"),
                    arguments("id;vector;n\n1;[1];0.5\n2;[1];0,5\n", 3, "0,5"),
                    arguments("id,vector,n\n1,[1],1\n2,[1],2\n3,[1],#DIV/0!\n", 4, "#DIV/0!"),
                    arguments("title\nid,vector,n,n\n1,[1],1,2\n", 2, "--ignore-column '#4'"),
                    arguments("id,ID,vector\n1,2,[1]\n", 1, "--id-column"),
                    arguments("id,vector,n\n1,[1],\"a\nb\"\n2,[1]\n", 4, "2 of 3"),
                    arguments("id,vector\n1,[1],surplus\n", 2, "surplus"),
                    arguments("id,vector,n\n1,[1],a\n2,[1],\"b\n3,[1],c\n", 3, "quotes"),
                    arguments("id,vector\n1,[1 2]\n2,[1]\n", 3, "first vector has 2"),
                    arguments("id,vector\n1,[1 ... 2]\n", 2, "..."),
                    arguments("id,vector\n9007199254740992.0,[1]\n", 2, "--text-column"),
                    arguments("{\"id\": 1.5, \"vector\": [1]}", 1, "1.5"),
                    arguments("id,vector\n1,[1e39]\n", 2, "1e39"),
                    arguments("id,v0,v1,v3\n1,1,2,3\n", 1, "v3"),
                    arguments("id,v0,v1\na,1,2\nTotal,1,2\n", 3, "Total"),
                    arguments("id,vector\n1.23457E+13,[1]\n", 2, "--text-column"),
                    arguments("id,vector\na,[1]\nb,[1]\na,[1]\n", 4, "line 2"),
                    arguments("0.1,0.2\n0.3,0.4\n", 1, "--header-line 0"),
                    arguments("{\"id\": 1, \"vector\": [1]}\n{\"vector\": [1]}", 2, "every row"),
                    arguments("{\"id\": -1, \"vector\": [1]}", 1, "-1"),
                    arguments("{\"vector\": [NaN]}", 1, "NaN"),
                    arguments("{\"vector\": [1], \"n\": 1e999}", 1, "finite"),
                    arguments("{\"vector\": [1], \"n\": 1, \"fields\": {\"n\": 2}}", 1, "twice"),
                    arguments("{\"vector\": [1]}\n{\"vector\": [1", 2, "invalid JSON"));

    @TempDir Path directory;

    @ParameterizedTest
    @FieldSource("EQUIVALENT")
    void readsTheSameRowFromEachSpelling(String options, String text) throws IOException {
        assertThat(rows(text.getBytes(UTF_8), options)).containsExactly(ROW);
    }

    @ParameterizedTest
    @FieldSource("REJECTED")
    void namesTheLineOfAnInvalidOrAmbiguousValue(String text, int line, String detail) {
        assertThatThrownBy(() -> rows(text.getBytes(UTF_8), ""))
                .isInstanceOf(CommandFailedException.class)
                .hasMessageContainingAll("input, line " + line + ":", detail);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "x-UTF-16LE-BOM", "windows-1252"})
    void detectsTheEncoding(String name) throws IOException {
        assertThat(rows(PLAIN.getBytes(Charset.forName(name)), "")).containsExactly(ROW);
    }

    @Test
    void rejectsMixedEncodings() {
        byte[] mixed =
                (new String(PLAIN.getBytes(UTF_8), ISO_8859_1) + "2,[1 2],é,1")
                        .getBytes(ISO_8859_1);
        assertThatThrownBy(() -> rows(mixed, "")).hasMessageContainingAll("line 3", "--encoding");
    }

    @Test
    void readsGzipAndRejectsItsTruncation() throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(bytes)) {
            gzip.write(PLAIN.getBytes(UTF_8));
        }
        assertThat(rows(bytes.toByteArray(), "")).containsExactly(ROW);
        assertThatThrownBy(() -> rows(Arrays.copyOf(bytes.toByteArray(), bytes.size() - 4), ""))
                .hasMessageContaining("truncated");
    }

    @Test
    void readsFortranOrderAndAnIndexColumnAsTheSameRows() throws IOException {
        assertThat(rows(npy(">f2", "True", "(2, 3)", "3c0044004000450042004600"), ""))
                .hasSize(2)
                .isEqualTo(rows(",0,1,2\n0,1,2,3\n1,4,5,6\n".getBytes(UTF_8), ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.10", "12E3", "+1.5", "0.12345678901234567890"})
    void keepsAQuotedValueThatWouldChangeAsANumber(String value) throws IOException {
        String text = "vector,n,m\n\"[1]\",\"" + value + "\",\"2.5\"\n";
        assertThat(rows(text.getBytes(UTF_8), "").getFirst())
                .endsWith("{\"n\":\"" + value + "\",\"m\":2.5}}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"17", "\"doc-a\""})
    void readsAnIndexOfLabelsAsIds(String label) throws IOException {
        assertThat(rows((",0,1\n" + label + ",0.5,2\n").getBytes(UTF_8), "").getFirst())
                .startsWith("{\"id\":" + label + ",\"vector\":[0.5,2.0]");
    }

    @Test
    void keepsCodesAsText() throws IOException {
        assertThat(rows("id,vector,zip\n007,[1],01234\n12,[1],12345\n".getBytes(UTF_8), ""))
                .containsExactly(
                        "{\"id\":\"007\",\"vector\":[1.0],\"fields\":{\"zip\":\"01234\"}}",
                        "{\"id\":\"12\",\"vector\":[1.0],\"fields\":{\"zip\":\"12345\"}}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0,5|''|1234",
                "0.5|''|1.234",
                "5|--decimal=comma|1234",
                "5|--decimal=point|1.234"
            })
    void resolvesAnAmbiguousNumberFromAnotherColumnOrTheOption(
            String other, String option, String value) throws IOException {
        assertThat(
                        rows(("vector;m;n\n[1];" + other + ";1.234\n").getBytes(UTF_8), option)
                                .getFirst())
                .endsWith("\"n\":" + value + "}}");
    }

    @ParameterizedTest
    @CsvSource({
        "<f2,003800c0",
        ">f2,3800c000",
        "<f4,0000003f000000c0",
        ">f8,3fe0000000000000c000000000000000"
    })
    void readsANumpyArrayWithItsCompanion(String type, String data) throws IOException {
        Path companion =
                Files.writeString(
                        directory.resolve("rows.csv"), "Title\nid;name;price\n1;Café;1234,5\n");
        assertThat(rows(npy(type, "False", "(1, 2)", data), "--companion=" + companion))
                .containsExactly(ROW);
        assertThatThrownBy(
                        () -> rows(npy(type, "False", "(2, 1)", data), "--companion=" + companion))
                .hasMessageContaining("one row per vector");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "<i2|False|(1, 1)|0000|astype",
                "<f2|True|(2, 2)|000000000000|truncated",
                "<f2|True|(1, 1)|000000|more data",
                "<f2|False|(1,)|0000|reshape",
                "<f2|False|(2, 1)|0000|truncated",
                "<f2|False|(1, 1)|00000000|more data",
                "<f2|False|(1, 1)|007c|Infinity"
            })
    void rejectsAnUnusableNumpyArray(
            String type, String fortran, String shape, String data, String detail) {
        assertThatThrownBy(() -> rows(npy(type, fortran, shape, data), ""))
                .hasMessageContaining(detail);
    }

    private static byte[] npy(String type, String fortran, String shape, String hexData) {
        String dictionary =
                "{'descr': '%s', 'fortran_order': %s, 'shape': %s, }\n"
                        .formatted(type, fortran, shape);
        HexFormat hex = HexFormat.of();
        return hex.parseHex(
                "934e554d50590100%02x00%s%s"
                        .formatted(
                                dictionary.length(),
                                hex.formatHex(dictionary.getBytes(UTF_8)),
                                hexData));
    }

    private List<String> rows(byte[] content, String options) throws IOException {
        Path file = Files.write(directory.resolve("input"), content);
        var words = new ArrayList<>(List.of("d/c", file.toString(), "--dry-run"));
        if (!options.isEmpty()) words.addAll(List.of(options.split(" ")));
        var out = new StringWriter();
        var command = new ImportCommand();
        new CommandLine(command)
                .setOut(new PrintWriter(out))
                .setCaseInsensitiveEnumValuesAllowed(true)
                .parseArgs(words.toArray(String[]::new));
        command.run();
        return out.toString().lines().filter(line -> line.startsWith("{")).toList();
    }
}
