package io.lynse.query.logql.pipeline;

import io.lynse.query.logql.label.LabeledLine;
import io.lynse.query.source.LineTemplate;
import io.lynse.query.source.LineTemplate.Hole;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * Extracts the labels of {@link JsonParser.AllMembers} from the holes of a template, so that the
 * lines are neither restored nor parsed.
 *
 * <p>The template is parsed once, with the digit 0 in each hole. It has a plan only if that gives a
 * valid object in which each hole is a whole value. A line then has the same structure, provided
 * that its quoted holes have no quote and no backslash, and that its other holes are numbers or
 * booleans. The characters of a column usually prove the first condition for all lines.
 */
final class JsonPlan {
    /** Nested members repeat the names of their parents, so the names can exceed the template. */
    private static final int NAME_CHARS_PER_CHAR_MAX = 4;

    /** A member whose value is the text of the hole, or else the constant. */
    private record Member(String name, @Nullable Hole hole, String constant) {}

    private final List<Member> members = new ArrayList<>();
    private final List<Hole> uncertainStrings = new ArrayList<>();
    private final List<Hole> unquoted = new ArrayList<>();
    private final LineTemplate template;
    private final LabelDemand demand;
    private final int[] holePositions;
    private int foundHoles;
    private int nameCharsLeft;

    private JsonPlan(LineTemplate template, List<String> literals, LabelDemand demand) {
        this.template = template;
        this.demand = demand;
        nameCharsLeft = NAME_CHARS_PER_CHAR_MAX * template.bytes();
        holePositions = new int[literals.size() - 1];
        for (int hole = 0, at = -1; hole < holePositions.length; hole++) {
            at += 1 + literals.get(hole).length();
            holePositions[hole] = at;
        }
    }

    /** Returns null if the lines of the template must be parsed. */
    static @Nullable JsonPlan of(LineTemplate template, LabelDemand demand) {
        List<String> literals = template.literals();
        JsonScanner json = JsonScanner.of(String.join("0", literals), "{");
        if (json == null) return null;
        var plan = new JsonPlan(template, literals, demand);
        return plan.addObject(json, "", 1, true) && plan.foundHoles == plan.holePositions.length
                ? plan
                : null;
    }

    private boolean addObject(JsonScanner json, String prefix, int depth, boolean isEntered) {
        if (depth > JsonParser.AllMembers.DEPTH_MAX) return false;
        while (json.next() && json.skipValue()) {
            char kind = json.kind();
            if (kind == '[' || kind == 'n') continue;
            String key = json.key();
            if (key == null) return false;
            String name = JsonParser.AllMembers.join(prefix, key.strip());
            nameCharsLeft -= name.length();
            if (nameCharsLeft < 0) return false;
            boolean isRegular =
                    kind == '{'
                            ? addObject(
                                    json.enter(),
                                    name,
                                    depth + 1,
                                    isEntered && demand.includesPrefix(name))
                            : addScalar(json, name, isEntered && demand.includes(name));
            if (!isRegular) return false;
        }
        return !json.isMalformed();
    }

    private boolean addScalar(JsonScanner json, String name, boolean isWanted) {
        boolean isQuoted = json.kind() == '"';
        if (foundHoles == holePositions.length
                || !json.isOnlyCharacterAt(holePositions[foundHoles])) {
            if (isWanted) members.add(new Member(name, null, json.label()));
            return isQuoted || isNumberOrBoolean(json.label());
        }
        Hole hole = template.hole(foundHoles++);
        if (!isQuoted) unquoted.add(hole);
        else if (hole.mayHave('"') || hole.mayHave('\\')) uncertainStrings.add(hole);
        if (isWanted) members.add(new Member(name, hole, ""));
        return true;
    }

    /** Adds the labels. Returns false, and adds none, if the line must be parsed. */
    boolean tryExtract(LabeledLine line) {
        for (Hole hole : unquoted) {
            if (!isNumberOrBoolean(line.text(hole))) return false;
        }
        for (Hole hole : uncertainStrings) {
            String text = line.text(hole);
            if (text.indexOf('"') >= 0 || text.indexOf('\\') >= 0) return false;
        }
        for (Member member : members) {
            line.extract(
                    member.name,
                    member.hole == null
                            ? member.constant
                            : Escapes.withoutReplacementCharacters(line.text(member.hole)));
            if (demand.isMetBy(line)) break;
        }
        return true;
    }

    private static boolean isNumberOrBoolean(String word) {
        for (int at = 0; at < word.length(); at++) {
            char next = word.charAt(at);
            if ((next < '0' || next > '9') && next != '-' && (at == 0 || ".eE+".indexOf(next) < 0))
                return word.equals("true") || word.equals("false");
        }
        return true;
    }
}
