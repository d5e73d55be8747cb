package io.lynse.coordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.metadata.Durability;
import io.lynse.metadata.ReplicaState;
import io.lynse.model.cluster.Epoch;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Tests every key and alias of cluster.json, and the error message for each invalid value. */
class ClusterConfigFileTest {

    private static final Path FILE = Path.of("cluster.json");

    @TempDir private Path directory;

    private final List<String> warnings = new ArrayList<>();

    /** Uses the example from the cluster guide. */
    @Test
    void readsTheGuidesExample() {
        ClusterConfig config =
                parse(
                        """
                        {
                          "bucket_count": 4096,
                          "write_mirror_replicas": true,
                          "shard_groups": [
                            {"name": "sg0", "primary": "http://127.0.0.1:7638", "replicas": ["http://127.0.0.1:7639"]},
                            {"name": "sg1", "primary": "http://127.0.0.1:7640", "replicas": ["http://127.0.0.1:7641"]}
                          ]
                        }
                        """);
        assertThat(config.groups())
                .containsExactly(group("sg0", 7638, 7639), group("sg1", 7640, 7641));
        assertThat(config.inferredOwners()).containsExactly(node(7638));
    }

    @Test
    void readsEveryKey() {
        ClusterConfig config =
                parse(
                        """
                        {"bucket_count": 16, "write_mirror_replicas": false, "databases": ["docs"], "state_path": "/var/state.json",
                         "api_key": "client", "shard_api_key": "shard", "coordinator_id": "c1", "coordinator_uri": "http://c:7637",
                         "coordinator_lease_secs": 2.5, "json_limit_mb": 10, "payload_limit_mb": 20,
                         "metadata_owners": ["http://127.0.0.1:1"], "unknown": 1,
                         "shard_groups": [{"name": "left", "primary": "http://127.0.0.1:1/", "primary_epoch": 5,
                                           "replicas": [{"uri": "http://127.0.0.1:2", "state": "stale"}, {"uri": "http://127.0.0.1:3"}]}]}
                        """);
        assertThat(config)
                .isEqualTo(
                        new ClusterConfig(
                                16,
                                new Durability(false, 1),
                                List.of(
                                        new ClusterConfig.Group(
                                                "left",
                                                node(1),
                                                5,
                                                List.of(
                                                        new ClusterConfig.Replica(
                                                                node(2), ReplicaState.STALE),
                                                        new ClusterConfig.Replica(
                                                                node(3), ReplicaState.ACTIVE)))),
                                List.of("docs"),
                                List.of(node(1)),
                                Path.of("/var/state.json"),
                                "client",
                                "shard",
                                "c1",
                                "http://c:7637",
                                Duration.ofMillis(2500),
                                10,
                                20,
                                null));
        assertThat(config.toString()).doesNotContain("client", "\"shard\"");
        assertThat(config.firstImage("c").databases()).containsExactly("docs");
    }

    @Test
    void fillsInDefaults() {
        ClusterConfig config =
                parse(
                        """
                        {"shards": [{"primary": "http://127.0.0.1:1"}, {"primary": "http://127.0.0.1:2", "replicas": null}, {"primary": "http://127.0.0.1:3"}]}\
                        """);
        assertThat(config.bucketCount()).isEqualTo(4096);
        assertThat(config.durability()).isEqualTo(Durability.DEFAULT);
        assertThat(config.groups())
                .extracting(ClusterConfig.Group::name)
                .containsExactly("sg0", "sg1", "sg2");
        assertThat(config.groups()).extracting(ClusterConfig.Group::primaryEpoch).containsOnly(1L);
        assertThat(config.inferredOwners()).containsExactly(node(1), node(2), node(3));
        assertThat(config.shardApiKey()).isNull();
        assertThat(config.owners()).isEmpty();
    }

    static final List<Arguments> OWNERS =
            List.of(
                    arguments("\"metadata_owners\": [\"http://o:1\"]"),
                    arguments("\"metadata_owners\": \"http://o:1\""),
                    arguments("\"metadata_owner\": \"http://o:1\""),
                    arguments("\"metadata\": {\"owners\": [\"http://o:1\"]}"),
                    arguments("\"metadata\": {\"owner\": \"http://o:1\"}"),
                    arguments("\"metadata\": \"http://o:1\""),
                    arguments("\"metadata_store\": {\"owner\": \"http://o:1\"}"),
                    arguments(
                            "\"metadata_owners\": [\"http://o:1\"], \"metadata\":"
                                    + " \"http://other:1\""));

    @Test
    void rejectsHostedAddress() {
        assertThatThrownBy(() -> withKey("\"metadata_owners\": [\"grpc://o:9400\"]"))
                .hasMessageContaining(NodeAddress.EXPECTED);
    }

    @ParameterizedTest(name = "{0}")
    @FieldSource("OWNERS")
    void readsOwnersInEveryForm(String key) {
        assertThat(withKey(key).owners()).containsExactly(NodeAddress.parse("http://o:1"));
    }

    @Test
    void everyReplicaStartsStale() {
        var image =
                parse(
                                """
                                {"shard_groups": [{"primary": "http://127.0.0.1:1", "primary_epoch": 3, "replicas": [{"uri": "http://127.0.0.1:2", "state": "active"}]}]}\
                                """)
                        .firstImage("c");
        var group = image.groups().values().iterator().next();
        assertThat(group.epoch()).isEqualTo(new Epoch(3));
        assertThat(group.replicas())
                .hasSize(1)
                .allMatch(replica -> replica.state() == ReplicaState.STALE);
        assertThat(group.primary().bound()).isFalse();
    }

    static final List<Arguments> WRONG =
            List.of(
                    arguments("{}", "cluster config requires at least one shard group"),
                    arguments(
                            "{\"shard_groups\": []}",
                            "cluster config requires at least one shard group"),
                    arguments(" ", "expected an object {...}, got nothing"),
                    arguments(
                            "{\"shard_groups\": [{\"name\": \"\"}]}",
                            "shard_groups[0].name: must not be empty"),
                    arguments("[]", "expected an object {...}, got []"),
                    arguments(
                            "{\"shard_groups\": {}}",
                            "shard_groups: expected a list [...], got {}"),
                    arguments(
                            "{\"shard_groups\": [\"http://a:1\"]}",
                            "shard_groups[0]: expected an object {...}, got \"http://a:1\""),
                    arguments(
                            "{\"shard_groups\": [{\"name\": \"a\"}]}",
                            "shard_groups[0].primary: is missing (expected http://HOST:PORT or"
                                    + " https://HOST:PORT)"),
                    arguments(
                            "{\"shard_groups\": [{\"primary\": 7}]}",
                            "shard_groups[0].primary: expected http://HOST:PORT or"
                                    + " https://HOST:PORT, got 7"),
                    arguments(
                            "{\"shard_groups\": [{\"primary\": \"a:1\"}]}",
                            "shard_groups[0].primary: 'a:1' is not a valid node address (expected"
                                    + " http://HOST:PORT or https://HOST:PORT)"),
                    arguments(
                            "{\"shard_groups\": [{\"primary\": \"http://a\"}]}",
                            "the port is missing or out of range"),
                    arguments(
                            "{\"shard_groups\": [{\"primary\": \"http://a:99999\"}]}",
                            "the port is missing or out of range"),
                    arguments(
                            "{\"shard_groups\": [{\"primary\": \"https://a\"}]}",
                            "the port is missing"),
                    arguments(
                            "{\"shard_groups\": [{\"primary\": \"https://a:1\", \"replicas\":"
                                    + " [\"http://b:1\"]}]}",
                            "some nodes have http:// and some https://"),
                    arguments(
                            "{\"shard_groups\": [{\"primary\": \"http://a:1/x\"}]}",
                            "a path is not allowed"),
                    arguments(
                            "{\"shard_groups\": [{\"primary\": \"http://a b:1\"}]}",
                            "shard_groups[0].primary: 'http://a b:1' is not a valid node address"),
                    arguments(
                            "{\"shard_groups\": [{\"primary\": \"http://a:1\", \"replicas\":"
                                    + " [{\"state\": \"active\"}]}]}",
                            "shard_groups[0].replicas[0].uri: is missing"),
                    arguments(
                            "{\"shard_groups\": [{\"primary\": \"http://a:1\", \"replicas\":"
                                    + " [{\"uri\": \"http://b:1\", \"state\": \"fine\"}]}]}",
                            "shard_groups[0].replicas[0].state: expected active or stale, got"
                                    + " 'fine'"),
                    arguments(
                            "{\"shard_groups\": [{\"primary\": \"http://a:1\", \"replicas\":"
                                    + " [\"http://a:1/\"]}]}",
                            "http://a:1 is both the primary of sg0 and a replica of sg0"),
                    arguments(
                            "{\"shard_groups\": [{\"primary\": \"http://a:1\"}, {\"primary\":"
                                    + " \"http://a:1\"}]}",
                            "http://a:1 is both the primary of sg0 and the primary of sg1"),
                    arguments(
                            "{\"shard_groups\": [{\"name\": \"x\", \"primary\": \"http://a:1\"},"
                                    + " {\"name\": \"x\", \"primary\": \"http://b:1\"}]}",
                            "two shard groups have the name 'x'"),
                    arguments(
                            "{\"shard_groups\": [{\"primary\": \"http://a:1\", \"primary_epoch\":"
                                    + " 0}]}",
                            "primary_epoch must be at least 1: 0"));

    @ParameterizedTest(name = "{0}")
    @FieldSource("WRONG")
    void errorNamesFileKeyAndExpectedFormat(String text, String message) {
        assertThatThrownBy(() -> parse(text))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("cluster config cluster.json")
                .hasMessageContaining(message);
    }

    static final List<Arguments> WRONG_KEYS =
            List.of(
                    arguments(
                            "\"bucket_count\": 0",
                            "bucket_count must be at least 1 and at most 1048576: 0"),
                    arguments(
                            "\"bucket_count\": 99999999999",
                            "bucket_count must be at least 1 and at most 1048576"),
                    arguments(
                            "\"bucket_count\": 1.5",
                            "bucket_count: expected a whole number, got 1.5"),
                    arguments(
                            "\"bucket_count\": \"16\"",
                            "bucket_count: expected a whole number, got \"16\""),
                    arguments(
                            "\"write_mirror_replicas\": \"yes\"",
                            "write_mirror_replicas: expected true or false, got \"yes\""),
                    arguments(
                            "\"min_active_members\": 0",
                            "min_active_members must be at least 1: 0"),
                    arguments(
                            "\"min_active_members\": 2",
                            "min_active_members is 2, but shard group sg0 has 1 member: it could"
                                    + " never accept a write"),
                    arguments(
                            "\"min_active_members\": 2, \"write_mirror_replicas\": false",
                            "min_active_members is 2, but with write_mirror_replicas false no"
                                    + " replica is ever active: remove one of the two settings"),
                    arguments("\"shard_api_key\": 7", "shard_api_key: expected a string, got 7"),
                    arguments(
                            "\"coordinator_lease_secs\": 0",
                            "coordinator_lease_secs: expected a number of seconds above 0, got"
                                    + " 0.0"),
                    arguments("\"json_limit_mb\": 0", "json_limit_mb: expected at least 1, got 0"),
                    arguments(
                            "\"collections\": {\"db/c\": {}}",
                            "collections: collections cannot be declared here: create them through"
                                    + " the API"),
                    arguments(
                            "\"databases\": [\"../x\"]",
                            "databases[0]: Invalid argument: database name"),
                    arguments(
                            "\"metadata_owners\": [\"http://a:1\", \"http://b:1\"]",
                            "two metadata owners are not supported: a quorum would need both"),
                    arguments(
                            "\"metadata_owners\": [\"http://a:1\", \"http://b:1\", \"http://c:1\","
                                    + " \"http://d:1\"]",
                            "4 metadata owners are not supported: an even number needs a larger"
                                + " quorum than 3 but tolerates the same number of failures (1)"),
                    arguments(
                            "\"metadata_owners\": [\"http://a:1\", \"http://b:1\","
                                    + " \"http://a:1/\"]",
                            "a metadata owner is listed twice"),
                    arguments(
                            "\"metadata_owners\": [\"a\"]",
                            "metadata_owners[0]: 'a' is not a valid node address"));

    @ParameterizedTest(name = "{0}")
    @FieldSource("WRONG_KEYS")
    void rejectsInvalidValue(String key, String message) {
        assertThatThrownBy(() -> withKey(key))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message);
    }

    @Test
    void brokenJsonNamesTheLineAndTheExpectedForm() {
        assertThatThrownBy(() -> parse("{\n  \"bucket_count\": 16,\n  \"shard_groups\": [\n}\n"))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("cluster config cluster.json, line 4, column")
                .hasMessageContaining("not JSON")
                .hasMessageContaining(
                        "expected an object like {\"shard_groups\": [{\"name\": \"sg0\","
                                + " \"primary\": \"http://HOST:PORT\"}]}");
    }

    @Test
    void rejectsAnEmptyFile() {
        assertThatThrownBy(() -> parse(""))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("cluster config cluster.json");
    }

    @ParameterizedTest
    @CsvSource({"UTF-8,true", "UTF-16LE,true", "UTF-16LE,false", "UTF-16BE,true", "UTF-16BE,false"})
    void readsFilesSavedOnWindows(Charset charset, boolean byteOrderMark) throws IOException {
        String text =
                "{\r\n"
                        + "\"shard_groups\": [{\"primary\": \"http://a:1\"}],\r\n"
                        + "\"api_key\": \"clé\"}\r\n";
        assertThat(read((byteOrderMark ? "\uFEFF" : "") + text, charset)).isEqualTo(parse(text));
        assertThat(warnings).isEmpty();
    }

    @Test
    void reportsTheLineOfAnInvalidByte() {
        assertThatThrownBy(() -> read("{\n\"api_key\": \"clé\"}", StandardCharsets.ISO_8859_1))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("cluster.json", "not valid UTF-8", "line 2");
    }

    @Test
    void warnsAboutUnknownAndDuplicateKeysAtEveryLevel() throws IOException {
        read(
                """
                {"bucketCount": 8, "replicas": [], "comment": "secret", "metadata": {"ownres": []},
                 "shards": [{"primary": "http://a:1", "replica": ["http://b:1"], "bucket_count": 8},
                            {"primary": "http://c:1", "replicas": [],
                             "replicas": [{"uri": "http://d:1", "stat": "stale"}]}]}
                """,
                StandardCharsets.UTF_8);
        String prefix = "cluster config " + directory.resolve(FILE) + ": ";
        assertThat(warnings)
                .containsExactly(
                        prefix
                                + "unknown key 'bucketCount' is ignored (did you mean"
                                + " 'bucket_count'?)",
                        prefix + "unknown key 'replicas' is ignored (it belongs in a shard group)",
                        prefix + "unknown key 'comment' is ignored",
                        prefix
                                + "unknown key 'shards[0].replica' is ignored (did you mean"
                                + " 'replicas'?)",
                        prefix
                                + "unknown key 'shards[0].bucket_count' is ignored (it belongs at"
                                + " the top level)",
                        prefix
                                + "unknown key 'shards[1].replicas[0].stat' is ignored (did you"
                                + " mean 'state'?)",
                        prefix
                                + "unknown key 'metadata.ownres' is ignored (did you mean"
                                + " 'owners'?)",
                        prefix + "duplicate key 'replicas' on line 4 overrides the earlier value");
    }

    @Test
    void rejectsAnApiKeyThatItWouldIgnore() {
        for (String member :
                List.of(
                        "\"api-key\": \"hunter2\"",
                        "\"shardApiKey\": \"hunter2\"",
                        "\"metadata\": {\"api_key\": \"hunter2\"}")) {
            String text = "{\"shards\": [{\"primary\": \"http://a:1\"}], " + member + "}";
            assertThatThrownBy(() -> read(text, StandardCharsets.UTF_8))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("api_key' at the top level")
                    .hasMessageNotContaining("hunter2");
        }
    }

    @Test
    void warnsAboutAMisspeltKeyBeforeItReportsTheKeyAsMissing() {
        assertThatThrownBy(() ->
                        read(
                                "{\"shard_groups\": [{\"primry\": \"http://a:1\"}]}",
                                StandardCharsets.UTF_8))
                .isInstanceOf(ConfigException.class);
        assertThat(warnings)
                .singleElement()
                .asString()
                .contains("primry", "did you mean 'primary'");
    }

    @Test
    void doesNotWarnAboutAnyKeyThatItReads() throws IOException {
        read(
                """
                {"bucket_count": 16, "write_mirror_replicas": true, "min_active_members": 1, "databases": [],
                 "collections": {}, "state_path": "s", "api_key": "a", "shard_api_key": "b", "coordinator_id": "c",
                 "coordinator_uri": "http://c:1", "coordinator_lease_secs": 2, "json_limit_mb": 1, "payload_limit_mb": 1,
                 "metadata_owners": ["http://a:1"], "metadata_owner": null, "metadata": {"owners": []},
                 "metadata_store": {"owner": null}, "shards": null,
                 "shard_groups": [{"name": "g", "primary": "http://a:1", "primary_epoch": 5,
                                   "replicas": [{"uri": "http://b:1", "state": "stale"}, "http://d:1"]}]}
                """,
                StandardCharsets.UTF_8);
        assertThat(warnings).isEmpty();
    }

    private ClusterConfig read(String text, Charset charset) throws IOException {
        return ClusterConfigFile.read(
                Files.writeString(directory.resolve(FILE), text, charset), warnings::add);
    }

    private static ClusterConfig withKey(String key) {
        return parse("{" + key + ", \"shard_groups\": [{\"primary\": \"http://127.0.0.1:1\"}]}");
    }

    private static ClusterConfig parse(String text) {
        return ClusterConfigFile.parse(FILE, text);
    }

    private static ClusterConfig.Group group(String name, int primary, int replica) {
        return new ClusterConfig.Group(
                name,
                node(primary),
                1,
                List.of(new ClusterConfig.Replica(node(replica), ReplicaState.ACTIVE)));
    }

    private static NodeAddress node(int port) {
        return new NodeAddress("127.0.0.1", port);
    }

    @Test
    void handWrittenMistakesAreNamed() {
        assertThatThrownBy(() -> parse("{ // groups\n\"shards\": [1,]}"))
                .hasMessageContaining("remove the comment");
        assertThatThrownBy(() -> parse("# groups\n{}")).hasMessageContaining("remove the comment");
        assertThatThrownBy(() -> parse("{\"shards\": [1,]\n/* groups */}"))
                .hasMessageContaining("remove the comma");
        assertThatThrownBy(() -> parse("{\"state_path\": /var}"))
                .hasMessageNotContaining("remove the");
        for (String count : List.of("\"4096\"", "4096.0")) {
            assertThatThrownBy(() -> parse("{\"shards\": [1], \"bucket_count\": " + count + "}"))
                    .hasMessageEndingWith("write 4096");
        }
    }
}
