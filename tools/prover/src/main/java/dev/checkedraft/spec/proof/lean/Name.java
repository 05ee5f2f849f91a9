package dev.checkedraft.spec.proof.lean;

import dev.checkedraft.spec.syntax.Nodes;
import tla2sany.semantic.SemanticNode;

/**
 * The kinds of name that a spec or {@code types.txt} contributes to the generated Lean. Each kind has its own pattern,
 * so a name cannot shadow a name of another kind. Within a kind, duplicates are rejected.
 *
 * <p>The printer's own identifiers match none of the patterns: they are Greek letters, or begin with a capital and have
 * no "!", space or final "_". A field may look like a Lean keyword, so fields are quoted with «».
 */
enum Name {
    /** A parameter, a quantified name or a LET definition, followed by "_". */
    BOUND("[A-Za-z]\\w*_"),
    /** A definition, prefixed with its module or instance, such as {@code Raft!Next}. */
    DEFINITION("[A-Za-z]\\w*(![A-Za-z]\\w*)+"),
    /** A variable or a record field. In a set of records, the name that is bound for a field also has a prime. */
    FIELD("[a-z]\\w*(?<!_)"),
    /**
     * A field of the Lean structure {@code Claim}: a theorem's or definition's name followed by words, such as "has a
     * witness".
     */
    CLAIM("[A-Za-z][\\w!]*( [a-z]+)+");

    private final String form;

    Name(String form) {
        this.form = form;
    }

    boolean fits(String name) {
        return name.matches(form);
    }

    /** Returns the name if it matches this kind's pattern, and otherwise throws an error at {@code node}. */
    String checked(String name, SemanticNode node) {
        if (!fits(name)) {
            throw Nodes.unknown(node, "the name " + name);
        }
        return name;
    }
}
