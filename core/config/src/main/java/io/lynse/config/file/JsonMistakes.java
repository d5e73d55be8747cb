package io.lynse.config.file;

import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.json.JsonMapper;

import java.util.Optional;

/** Explains the syntax errors that are common in hand-written JSON. */
public final class JsonMistakes {

    private JsonMistakes() {}

    /** Returns the cause and the fix, if a known extension of JSON caused the error. */
    public static Optional<String> explain(String text, JacksonException error) {
        if (passes(JsonReadFeature.ALLOW_JAVA_COMMENTS, text, error)
                || passes(JsonReadFeature.ALLOW_YAML_COMMENTS, text, error))
            return Optional.of("comments are not allowed; remove the comment");
        if (passes(JsonReadFeature.ALLOW_TRAILING_COMMA, text, error))
            return Optional.of("a comma follows the last item; remove the comma");
        return Optional.empty();
    }

    /** Returns whether a parser with the extension reads beyond the position of the error. */
    private static boolean passes(JsonReadFeature extension, String text, JacksonException error) {
        try {
            JsonMapper.shared().reader().with(extension).readTree(text);
            return true;
        } catch (JacksonException next) {
            // A parser that looks for a comment reads one character beyond a single slash.
            return next.getLocation() != null
                    && error.getLocation() != null
                    && next.getLocation().getCharOffset() > error.getLocation().getCharOffset() + 1;
        }
    }
}
