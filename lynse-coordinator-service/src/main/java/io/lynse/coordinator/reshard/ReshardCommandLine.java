package io.lynse.coordinator.reshard;

import io.lynse.model.collection.CollectionName;

import java.util.regex.Pattern;

/** Writes {@code lynse cluster reshard} commands that an operator can paste into a shell. */
final class ReshardCommandLine {
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9._/-]+");

    private ReshardCommandLine() {}

    /** Any client with a write key chooses a collection's name, so the name is quoted. */
    static String of(CollectionName name, String options) {
        String path = name.database() + "/" + name.collection();
        String word = PLAIN.matcher(path).matches() ? path : "'" + path.replace("'", "'\\''") + "'";
        return "lynse cluster reshard "
                + (path.startsWith("-") ? options + " -- " + word : word + " " + options);
    }
}
