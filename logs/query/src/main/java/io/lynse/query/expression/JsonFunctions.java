package io.lynse.query.expression;

import io.lynse.events.extract.JsonCursor;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.JsonTree.Elements;
import io.lynse.query.expression.JsonTree.Members;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Predicate;

/** The functions that read, build and change JSON text. Invalid JSON gives null. */
public final class JsonFunctions {
    private static final int PLACE_BYTES = 256;

    private JsonFunctions() {}

    /** Returns the text of a JSON object with these members, in their order. */
    public static String objectText(Map<String, Object> members) {
        var object = new Members();
        members.forEach((name, value) -> object.byName().put(name, JsonTree.of(value)));
        return JsonTree.text(object);
    }

    static Node compile(FunctionCall call) {
        return switch (call.function()) {
            case SPATH -> atPath(call, JsonPath::read);
            case JSON_EXTRACT ->
                    call.size() <= 2
                            ? atPath(call, JsonFunctions::extract)
                            : withPaths(call, 1).eachWithAll(JsonFunctions::extractAll);
            case JSON_KEYS -> atNode(call, JsonFunctions::keys);
            case JSON_ARRAY_LENGTH ->
                    atNode(call, node -> node instanceof Elements(var all) ? size(all) : null);
            case JSON_TYPE -> atNode(call, JsonFunctions::type);
            case JSON -> atNode(call, JsonTree::text);
            case JSON_VALID -> is(call, _ -> true);
            case ISOBJECT -> is(call, Members.class::isInstance);
            case ISARRAY -> is(call, Elements.class::isInstance);
            case JSON_OBJECT -> call.nullable(JsonFunctions::object);
            case JSON_ARRAY -> call.nullable(values -> JsonTree.text(JsonTree.array(values)));
            case JSON_ARRAY_TO_MV -> {
                JsonPath every = JsonPath.parse("{}");
                yield call.each(json -> every.read(Values.text(json)));
            }
            case MV_TO_JSON_ARRAY ->
                    call.withDefault(2, false)
                            .strict(values -> toArray(values.get(0), values.get(1).equals(true)));
            case JSON_SET -> edit(call, 2, (_, value) -> JsonTree.of(value));
            case JSON_APPEND -> edit(call, 2, (old, value) -> add(old, JsonTree.of(value), false));
            case JSON_EXTEND -> edit(call, 2, (old, value) -> add(old, JsonTree.of(value), true));
            case JSON_REMOVE -> edit(call, 1, (_, _) -> null);
            case JSON_MERGE -> call.strict(JsonFunctions::merge);
            default -> throw call.wrongFamily();
        };
    }

    private static Object size(List<Object> elements) {
        return (long) elements.size();
    }

    /**
     * Checks the literal paths, which are the second argument and every {@code stride} after it.
     */
    private static FunctionCall withPaths(FunctionCall call, int stride) {
        for (int i = 1; i < call.size(); i += stride) {
            String path = call.literal(i);
            if (path != null && JsonPath.tryParse(path) == null)
                throw call.invalid(i, "a JSON path", "Example: \"order.items{0}.id\"");
        }
        return call;
    }

    private interface PathReader {
        @Nullable Object read(JsonPath path, String json);
    }

    private static Node atPath(FunctionCall given, PathReader reader) {
        FunctionCall call = withPaths(given.withDefault(2, ""), 1);
        String literal = call.literal(1);
        JsonPath fixed = literal == null ? null : JsonPath.parse(literal);
        return call.each((json, text) -> {
            JsonPath path = fixed != null ? fixed : JsonPath.tryParse(Values.text(text));
            return path == null ? null : reader.read(path, Values.text(json));
        });
    }

    private static Node atNode(FunctionCall call, FunctionCall.Unary function) {
        return atPath(
                call,
                (path, json) -> {
                    Object node = select(path, json);
                    return node == null ? null : function.apply(node);
                });
    }

    /** Returns the selected node. A path with a wildcard gives an array of its nodes. */
    private static @Nullable Object select(JsonPath path, String json) {
        List<Object> nodes = path.select(json, JsonTree::read);
        if (nodes == null || nodes.isEmpty()) return null;
        return path.hasWildcard() ? new Elements(nodes) : nodes.getLast();
    }

    private static @Nullable Object extract(JsonPath path, String json) {
        if (path.hasWildcard()) {
            Object nodes = select(path, json);
            return nodes == null ? null : JsonTree.text(nodes);
        }
        List<Object> values = path.readAll(json);
        return values == null || values.isEmpty() ? null : values.getLast();
    }

    private static @Nullable Object extractAll(List<Object> arguments) {
        String json = Values.text(arguments.getFirst());
        if (JsonTree.parse(json) == null) return null;
        var array = new StringJoiner(",", "[", "]");
        for (Object text : arguments.subList(1, arguments.size())) {
            long mark = QueryWork.mark();
            JsonPath path = JsonPath.tryParse(Values.text(text));
            Object node = path == null ? null : select(path, json);
            array.add(node == null ? "null" : JsonTree.text(node));
            QueryWork.releaseTo(mark);
            TextFunctions.requireWithinLimit(array.length());
        }
        return array.toString();
    }

    private static @Nullable Object keys(Object node) {
        if (!(node instanceof Members(var byName))) return null;
        return JsonTree.text(
                new Elements(byName.keySet().stream().<Object>map(JsonTree::quote).toList()));
    }

    private static String type(Object node) {
        if (!(node instanceof String text)) return node instanceof Members ? "object" : "array";
        return switch (text.charAt(0)) {
            case '"' -> "string";
            case 't', 'f' -> "boolean";
            case 'n' -> "null";
            default -> "number";
        };
    }

    private static Node is(FunctionCall call, Predicate<Object> test) {
        return row -> {
            Object node = parse(call.argument(0).evaluate(row));
            return node != null && test.test(node);
        };
    }

    private static @Nullable Object parse(@Nullable Object value) {
        Object only = value == null ? null : Multivalues.single(value);
        if (only instanceof List<?> list) return JsonTree.array(list);
        return only == null ? null : JsonTree.parse(only);
    }

    private static @Nullable Object object(List<@Nullable Object> pairs) {
        var object = new Members();
        for (int i = 0; i < pairs.size(); i += 2) {
            Object name = pairs.get(i);
            if (name == null) return null;
            object.byName()
                    .put(Values.text(Multivalues.single(name)), JsonTree.of(pairs.get(i + 1)));
        }
        return JsonTree.text(object);
    }

    private static String toArray(Object value, boolean infersTypes) {
        var nodes = new ArrayList<Object>();
        for (Object element : Multivalues.elementsOrJsonArray(value)) {
            QueryWork.allocate(QueryBudget.sizeOf(Values.text(element)));
            Object parsed = infersTypes ? JsonTree.parse(element) : null;
            nodes.add(parsed != null ? parsed : JsonTree.quote(Values.text(element)));
        }
        return JsonTree.text(new Elements(nodes));
    }

    private static @Nullable Object merge(List<Object> objects) {
        var merged = new Members();
        for (Object object : objects) {
            if (!(parse(object) instanceof Members(var byName))) return null;
            merged.byName().putAll(byName);
        }
        return JsonTree.text(merged);
    }

    /** Returns the new node for a place, or null to leave the place empty. */
    private interface Edit {
        @Nullable Object apply(@Nullable Object old, @Nullable Object value);
    }

    private static @Nullable Object add(@Nullable Object old, Object node, boolean flattens) {
        if (old instanceof Elements(var all)) {
            if (flattens && node instanceof Elements(var more)) all.addAll(more);
            else all.add(node);
        }
        return old;
    }

    /** After the JSON text, the arguments are paths, or pairs of a path and a value. */
    private static Node edit(FunctionCall call, int stride, Edit edit) {
        for (int i = 1; i < call.size(); i += stride) {
            String path = call.literal(i);
            if (path != null && places(path) == null)
                throw call.invalid(i, "a JSON path to one value", "Example: \"order.items{0}.id\"");
        }
        return call.nullable(values -> {
            Object root = parse(values.getFirst());
            if (root == null || root instanceof String) return null;
            for (int i = 1; i < values.size(); i += stride) {
                Object path = values.get(i);
                List<Object> places = path == null ? null : places(Values.text(path));
                if (places == null) return null;
                change(root, places, edit, values.get(i + stride - 1));
            }
            return JsonTree.text(root);
        });
    }

    /** Returns the member names and the indexes of a path, or null unless it has one target. */
    private static @Nullable List<Object> places(String text) {
        JsonPath path = JsonPath.tryParse(text);
        if (path == null || path.hasWildcard()) return null;
        var places = new ArrayList<Object>();
        for (JsonPath.Step step : path.steps()) {
            if (step instanceof JsonPath.Element(int index)) places.add(index);
            if (step instanceof JsonPath.Members(String names))
                places.addAll(List.of(names.split("\\.", JsonCursor.DEPTH_MAX + 1)));
        }
        return places.isEmpty() || places.size() > JsonCursor.DEPTH_MAX ? null : places;
    }

    /** Creates missing objects on the way, but no array elements. */
    private static @Nullable Object change(
            @Nullable Object node, List<Object> places, Edit edit, @Nullable Object value) {
        QueryWork.allocate(PLACE_BYTES);
        if (places.isEmpty()) return edit.apply(node, value);
        List<Object> rest = places.subList(1, places.size());
        if (places.getFirst() instanceof String name) {
            if (!((node == null ? new Members() : node) instanceof Members object)) return node;
            Object changed = change(object.byName().get(name), rest, edit, value);
            if (changed == null) object.byName().remove(name);
            else object.byName().put(name, changed);
            return changed == null ? node : object;
        }
        if (node instanceof Elements(var all) && places.getFirst() instanceof Integer index) {
            int at = index < 0 ? all.size() + index : index;
            if (at < 0 || at >= all.size()) return node;
            Object changed = change(all.get(at), rest, edit, value);
            if (changed == null) all.remove(at);
            else all.set(at, changed);
        }
        return node;
    }
}
