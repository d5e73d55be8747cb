package io.lynse.bench;

import io.lynse.memory.MemoryBudget;
import io.lynse.model.request.Deadline;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.pattern.LineMask;
import io.lynse.query.pattern.PatternMiner;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** Measures how well the {@code patterns} command groups Loghub's labelled log lines. */
@Command(
        name = "patterns",
        description =
                "Measures the grouping accuracy of the patterns command on Loghub's labelled sets.",
        sortOptions = false)
final class PatternsBench implements Callable<Integer> {
    private static final String LABELS_SUFFIX = "_structured.csv";

    @Parameters(
            paramLabel = "DIR",
            description = "directory with NAME_2k.log and NAME_2k.log_structured.csv, at any depth")
    private Path directory = Path.of("");

    @Option(
            names = "--similarity",
            paramLabel = "X",
            description = "the command's option, default ${DEFAULT-VALUE}")
    private double similarity = PatternMiner.DEFAULT_SIMILARITY;

    @Override
    public Integer call() throws IOException {
        List<Path> sets = labelFiles();
        double messagesSum = 0;
        double linesSum = 0;
        System.out.printf(Locale.ROOT, "%-20s %8s %8s%n", "set", "messages", "lines");
        for (Path file : sets) {
            String name = file.getFileName().toString().replace(LABELS_SUFFIX, "");
            List<String> table = Files.readAllLines(file);
            List<String> labels = column(table, "EventId");
            List<String> lines = Files.readAllLines(file.resolveSibling(name));
            if (lines.size() != labels.size())
                throw new BenchFailedException(
                        name + " has " + lines.size() + " lines, but " + labels.size() + " labels");
            double ofMessages = accuracy(patterns(column(table, "Content")), labels);
            double ofLines = accuracy(patterns(lines), labels);
            print(name, ofMessages, ofLines);
            messagesSum += ofMessages;
            linesSum += ofLines;
        }
        print("mean", messagesSum / sets.size(), linesSum / sets.size());
        return 0;
    }

    private List<Path> labelFiles() throws IOException {
        if (!Files.isDirectory(directory))
            throw new BenchFailedException(directory + " is not a directory");
        try (Stream<Path> files = Files.walk(directory)) {
            List<Path> found =
                    files.filter(file -> file.toString().endsWith("_2k.log" + LABELS_SUFFIX))
                            .sorted()
                            .toList();
            if (found.isEmpty())
                throw new BenchFailedException(
                        directory + " has no file named *_2k.log" + LABELS_SUFFIX);
            return found;
        }
    }

    private static void print(String name, double ofMessages, double ofLines) {
        System.out.printf(Locale.ROOT, "%-20s %8.3f %8.3f%n", name, ofMessages, ofLines);
    }

    /** Returns the pattern of each text. */
    private List<String> patterns(List<String> texts) {
        List<String> masks = texts.stream().map(text -> LineMask.of(text).encode()).toList();
        Map<String, Long> counts = new HashMap<>();
        for (String mask : masks) counts.merge(mask, 1L, Long::sum);
        Map<String, String> patternOfMask = new HashMap<>();
        try (var budget =
                new QueryBudget(MemoryBudget.unlimited(), Deadline.after(Duration.ofHours(1)))) {
            for (PatternMiner.Pattern pattern : PatternMiner.mine(counts, similarity, budget)) {
                for (String mask : pattern.masks()) patternOfMask.put(mask, pattern.text());
            }
        }
        return masks.stream().map(mask -> patternOfMask.getOrDefault(mask, "")).toList();
    }

    /** Returns the share of lines whose group has exactly the lines that have their label. */
    static double accuracy(List<String> groups, List<String> labels) {
        Set<Set<Integer>> correct = partition(groups);
        correct.retainAll(partition(labels));
        return (double) correct.stream().mapToInt(Set::size).sum() / labels.size();
    }

    private static Set<Set<Integer>> partition(List<String> keys) {
        Map<String, Set<Integer>> parts = new HashMap<>();
        for (int i = 0; i < keys.size(); i++)
            parts.computeIfAbsent(keys.get(i), _ -> new HashSet<>()).add(i);
        return new HashSet<>(parts.values());
    }

    /** Reads one column of a CSV table that has a header and no line breaks in its cells. */
    static List<String> column(List<String> table, String name) {
        int index = table.isEmpty() ? -1 : cells(table.getFirst()).indexOf(name);
        if (index < 0) throw new BenchFailedException("a file of labels has no column " + name);
        return table.stream().skip(1).map(row -> cells(row).get(index)).toList();
    }

    private static List<String> cells(String row) {
        List<String> cells = new ArrayList<>();
        var cell = new StringBuilder();
        boolean quoted = false;
        for (int i = 0; i < row.length(); i++) {
            char character = row.charAt(i);
            if (character == '"') {
                quoted = !quoted;
                if (quoted && i > 0 && row.charAt(i - 1) == '"') cell.append('"');
            } else if (character == ',' && !quoted) {
                cells.add(cell.toString());
                cell.setLength(0);
            } else {
                cell.append(character);
            }
        }
        cells.add(cell.toString());
        return cells;
    }
}
