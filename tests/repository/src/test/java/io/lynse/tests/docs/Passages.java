package io.lynse.tests.docs;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Extracts the passages of a file that a user can read. A star replaces a part that is only known
 * at run time.
 */
final class Passages {

    private static final Pattern FENCE = Pattern.compile("(?ms)^ *```(\\w*)[^\\n]*\\n(.*?)^ *```");
    private static final Pattern INLINE_CODE = Pattern.compile("(?s)(`+)(.+?)\\1");

    /** Comments and character literals are matched only because they can contain quotes. */
    private static final Pattern JAVA_TOKEN =
            Pattern.compile(
                    "(?s)\"\"\"(.*?)\"\"\"|\"((?:[^\"\\\\]++|\\\\.)*+)\"|//[^\\n"
                            + "]*|/\\*.*?\\*/|'(?:\\\\.[^']*|.)'");

    private static final Pattern JAVA_OPERAND = Pattern.compile("\\+[^;,?:{}]*\\+");
    private static final Pattern TEMPLATE_ACTION = Pattern.compile("\\{\\{.*?}}");
    private static final Pattern SHELL_MESSAGE =
            Pattern.compile("\\b(?:fail|echo) (?:'([^']*)'|\"([^\"]*)\")");

    private Passages() {}

    /**
     * Returns the lines of the code blocks, the inline code, and the remaining text without link
     * targets.
     */
    static List<String> ofMarkdown(String text) {
        var passages = new ArrayList<String>();
        FENCE.matcher(text).results().forEach(block -> passages.addAll(ofLines(block.group(2))));
        String prose = FENCE.matcher(text).replaceAll("");
        INLINE_CODE
                .matcher(prose)
                .results()
                .forEach(code -> passages.add(code.group(2).replace('\n', ' ')));
        passages.addAll(
                ofLines(
                        INLINE_CODE
                                .matcher(prose)
                                .replaceAll("*")
                                .replaceAll("]\\([^)]*\\)", "]")));
        return passages;
    }

    /** Returns the lines of a text, with continued lines joined. */
    static List<String> ofLines(String text) {
        return text.replace("\\\n", " ").lines().toList();
    }

    /**
     * Returns the lines of a Helm template without its actions, and the actions, which can hold
     * messages.
     */
    static List<String> ofTemplate(String text) {
        var passages = new ArrayList<>(ofLines(TEMPLATE_ACTION.matcher(text).replaceAll("*")));
        TEMPLATE_ACTION.matcher(text).results().forEach(action -> passages.add(action.group()));
        return passages;
    }

    /** Returns the string literals. Those that are concatenated form one passage. */
    static List<String> ofJava(String source) {
        var text = new StringBuilder();
        var gap = new StringBuilder();
        int end = 0;
        for (Matcher token = JAVA_TOKEN.matcher(source); token.find(); end = token.end()) {
            gap.append(source, end, token.start());
            String literal = token.group(1) != null ? token.group(1) : token.group(2);
            if (literal == null) continue;
            String between = gap.toString().strip();
            if (!between.equals("+"))
                text.append(JAVA_OPERAND.matcher(between).matches() ? "*" : "\n");
            text.append(
                    literal.replaceAll("\\\\\n *", "")
                            .replaceAll("\\\\n|%n", "\n")
                            .replace("\\\"", "\""));
            gap.setLength(0);
        }
        return ofLines(text.toString());
    }

    /** Returns the messages of a shell script. */
    static List<String> ofShell(String script) {
        return SHELL_MESSAGE
                .matcher(script)
                .results()
                .map(message -> message.group(1) != null ? message.group(1) : message.group(2))
                .toList();
    }
}
