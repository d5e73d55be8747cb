package io.lynse.query.logql.template;

import io.lynse.query.logql.template.Statement.Flow;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Parses the text and the control structures of a template. Not thread-safe. */
final class TemplateParser {
    private static final Statement NOTHING = new Statement.Block(List.of());

    /** What has ended a block. After {@code else}, the action is still open. */
    private enum Terminator {
        END,
        ELSE,
        END_OF_TEXT
    }

    private record Block(Statement body, Terminator terminator) {}

    private final TemplateScanner in;
    private final PipelineParser pipelines;
    private int loops;

    private TemplateParser(TemplateScanner in, PipelineParser pipelines) {
        this.in = in;
        this.pipelines = pipelines;
    }

    /**
     * Throws IllegalArgumentException for text that is invalid or not supported.
     *
     * @param variables the names that are declared from the start, without {@code $}
     * @param functions are added to the standard functions, and have priority
     * @param readsLines whether the template is part of a log query
     */
    static ParsedTemplate parse(
            String text,
            List<String> variables,
            Map<String, TemplateFunction> functions,
            boolean readsLines) {
        var in = new TemplateScanner(text);
        var pipelines = new PipelineParser(in, variables, functions, readsLines);
        Block block = new TemplateParser(in, pipelines).block();
        if (block.terminator != Terminator.END_OF_TEXT)
            throw in.invalid("there is no if, with or range for this end or else");
        return pipelines.template(block.body);
    }

    private Block block() {
        var statements = new ArrayList<Statement>();
        Terminator terminator = null;
        while (terminator == null) {
            String text = in.text();
            if (!text.isEmpty()) statements.add(new Statement.Text(text));
            if (!in.open()) {
                terminator = Terminator.END_OF_TEXT;
            } else if (!in.takeComment()) {
                in.skipBlanks();
                if (in.takeKeyword("end")) terminator = Terminator.END;
                else if (in.takeKeyword("else")) terminator = Terminator.ELSE;
                else statements.add(action());
            }
        }
        if (terminator == Terminator.END) in.close();
        return new Block(new Statement.Block(List.copyOf(statements)), terminator);
    }

    private Statement action() {
        if (in.takeKeyword("if")) return pipelines.scoped(() -> conditional("if"));
        if (in.takeKeyword("with")) return pipelines.scoped(() -> conditional("with"));
        if (in.takeKeyword("range")) return pipelines.scoped(this::range);
        if (in.takeKeyword("break")) return jump(Flow.BREAK);
        if (in.takeKeyword("continue")) return jump(Flow.CONTINUE);
        return new Statement.Action(closedPipeline(1));
    }

    private Expression.Pipeline closedPipeline(int variablesMax) {
        Expression.Pipeline pipeline = pipelines.pipeline(variablesMax);
        in.close();
        return pipeline;
    }

    private Statement jump(Flow flow) {
        if (loops == 0) throw in.invalid("break and continue must be inside a range");
        in.close();
        return new Statement.Jump(flow);
    }

    private Statement conditional(String keyword) {
        boolean setsDot = keyword.equals("with");
        var branches = new ArrayList<Statement.Branch>();
        Block block;
        do {
            Expression condition = closedPipeline(1);
            block = pipelines.body(setsDot, this::block);
            branches.add(new Statement.Branch(condition, block.body));
            if (block.terminator == Terminator.ELSE) in.skipBlanks();
        } while (block.terminator == Terminator.ELSE && in.takeKeyword(keyword));
        return new Statement.Conditional(setsDot, List.copyOf(branches), otherwise(block));
    }

    private Statement range() {
        Expression.Pipeline source = closedPipeline(2);
        loops++;
        Block block = pipelines.body(true, this::block);
        loops--;
        return new Statement.Range(source, block.body, otherwise(block));
    }

    /** Reads the else branch that follows a block, if there is one. */
    private Statement otherwise(Block previous) {
        if (previous.terminator == Terminator.END) return NOTHING;
        if (previous.terminator == Terminator.ELSE) {
            in.close();
            Block block = block();
            if (block.terminator == Terminator.END) return block.body;
        }
        throw in.unexpected("{{end}}");
    }
}
