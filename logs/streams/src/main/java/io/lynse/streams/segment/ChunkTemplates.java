package io.lynse.streams.segment;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.query.source.LineTemplate;
import io.lynse.streams.codec.ByteSink;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Presents each {@link RowTemplate} of a chunk to queries. Not thread-safe. */
final class ChunkTemplates {
    private final SegmentFile file;
    private final ChunkDecoder decoder;
    private final ColumnDecoder codes;
    private final @Nullable LineTemplate[] byCode;
    private final Map<Integer, LineTemplate.Hole> holesByColumn = new HashMap<>();
    private final ByteSink scratch = new ByteSink();

    /** Reads the column of the templates. */
    ChunkTemplates(SegmentFile file, ChunkDecoder decoder) {
        this.file = file;
        this.decoder = decoder;
        codes = decoder.templateColumn().load();
        byCode = new LineTemplate[codes.codeCount()];
    }

    LineTemplate ofRow(int row) {
        int code = codes.code(row);
        LineTemplate template = byCode[code];
        if (template == null) {
            template = new StoredTemplate(decoder.template(code));
            byCode[code] = template;
        }
        return template;
    }

    private final class StoredTemplate implements LineTemplate {
        private final RowTemplate template;

        StoredTemplate(RowTemplate template) {
            this.template = template;
        }

        @Override
        public int bytes() {
            return template.bytes().length;
        }

        @Override
        public List<String> literals() {
            var literals = new ArrayList<String>();
            for (int i = 0; i <= template.holeColumns().length; i++) {
                int start = template.literalStart(i);
                literals.add(
                        new String(template.bytes(), start, template.literalEnd(i) - start, UTF_8));
            }
            return literals;
        }

        @Override
        public Hole hole(int index) {
            return holesByColumn.computeIfAbsent(
                    template.holeColumns()[index],
                    column -> new ColumnHole(decoder.column(column)));
        }
    }

    private final class ColumnHole implements LineTemplate.Hole {
        private final ColumnDecoder column;
        private @Nullable String @Nullable [] texts;

        ColumnHole(ColumnDecoder column) {
            this.column = column;
        }

        @Override
        public boolean mayHave(char character) {
            return column.info().bounds().mayHave((byte) character);
        }

        @Override
        public String text(int row) {
            if (texts == null) texts = new String[file.readForQuery(column::load).codeCount()];
            int code = column.code(row);
            String text = texts[code];
            if (text == null) {
                scratch.truncate(0);
                column.appendText(code, scratch);
                text = new String(scratch.array(), 0, scratch.size(), UTF_8);
                texts[code] = text;
            }
            return text;
        }
    }
}
