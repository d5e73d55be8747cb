package io.lynse.tests.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.GeneratedMessage;

import io.lynse.config.SettingsException;
import io.lynse.config.yaml.NodeConfig;
import io.lynse.coordinator.config.ClusterConfigFile;
import io.lynse.qdrant.rest.RestRoutes;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.util.ClassUtils;
import org.yaml.snakeyaml.Yaml;

import picocli.CommandLine.Command;

import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Verifies the released interfaces that need no running server. {@link ReleasedNodeIT}, {@link
 * ReleasedClusterIT} and {@link ReleasedEqualNodesIT} verify routes and metrics. Classes are found
 * by annotation or supertype, so renaming them changes nothing here.
 */
class ReleasedInterfacesTest {

    /** Matches the folder or the jar of a module, such as lynse-node or tools/cli. */
    private static final Pattern MODULE =
            Pattern.compile(".*/(?:lynse-|tools/)([a-z-]*[a-z])(/target/|-\\d).*");

    private static List<Class<?>> classes = List.of();

    @BeforeAll
    static void findClasses() {
        var scanner = new ClassPathScanningCandidateComponentProvider(false);
        scanner.addIncludeFilter((type, _) ->
                type.getAnnotationMetadata().hasAnnotation(Command.class.getName())
                        || type.getAnnotationMetadata()
                                .hasAnnotation(ConfigurationProperties.class.getName())
                        || GeneratedMessage.class
                                .getName()
                                .equals(type.getClassMetadata().getSuperClassName()));
        classes =
                scanner.findCandidateComponents("io.lynse").stream()
                        .map(found -> Objects.requireNonNull(found.getBeanClassName()))
                        .filter(name -> !name.startsWith("io.lynse.tests."))
                        .<Class<?>>map(name -> ClassUtils.resolveClassName(name, null))
                        .toList();
    }

    @Test
    void commandsAndFlagsRemain() throws IOException {
        var lines = new ArrayList<String>();
        for (Class<?> command : commands("lynse")) {
            CommandInspector.flags(CommandInspector.spec(command))
                    .forEach(line -> lines.add(module(command) + ": " + line));
        }
        ReleasedNames.assertOffered("flags.txt", lines);
    }

    @Test
    void variablesAndConfigurationKeysSetTheSameFlags(@TempDir Path directory) throws IOException {
        var lines = new ArrayList<String>();
        for (Class<?> command : commands("lynse serve")) {
            // The keys of lynse server are in a YAML file, which has its own list.
            boolean readsYaml = command.getAnnotation(Command.class).name().equals("lynse server");
            CommandInspector.sources(command, directory).stream()
                    .filter(line -> !readsYaml || line.startsWith("$"))
                    .forEach(line -> lines.add(module(command) + ": " + line));
        }
        ReleasedNames.assertOffered("variables-and-keys.txt", lines);
    }

    /**
     * Spring also reads each of these from a variable: {@code lynse.stop-wait} from {@code
     * LYNSE_STOP_WAIT}.
     */
    @Test
    void springPropertiesRemain() throws IOException {
        var lines = new ArrayList<String>();
        for (Class<?> type : classes) {
            ConfigurationProperties properties = type.getAnnotation(ConfigurationProperties.class);
            if (properties == null) continue;
            for (var component : type.getRecordComponents()) {
                String name =
                        component.getName().replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT);
                lines.add(properties.value() + "." + name);
            }
        }
        ReleasedNames.assertOffered("properties.txt", lines);
    }

    @Test
    void variablesOfTheLauncherRemain() throws IOException {
        String launcher = Files.readString(Repository.root().resolve("bin/lynse"));
        var uses = Pattern.compile("\\$\\{?(LYNSE_\\w+|JAVA_HOME)").matcher(launcher).results();
        ReleasedNames.assertOffered(
                "launcher-variables.txt", uses.map(use -> use.group(1)).toList());
    }

    /**
     * Each line of the list is a valid {@code cluster.json} in which no key has its default value.
     */
    @Test
    void everyKeyOfClusterJsonHasAnEffect() throws IOException {
        List<String> documents =
                Files.readAllLines(
                        ReleasedNames.DIRECTORY.resolve("interfaces/cluster-json.jsonl"));
        assertThat(documents).isNotEmpty();
        for (String text : documents) {
            JsonNode document = Api.JSON.readTree(text);
            assertEveryKeyHasAnEffect(
                    document, document, ClusterConfigFile.parse(Path.of("cluster.json"), text));
        }
    }

    private static void assertEveryKeyHasAnEffect(
            JsonNode document, JsonNode part, Object complete) {
        if (part instanceof ObjectNode object) {
            for (String key : List.copyOf(object.propertyNames())) {
                JsonNode value = object.remove(key);
                assertThat(configOrError(document))
                        .as("cluster.json without %s", key)
                        .isNotEqualTo(complete);
                object.set(key, value);
            }
        }
        for (JsonNode child : List.copyOf(part.values())) {
            assertEveryKeyHasAnEffect(document, child, complete);
        }
    }

    private static Object configOrError(JsonNode document) {
        try {
            return ClusterConfigFile.parse(Path.of("cluster.json"), document.toString());
        } catch (RuntimeException requiredKeyIsMissing) {
            return requiredKeyIsMissing;
        }
    }

    /**
     * Each line of the list has a key of {@code lynse server} and a value that is not its default.
     * An unknown key fails the comparison with its variable, because only the file causes a
     * warning.
     */
    @Test
    void everyYamlKeyAndItsVariablesHaveAnEffect(@TempDir Path directory) throws IOException {
        var values = new TreeMap<String, String>();
        for (String line :
                Files.readAllLines(ReleasedNames.DIRECTORY.resolve("interfaces/server-keys.txt"))) {
            int separator = line.indexOf(": ");
            values.put(line.substring(0, separator), line.substring(separator + 2));
        }
        assertThat(values).isNotEmpty();
        Object complete = serverConfigOrError(directory, values, Map.of());
        assertThat(complete).isInstanceOf(NodeConfig.class);

        for (var entry : values.entrySet()) {
            var others = new TreeMap<>(values);
            others.remove(entry.getKey());
            assertThat(serverConfigOrError(directory, others, Map.of()))
                    .as("the configuration without %s", entry.getKey())
                    .isNotEqualTo(complete);
            for (String prefix : List.of("LYNSE_", "LYNXDB_")) {
                String variable =
                        prefix + entry.getKey().replace('.', '_').toUpperCase(Locale.ROOT);
                String text = entry.getValue().replaceAll("[\\[\\] ]", "");
                assertThat(serverConfigOrError(directory, others, Map.of(variable, text)))
                        .as("the configuration with %s", variable)
                        .isEqualTo(complete);
            }
        }
    }

    /** Writes dotted keys as nested sections, in YAML's flow style, and reads the file. */
    private static Object serverConfigOrError(
            Path directory, Map<String, String> values, Map<String, String> variables)
            throws IOException {
        ObjectNode document = Api.JSON.createObjectNode();
        values.forEach((key, value) -> {
            JsonPointer path = JsonPointer.compile("/" + key.replace('.', '/'));
            document.withObject(path.head())
                    .set(
                            path.last().getMatchingProperty(),
                            Api.JSON.valueToTree(new Yaml().load(value)));
        });
        Path file = Files.writeString(directory.resolve("config.yaml"), document.toString());
        try {
            return NodeConfig.read(file, List.of(), variables, directory);
        } catch (SettingsException invalid) {
            return invalid;
        }
    }

    /** Each line also names the gRPC method that the route calls. */
    @Test
    void qdrantRoutesRemain() throws IOException {
        ReleasedNames.assertOffered(
                "qdrant-routes.txt",
                RestRoutes.all().stream()
                        .filter(route -> route.operation() != null)
                        .map(route -> route.method() + " " + route.path() + " " + route.operation())
                        .toList());
    }

    /** The chart's schema rejects every value that it does not list. */
    @Test
    void helmValuesRemain() throws IOException {
        JsonNode schema =
                Api.JSON.readTree(Repository.root().resolve("helm/lynse/values.schema.json"));
        var lines = new ArrayList<String>();
        addValues(schema, schema, "", lines);
        ReleasedNames.assertOffered("helm-values.txt", lines);
    }

    private static void addValues(JsonNode root, JsonNode schema, String path, List<String> lines) {
        if (schema.has("$ref")) {
            addValues(root, root.at(schema.get("$ref").asString().substring(1)), path, lines);
        }
        if (schema.has("items")) addValues(root, schema.get("items"), path + "[]", lines);
        for (var property : schema.path("properties").properties()) {
            String name = path.isEmpty() ? property.getKey() : path + "." + property.getKey();
            lines.add(name);
            addValues(root, property.getValue(), name, lines);
        }
    }

    /** Covers the messages of the write-ahead log and the Raft log too. */
    @Test
    void grpcServicesMethodsAndFieldNumbersRemain()
            throws IOException, ReflectiveOperationException {
        var files = new HashSet<FileDescriptor>();
        for (Class<?> type : classes) {
            if (type.getSuperclass() != GeneratedMessage.class) continue;
            files.add(((Descriptor) type.getMethod("getDescriptor").invoke(null)).getFile());
        }
        var lines = new ArrayList<String>();
        for (FileDescriptor file : files) {
            file.getServices().stream()
                    .flatMap(service -> service.getMethods().stream())
                    .forEach(method ->
                            lines.add(
                                    "rpc %s(%s%s) returns (%s%s)"
                                            .formatted(
                                                    method.getFullName(),
                                                    method.isClientStreaming() ? "stream " : "",
                                                    method.getInputType().getName(),
                                                    method.isServerStreaming() ? "stream " : "",
                                                    method.getOutputType().getName())));
            file.getMessageTypes().forEach(message -> addMessage(message, lines));
            file.getEnumTypes().forEach(type -> addEnum(type, lines));
        }
        ReleasedNames.assertOffered("grpc.txt", lines);
    }

    private static void addMessage(Descriptor message, List<String> lines) {
        for (FieldDescriptor field : message.getFields()) {
            String type =
                    switch (field.getType()) {
                        case MESSAGE -> field.getMessageType().getName();
                        case ENUM -> field.getEnumType().getName();
                        default -> field.getType().name().toLowerCase(Locale.ROOT);
                    };
            String label = field.isRepeated() ? "repeated " : "";
            lines.add(
                    "field "
                            + field.getFullName()
                            + " = "
                            + field.getNumber()
                            + " "
                            + label
                            + type);
        }
        message.getNestedTypes().forEach(nested -> addMessage(nested, lines));
        message.getEnumTypes().forEach(type -> addEnum(type, lines));
    }

    private static void addEnum(EnumDescriptor type, List<String> lines) {
        type.getValues()
                .forEach(value ->
                        lines.add("enum " + value.getFullName() + " = " + value.getNumber()));
    }

    /** Returns the top-level commands whose name starts with the prefix. */
    private static List<Class<?>> commands(String prefix) {
        return classes.stream()
                .filter(type -> type.isAnnotationPresent(Command.class))
                .filter(type -> type.getAnnotation(Command.class).name().startsWith(prefix))
                .toList();
    }

    /**
     * Both services have a command named {@code lynse serve}; the Maven module distinguishes them.
     */
    private static String module(Class<?> type) {
        return MODULE.matcher(type.getProtectionDomain().getCodeSource().getLocation().getPath())
                .replaceFirst("lynse-$1");
    }
}
