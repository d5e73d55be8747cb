package io.lynse.config.definition;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Marks a record of settings, and states what its components have in common. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface SettingGroup {
    /** The name of the table in {@code docs/reference/configuration.md} that lists the flags. */
    String topic();

    Service[] services() default {Service.SHARD, Service.COORDINATOR, Service.NODE};

    /** If false, the settings are only keys of the YAML file and variables. */
    boolean hasFlags() default true;
}
