package io.lynse.query.source;

import java.util.List;

/**
 * The text that several lines of a chunk share. Each of these lines is the literals, with the text
 * of hole i after literal i. A template belongs to one reader, and is compared by identity.
 */
public interface LineTemplate {
    /** A part in which the lines differ. */
    interface Hole {
        /** Returns false only if no line has this punctuation mark here. Reads no column. */
        boolean mayHave(char character);

        /** Returns the text, which is not empty, in a row that has the hole's template. */
        String text(int row);
    }

    /** Returns the size of the stored template, which exceeds that of its literals. */
    int bytes();

    /** Returns one more literal than there are holes. */
    List<String> literals();

    Hole hole(int index);
}
