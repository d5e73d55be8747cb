package io.lynse.cli.dataset;

/** The displayable texts of a row or a query. A text that is missing from the metadata is empty. */
public record PackageText(String name, String section, String description) {

    /** Returns the text that was embedded for a query. */
    public String asQuery() {
        if (description.isEmpty()) return name;
        return name.isEmpty() ? description : name + ": " + description;
    }
}
