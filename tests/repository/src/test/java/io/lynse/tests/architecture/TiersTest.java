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
 * pattern. Also checks that the nightly tier has few integration tests, and a reason for each.
 */
class TiersTest {

    /** The tags that state why a test is {@code long}. */
    private static final List<String> REASONS = List.of("repetitions", "size", "timing");

    private static final int LONG_INTEGRATION_METHODS_MAX = 40;

    private static final Pattern TEST_METHOD =
            Pattern.compile(
                    "(?m)^\\s*@(Test|ParameterizedTest|RepeatedTest|TestFactory|TestTemplate)\\b");
    private static final Pattern TAG =
            Pattern.compile("(?m)^\\s*(?:@\\w+\\s+)*@Tag\\(\"([^\"]*)\"\\)");
    private static final Pattern PROFILE =
            Pattern.compile("(?s)<id>([\\w-]+)</id>(?:(?!<id>).)*?<test>([\\w,]+)</test>");
    private static final Pattern NAMED_TESTS = Pattern.compile("-D(?:it\\.)?test=['\"]?([\\w,]+)");

    @Test
    void everyTestClassRunsInATier() throws IOException {
        Set<String> runByScripts = classesRunByScripts();
        var checked = new ArrayList<String>();
        var problems = new ArrayList<String>();
        for (Path file : testSources()) {
            String name = file.getFileName().toString().replace(".java", "");
            String source = Files.readString(file);
            if (!TEST_METHOD.matcher(source).find() || source.contains("abstract class " + name)) {
                continue;
            }
            checked.add(name);
            problems.addAll(findProblems(name, source, runByScripts));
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

    @Test
    void theFirstTierNamesEverySmokeIntegrationTest() throws IOException {
        String pom = Files.readString(Repository.root().resolve("pom.xml"));
        var defaults = Pattern.compile("<lynse.it.classes>(.*)<").matcher(pom);
        assertThat(defaults.find()).isTrue();
        var expected = new ArrayList<>(List.of("**/*E2E.java"));
        for (TestClass type : TestClass.ofRepository()) {
            if (type.name().endsWith("IT")
                    && type.methods().stream().anyMatch(test -> test.tags().contains("smoke"))) {
                expected.add("**/" + type.name() + ".java");
            }
        }

        assertThat(defaults.group(1).split(", ", -1))
                .as("lynse.it.classes in pom.xml")
                .containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void onlyFewTestsAreLongAndEachStatesItsReason() throws IOException {
        List<TestClass> classes = TestClass.ofRepository();

        assertThat(classes).extracting(TestClass::name).contains("CrashIT", "LokiApiIT");
        assertThat(findLongProblems(classes)).as("see \"Test tiers\" in CONTRIBUTING.md").isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "ParserTest, '', long, states no reason",
        "UpgradeE2E, long, '', states no reason",
        "UpgradeIT, '', timing, is not long",
        "UpgradeIT, size, '', is not long"
    })
    void aLongTagWithoutAReasonOrTheReverseIsReported(
            String name, String classTags, String methodTags, String expected) {
        TestClass type = sample("class " + name, classTags, methodTags, 1);

        assertThat(findLongProblems(TestClass.resolve(List.of(type))))
                .singleElement()
                .asString()
                .contains(name + ".test0", expected);
    }

    @ParameterizedTest
    @CsvSource({"19, 0", "20, 1"})
    void theLimitCountsTheOwnAndInheritedMethodsOfALongClass(int inherited, int problems) {
        List<TestClass> declared =
                List.of(
                        sample("abstract class Contract", "", "", inherited),
                        sample("class FirstIT extends Contract", "long size", "", 0),
                        sample("class SecondIT extends Contract", "long repetitions", "", 0),
                        sample("class GateIT extends Contract", "", "", 0),
                        sample("class OwnIT", "", "long timing", 2),
                        sample("class UnitTest", "long size", "", 5));

        assertThat(findLongProblems(TestClass.resolve(declared)))
                .hasSize(problems)
                .allMatch(problem -> problem.startsWith("42 integration methods are long"));
    }

    /** Parses a class whose tags are given as words. */
    private static TestClass sample(
            String header, String classTags, String methodTags, int methods) {
        var source = new StringBuilder(annotations(classTags) + header + " {\n");
        for (int i = 0; i < methods; i++) {
            String arguments = "@CsvSource({\n    \"a\"\n})\n";
            String method = "void test" + i + "(String value) {}";
            source.append(
                    ("@ParameterizedTest\n" + arguments + annotations(methodTags) + method)
                            .indent(4));
        }
        return TestClass.parse(header.replaceAll(".*class (\\w+).*", "$1"), source + "}");
    }

    private static String annotations(String tags) {
        return tags.replaceAll("(\\w+) ?", "@Tag(\"$1\")\n");
    }

    private static List<String> findLongProblems(List<TestClass> classes) {
        var problems = new ArrayList<String>();
        var longIntegrationMethods = new ArrayList<String>();
        for (TestClass type : classes) {
            for (TestClass.Method method : type.methods()) {
                String name = type.name() + "." + method.name();
                boolean hasReason = REASONS.stream().anyMatch(method.tags()::contains);
                if (method.isLong() && !hasReason) {
                    problems.add(name + " is long, but states no reason. Add a tag of " + REASONS);
                }
                if (!method.isLong() && hasReason) {
                    problems.add(name + " states a reason, but is not long.");
                }
                if (method.isLong() && type.name().endsWith("IT")) longIntegrationMethods.add(name);
            }
        }
        if (longIntegrationMethods.size() > LONG_INTEGRATION_METHODS_MAX) {
            problems.add(
                    "%d integration methods are long, and the limit is %d: %s"
                            .formatted(
                                    longIntegrationMethods.size(),
                                    LONG_INTEGRATION_METHODS_MAX,
                                    longIntegrationMethods));
        }
        return problems;
    }

    static List<String> findProblems(String name, String source, Set<String> runByScripts) {
        var problems = new ArrayList<String>();
        boolean runByFailsafe = name.endsWith("IT") || name.endsWith("E2E");
        if (!runByFailsafe && !name.endsWith("Test") && !runByScripts.contains(name)) {
            problems.add(
                    name
                            + " runs in no tier. End its name with Test, IT or E2E, or add an area"
                            + " to .ci/full.");
        }
        for (String tag : TAG.matcher(source).results().map(match -> match.group(1)).toList()) {
            if (!Set.of("smoke", "long").contains(tag) && !REASONS.contains(tag)) {
                problems.add(name + " has the unknown tag " + tag + ".");
            }
            if (tag.equals("smoke") && !runByFailsafe) {
                problems.add(name + " has the tag smoke, but is no IT or E2E.");
            }
        }
        return problems;
    }

    /** Returns the classes that a script in {@code .ci} selects by name or through a profile. */
    static Set<String> classesRunByScripts() throws IOException {
        var scripts = new StringBuilder();
        try (Stream<Path> files = Files.list(Repository.root().resolve(".ci"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (!file.getFileName().toString().contains(".")) {
                    scripts.append(Files.readString(file));
                }
            }
        }
        var lists = new ArrayList<String>();
        NAMED_TESTS.matcher(scripts).results().forEach(option -> lists.add(option.group(1)));
        for (Path module : Repository.modules()) {
            PROFILE.matcher(Files.readString(module.resolve("pom.xml")))
                    .results()
                    .filter(profile -> scripts.indexOf(" -P" + profile.group(1) + " ") >= 0)
                    .forEach(profile -> lists.add(profile.group(2)));
        }
        return lists.stream().flatMap(list -> Stream.of(list.split(","))).collect(toSet());
    }

    static List<Path> testSources() throws IOException {
        var sources = new ArrayList<Path>();
        for (Path module : Repository.modules()) sources.addAll(TestClass.sourcesOf(module));
        return sources;
    }
}
