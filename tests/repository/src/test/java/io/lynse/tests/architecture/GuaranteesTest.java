package io.lynse.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Checks that each documented guarantee cites a test that {@code .ci/run} runs. */
class GuaranteesTest {

    private static final Pattern CITATION = Pattern.compile("`([^`]+)`");
    private static final Pattern SECOND_TIER =
            Pattern.compile("<lynse\\.second-tier\\.classes>([^<]*)<");
    private static final Pattern FILE_NAME = Pattern.compile("(\\w+)\\.java");

    private static final List<TestClass> SAMPLES =
            List.of(
                    sample("PlainTest", Set.of()),
                    sample("PlainIT", Set.of()),
                    sample("MixedIT", Set.of("long"), Set.of()),
                    sample("NightlyTest", Set.of("long")),
                    sample("NightlyIT", Set.of("long"), Set.of("long")),
                    sample("PlainE2E", Set.of()),
                    sample("SmokeE2E", Set.of("smoke")),
                    sample("LongSmokeE2E", Set.of("smoke", "long")),
                    sample("ListedE2E", Set.of()),
                    sample("ListedNightlyE2E", Set.of("long")),
                    sample("FaultsRun", Set.of()));
    private static final List<String> SAMPLE_SECOND_TIER = List.of("ListedE2E", "ListedNightlyE2E");

    @Test
    void everyGuaranteeCitesATestThatRunsBeforeAMerge() throws IOException {
        var rows = new ArrayList<>(guarantees(read("ARCHITECTURE.md"), "## Invariants"));
        rows.addAll(guarantees(read("docs/internals/guarantees.md"), "# Further guarantees"));
        List<TestClass> classes = TestClass.ofRepository();
        List<String> secondTier = secondTierClasses(read("pom.xml"));

        assertThat(rows)
                .as("rows of both tables")
                .hasSizeGreaterThan(50)
                .anyMatch(row -> row.startsWith("| 1 |"))
                .anyMatch(row -> row.startsWith("| storage |"));
        assertThat(rows.stream().flatMap(row -> findProblems(row, classes, secondTier).stream()))
                .as("see \"Test tiers\" in CONTRIBUTING.md")
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "''; cites no test that .ci/run runs",
                "`NightlyTest`; cites no test that .ci/run runs",
                "`NightlyIT`, `PlainE2E`, `FaultsRun`; cites no test that .ci/run runs",
                "`LongSmokeE2E`; cites no test that .ci/run runs",
                "`ListedNightlyE2E`; cites no test that .ci/run runs",
                "`PlainIT`, `MissingIT`; cites MissingIT, which is no test class"
            })
    void aWrongCitationIsReported(String tests, String expected) {
        assertThat(findProblems(sampleRow(tests), SAMPLES, SAMPLE_SECOND_TIER))
                .singleElement()
                .asString()
                .contains("Nothing is lost.", expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PlainTest", "PlainIT", "MixedIT", "SmokeE2E", "ListedE2E"})
    void oneTestThatRunsBeforeAMergeIsEnough(String test) {
        String row = sampleRow("`NightlyIT`, `" + test + "`");

        assertThat(findProblems(row, SAMPLES, SAMPLE_SECOND_TIER)).isEmpty();
    }

    /** Returns the rows of the tables under a heading, without their headers. */
    private static List<String> guarantees(String document, String heading) {
        return document.lines()
                .dropWhile(line -> !line.equals(heading))
                .skip(1)
                .takeWhile(line -> !line.startsWith("## "))
                .filter(line -> line.startsWith("| ") && !line.endsWith("| code | tests |"))
                .toList();
    }

    private static List<String> secondTierClasses(String pom) {
        String list = SECOND_TIER.matcher(pom).results().findFirst().orElseThrow().group(1);
        return FILE_NAME.matcher(list).results().map(file -> file.group(1)).toList();
    }

    private static List<String> findProblems(
            String row, List<TestClass> classes, List<String> secondTier) {
        String[] cells = row.split("\\|", -1);
        String guarantee = "\"" + cells[2].strip() + "\"";
        List<String> cited =
                CITATION.matcher(cells[cells.length - 2])
                        .results()
                        .map(citation -> citation.group(1))
                        .toList();
        var problems = new ArrayList<String>();
        for (String name : cited) {
            if (classes.stream().noneMatch(type -> type.name().equals(name))) {
                problems.add(guarantee + " cites " + name + ", which is no test class.");
            }
        }
        if (classes.stream()
                .noneMatch(
                        type -> cited.contains(type.name()) && runsBeforeMerge(type, secondTier))) {
            problems.add(guarantee + " cites no test that .ci/run runs.");
        }
        return problems;
    }

    private static boolean runsBeforeMerge(TestClass type, List<String> secondTier) {
        String name = type.name();
        boolean selectedByName =
                name.endsWith("Test") || name.endsWith("IT") || secondTier.contains(name);
        return type.methods().stream()
                .filter(method -> !method.isLong())
                .anyMatch(method ->
                        selectedByName
                                || (name.endsWith("E2E") && method.tags().contains("smoke")));
    }

    private static String sampleRow(String tests) {
        return "| storage | Nothing is lost. | `PlainTest` | " + tests + " |";
    }

    @SafeVarargs
    private static TestClass sample(String name, Set<String>... tagsOfMethods) {
        var methods = new ArrayList<TestClass.Method>();
        for (Set<String> tags : tagsOfMethods) methods.add(new TestClass.Method("test", tags));
        return new TestClass(name, false, null, Set.of(), methods);
    }

    private static String read(String file) throws IOException {
        return Files.readString(Repository.root().resolve(file));
    }
}
