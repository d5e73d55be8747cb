package io.lynse.cli.demo;

import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.SearchHit;
import io.lynse.cli.client.Target;
import io.lynse.cli.dataset.PackageText;
import io.lynse.cli.dataset.Queries;

import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;

/** Prints a few example searches, so that the user can judge the results. */
final class ExampleSearches {

    static final int COUNT = 5;
    private static final int HITS = 4;
    private static final int LINE_MAX = 110;

    private ExampleSearches() {}

    /**
     * Returns the first query of each section, up to {@link #COUNT}, so that the examples cover
     * different subjects.
     */
    static List<Integer> choose(List<PackageText> queries) {
        var sections = new HashSet<String>();
        var chosen = new ArrayList<Integer>();
        for (int query = 0; query < queries.size() && chosen.size() < COUNT; query++) {
            if (sections.add(queries.get(query).section())) chosen.add(query);
        }
        return chosen;
    }

    static void print(PrintStream out, LynseClient client, Target target, Queries queries) {
        for (int query : choose(queries.texts())) {
            out.println();
            out.println("  \"" + queries.texts().get(query).asQuery() + "\"");
            client.search(target, decodeHalfFloats(queries.vector(query)), HITS)
                    .forEach(hit -> out.println(formatHit(hit)));
        }
    }

    static String formatHit(SearchHit hit) {
        String name = hit.fields().getOrDefault("name", "id " + hit.id());
        String text =
                String.format(
                                Locale.ROOT,
                                "      %.3f  %-28s %s",
                                hit.score(),
                                name,
                                hit.fields().getOrDefault("description", ""))
                        .stripTrailing();
        return text.length() <= LINE_MAX ? text : text.substring(0, LINE_MAX - 3) + "...";
    }

    /** Decodes little-endian half floats. */
    static float[] decodeHalfFloats(byte[] halfFloats) {
        ByteBuffer in = ByteBuffer.wrap(halfFloats).order(ByteOrder.LITTLE_ENDIAN);
        float[] vector = new float[halfFloats.length / Short.BYTES];
        for (int i = 0; i < vector.length; i++) vector[i] = Float.float16ToFloat(in.getShort());
        return vector;
    }
}
