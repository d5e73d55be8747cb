package io.lynse.query.logql.template;

import com.google.re2j.Pattern;

import java.util.Map;
import java.util.Set;

/**
 * The syntax tree of a template, and what the parser has learned about it.
 *
 * @param slots the number of variables. Slot 0 is {@code $}, and the caller's variables follow.
 * @param rootFields the fields that are read from the root value by name
 * @param functions the names of the functions that are called
 * @param patterns the literal regular expressions
 */
record ParsedTemplate(
        Statement body,
        int slots,
        Set<String> rootFields,
        boolean usesWholeRoot,
        Set<String> functions,
        Map<String, Pattern> patterns) {}
