package io.lynse.memory;

import org.jspecify.annotations.Nullable;

import java.lang.ref.WeakReference;
import java.util.function.Function;

/**
 * Caches the result of a function for its latest argument, which is compared by identity. A
 * periodic task uses it to walk an immutable catalog only after a change. Thread-safe; concurrent
 * callers can compute a result twice.
 */
public final class IdentityMemo<K, V> {

    private record Computed<K, V>(WeakReference<K> argument, V result) {}

    private final Function<K, V> function;
    private volatile @Nullable Computed<K, V> latest;

    public IdentityMemo(Function<K, V> function) {
        this.function = function;
    }

    public V get(K argument) {
        Computed<K, V> known = latest;
        if (known != null && known.argument().refersTo(argument)) return known.result();
        V result = function.apply(argument);
        latest = new Computed<>(new WeakReference<>(argument), result);
        return result;
    }
}
