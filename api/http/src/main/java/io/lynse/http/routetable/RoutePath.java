package io.lynse.http.routetable;

import java.util.List;
import java.util.regex.Pattern;

/** The request paths of a route, before decoding and without the query. */
public sealed interface RoutePath {

    /** Returns the path as it was declared. */
    String text();

    boolean matches(String path);

    /**
     * Parses an exact path, or a template such as {@code /collections/{name}/points}.
     *
     * @throws IllegalArgumentException if the text has a wildcard or a partly variable segment
     */
    static RoutePath of(String text) {
        if (!text.startsWith("/")) {
            throw new IllegalArgumentException("a route's path must begin with a slash: " + text);
        }
        List<String> segments = List.of(text.substring(1).split("/", -1));
        for (String segment : segments) {
            if (!segment.matches("\\{\\w+}|[^{}*?]*")) {
                throw new IllegalArgumentException(
                        "each segment of a route's path must be literal or {name}: " + text);
            }
        }
        return text.contains("{") ? new Template(text, segments) : new Exact(text);
    }

    /** Returns a path for a grammar that a template cannot express. It is slower to match. */
    static RoutePath regex(String expression) {
        return new Regex(Pattern.compile(expression));
    }

    /** Returns whether a request can match both paths. A regular expression is never compared. */
    default boolean overlaps(RoutePath other) {
        if (this instanceof Regex || other instanceof Regex) return false;
        if (other instanceof Exact) return matches(other.text());
        if (this instanceof Template first && other instanceof Template second) {
            return first.overlapsTemplate(second);
        }
        return other.matches(text());
    }

    record Exact(String text) implements RoutePath {
        @Override
        public boolean matches(String path) {
            return text.equals(path);
        }
    }

    /** A path in which each variable stands for one segment. Matching allocates nothing. */
    record Template(String text, List<String> segments) implements RoutePath {
        @Override
        public boolean matches(String path) {
            int end = 0;
            for (int i = 0; i < segments.size(); i++) {
                if (!path.startsWith("/", end)) return false;
                int start = end + 1;
                end = path.indexOf('/', start);
                if (end < 0) end = path.length();
                String segment = segments.get(i);
                boolean matches =
                        isVariable(segment)
                                ? isValue(path, start, end)
                                : end - start == segment.length()
                                        && path.startsWith(segment, start);
                if (!matches) return false;
            }
            return end == path.length();
        }

        /**
         * Tomcat removes empty segments, dot segments and path parameters before it selects a
         * servlet. A variable that matched them would lend its access to another route.
         */
        private static boolean isValue(String path, int start, int end) {
            if (path.indexOf(';', start, end) >= 0) return false;
            int position = start;
            for (int dots = 0; dots < 2 && position < end; dots++) {
                if (path.charAt(position) == '.') {
                    position++;
                } else if (path.regionMatches(true, position, "%2e", 0, 3)) {
                    position += 3;
                }
            }
            return position < end;
        }

        private boolean overlapsTemplate(Template other) {
            if (segments.size() != other.segments.size()) return false;
            for (int i = 0; i < segments.size(); i++) {
                String own = segments.get(i);
                String others = other.segments.get(i);
                if (!own.equals(others) && !isVariable(own) && !isVariable(others)) return false;
            }
            return true;
        }

        private static boolean isVariable(String segment) {
            return segment.startsWith("{");
        }
    }

    record Regex(Pattern pattern) implements RoutePath {
        @Override
        public String text() {
            return pattern.pattern();
        }

        @Override
        public boolean matches(String path) {
            return pattern.matcher(path).matches();
        }
    }
}
