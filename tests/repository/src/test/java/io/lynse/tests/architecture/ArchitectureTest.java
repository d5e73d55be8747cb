package io.lynse.tests.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.lang.EvaluationResult;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;

class ArchitectureTest {

    private static final String BAD = "io.lynse.tests.architecture.bad";
    private static final JavaClasses PRODUCT =
            new ClassFileImporter()
                    .withImportOption(ArchitectureTest::isProduct)
                    .importPackages("io.lynse");
    private static final JavaClasses BAD_EXAMPLES = new ClassFileImporter().importPackages(BAD);

    static List<ArchitectureRule> productRules() {
        return new ArchitectureRules("io.lynse").all();
    }

    static List<ArchitectureRule> exampleRules() {
        return new ArchitectureRules(BAD).all();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("productRules")
    void productionCodeFollowsRule(ArchitectureRule each) {
        each.rule().check(PRODUCT);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("exampleRules")
    void ruleDetectsItsSampleViolation(ArchitectureRule each) {
        EvaluationResult result = each.rule().evaluate(BAD_EXAMPLES);

        assertThat(result.getFailureReport().getDetails())
                .anySatisfy(detail -> assertThat(detail).contains(each.offender()));
    }

    /**
     * The tests of any module can depend on the testkit, so a dependency on the product would
     * create a cycle.
     */
    @Test
    void testkitDoesNotDependOnTheProduct() {
        JavaClasses testkit = new ClassFileImporter().importPackages("io.lynse.testkit");

        noClasses()
                .should()
                .dependOnClassesThat(
                        resideInAPackage("io.lynse..")
                                .and(resideOutsideOfPackage("io.lynse.testkit..")))
                .check(testkit);
    }

    /** Excludes tests, which share packages with the production code. */
    private static boolean isProduct(Location location) {
        return !location.contains("/test-classes/") && !location.contains("/io/lynse/testkit/");
    }
}
