package io.lynse.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.config.definition.Definition;
import io.lynse.config.definition.Layout;
import io.lynse.config.settings.AllSettings;
import io.lynse.coordinator.app.CoordinatorMain;
import io.lynse.shard.app.ShardMain;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.MethodRefEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.lang.classfile.instruction.FieldInstruction;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Compares the layouts that each setting declares with the bytecode that each layout can reach. A
 * setting that no class reads must declare so, which causes a warning at startup.
 */
class SettingReadersTest {

    private static final Pattern CLASS_NAME = Pattern.compile("io/lynse/[\\w/$]+");
    private static final String SETTINGS = "io/lynse/config/settings/";

    /** The launcher and the parser read these flags before a record exists. */
    private static final Set<String> READ_EARLY = Set.of("--role", "--config");

    /** Marks a field that its own record reads, in a method that the layout may never call. */
    private static final String INDIRECT = " (indirect)";

    private record References(Set<String> classes, Set<String> components) {}

    private static final Map<String, References> BY_CLASS = new HashMap<>();

    @ParameterizedTest
    @EnumSource
    void everySettingWithAnEffectHasAReader(Layout layout) {
        Set<String> read = componentsReadIn(layout);
        assertThat(
                        AllSettings.DEFINITIONS.stream()
                                .filter(setting -> setting.hasEffectIn(layout))
                                .filter(setting ->
                                        setting.flags().stream().noneMatch(READ_EARLY::contains))
                                .map(SettingReadersTest::component)
                                .filter(name ->
                                        !read.contains(name) && !read.contains(name + INDIRECT)))
                .as("read these settings, or add %s to their ignoredIn", layout)
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "STANDALONE")
    void everyFlagWithAReaderIsAccepted(Layout layout) {
        Set<String> read = componentsReadIn(layout);
        assertThat(
                        AllSettings.DEFINITIONS.stream()
                                .filter(setting ->
                                        !setting.flags().isEmpty()
                                                && !setting.appliesTo(layout.service))
                                .map(SettingReadersTest::component)
                                .filter(read::contains))
                .as("add %s to the services of these settings", layout.service)
                .isEmpty();
    }

    private static Set<String> componentsReadIn(Layout layout) {
        return switch (layout) {
            case SHARD_NODE -> componentsRead(ShardMain.class);
            case COORDINATOR -> componentsRead(CoordinatorMain.class);
            case EQUAL_NODE ->
                    componentsRead(
                            ServerMain.class,
                            ShardMain.class,
                            NodeRecoverCommand.class,
                            OfflineBackupCommand.class,
                            BackgroundTraining.class);
            case STANDALONE ->
                    componentsRead(
                            ServerMain.class,
                            ClusterNode.class,
                            NodeRecoverCommand.class,
                            OfflineBackupCommand.class,
                            BackgroundTraining.class);
        };
    }

    private static Set<String> componentsRead(Class<?> main, Class<?>... excluded) {
        var seen = new HashSet<String>();
        for (Class<?> type : excluded) seen.add(name(type));
        var read = new HashSet<String>();
        var pending = new ArrayDeque<>(List.of(name(main)));
        while (!pending.isEmpty()) {
            References references =
                    BY_CLASS.computeIfAbsent(pending.pop(), SettingReadersTest::references);
            read.addAll(references.components());
            references.classes().stream().filter(seen::add).forEach(pending::add);
        }
        return read;
    }

    private static References references(String type) {
        var found = new References(new HashSet<>(), new HashSet<>());
        // This list refers to every record, but reads none.
        if (type.equals(name(AllSettings.class))) return found;
        ClassModel model;
        try (InputStream file = ServerMain.class.getResourceAsStream("/" + type + ".class")) {
            if (file == null) return found;
            model = ClassFile.of().parse(file.readAllBytes());
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        for (var entry : model.constantPool()) {
            if (entry instanceof Utf8Entry text) {
                CLASS_NAME
                        .matcher(text.stringValue())
                        .results()
                        .forEach(name -> found.classes().add(name.group()));
            } else if (entry instanceof MethodRefEntry call
                    && call.owner().asInternalName().startsWith(SETTINGS)) {
                found.components().add(call.owner().asInternalName() + "." + call.name());
            }
        }
        if (!type.startsWith(SETTINGS)) return found;
        // A record can derive a value from its own fields.
        for (MethodModel method : model.methods()) {
            String name = method.methodName().stringValue();
            if (name.matches("<init>|toString")) continue;
            for (var element : method.code().orElseThrow()) {
                if (element instanceof FieldInstruction field && !field.name().equalsString(name))
                    found.components().add(type + "." + field.name() + INDIRECT);
            }
        }
        return found;
    }

    private static String component(Definition setting) {
        return name(setting.field().getDeclaringClass()) + "." + setting.field().getName();
    }

    private static String name(Class<?> type) {
        return type.getName().replace('.', '/');
    }
}
