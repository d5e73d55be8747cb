package io.lynse.shard.app;

import java.lang.reflect.Field;
import java.util.Map;

/**
 * Makes Lucene use a Vector API that is on the boot class path.
 *
 * <p>The JVM caches neither linked classes nor method profiles if an incubator module is resolved.
 * For a prepared service, {@code bin/lynse} therefore puts a copy of the JDK's Vector API on the
 * boot class path, and does not add the module. Lucene only looks for the module's name in the boot
 * layer, and would use its scalar code.
 */
public final class VectorApi {

    private static final String MODULE = "jdk.incubator.vector";

    private VectorApi() {}

    /**
     * Registers the module's name in the boot layer, as an alias of another module, if only its
     * classes are present. Call this before Lucene is initialized.
     *
     * @throws IllegalStateException if the JDK does not allow it. The training run then fails, and
     *     the launcher keeps using the module.
     */
    public static void exposeToLucene() {
        ModuleLayer boot = ModuleLayer.boot();
        if (boot.findModule(MODULE).isPresent()) return;
        try {
            Class.forName(MODULE + ".Vector", false, null);
            Field field = ModuleLayer.class.getDeclaredField("nameToModule");
            field.setAccessible(true);
            @SuppressWarnings("unchecked")
            var modules = (Map<String, Module>) field.get(boot);
            // Lucene ignores what the module contains. A module with service providers would
            // register them twice.
            boot.modules().stream()
                    .filter(module -> module.getDescriptor().provides().isEmpty())
                    .findFirst()
                    .ifPresent(alias -> modules.put(MODULE, alias));
        } catch (ClassNotFoundException absent) {
            // Neither the module nor a copy is present. Lucene logs the missing JVM option.
        } catch (ReflectiveOperationException failed) {
            throw new IllegalStateException(
                    "cannot expose the Vector API to Lucene; use --add-modules " + MODULE, failed);
        }
    }
}
