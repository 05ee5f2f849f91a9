package dev.checkedraft.spec.walk;

import dev.checkedraft.spec.evaluation.FailingPart;
import java.util.List;

/**
 * A shrunk behavior of Cluster.tla, after which a formula is false or has no value.
 *
 * @param lines the behavior and the failure in words
 */
public record Violation(String formula, FailingPart part, int steps, int servers, List<String> lines) {}
