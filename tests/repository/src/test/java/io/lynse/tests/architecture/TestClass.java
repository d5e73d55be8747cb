package io.lynse.tests.architecture;

import io.lynse.testkit.process.Repository;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The tags and test methods of a class. They are read from formatted source text, because the test
 * classes of other modules are not on this module's class path.
 *
 * @param parent the simple name of the superclass
 * @param tags the tags on the class itself
 */
record TestClass(
        String name,
        boolean isAbstract,
        @Nullable String parent,
        Set<String> tags,
        List<Method> methods) {

    record Method(String name, Set<String> tags) {

        boolean isLong() {
            return tags.contains("long");
        }
    }

    private static final Pattern TEST_ANNOTATION =
            Pattern.compile("@(Test|ParameterizedTest|RepeatedTest|TestFactory|TestTemplate)\\b");
    private static final Pattern TAG = Pattern.compile("@Tag\\(\"([^\"]*)\"\\)");
    private static final Pattern METHOD_NAME = Pattern.compile("(\\w+)\\(");
    private static final Pattern TOP_LEVEL_CLASS =
            Pattern.compile("((?:\\w+ )*)class \\w+(?:<.*>)?(?: extends (\\w+))?");

    /** Returns the concrete test classes of all modules, with their inherited methods and tags. */
    static List<TestClass> ofRepository() throws IOException {
        var all = new ArrayList<TestClass>();
        for (Path module : Repository.modules()) {
            var declared = new ArrayList<TestClass>();
            for (Path file : sourcesOf(module)) {
                String name = file.getFileName().toString().replace(".java", "");
                declared.add(parse(name, Files.readString(file)));
            }
            all.addAll(resolve(declared));
        }
        return all;
    }

    static List<Path> sourcesOf(Path module) throws IOException {
        Path directory = module.resolve("src/test");
        if (!Files.isDirectory(directory)) return List.of();
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(".java")).toList();
        }
    }

    /** Returns the concrete classes that have tests. Each method has all tags that apply to it. */
    static List<TestClass> resolve(List<TestClass> declared) {
        return declared.stream()
                .filter(type -> !type.isAbstract)
                .map(type -> type.inheriting(declared))
                .filter(type -> !type.methods.isEmpty())
                .toList();
    }

    private TestClass inheriting(List<TestClass> declared) {
        Set<String> allTags = tags;
        var allMethods = new ArrayList<>(methods);
        for (TestClass candidate : declared) {
            if (!candidate.name.equals(parent) || candidate.name.equals(name)) continue;
            TestClass inherited = candidate.inheriting(declared);
            allTags = union(allTags, inherited.tags);
            for (Method method : inherited.methods) {
                if (methods.stream().noneMatch(own -> own.name.equals(method.name))) {
                    allMethods.add(method);
                }
            }
        }
        Set<String> classTags = allTags;
        allMethods.replaceAll(method -> new Method(method.name, union(method.tags, classTags)));
        return new TestClass(name, isAbstract, parent, classTags, allMethods);
    }

    private static Set<String> union(Set<String> first, Set<String> second) {
        var both = new HashSet<>(first);
        both.addAll(second);
        return both;
    }

    /** The formatter puts annotations at the indentation of their declaration. */
    static TestClass parse(String name, String source) {
        var header = new TestClass(name, false, null, Set.of(), List.of());
        var methods = new ArrayList<Method>();
        var tags = new HashSet<String>();
        boolean isTest = false;
        int annotationIndent = Integer.MAX_VALUE;
        for (String line : withoutTextBlocks(source).lines().toList()) {
            String text = line.stripLeading();
            int indent = line.length() - text.length();
            if (text.isEmpty()
                    || indent > annotationIndent
                    || "})/*".indexOf(text.charAt(0)) >= 0) {
                continue;
            }
            if (text.startsWith("@")) {
                TAG.matcher(text).results().forEach(tag -> tags.add(tag.group(1)));
                isTest |= TEST_ANNOTATION.matcher(text).find();
                annotationIndent = indent;
                continue;
            }
            if (isTest) {
                Matcher method = METHOD_NAME.matcher(text);
                methods.add(new Method(method.find() ? method.group(1) : text, Set.copyOf(tags)));
            } else if (indent == 0) {
                Matcher type = TOP_LEVEL_CLASS.matcher(text);
                if (type.lookingAt()) {
                    boolean isAbstract = type.group(1).contains("abstract");
                    header =
                            new TestClass(
                                    name, isAbstract, type.group(2), Set.copyOf(tags), List.of());
                }
            }
            tags.clear();
            isTest = false;
            annotationIndent = Integer.MAX_VALUE;
        }
        return new TestClass(name, header.isAbstract, header.parent, header.tags, methods);
    }

    private static String withoutTextBlocks(String source) {
        var code = new StringBuilder();
        String[] parts = source.split("\"\"\"", -1);
        for (int i = 0; i < parts.length; i += 2) code.append(parts[i]);
        return code.toString();
    }
}
