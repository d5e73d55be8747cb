package io.lynse.model.score;

import io.lynse.model.formula.Formula;

/**
 * Scores a row by a formula over its fields and its {@linkplain Candidates#priorScores earlier
 * scores}. If the formula fails for any selected row, the request fails.
 */
public record FormulaScorer(Formula formula) implements Scorer {}
