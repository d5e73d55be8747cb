package io.lynse.alerts.rulefile;

/**
 * The text of a rule file.
 *
 * @param name the path, for messages and the default namespace. The server never opens it.
 */
public record RuleFile(String name, String content) {
    /**
     * Returns the file's name without its folder and extension, which is the default of lokitool.
     */
    String defaultNamespace() {
        String base = name.substring(Math.max(name.lastIndexOf('/'), name.lastIndexOf('\\')) + 1);
        int dot = base.lastIndexOf('.');
        return dot > 0 ? base.substring(0, dot) : base;
    }
}
