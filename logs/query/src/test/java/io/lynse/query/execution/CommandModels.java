package io.lynse.query.execution;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The naive models of the commands that {@link RandomQuery} does not generate itself. */
final class CommandModels {
    /**
     * @param command the name of the command, which the generated text contains
     * @param generator adds a use of the command, with its naive evaluation. It adds nothing if the
     *     query so far does not suit the command.
     */
    record Model(String command, Consumer<RandomQuery> generator) {
        void add(RandomQuery query) {
            generator.accept(query);
        }

        @Override
        public String toString() {
            return command;
        }
    }

    private static final String IN_RANDOM_QUERY =
            "search where eval stats timechart bin top rare sort head tail dedup table fields"
                    + " rename fillnull rex parse";

    /** An ordinary run refuses this command. */
    private static final String WITH_OWN_TEST = "delete";

    private CommandModels() {}

    static List<Model> all() {
        var models = new ArrayList<Model>();
        // Time
        models.addAll(TimeModels.all());

        // Subsearches
        models.addAll(SubsearchModels.all());

        // Single rows and multivalues
        models.addAll(OrderModels.all());
        models.addAll(FieldModels.all());
        models.addAll(ExtractionModels.all());
        models.addAll(MultivalueCommandModels.all());

        // Functions and aggregates
        models.addAll(FunctionModels.all());

        // Across events
        models.addAll(CorrelationModels.all());
        models.addAll(TableModels.all());

        // Patterns
        models.addAll(PatternModels.all());

        // Lookup tables
        models.addAll(LookupModels.all());

        // Lynx Flow
        models.addAll(LynxFlowModels.all());

        return models;
    }

    static List<String> coveredCommands() {
        return Stream.concat(
                        Stream.of((IN_RANDOM_QUERY + " " + WITH_OWN_TEST).split(" ", -1)),
                        all().stream().map(Model::command))
                .toList();
    }
}
