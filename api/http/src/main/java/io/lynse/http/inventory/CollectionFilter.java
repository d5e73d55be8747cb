package io.lynse.http.inventory;

import io.lynse.http.logs.LogParameters;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.index.IndexMode;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Selects collections by their definitions.
 *
 * @param database the exact name of the database, or empty for any
 * @param name the exact name of the collection, or empty for any
 * @param words lower-case words, each of which must occur in the full name, the description or the
 *     index mode
 */
record CollectionFilter(String database, String name, List<String> words) {

    private static final Pattern WORD = Pattern.compile("\\S+");

    static CollectionFilter of(LogParameters parameters) {
        String text = parameters.text("filter", "");
        return new CollectionFilter(
                parameters.text("database", ""),
                parameters.text("name", ""),
                WORD.matcher(text.toLowerCase(Locale.ROOT))
                        .results()
                        .map(MatchResult::group)
                        .distinct()
                        .toList());
    }

    boolean matches(CollectionInfo info) {
        if (!database.isEmpty() && !database.equals(info.name().database())) return false;
        if (!name.isEmpty() && !name.equals(info.name().collection())) return false;
        if (words.isEmpty()) return true;
        String text =
                String.join(
                                " ",
                                info.name().toString(),
                                Objects.requireNonNullElse(info.description(), ""),
                                Objects.requireNonNullElse(info.indexMode(), IndexMode.DEFAULT)
                                        .text())
                        .toLowerCase(Locale.ROOT);
        return words.stream().allMatch(text::contains);
    }
}
