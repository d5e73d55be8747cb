package io.lynse.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.stream.Collectors.toSet;

import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks that every test class runs in a tier. Maven silently ignores a class whose name matches no
 * pattern.
 */
class TiersTest {

    private static final Pattern TEST_METHOD =
            Pattern.compile(
                    "(?m)^\\s*@(Test|ParameterizedTest|RepeatedTest|TestFactory|TestTemplate)\\b");
    private static final Pattern TAG =
            Pattern.compile("(?m)^\\s*(?:@\\w+\\s+)*@Tag\\(\"([^\"]*)\"\\)");
    private static final Pattern PROFILE =
            Pattern.compile("(?s)<id>([\\w-]+)</id>.*?<test>([\\w,]+)</test>");

    @Test
    void everyTestClassRunsInATier() throws IOException {
        Set<String> runByProfile = classesOfProfilesInFullScript();
        var checked = new ArrayList<String>();
        var problems = new ArrayList<String>();
        for (Path file : testSources()) {
            String name = file.getFileName().toString().replace(".java", "");
            String source = Files.readString(file);
            if (!TEST_METHOD.matcher(source).find() || source.contains("abstract class " + name)) {
                continue;
            }
            checked.add(name);
            problems.addAll(findProblems(name, source, runByProfile));
        }

        assertThat(checked)
                .as("test classes of several modules")
                .contains("TiersTest", "CrashIT", "FaultsRun");
        assertThat(problems).as("see \"Test tiers\" in CONTRIBUTING.md").isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "ParserTests, '', runs in no tier",
        "UpgradeRun, '', runs in no tier",
        "UpgradeIT, @Tag(\"slow\"), unknown tag slow",
        "ParserTest, @Tag(\"smoke\"), tag smoke"
    })
    void aWrongNameOrTagIsReported(String name, String source, String expected) {
        assertThat(findProblems(name, source, Set.of("FaultsRun")))
                .singleElement()
                .asString()
                .contains(name, expected);
    }

    static List<String> findProblems(String name, String source, Set<String> runByProfile) {
        var problems = new ArrayList<String>();
        boolean runByFailsafe = name.endsWith("IT") || name.endsWith("E2E");
        if (!runByFailsafe && !name.endsWith("Test") && !runByProfile.contains(name)) {
            problems.add(
                    name
                            + " runs in no tier. End its name with Test, IT or E2E, or add an area"
                            + " to .ci/full.");
        }
        for (String tag : TAG.matcher(source).results().map(match -> match.group(1)).toList()) {
            if (!Set.of("smoke", "long").contains(tag)) {
                problems.add(name + " has the unknown tag " + tag + ".");
            }
            if (tag.equals("smoke") && !runByFailsafe) {
                problems.add(name + " has the tag smoke, but is no IT or E2E.");
            }
        }
        return problems;
    }

    static Set<String> classesOfProfilesInFullScript() throws IOException {
        String script = Files.readString(Repository.root().resolve(".ci/full"));
        String pom = Files.readString(Repository.root().resolve("tests/cluster/pom.xml"));
        return PROFILE.matcher(pom.substring(pom.indexOf("<profiles>")))
                .results()
                .filter(profile -> script.contains(" -P" + profile.group(1) + " "))
                .flatMap(profile -> Stream.of(profile.group(2).split(",")))
                .collect(toSet());
    }

    static List<Path> testSources() throws IOException {
        var sources = new ArrayList<Path>();
        for (Path module : Repository.modules()) {
            Path directory = module.resolve("src/test");
            if (!Files.isDirectory(directory)) continue;
            try (Stream<Path> files = Files.walk(directory)) {
                files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
            }
        }
        return sources;
    }
}
