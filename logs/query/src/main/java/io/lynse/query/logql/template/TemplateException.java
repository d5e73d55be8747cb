package io.lynse.query.logql.template;

/** A template failed on its data. In LogQL, the line then gets the error TemplateFormatErr. */
public final class TemplateException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Records no stack trace, because a template can fail on every line of a query. */
    public TemplateException(String message) {
        super(message, null, false, false);
    }
}
