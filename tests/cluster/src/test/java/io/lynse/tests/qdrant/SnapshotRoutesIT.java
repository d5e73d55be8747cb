package io.lynse.tests.qdrant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.UnknownFieldSet;

import io.grpc.Status;
import io.lynse.backend.Backend;
import io.lynse.backend.CatalogOperations;
import io.lynse.files.FileTrees;
import io.lynse.http.snapshot.SnapshotPeers;
import io.lynse.model.Checksums;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.access.QdrantChannel;
import io.lynse.tests.inprocess.EqualNode;
import io.lynse.tests.inprocess.Server;
import io.qdrant.client.grpc.SnapshotsService.CreateSnapshotRequest;
import io.qdrant.client.grpc.SnapshotsService.DeleteSnapshotRequest;
import io.qdrant.client.grpc.SnapshotsService.ListSnapshotsRequest;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Backs up and restores collections through Qdrant's routes. The JSON has single quotes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SnapshotRoutesIT {
    private static final String NODE = "node-key-0123456789";
    private static final String ADMIN = "admin-key-0123456789";
    private static final String READ = "read-key-0123456789";
    private static final String TENANT = "tenant-key-0123456789";
    private static final int HEADER_BYTES = 40;

    private Path directory;
    private Path keys;
    private Server node;
    private Api rest;
    private int nativePort;
    private int grpcPort;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        directory = temporary;
        keys =
                Files.writeString(
                        directory.resolve("keys"),
                        "operator admin %s\napp read %s\ntenant admin %s databases=qdrant collections=own*\n"
                                .formatted(ADMIN, READ, TENANT));
        List<Integer> ports = FreePorts.find(3);
        nativePort = ports.get(0);
        grpcPort = ports.get(2);
        node =
                Server.node(
                        directory.resolve("node"),
                        "127.0.0.1",
                        ports.get(0),
                        Map.of(
                                "lynse.qdrant.http-port",
                                ports.get(1),
                                "lynse.qdrant.grpc-port",
                                grpcPort,
                                "lynse.http.api-keys-file",
                                keys.toString(),
                                "lynse.http.json-limit",
                                "1MB",
                                "lynse.http.payload-limit",
                                "1MB",
                                "lynse.snapshot-root",
                                directory.resolve("root").toString()));
        rest = api(ports.get(1));
    }

    @AfterAll
    void stop() {
        node.close();
    }

    @Test
    void aDownloadRestoresTheDefinitionThePointsAndKeepsTheAliases() throws IOException {
        fill(rest, "source");
        addLargePoints(rest, "source");
        List<JsonNode> original = contents(rest, "source");
        JsonNode created = call(rest, "POST /collections/source/snapshots", "");
        byte[] file = download(rest, "source", created);
        assertThat(call(rest, "GET /collections/source/snapshots", "")).containsExactly(created);
        assertThat(created.get("size").asInt()).isEqualTo(file.length);
        assertThat(created.get("checksum").asString()).isEqualTo(sha256(file));
        call(rest, "POST /collections/source/points/delete", "{'points':[1]}");
        alias(rest, "source", "current");

        upload(rest, "source", "?priority=snapshot&checksum=" + sha256(file), file)
                .orFail("replace");
        upload(rest, "copy", "", file).orFail("create");

        assertThat(contents(rest, "current")).isEqualTo(original);
        assertThat(contents(rest, "copy")).isEqualTo(original);
        assertThat(call(rest, "GET /collections/source/snapshots", "")).containsExactly(created);
        assertThat(upload(rest, "current", "", file).status()).isEqualTo(400);
        assertNoTemporaryFiles(directory.resolve("root"));
    }

    @Test
    void theResponseReportsAnIgnoredIdempotencyKey() throws IOException {
        fill(rest, "keyed");
        var response =
                rest.send(
                                "POST",
                                "/collections/keyed/snapshots",
                                Map.of("Idempotency-Key", "k"),
                                new byte[0])
                        .orFail("snapshot");
        assertThat(response.headers().allValues("X-Lynse-Idempotency")).containsExactly("ignored");
    }

    @Test
    void aBadUploadChangesNothing() throws IOException {
        fill(rest, "kept");
        alias(rest, "kept", "kept-alias");
        List<JsonNode> original = contents(rest, "kept");
        byte[] file = download(rest, "kept", call(rest, "POST /collections/kept/snapshots", ""));
        byte[] flipped = file.clone();
        flipped[file.length - 9] ^= 1;
        byte[] huge = file.clone();
        ByteBuffer.wrap(huge).putLong(HEADER_BYTES - Long.BYTES, Long.MAX_VALUE);

        for (int length : List.of(0, 10, 30, 100, file.length - 1, file.length + 1)) {
            assertThat(upload(rest, "kept", "", Arrays.copyOf(file, length)).status())
                    .as("%d bytes", length)
                    .isEqualTo(400);
        }
        assertThat(upload(rest, "kept", "", flipped).status()).isEqualTo(400);
        assertThat(upload(rest, "kept", "", huge).status()).isEqualTo(503);
        assertThat(upload(rest, "kept", "", new byte[8 << 20]).toString())
                .startsWith("400")
                .contains("migrate");
        for (String query : List.of("?checksum=" + "0".repeat(64), "?priority=x", "?preview=1")) {
            assertThat(upload(rest, "kept", query, file).status()).as(query).isEqualTo(400);
        }
        assertThat(send(rest, "POST /collections/kept/snapshots/upload", "{}").status())
                .isEqualTo(400);
        // Only the engine rejects this file, during the load.
        assertThat(upload(rest, "kept", "", withNanVector(file)).status()).isEqualTo(409);

        assertThat(contents(rest, "kept-alias")).isEqualTo(original);
        assertThat(call(rest, "GET /collections/kept/snapshots", "")).hasSize(1);
        assertThat(call(rest, "GET /collections", "").toString()).doesNotContain("kept-restore");
        assertNoTemporaryFiles(directory.resolve("root"));
    }

    /** Replaces the element 7.0 of a vector, and corrects the checksums. */
    private static byte[] withNanVector(byte[] file) {
        ByteBuffer header = ByteBuffer.wrap(file);
        int manifestEnd = HEADER_BYTES + (int) header.getLong(16);
        int dataStart = manifestEnd + (int) header.getLong(24);
        String text = new String(file, ISO_8859_1);
        String data = text.substring(dataStart);
        String newData = data.replace("\0\0\u00e0\u0040", "\0\0\u00c0\u007f");
        assertThat(newData).isNotEqualTo(data);
        String manifest = text.substring(HEADER_BYTES, manifestEnd);
        String newManifest = manifest.replace(sha256(data), sha256(newData));
        String checksum =
                text.substring(manifestEnd, dataStart)
                        .replace(sha256(manifest), sha256(newManifest));
        return (text.substring(0, HEADER_BYTES) + newManifest + checksum + newData)
                .getBytes(ISO_8859_1);
    }

    @Test
    void anInterruptedRestoreServesNothingUntilItIsRepeated() throws IOException {
        fill(rest, "crashed");
        List<JsonNode> original = contents(rest, "crashed");
        JsonNode created = call(rest, "POST /collections/crashed/snapshots", "");
        CatalogOperations catalog = node.context().getBean("backend", Backend.class).catalog();
        Deadline deadline = Deadline.after(Server.TIMEOUT);
        var marker = new CollectionName("qdrant", "crashed-restore-incomplete");
        var spec =
                new CollectionSpec(
                        0,
                        ElementType.FLOAT32,
                        "A restore or import is running or was interrupted");
        catalog.openCollection(marker, spec, false, deadline);
        catalog.updateProperties(marker, Map.of("aliases", "lost"), List.of(), deadline);
        catalog.updateProperties(
                new CollectionName("qdrant", "crashed"),
                Map.of(CollectionProperties.RESTORING, "true"),
                List.of(),
                deadline);
        assertThat(send(rest, "POST /collections/crashed/points/count", "{}").status())
                .isEqualTo(503);

        String target = "{'database_name':'qdrant','collection_name':'crashed'}";
        assertThat(send(api(nativePort), "POST /count", target).status()).isEqualTo(503);

        recover(rest, "crashed", "file:///" + created.get("name").asString()).orFail("recover");

        assertThat(contents(rest, "lost")).isEqualTo(original);
        assertThat(catalog.collectionExists(marker)).isFalse();
    }

    @Test
    void aLimitedKeyRestoresTheAliasesOfAMarkerButCannotSetThem() throws IOException {
        fill(rest, "own-crashed");
        List<JsonNode> original = contents(rest, "own-crashed");
        byte[] file =
                download(
                        rest,
                        "own-crashed",
                        call(rest, "POST /collections/own-crashed/snapshots", ""));
        Api admin = api(nativePort);
        Api tenant = rest.withKey(TENANT);
        String marker =
                "{'database_name':'qdrant','collection_name':'own-crashed-restore-incomplete',"
                        + "'description':'A restore or import is running or was interrupted',"
                        + "'properties':{'aliases':'outside'}}";
        assertThat(send(admin.withKey(TENANT), "POST /required_collection", marker).status())
                .isEqualTo(403);
        send(admin, "POST /required_collection", marker).orFail("marker");

        upload(tenant, "own-crashed", "", file).orFail("upload");

        assertThat(contents(rest, "outside")).isEqualTo(original);
        send(
                        admin,
                        "POST /required_collection",
                        "{'database_name':'qdrant','collection_name':'own-crashed','properties':{'aliases':'x'}}")
                .orFail("property");
        byte[] listing =
                download(
                        rest,
                        "own-crashed",
                        call(rest, "POST /collections/own-crashed/snapshots", ""));
        assertThat(upload(tenant, "own-x-restore-incomplete", "", listing).status()).isEqualTo(400);
    }

    @Test
    void theSnapshotsOfADroppedCollectionRemain() throws IOException {
        fill(rest, "dropped");
        List<JsonNode> original = contents(rest, "dropped");
        assertThat(send(rest, "POST /collections/dropped/snapshots?wait=false", "").status())
                .isEqualTo(202);
        String name =
                await().atMost(Server.TIMEOUT)
                        .until(
                                () -> call(rest, "GET /collections/dropped/snapshots", ""),
                                list -> !list.isEmpty())
                        .at("/0/name")
                        .asString();
        call(rest, "DELETE /collections/dropped", "");
        assertThat(send(rest, "POST /collections/dropped/snapshots", "").status()).isEqualTo(404);
        assertThat(
                        recover(
                                        rest,
                                        "revived",
                                        rest.base() + "/collections/dropped/snapshots/" + name)
                                .status())
                .isEqualTo(400);
        assertThat(recover(rest, "revived", keys.toUri().toString()).status()).isEqualTo(400);
        assertThat(recover(rest, "revived", "file:///other/" + name).status()).isEqualTo(404);

        recover(rest, "revived", "file:///qdrant/snapshots/dropped/" + name).orFail("recover");

        assertThat(contents(rest, "revived")).isEqualTo(original);
        assertThat(send(rest, "GET /collections/dropped/snapshots/stream.sha256", "").status())
                .isEqualTo(404);
        call(rest, "DELETE /collections/dropped/snapshots/" + name, "");
        assertThat(send(rest, "DELETE /collections/dropped/snapshots/" + name, "").status())
                .isEqualTo(404);
        assertThat(send(rest, "GET /collections/dropped/snapshots", "").status()).isEqualTo(404);
    }

    @Test
    void aCorruptStoredSnapshotCannotBeDownloaded() throws IOException {
        fill(rest, "rotten");
        addLargePoints(rest, "rotten");
        JsonNode created = call(rest, "POST /collections/rotten/snapshots", "");
        Path data = stored(directory.resolve("root"), created).resolve("collection-0.data");
        byte[] bytes = Files.readAllBytes(data);
        bytes[bytes.length / 2] ^= 1;
        Files.write(data, bytes);

        assertThatThrownBy(() -> download(rest, "rotten", created)).isInstanceOf(IOException.class);
    }

    @Test
    void rolesAndLimitedKeysApplyToBothProtocols() throws IOException {
        fill(rest, "own");
        fill(rest, "foreign");
        JsonNode created = call(rest, "POST /collections/foreign/snapshots", "");
        String name = created.get("name").asString();
        byte[] file = download(rest, "foreign", created);
        Api tenant = rest.withKey(TENANT);

        for (Api refused : List.of(tenant, rest.withKey(READ))) {
            for (String route : List.of("POST ~", "GET ~/" + name, "DELETE ~/" + name)) {
                assertThat(
                                send(
                                                refused,
                                                route.replace(
                                                        "~", "/collections/foreign/snapshots"),
                                                "")
                                        .status())
                        .as(route)
                        .isEqualTo(403);
            }
            assertThat(upload(refused, "foreign", "", file).status()).isEqualTo(403);
            assertThat(recover(refused, "own", "file:///foreign/" + name).status()).isEqualTo(403);
        }
        assertThat(send(tenant, "GET /collections/foreign/snapshots", "").status()).isEqualTo(403);
        assertThat(send(tenant, "GET /collections/own/snapshots/" + name, "").status())
                .isEqualTo(404);
        byte[] own = download(tenant, "own", call(tenant, "POST /collections/own/snapshots", ""));
        upload(tenant, "own", "", own).orFail("upload");

        byte[] collection =
                CreateSnapshotRequest.newBuilder()
                        .setCollectionName("foreign")
                        .setUnknownFields(waitField(2))
                        .build()
                        .toByteArray();
        byte[] snapshot =
                DeleteSnapshotRequest.newBuilder()
                        .setCollectionName("foreign")
                        .setSnapshotName(name)
                        .setUnknownFields(waitField(3))
                        .build()
                        .toByteArray();
        try (var grpc = QdrantChannel.at(grpcPort)) {
            for (String method : List.of("Create", "List", "Delete")) {
                byte[] request =
                        switch (method) {
                            case "Create" -> collection;
                            case "Delete" -> snapshot;
                            default ->
                                    ListSnapshotsRequest.newBuilder()
                                            .setCollectionName("foreign")
                                            .build()
                                            .toByteArray();
                        };
                String operation = "qdrant.Snapshots/" + method;
                assertThat(grpc.status(operation, TENANT, request))
                        .isEqualTo(Status.Code.PERMISSION_DENIED);
                assertThat(grpc.status(operation, ADMIN, request)).isEqualTo(Status.Code.OK);
            }
        }
        assertThat(call(rest.withKey(READ), "GET /collections/foreign/snapshots", ""))
                .hasSize(1)
                .doesNotContain(created);
    }

    @Test
    void everyEqualNodeServesTheSnapshotsOfTheOthers(@TempDir Path home) throws IOException {
        String yaml = EqualNode.keys(NODE, keys);
        try (EqualNode seed = EqualNode.seed(home, "a", yaml);
                EqualNode joined = seed.join(home, "b", yaml)) {
            Api first = api(seed.qdrantRestPort());
            Api second = api(joined.qdrantRestPort());
            await().atMost(Server.TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(() -> {
                        for (EqualNode each : List.of(seed, joined)) {
                            assertThat(
                                            each.server()
                                                    .context()
                                                    .getBean(SnapshotPeers.class)
                                                    .others())
                                    .hasSize(1);
                        }
                        call(second, "DELETE /collections/own", "");
                        fill(second, "own");
                    });
            addLargePoints(second, "own");
            alias(second, "own", "shop");
            List<JsonNode> original = contents(second, "own");
            JsonNode created = call(second.withKey(TENANT), "POST /collections/own/snapshots", "");
            byte[] file = download(second, "own", created);
            assertThat(download(first, "own", created)).isEqualTo(file);
            call(second, "POST /collections/own/points/delete", "{'points':[1]}");

            upload(second.withKey(TENANT), "own", "", file).orFail("upload");

            assertThat(contents(second, "shop")).isEqualTo(original);
            // After a change of the leader, the file is on a standby.
            Path from = stored(home, created);
            Path relative = home.relativize(from);
            Path to =
                    home.resolve(relative.startsWith("a") ? "b" : "a")
                            .resolve(relative.subpath(1, relative.getNameCount()));
            Files.createDirectories(to.resolveSibling(""));
            Files.move(from, to);
            String name = created.get("name").asString();
            recover(first, "copy", "file:///own/" + name).orFail("recover");
            assertThat(contents(first, "copy")).isEqualTo(original);
            for (Api each : List.of(first, second)) {
                assertThat(call(each, "GET /collections/own/snapshots", ""))
                        .containsExactly(created);
            }
            call(first, "DELETE /collections/own/snapshots/" + name, "");
            assertThat(call(second, "GET /collections/own/snapshots", "")).isEmpty();
        }
        assertNoTemporaryFiles(home);
    }

    /** Returns the field {@code wait} of clients that are newer than the server's messages. */
    private static UnknownFieldSet waitField(int number) {
        return UnknownFieldSet.newBuilder().mergeVarintField(number, 1).build();
    }

    private static Api api(int port) {
        return Api.at(port).withKey(ADMIN).withTimeout(Server.TIMEOUT);
    }

    private static void fill(Api api, String collection) throws IOException {
        String path = "/collections/" + collection;
        call(
                api,
                "PUT " + path,
                "{'vectors':{'a':{'size':2,'distance':'Dot'},'b':{'size':1,'distance':'Euclid'}},"
                        + "'sparse_vectors':{'s':{'modifier':'idf'}},'metadata':{'owner':'ops'}}");
        call(api, "PUT " + path + "/index", "{'field_name':'tag','field_schema':'keyword'}");
        call(
                api,
                "PUT " + path + "/points",
                "{'points':[{'id':1,'vector':{'a':[7,1],'b':[2]},'payload':{'tag':'é'}},"
                        + "{'id':2,'vector':{'s':{'indices':[4],'values':[0.5]}}}]}");
    }

    /** Makes a snapshot larger than the body limits, and than one chunk of a transfer. */
    private static void addLargePoints(Api api, String collection) throws IOException {
        for (int id = 10; id < 14; id++) {
            call(
                    api,
                    "PUT /collections/" + collection + "/points",
                    "{'points':[{'id':%d,'vector':{},'payload':{'text':'%s'}}]}"
                            .formatted(id, (id + ",").repeat(200_000)));
        }
    }

    private static void alias(Api api, String collection, String alias) throws IOException {
        call(
                api,
                "POST /collections/aliases",
                "{'actions':[{'create_alias':{'collection_name':'%s','alias_name':'%s'}}]}"
                        .formatted(collection, alias));
    }

    private static List<JsonNode> contents(Api api, String collection) throws IOException {
        String path = "/collections/" + collection;
        // The members of a loaded collection build its index files in the background.
        return List.of(
                await().pollDelay(Duration.ZERO)
                        .until(
                                () -> call(api, "GET " + path, ""),
                                info -> info.required("status").asString().equals("green")),
                call(api, "POST " + path + "/points/scroll", "{'with_vector':true}"));
    }

    private static byte[] download(Api api, String collection, JsonNode snapshot)
            throws IOException {
        String path =
                "/collections/" + collection + "/snapshots/" + snapshot.get("name").asString();
        return api.get(path).orFail(path).body();
    }

    private static ApiResponse upload(Api api, String collection, String query, byte[] file)
            throws IOException {
        String body =
                "--limit\r\n"
                        + "Content-Disposition: form-data; name=\"snapshot\";"
                        + " filename=\"a.snapshot\"\r\n\r\n"
                        + new String(file, ISO_8859_1)
                        + "\r\n--limit--\r\n";
        return api.send(
                "POST",
                "/collections/" + collection + "/snapshots/upload" + query,
                Map.of("Content-Type", "multipart/form-data; boundary=limit"),
                body.getBytes(ISO_8859_1));
    }

    private static ApiResponse recover(Api api, String collection, String location)
            throws IOException {
        return send(
                api,
                "PUT /collections/" + collection + "/snapshots/recover",
                "{'location':'" + location + "'}");
    }

    private static Path stored(Path root, JsonNode snapshot) throws IOException {
        for (Path base : List.of(root, root.resolve("a/snapshots"), root.resolve("b/snapshots"))) {
            Path files = base.resolve("collection-snapshots");
            if (!Files.exists(files)) continue;
            for (Path path : FileTrees.descendants(files)) {
                if (path.endsWith(snapshot.get("name").asString())) return path;
            }
        }
        throw new AssertionError("no directory for " + snapshot);
    }

    private static void assertNoTemporaryFiles(Path root) throws IOException {
        try (Stream<Path> paths = Files.walk(root)) {
            assertThat(paths.map(Path::toString))
                    .noneMatch(path -> path.endsWith(".upload") || path.contains(".incomplete-"));
        }
    }

    private static String sha256(String bytes) {
        return sha256(bytes.getBytes(ISO_8859_1));
    }

    private static String sha256(byte[] bytes) {
        return HexFormat.of().formatHex(Checksums.sha256().digest(bytes));
    }

    private static JsonNode call(Api api, String route, String body) throws IOException {
        return send(api, route, body).orFail(route).json().get("result");
    }

    private static ApiResponse send(Api api, String route, String body) throws IOException {
        String[] parts = route.split(" ", 2);
        return api.send(
                parts[0],
                parts[1],
                Map.of("Content-Type", "application/json"),
                body.replace('\'', '"').getBytes(UTF_8));
    }
}
