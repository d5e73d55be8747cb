package io.lynse.tests.linearizability;

/**
 * The sequential specification of an object. It must be total and deterministic.
 *
 * @param <S> the state; immutable, with equals and hashCode
 * @param <C> the call
 * @param <A> the result; with equals
 */
interface Model<S, C, A> {

    S initial();

    Step<S, A> apply(S state, C call);

    record Step<S, A>(S next, A result) {}
}
