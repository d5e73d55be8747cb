package io.lynse.query.format;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The W3C extended log format of IIS and of some CDNs, whose header names the columns. */
public record W3cFormat(List<String> fields) implements LogFormat {
    private static final Pattern WORD = Pattern.compile("\\S++");

    public W3cFormat {
        fields = List.copyOf(fields);
    }

    /** Reads a header, with or without {@code #Fields:}. A hyphen in a name becomes {@code _}. */
    public static W3cFormat of(String header) {
        Matcher names = WORD.matcher(header.replace("#Fields:", "").replace('-', '_'));
        return new W3cFormat(names.results().map(name -> name.group()).toList());
    }

    @Override
    public void read(String text, BiConsumer<String, Object> consumer) {
        if (text.stripLeading().startsWith("#")) return;
        Matcher value = WORD.matcher(text);
        for (int i = 0; i < fields.size() && value.find(); i++) {
            if (!value.group().equals("-"))
                consumer.accept(fields.get(i), Fields.typed(value.group()));
        }
    }
}
