package io.lynse.cli.document;

import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits a document at its headings, and splits long sections at the best boundary that fits.
 *
 * <p>Small models ignore the text after about 256 tokens. The client has no tokenizer, so a size
 * counts characters, weighted by how many tokens their script usually needs.
 */
final class Chunker {

    private static final Pattern HEADING =
            Pattern.compile(" {0,3}(#{1,6})[ \\t]++(.{1,500}?)(?:[ \\t]++#++)?");
    private static final Pattern UNDERLINE = Pattern.compile("={3,}+|-{3,}+");
    private static final Pattern FENCE = Pattern.compile("\\s*+(`{3,}+(?!.*`)|~{3,}+).*");

    /**
     * In order of preference: paragraph, list item or table row, sentence, line, word or clause,
     * and grapheme.
     */
    private static final List<Pattern> BOUNDARIES =
            List.of(
                    Pattern.compile("\n\n"),
                    Pattern.compile("\n(?=[-*|] )"),
                    Pattern.compile("[.!?]\\s|[。！？।؟]"),
                    Pattern.compile("\n"),
                    Pattern.compile("[\\s，、；]"),
                    Pattern.compile("\\X(?=.)"));

    private final int sizeMax;
    private final List<Chunk> chunks = new ArrayList<>();
    private final NavigableMap<Integer, String> headings = new TreeMap<>();
    private final StringBuilder section = new StringBuilder();

    private Chunker(int sizeMax) {
        this.sizeMax = sizeMax;
    }

    /** Returns the same chunks for all line ends, trailing spaces and canonical Unicode forms. */
    static List<Chunk> split(String document, boolean markdown, int sizeMax) {
        List<String> lines =
                Normalizer.normalize(document, Normalizer.Form.NFC)
                        .lines()
                        .map(String::stripTrailing)
                        .toList();
        var chunker = new Chunker(sizeMax);
        if (markdown) chunker.addMarkdown(lines);
        else lines.forEach(chunker::addLine);
        chunker.endSection(0);
        return List.copyOf(chunker.chunks);
    }

    private void addMarkdown(List<String> lines) {
        String openFence = null;
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            Matcher fence = FENCE.matcher(line);
            Matcher heading = HEADING.matcher(line);
            if (openFence != null) {
                if (fence.matches() && line.endsWith(openFence)) openFence = null;
                addLine(line);
            } else if (fence.matches()) {
                openFence = fence.group(1);
                addLine(line);
            } else if (heading.matches()) {
                startSection(heading.group(1).length(), heading.group(2));
            } else if (isUnderlined(lines, i)) {
                startSection(lines.get(++i).startsWith("=") ? 1 : 2, line.strip());
            } else {
                addLine(line);
            }
        }
    }

    private static boolean isUnderlined(List<String> lines, int i) {
        return !lines.get(i).isEmpty()
                && (i == 0 || lines.get(i - 1).isEmpty())
                && i + 1 < lines.size()
                && UNDERLINE.matcher(lines.get(i + 1)).matches();
    }

    private void addLine(String line) {
        section.append(line).append('\n');
    }

    private void startSection(int level, String title) {
        endSection(level);
        headings.tailMap(level, true).clear();
        headings.put(level, title);
        // A title that does not fit into the prefix must remain searchable.
        if (size(String.join(" > ", headings.values())) > sizeMax / 4) addLine(title);
    }

    private void endSection(int nextLevel) {
        String trail = String.join(" > ", headings.values());
        String heading = trail.substring(0, fittingEnd(trail, 0, sizeMax / 4));
        String prefix = heading.isEmpty() ? "" : heading + "\n\n";
        String body = section.toString().strip().replaceAll("\n{3,}", "\n\n");
        section.setLength(0);
        if (body.isEmpty() && !heading.isBlank() && nextLevel <= headings.lastKey()) {
            chunks.add(new Chunk(heading, heading));
        }
        for (int start = 0; start < body.length(); ) {
            int end = boundary(body, start, fittingEnd(body, start, sizeMax - size(prefix)));
            String passage = body.substring(start, end).strip();
            if (!passage.isEmpty()) chunks.add(new Chunk(heading, prefix + passage));
            start = end;
        }
    }

    private static int boundary(String text, int start, int limit) {
        if (limit == text.length()) return limit;
        for (Pattern pattern : BOUNDARIES) {
            Matcher matcher = pattern.matcher(text).region(start, limit);
            int last = start;
            while (matcher.find()) last = matcher.end();
            if (last - start > (limit - start) / 4) return last;
        }
        return limit;
    }

    private static int fittingEnd(String text, int start, int size) {
        int end = start;
        for (int used = 0; end < text.length(); end = text.offsetByCodePoints(end, 1)) {
            used += weight(text.codePointAt(end));
            if (used > size) break;
        }
        return end;
    }

    private static int size(String text) {
        return text.codePoints().map(Chunker::weight).sum();
    }

    // The Greek block follows the Latin blocks, and the CJK blocks start at U+2E80.
    private static int weight(int codePoint) {
        if (codePoint < 0x370) return 1;
        return codePoint < 0x2E80 ? 2 : 4;
    }
}
