package io.lynse.tests.architecture;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;

import org.jspecify.annotations.NullMarked;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Custom ArchUnit conditions. */
final class Conditions {

    private Conditions() {}

    static ArchCondition<JavaClass> dependOnlyOnModules(Layout layout, Set<String> allowed) {
        return noDependency(
                "depend only on " + allowed + " among our other modules",
                dependency -> {
                    Optional<String> from = layout.module(dependency.getOriginClass());
                    Optional<String> to = layout.module(dependency.getTargetClass());
                    return to.isPresent()
                            && !to.equals(from)
                            && !allowed.contains(to.get())
                            && !layout.inBase(dependency.getTargetClass());
                });
    }

    /** The {@code app} package is exempt, because it constructs the objects of every feature. */
    static ArchCondition<JavaClass> notUseOtherFeaturesInternals(Layout layout) {
        return noDependency(
                "not use another feature's internal packages",
                dependency -> {
                    JavaClass from = dependency.getOriginClass();
                    JavaClass to = dependency.getTargetClass();
                    if (!layout.isInternal(to)) return false;
                    boolean sameModule = layout.module(from).equals(layout.module(to));
                    boolean sameFeature =
                            sameModule && layout.feature(from).equals(layout.feature(to));
                    boolean wiring = sameModule && layout.feature(from).equals(Optional.of("app"));
                    return !sameFeature && !wiring;
                });
    }

    /**
     * Unlike ArchUnit's {@code dependOnClassesThat}, builds no message for an allowed dependency.
     */
    static ArchCondition<JavaClass> notDependOn(String... packages) {
        var forbidden = JavaClass.Predicates.resideInAnyPackage(packages);
        var results = new HashMap<JavaClass, Boolean>();
        return noDependency(
                "not depend on classes that " + forbidden.getDescription(),
                dependency ->
                        results.computeIfAbsent(dependency.getTargetClass(), forbidden::test));
    }

    /** Follows the calls of a static initializer through other methods, but not into lambdas. */
    static ArchCondition<JavaClass> notCallWhileInitializing(Class<?> owner, String... methods) {
        Set<String> names = Set.of(methods);
        return new ArchCondition<>("not call " + names + " of " + owner + " while initializing") {
            @Override
            public void check(JavaClass type, ConditionEvents events) {
                var pending = new ArrayDeque<JavaCodeUnit>();
                var visited = new HashSet<JavaCodeUnit>();
                type.getStaticInitializer().ifPresent(pending::add);
                while (!pending.isEmpty()) {
                    for (JavaCall<?> call : pending.remove().getCallsFromSelf()) {
                        if (call.isDeclaredInLambda()) continue;
                        if (call.getTargetOwner().isEquivalentTo(owner)
                                && names.contains(call.getName())) {
                            String message = type.getName() + ": " + call.getDescription();
                            events.add(SimpleConditionEvent.violated(type, message));
                        }
                        call.getTarget()
                                .resolveMember()
                                .filter(visited::add)
                                .ifPresent(pending::add);
                    }
                }
            }
        };
    }

    /** Follows only the dependencies between packages. A nested class counts as its file. */
    static ArchCondition<JavaClass> beInNoImportCycle(Layout layout) {
        var imports = new HashMap<String, Set<String>>();
        return new ArchCondition<>("be in no cycle of imports") {
            @Override
            public void init(Collection<JavaClass> all) {
                for (JavaClass type : all) {
                    Set<String> imported =
                            imports.computeIfAbsent(fileOf(type), _ -> new HashSet<>());
                    for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
                        JavaClass target = dependency.getTargetClass().getBaseComponentType();
                        if (layout.module(target).isPresent()
                                && !target.getPackageName().equals(type.getPackageName()))
                            imported.add(fileOf(target));
                    }
                }
            }

            @Override
            public void check(JavaClass type, ConditionEvents events) {
                String file = fileOf(type);
                if (!file.equals(type.getName())) return;
                var importers = new HashMap<String, String>();
                var pending = new ArrayDeque<>(List.of(file));
                while (!pending.isEmpty() && !importers.containsKey(file)) {
                    String from = pending.remove();
                    for (String to : imports.getOrDefault(from, Set.of())) {
                        if (importers.putIfAbsent(to, from) == null) pending.add(to);
                    }
                }
                if (importers.get(file) instanceof String importer) {
                    String message = file + " depends on " + importer + ", which imports it";
                    events.add(SimpleConditionEvent.violated(type, message));
                }
            }
        };
    }

    private static String fileOf(JavaClass type) {
        return type.getName().split("\\$", 2)[0];
    }

    static ArchCondition<JavaClass> beInNullMarkedPackage() {
        return new ArchCondition<>("be in a @NullMarked package") {
            @Override
            public void check(JavaClass type, ConditionEvents events) {
                JavaPackage javaPackage = type.getPackage();
                boolean marked = javaPackage.isAnnotatedWith(NullMarked.class);
                events.add(
                        new SimpleConditionEvent(
                                type,
                                marked,
                                type.getName() + " is in a package that is not @NullMarked"));
            }
        };
    }

    private static ArchCondition<JavaClass> noDependency(
            String description, Predicate<Dependency> forbidden) {
        return new ArchCondition<>(description) {
            @Override
            public void check(JavaClass type, ConditionEvents events) {
                type.getDirectDependenciesFromSelf().stream()
                        .filter(forbidden)
                        .forEach(each ->
                                events.add(
                                        SimpleConditionEvent.violated(
                                                each, each.getDescription())));
            }
        };
    }
}
