package io.lynse.qdrant.model;

import io.qdrant.client.grpc.Collections.Datatype;
import io.qdrant.client.grpc.Collections.Distance;

import org.jspecify.annotations.Nullable;

/** One vector name of a collection, and how its vectors are stored. */
public sealed interface VectorSpace {
    /** Returns the name that clients use. The unnamed vector has the empty name. */
    String name();

    /** Returns whether a higher score, as Qdrant reports it, is a better match. */
    boolean higherIsBetter();

    /**
     * A dense vector.
     *
     * @param field the named vector field, or null for the main vector
     * @param size the dimension, or 0 if no row has set it yet
     */
    record Dense(
            String name, @Nullable String field, int size, Distance distance, Datatype datatype)
            implements VectorSpace {
        @Override
        public boolean higherIsBetter() {
            return distance == Distance.Cosine || distance == Distance.Dot;
        }

        /** Converts the engine's score, a cosine distance or a squared distance, to Qdrant's. */
        public float score(float engineScore) {
            return switch (distance) {
                case Cosine -> 1 - engineScore;
                case Euclid -> (float) Math.sqrt(Math.max(0, engineScore));
                default -> engineScore;
            };
        }

        /**
         * Validates a client's vector, and returns it as Qdrant stores and compares it: normalized
         * for cosine, or truncated to 0..255 for {@code uint8}. The argument may be modified.
         */
        public float[] prepare(float[] vector) {
            if (size != 0 && vector.length != size) {
                throw QdrantErrors.wrongInput(
                        "Vector dimension error: expected dim: "
                                + size
                                + ", got "
                                + vector.length
                                + (name.isEmpty() ? "" : " for vector '" + name + "'"));
            }
            double squares = 0;
            for (float component : vector) squares += (double) component * component;
            if (!Double.isFinite(squares))
                throw QdrantErrors.wrongInput("vector: every component must be a finite number");
            if (datatype == Datatype.Uint8) {
                for (int i = 0; i < vector.length; i++)
                    vector[i] = Math.clamp((long) vector[i], 0, 255);
            } else if (distance == Distance.Cosine && squares > 0 && Math.abs(squares - 1) > 1e-6) {
                // A stored vector is within the tolerance, so copying it does not change it again.
                double length = Math.sqrt(squares);
                for (int i = 0; i < vector.length; i++) vector[i] = (float) (vector[i] / length);
            }
            return vector;
        }
    }

    /**
     * A multivector, which is one or more dense vectors. It is always in a named vector field.
     *
     * @param size the dimension of each vector
     */
    record Multi(String name, String field, int size, Distance distance, Datatype datatype)
            implements VectorSpace {
        @Override
        public boolean higherIsBetter() {
            return row().higherIsBetter();
        }

        /** Returns the space of each of the vectors. */
        public Dense row() {
            return new Dense(name, field, size, distance, datatype);
        }
    }

    /**
     * A sparse vector.
     *
     * @param field the name under which the engine stores it
     */
    record Sparse(String name, String field, boolean idf) implements VectorSpace {
        public Sparse(String name, boolean idf) {
            this(name, name, idf);
        }

        @Override
        public boolean higherIsBetter() {
            return true;
        }
    }
}
