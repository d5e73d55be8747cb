package io.lynse.query.logql.pipeline;

import io.lynse.query.logql.label.LabeledLine;

/** The values of {@code __error__} that replace an earlier error of the line. */
public enum LineError {
    JSON("JSONParserErr"),
    LOGFMT("LogfmtParserErr"),
    TEMPLATE("TemplateFormatErr"),
    SAMPLE("SampleExtractionErr");

    private final String label;

    LineError(String label) {
        this.label = label;
    }

    public static boolean isFromParser(String label) {
        return label.equals(JSON.label) || label.equals(LOGFMT.label);
    }

    public void replace(LabeledLine line, String details) {
        line.set(LabeledLine.ERROR, label);
        line.set(LabeledLine.ERROR_DETAILS, details);
    }
}
