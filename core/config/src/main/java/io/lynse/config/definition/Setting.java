package io.lynse.config.definition;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Defines a setting on a component of a {@link SettingGroup} record. For example:
 *
 * <pre>
 * &#64;Env("LYNSE_QUERY_MAX_CONCURRENT")
 * &#64;Setting(section = "query", min = 1, help = "Log queries that may run at once.")
 * &#64;DefaultValue("10")
 * int maxConcurrentQueries
 * </pre>
 *
 * <p>This defines the flag {@code --query-max-concurrent}, the JSON and INI key {@code
 * query_max_concurrent}, the YAML key {@code query.max_concurrent}, and the Spring property that is
 * named after the component. A setting without {@link Env} or {@link #flags} is only a property.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
public @interface Setting {
    /** The text of the reference page, in Markdown. {@code --help} shows it without the markup. */
    String help();

    /** The section of the YAML file, such as {@code ingest.otlp}, or empty for the top level. */
    String section() default "";

    /** Whether the YAML file has a key for the setting. */
    boolean yaml() default true;

    /** The flags, if they are not named after the variable. */
    String[] flags() default {};

    Syntax syntax() default Syntax.OF_TYPE;

    /** The placeholder of the value in {@code --help}, if the syntax's placeholder is too vague. */
    String label() default "";

    /** The lowest value. The unit of a size is bytes, and that of a duration is milliseconds. */
    long min() default Long.MIN_VALUE;

    long max() default Long.MAX_VALUE;

    /** The valid values, in lower case. Users may write them in any case. */
    String[] choices() default {};

    /** Describes a default that is computed where the setting is used. */
    String defaultText() default "";

    /** If not empty, the YAML key is required, and this text says how to set it. */
    String required() default "";

    /** Whether the value must never be printed. */
    boolean secret() default false;

    /** Replaces the property's name in the message about a value that is out of range. */
    String subject() default "";

    /** Overrides {@link SettingGroup#topic}. */
    String topic() default "";

    /** Overrides {@link SettingGroup#services}. */
    Service[] services() default {};

    /** The layouts that accept the setting although it has no effect there. They log a warning. */
    Layout[] ignoredIn() default {};

    /** What the setting still affects in the layouts of {@link #ignoredIn}, if anything. */
    String exceptFor() default "";

    /** The flags of which one must be set for this setting to have an effect. */
    String[] needs() default {};

    /**
     * Whether {@code lynse server} 0.4.0 ignored the variable, and read only the Spring property.
     * That command still reads the property, and only warns about an invalid variable or key.
     */
    boolean lenient() default false;
}
