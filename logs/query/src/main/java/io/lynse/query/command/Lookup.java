package io.lynse.query.command;

import io.lynse.error.LynseException;
import io.lynse.query.budget.CommandMemory;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.expression.Multivalues;
import io.lynse.query.expression.Row;
import io.lynse.query.lookup.LookupIndex;
import io.lynse.query.lookup.LookupSession;
import io.lynse.query.lookup.LookupTables;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Subquery;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The command {@code lookup}. It adds the cells of a table's matching rows to each row.
 *
 * @param outputs empty for all columns except the keys
 */
record Lookup(String table, List<Mapping> keys, List<Mapping> outputs, Mode mode) implements Stage {

    /** A column of the table, and the field of a row that it is compared with or copied to. */
    record Mapping(String column, String field) {}

    enum Mode {
        /** Replaces the fields, and removes those for which no matching row has a value. */
        OUTPUT,
        /** Sets only the fields that have no value. */
        OUTPUTNEW,
        /** Replaces only the fields for which a matching row has a value, as a left join does. */
        JOIN
    }

    private static final String[] CLAUSES = {"output", "outputnew"};
    private static final Pattern ON_FIELD =
            Pattern.compile("(?i)on\\s++(?!(?:as|output|outputnew)\\s)[^\\s|,]");

    static List<Stage> parse(Arguments arguments) {
        // These options select the machine that runs the command, and reloading in real time.
        arguments.options("local", "update");
        int start = arguments.mark();
        String table = readTableName(arguments);
        Stage stage;
        if (arguments.at(ON_FIELD)) {
            arguments.reset(start);
            Subquery stream = arguments.stream();
            arguments.expectKeyword("on");
            stage = new TableOrStream(table, arguments.fields(), stream);
        } else {
            if (arguments.atKeyword(CLAUSES)) throw arguments.unexpected();
            List<Mapping> keys = mappings(arguments);
            Mode mode = arguments.atKeyword("outputnew") ? Mode.OUTPUTNEW : Mode.OUTPUT;
            boolean hasOutputs = arguments.keyword(CLAUSES) && !arguments.atEnd();
            Word position = arguments.here();
            List<Mapping> outputs = hasOutputs ? mappings(arguments) : List.of();
            arguments.requireDistinct(position, fields(outputs), List.of());
            stage = new Lookup(table, keys, outputs, mode);
        }
        boolean _ = arguments.option("local", false);
        boolean _ = arguments.option("update", false);
        return List.of(stage);
    }

    static String readTableName(Arguments arguments) {
        Word name = arguments.word();
        try {
            return LookupTables.checkedName(name.text());
        } catch (LynseException invalid) {
            throw name.invalid(
                    name.quoted() + " is not an option or the name of a lookup table",
                    "A name has only ASCII letters, digits, '_', '.' and '-'.");
        }
    }

    private static List<Mapping> mappings(Arguments arguments) {
        var mappings = new LinkedHashSet<Mapping>();
        do {
            String column = arguments.field();
            mappings.add(new Mapping(column, arguments.alias(column)));
            arguments.symbol(",");
        } while (arguments.atField() && !arguments.atKeyword(CLAUSES));
        return List.copyOf(mappings);
    }

    private static List<String> fields(List<Mapping> mappings) {
        return mappings.stream().map(Mapping::field).toList();
    }

    @Override
    public Collection<String> reads() {
        return fields(keys);
    }

    @Override
    public List<String> writes() {
        return fields(outputs);
    }

    @Override
    public boolean mayWrite(String field) {
        return outputs.isEmpty() || Stage.super.mayWrite(field);
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        // An empty result without known columns leaves a table without columns.
        if (context.lookups().require(table).columns().isEmpty()) return next;
        return new Operator(this, context, next);
    }

    private static final class Operator implements RowOperator {
        private final Lookup lookup;
        private final StageContext context;
        private final RowOperator next;
        private final LookupIndex index;
        private final List<Mapping> outputs;
        private final List<Integer> outputColumns;
        private final CommandMemory memory;
        private final Row row;
        private boolean started;

        Operator(Lookup lookup, StageContext context, RowOperator next) {
            this.lookup = lookup;
            this.context = context;
            this.next = next;
            row = context.newRow();
            LookupSession session = context.lookups();
            List<String> keyColumns = lookup.keys.stream().map(Mapping::column).toList();
            outputs =
                    !lookup.outputs.isEmpty()
                            ? lookup.outputs
                            : session.require(lookup.table).columns().stream()
                                    .filter(name -> !keyColumns.contains(name))
                                    .map(name -> new Mapping(name, name))
                                    .toList();
            List<Integer> keyNumbers =
                    keyColumns.stream().map(name -> session.column(lookup.table, name)).toList();
            outputColumns =
                    outputs.stream()
                            .map(output -> session.column(lookup.table, output.column()))
                            .toList();
            index = session.index(lookup.table, keyNumbers);
            memory =
                    new CommandMemory(
                            context.budget(),
                            "lookup",
                            "Use keys that match fewer rows, or list fewer columns after OUTPUT.");
        }

        @Override
        public boolean accept(Map<String, Object> fields) {
            if (!started) Columns.declareAfterInput(context, fields(outputs));
            started = true;
            row.reset(fields);
            var key = new ArrayList<@Nullable Object>();
            for (Mapping each : lookup.keys) key.add(row.get(each.field()));
            if (key.contains(null)) return next.accept(fields);

            List<List<Object>> found =
                    Stream.<List<Object>>generate(ArrayList::new).limit(outputs.size()).toList();
            index.forEachMatch(
                    key,
                    cells -> {
                        for (int i = 0; i < outputs.size(); i++) {
                            Object cell = cells.get(outputColumns.get(i));
                            // One row is small. Only several matches can add up to much memory.
                            if (!found.get(i).isEmpty()) memory.reserve(QueryBudget.sizeOf(cell));
                            found.get(i).addAll(Multivalues.elements(cell));
                        }
                    });
            for (int i = 0; i < outputs.size(); i++) {
                String field = outputs.get(i).field();
                boolean sets =
                        switch (lookup.mode) {
                            case OUTPUT -> true;
                            case OUTPUTNEW -> row.get(field) == null;
                            case JOIN -> !found.get(i).isEmpty();
                        };
                if (sets) row.set(field, Multivalues.of(found.get(i)));
            }
            memory.releaseAll();
            return next.accept(row.toMap());
        }

        @Override
        public void finish() {
            Columns.declareAfterInput(context, fields(outputs));
            next.finish();
        }
    }

    /** The form {@code lookup NAME on FIELDS}. In LynxDB, the name is that of a stream. */
    private record TableOrStream(String table, List<String> keys, Subquery stream)
            implements Stage {
        @Override
        public Collection<String> reads() {
            return keys;
        }

        @Override
        public boolean mayWrite(String field) {
            return true;
        }

        @Override
        public RowOperator operator(StageContext context, RowOperator next) {
            if (context.lookups().find(table) != null) {
                List<Mapping> mappings = keys.stream().map(key -> new Mapping(key, key)).toList();
                return new Lookup(table, mappings, List.of(), Mode.JOIN).operator(context, next);
            }
            var events = new RowGate(_ -> false);
            context.run(stream, events);
            if (events.isOpen())
                throw context.lookups()
                        .missing(
                                table, ", and no stream of that name has events in the time range");
            return Join.of(keys, stream, true).operator(context, next);
        }
    }
}
