package io.lynse.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks that each row of {@code GUIDES.md} names tests that exist and that run in a tier. */
class GuidePromisesTest {

    private static final Path MODULE = Repository.root().resolve("tests/cluster");

    /** Matches {@code Class#method} and {@code module.py#function}. */
    private static final Pattern REFERENCE = Pattern.compile("`([\\w.]+)#(\\w+)`");

    private static final Pattern TEST_ANNOTATION =
            Pattern.compile("(?m)^ *@(Test|ParameterizedTest|RepeatedTest)\\b");
    private static final Pattern PYTHON_CHECKS = Pattern.compile("(?m)^CHECKS = \\(([^)]*)\\)");

    private final List<Path> sources = TiersTest.testSources();
    private final Set<String> runByScripts = TiersTest.classesRunByScripts();

    GuidePromisesTest() throws IOException {}

    @Test
    void everyPromiseNamesTestsThatRun() throws IOException {
        List<String> rows =
                Files.readAllLines(MODULE.resolve("GUIDES.md")).stream()
                        .filter(line -> line.startsWith("| ") && !line.startsWith("| promise |"))
                        .toList();
        var problems = new ArrayList<String>();
        for (String row : rows) problems.addAll(findProblems(row));

        assertThat(rows).hasSizeGreaterThan(50);
        assertThat(problems).as("update tests/cluster/GUIDES.md").isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "a promise without a test, names no test",
        "`MissingE2E#start`, no such class",
        "`TiersTest#missing`, not a test method",
        "`ProductionLayoutE2E#stop`, not a test method",
        "`client_check.py#main`, not in CHECKS"
    })
    void aWrongRowIsReported(String row, String expected) throws IOException {
        assertThat(findProblems(row)).singleElement().asString().contains(expected);
    }

    private List<String> findProblems(String row) throws IOException {
        List<MatchResult> references = REFERENCE.matcher(row).results().toList();
        if (references.isEmpty()) return List.of(row + ": the row names no test");
        var problems = new ArrayList<String>();
        for (MatchResult reference : references) {
            String owner = reference.group(1);
            String test = reference.group(2);
            List<String> found =
                    owner.endsWith(".py") ? checkPython(owner, test) : checkJava(owner, test);
            found.forEach(problem -> problems.add(reference.group() + ": " + problem));
        }
        return problems;
    }

    private List<String> checkJava(String className, String method) throws IOException {
        List<Path> files =
                sources.stream().filter(file -> file.endsWith(className + ".java")).toList();
        if (files.isEmpty()) return List.of("no such class");
        String source = Files.readString(files.getFirst());
        int declaration = source.indexOf("\n    void " + method + "(");
        // A blank line precedes the annotations of a method.
        String annotations =
                declaration < 0
                        ? ""
                        : source.substring(source.lastIndexOf("\n\n", declaration), declaration);
        if (!TEST_ANNOTATION.matcher(annotations).find()) return List.of("not a test method");
        if (annotations.contains("@Disabled") || source.contains("\n@Disabled")) {
            return List.of("the test is disabled");
        }
        return TiersTest.findProblems(className, source, runByScripts);
    }

    private static List<String> checkPython(String module, String function) throws IOException {
        Matcher checks =
                PYTHON_CHECKS.matcher(Files.readString(MODULE.resolve("python").resolve(module)));
        boolean listed =
                checks.find() && List.of(checks.group(1).split("[,\\s]+")).contains(function);
        return listed ? List.of() : List.of("not in CHECKS");
    }
}
