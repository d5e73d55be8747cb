package io.lynse.tests.docs;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds the commands and flags in one file that do not exist.
 *
 * <p>A passage is split into clauses at punctuation and at the shell's operators. A flag belongs to
 * the program that its clause has named. A flag without a program must exist for some {@code lynse}
 * command, unless the same file also shows it with another program.
 */
final class CommandChecker {

    /** The flags of these programs are not checked, and {@code lynse} after them is an argument. */
    private static final Pattern OTHER_PROGRAM =
            Pattern.compile(
                    "(.*bin/)?(curl|wget|docker|helm|kubectl|git|mvn|java|pip|python3?|systemctl"
                            + "|journalctl|useradd|logger|logcli|openssl|aws|migration)"
                            + "|\\.ci/.+|.+\\.(sh|py)");

    private static final Pattern LAUNCHER = Pattern.compile("(.*[/=])?bin/(lynse|lynxdb)");

    /** In the command line of another program, the words after these go to a node. */
    private static final Pattern NODE = Pattern.compile("app\\.jar|(.*/)?lynse[-/]\\w+:[\\w.]+");

    /** A quoted argument. An apostrophe follows a letter, so it starts none. */
    private static final Pattern QUOTED = Pattern.compile("(?<!\\w)(?:'([^']*)'|\"([^\"]*)\")");

    private static final Pattern CLAUSE_END =
            Pattern.compile("[`;|]|&&|[$<]\\(|[,.:)](?<! \\.)(?= |$)| # ");
    private static final Pattern WORD = Pattern.compile("[a-z][a-z-]*");
    private static final Pattern LONG_FLAG =
            Pattern.compile("(?<![\\w-])--[a-z][a-z0-9_-]*+\\*?(?![A-Z>])");
    private static final Pattern SHORT_FLAG = Pattern.compile("-[a-zA-Z]");

    private final KnownCommands known;
    private final List<String> problems = new ArrayList<>();
    private final Map<String, String> bareFlagClauses = new LinkedHashMap<>();
    private final Set<String> otherFlags = new HashSet<>();

    private CommandChecker(KnownCommands known) {
        this.known = known;
    }

    /**
     * Returns one line for each problem.
     *
     * @param allowed words that look like flags, but that belong to no {@code lynse} command
     */
    static List<String> problems(
            KnownCommands known, List<String> passages, Collection<String> allowed) {
        var checker = new CommandChecker(known);
        checker.otherFlags.addAll(allowed);
        for (String passage : passages) {
            if (passage.contains("--") || passage.contains("lyn")) checker.checkPassage(passage);
        }
        checker.bareFlagClauses.forEach((flag, clause) -> {
            if (!isIn(known.allFlags(), flag) && !isIn(checker.otherFlags, flag)) {
                checker.report("no command has " + flag, clause);
            }
        });
        return checker.problems;
    }

    private void checkPassage(String passage) {
        for (var quoted : QUOTED.matcher(passage).results().toList()) {
            checkPassage(quoted.group(1) != null ? quoted.group(1) : quoted.group(2));
        }
        CLAUSE_END
                .splitAsStream(QUOTED.matcher(passage).replaceAll("*"))
                .forEach(this::checkClause);
    }

    private void checkClause(String clause) {
        List<String> words = List.of(clause.strip().split("[\\s(]+"));
        boolean inOtherProgram = false;
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i);
            boolean isName =
                    word.equals("lynse")
                            && !inOtherProgram
                            && (i == 0 || !words.get(i - 1).startsWith("-"));
            if (isName || LAUNCHER.matcher(word).matches()) {
                checkCommand(words.subList(i + 1, words.size()), clause);
                return;
            }
            if (OTHER_PROGRAM.matcher(word).matches()) inOtherProgram = true;
            else if (NODE.matcher(word).matches()) inOtherProgram = false;
            for (String flag : longFlags(word)) {
                if (inOtherProgram) otherFlags.add(flag);
                else bareFlagClauses.putIfAbsent(flag, clause);
            }
        }
    }

    private void checkCommand(List<String> words, String clause) {
        String command = "lynse";
        boolean followsCommand = true;
        for (String word : words) {
            if (known.exists(command + " " + word)) {
                command += " " + word;
                followsCommand = true;
                continue;
            }
            if (followsCommand && known.isGroup(command) && WORD.matcher(word).matches()) {
                report(command + " has no command " + word, clause);
                return;
            }
            // After a placeholder for the subcommand, any flag is possible.
            if (followsCommand && known.isGroup(command) && !word.startsWith("-")) {
                longFlags(String.join(" ", words))
                        .forEach(flag -> bareFlagClauses.putIfAbsent(flag, clause));
                return;
            }
            followsCommand = false;
            for (String flag :
                    SHORT_FLAG.matcher(word).matches() ? List.of(word) : longFlags(word)) {
                if (!isIn(known.flags(command), flag)) report(command + " has no " + flag, clause);
            }
        }
    }

    private static List<String> longFlags(String text) {
        return LONG_FLAG.matcher(text).results().map(flag -> flag.group()).toList();
    }

    /** A flag that ends with a star or a hyphen stands for all flags with that prefix. */
    private static boolean isIn(Set<String> flags, String flag) {
        if (!flag.endsWith("*") && !flag.endsWith("-")) return flags.contains(flag);
        String prefix = flag.replace("*", "");
        return flags.stream().anyMatch(candidate -> candidate.startsWith(prefix));
    }

    private void report(String problem, String clause) {
        problems.add(problem + ": " + clause.strip());
    }
}
