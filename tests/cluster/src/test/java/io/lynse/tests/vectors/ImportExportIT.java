package io.lynse.tests.vectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.lynse.cli.transfer.ExportCommand;
import io.lynse.cli.transfer.ImportCommand;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import picocli.CommandLine;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Runs the import and export commands against a standalone node. */
@ExtendWith(SharedServers.class)
class ImportExportIT {

    /** The lines are in the exported spelling, so that an export must reproduce the text. */
    private static final String ROWS =
            """
            {"id":7,"vector":[0.1,-0.0],"fields":{"id":"=1+1","n":-5,"x":1.0}}
            {"id":9223372036854775807,"vector":[3.4028235E38,1.4E-45],"fields":{}}
            {"id":"007","vector":[7.038531E-26,2.0],"fields":{"n":18446744073709551615,"x":null}}
            {"id":"7","vector":[1.0,2.0],"fields":{"n":3,"x":{"a":["é\\r\\n",-0.0]}}}
            {"id":1,"vector":[1.0,2.0],"fields":{"x":""}}
            """;

    private static Server node;

    @TempDir Path directory;

    @BeforeAll
    static void useSharedNode(SharedLayouts layouts) {
        node = layouts.standalone();
    }

    @ParameterizedTest
    @CsvSource({"a.jsonl.gz,''", "b.csv,''", "c.npy,c.csv", "d.npy.gz,d.jsonl"})
    void anImportReproducesAnExport(String name, String companion) throws IOException {
        String option =
                companion.isEmpty()
                        ? "--retry-secs=60"
                        : "--companion=" + directory.resolve(companion);
        importText("imports-source/" + name, ROWS, "--batch-rows=2");
        run(
                new ExportCommand(),
                "imports-source/" + name,
                directory.resolve(name),
                option,
                "--batch-rows=2");
        run(new ImportCommand(), "imports-copy/" + name, directory.resolve(name), option);

        assertThat(exported("imports-copy/" + name)).isEqualTo(ROWS);
    }

    @Test
    void exportsOnlyLiveRowsThatMatchTheFilter() throws IOException {
        importText("imports/filter", "id,vector,n\n1,[1],1\n2,[2],2\n3,[3],3\n");
        node.api()
                .call(
                        "/delete",
                        Map.of(
                                "database_name",
                                "imports",
                                "collection_name",
                                "filter",
                                "ids",
                                List.of(3)));

        assertThat(exported("imports/filter", "--where=n > 1"))
                .isEqualTo("{\"id\":2,\"vector\":[2.0],\"fields\":{\"n\":2}}\n");
    }

    @Test
    void warnsOfRowsWithoutAMainVector() throws IOException {
        importText("imports/lacking", "id,vector\n1,[0]\n2,[2]\n");
        node.api()
                .call(
                        "/update",
                        Map.of(
                                "database_name",
                                "imports",
                                "collection_name",
                                "lacking",
                                "ids",
                                List.of(2),
                                "attachments",
                                List.of(Map.of("no_vector", true))));

        assertThat(exportMessages("imports/lacking", "id IS NULL"))
                .contains("1 rows have no main vector");
        assertThat(exportMessages("imports/lacking", "has_vector()"))
                .doesNotContain("no main vector");
    }

    private String exportMessages(String target, String where) {
        var messages = new StringWriter();
        var command = new ExportCommand();
        new CommandLine(command)
                .setErr(new PrintWriter(messages, true))
                .parseArgs(
                        target,
                        directory.resolve("rows.jsonl").toString(),
                        "--url=" + node.api().base(),
                        "--where=" + where);
        command.run();
        return messages.toString();
    }

    @Test
    void anInvalidLastRowPreventsAllWrites() throws IOException {
        assertThatThrownBy(() ->
                        importText(
                                "imports/invalid",
                                "id,vector\n1,[1]\n2,[2]\n3,[x]\n",
                                "--batch-rows=1"))
                .hasMessageContaining("line 4");
        assertThatThrownBy(() -> exported("imports/invalid"))
                .hasMessageContaining("does not exist");
    }

    @Test
    void checksRowsAgainstTheCollection() throws IOException {
        importText("imports/half", "id,vector\n1,[1]\n", "--dtype=float16");

        assertThatThrownBy(() -> importText("imports/half", "id,vector\n2,[1 2]\n"))
                .hasMessageContaining("dimension 1");
        assertThatThrownBy(() -> importText("imports/half", "id,vector\n2,[70000]\n"))
                .hasMessageContainingAll("line 2", "float16");
    }

    @Test
    void csvCellsTakeTheTypesOfTheCollection() throws IOException {
        importText("imports/types", "id,vector,zip,n\n007,[1],01067,1\n9,[1],04109,2\n");
        importText("imports/types", "id,vector,zip,n\n9,[2],80331,3.0\n");
        assertThat(exported("imports/types").lines())
                .hasSize(2)
                .contains("{\"id\":\"9\",\"vector\":[2.0],\"fields\":{\"zip\":\"80331\",\"n\":3}}");
        for (String cell : List.of("many", "\"3.10\"")) {
            assertThatThrownBy(() -> importText("imports/types", "id,vector,n\n9,[2]," + cell))
                    .hasMessageContainingAll("line 2", cell);
        }
    }

    @Test
    void aFileImportNeedsNoPermissionToRead() throws IOException {
        importText("imports/blind", "id,vector,n\n1,[1],1\n");
        try (var proxy =
                new FailingProxy(
                        403, exchange -> exchange.getRequestURI().getPath().startsWith("/query"))) {
            importText("imports/blind", "id,vector,n\n2,[2],2\n", proxy.option());
        }
        assertThat(values("blind", "n")).containsExactly("1", "2");
    }

    @Test
    void chunksThatAreNotEmbeddedHaveNoVector() throws IOException {
        node.api().call("/create_database", Map.of("database_name", "imports"));
        node.api()
                .call(
                        "/required_collection",
                        Map.of("database_name", "imports", "collection_name", "words"));
        Path folder = Files.createDirectory(directory.resolve("notes"));
        // The last version writes a deleted chunk again.
        for (String text : List.of("# A\n# B", "# A", "# A\n# C")) {
            Files.writeString(folder.resolve("a.md"), text);
            run(new ImportCommand(), "imports/words", folder);
        }
        assertThat(values("words", "text")).containsExactly("A", "C");
        assertThat(exported("imports/words", "--where=has_vector()")).isEmpty();
    }

    @Test
    void aTextIdDoesNotChangeTheTypeOfIntegerIds() throws IOException {
        importText("imports/integers", "id,vector\n9,[1]\n");
        importText("imports/integers", "id,vector\n9,[2]\nx,[3]\n");
        assertThat(exported("imports/integers"))
                .hasLineCount(2)
                .startsWith("{\"id\":9,\"vector\":[2.0]");
    }

    @Test
    void theServerEmbedsRowsWithoutVectors() throws IOException {
        importText(
                "imports/embedded",
                "body,line1,line2\nred apple,1,2\n1984,3,4\n",
                "--embed-field=body");
        importText("imports/embedded", "{\"id\": 1, \"body\": \"plum\"}");
        assertThat(values("embedded", "body")).containsExactly("red apple", "plum");
        assertThatThrownBy(() -> importText("imports/embedded", "id,body\n5,pear\n6,\n"))
                .hasMessageContaining("line 3");
    }

    @Test
    void aRepeatedFolderImportChangesOnlyItsOwnChunks() throws IOException {
        Path first = Files.createDirectories(directory.resolve("first/notes"));
        Path second = Files.createDirectories(directory.resolve("second/notes"));
        Files.writeString(first.resolve("a.md"), "# A\n# B\n# C\n");
        Files.writeString(first.resolve("it's.md"), "# Removed");
        Files.writeString(first.resolve("z.md"), "# Unreadable");
        Files.writeString(second.resolve("it's.md"), "# Other");
        run(new ImportCommand(), "imports/folder", first);
        run(new ImportCommand(), "imports/folder", second);
        Files.writeString(first.resolve("a.md"), "# D");
        Files.writeString(first.resolve("z.md"), "binary\0data");
        Files.delete(first.resolve("it's.md"));

        run(new ImportCommand(), "imports/folder", first);
        assertThat(values("folder", "text")).containsExactly("D", "Removed", "Unreadable", "Other");
        run(new ImportCommand(), "imports/folder", first, "--prune");
        assertThat(values("folder", "text")).containsExactly("D", "Unreadable", "Other");
    }

    @Test
    void aFolderImportResumesAndThenWritesNothing() throws IOException {
        String text = "# Café\n# B\n# C\n";
        Files.writeString(directory.resolve("a.md"), text);
        try (var proxy =
                new FailingProxy(
                        exchange -> exchange.getRequestURI().getPath().equals("/upsert"))) {
            String[] failing = {"--batch-rows=1", "--retry-secs=0", proxy.option()};
            assertThatThrownBy(
                            () -> run(new ImportCommand(), "imports/resumed", directory, failing))
                    .hasMessageContaining("504");
            run(new ImportCommand(), "imports/resumed", directory);
            Files.writeString(
                    directory.resolve("a.md"), text.replace("\n", "\r\n"), StandardCharsets.UTF_16);
            run(new ImportCommand(), "imports/resumed", directory, failing);
        }
        assertThat(values("resumed", "text")).containsExactly("Café", "B", "C");
    }

    private List<String> values(String collection, String field) throws IOException {
        return exported("imports/" + collection)
                .lines()
                .map(line ->
                        JsonMapper.shared().readTree(line).path("fields").path(field).asString())
                .toList();
    }

    @Test
    void rowsWithoutIdsReplaceNoRow() throws IOException {
        importText("imports/generated", "id,vector\n5,[1]\n");
        importText("imports/generated", "vector\n[2]\n[3]\n", "--batch-rows=1");

        assertThat(
                        exported("imports/generated")
                                .lines()
                                .map(line -> line.substring(0, line.indexOf(','))))
                .containsExactly("{\"id\":5", "{\"id\":6", "{\"id\":7");
    }

    @Test
    void aRetryAfterALostResponseWritesNoRowTwice() throws IOException {
        Set<String> keys = new HashSet<>();
        try (var proxy =
                new FailingProxy(exchange -> {
                    String key = exchange.getRequestHeaders().getFirst("Idempotency-Key");
                    return key != null && keys.add(key);
                })) {
            importText("imports/retry", "vector\n[1]\n[2]\n", "--batch-rows=1", proxy.option());
        }
        assertThat(keys).hasSize(2);
        assertThat(exported("imports/retry").lines()).hasSize(2);
    }

    @Test
    void aFailedExportKeepsTheExistingFile() throws IOException {
        importText("imports/failed", "id,vector\n1,[1]\n");
        Path file =
                Files.writeString(
                        Files.createDirectory(directory.resolve("out")).resolve("rows.csv"), "old");
        try (var proxy =
                new FailingProxy(
                        exchange -> exchange.getRequestURI().getPath().equals("/query_vectors"))) {
            assertThatThrownBy(() ->
                            run(
                                    new ExportCommand(),
                                    "imports/failed",
                                    file,
                                    "--retry-secs=0",
                                    proxy.option()))
                    .hasMessageContaining("504");
        }
        assertThat(file).hasContent("old");
        assertThat(directory.resolve("out").toFile().list()).containsExactly("rows.csv");
    }

    private void importText(String target, String text, String... options) throws IOException {
        run(
                new ImportCommand(),
                target,
                Files.writeString(directory.resolve("input"), text),
                options);
    }

    private String exported(String target, String... options) throws IOException {
        Path file = directory.resolve("exported.jsonl");
        run(new ExportCommand(), target, file, options);
        return Files.readString(file);
    }

    private static void run(Runnable command, String target, Path file, String... options) {
        var words = new ArrayList<>(List.of(target, file.toString(), "--url=" + node.api().base()));
        words.addAll(List.of(options));
        new CommandLine(command)
                .setOut(new PrintWriter(Writer.nullWriter()))
                .setErr(new PrintWriter(Writer.nullWriter()))
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setOverwrittenOptionsAllowed(true)
                .parseArgs(words.toArray(String[]::new));
        command.run();
    }

    /** Forwards every request to the node, and replaces the status of selected ones. */
    private static final class FailingProxy implements AutoCloseable {

        private final HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        private final HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

        FailingProxy(Predicate<HttpExchange> fails) throws IOException {
            this(504, fails);
        }

        FailingProxy(int status, Predicate<HttpExchange> fails) throws IOException {
            server.createContext(
                    "/",
                    exchange -> {
                        try (exchange) {
                            HttpResponse<byte[]> response = forward(exchange);
                            exchange.sendResponseHeaders(
                                    fails.test(exchange) ? status : response.statusCode(), 0);
                            exchange.getResponseBody().write(response.body());
                        }
                    });
            server.start();
        }

        String option() {
            return "--url=http://127.0.0.1:" + server.getAddress().getPort();
        }

        private HttpResponse<byte[]> forward(HttpExchange exchange) throws IOException {
            var request =
                    HttpRequest.newBuilder(URI.create(node.api().base() + exchange.getRequestURI()))
                            .POST(
                                    HttpRequest.BodyPublishers.ofByteArray(
                                            exchange.getRequestBody().readAllBytes()));
            for (String name : List.of("Content-Type", "Idempotency-Key")) {
                String value = exchange.getRequestHeaders().getFirst(name);
                if (value != null) request.header(name, value);
            }
            return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray()).join();
        }

        @Override
        public void close() {
            server.stop(0);
            http.shutdownNow();
        }
    }
}
