package dev.checkedraft.spec.proof.lean;

import dev.checkedraft.spec.proof.syntax.Nodes;
import tla2sany.semantic.SemanticNode;

/**
 * The kinds of name that a spec or {@code types.txt} brings into the printed text. Each kind has a form that no other has, so
 * in Lean no name can hide one of another kind. Within a kind, a second meaning is refused.
 *
 * <p>The printer's own words have none of these forms: they are Greek letters, or begin with a capital and have no "!", blank
 * or final "_". A field may look like a keyword, and so stands in «».
 */
enum Name {
    /** A parameter, a quantified name or a LET. */
    BOUND("[A-Za-z]\\w*_"),
    /** A definition, after its module or instance. */
    DEFINITION("[A-Za-z]\\w*(![A-Za-z]\\w*)+"),
    /** A variable, or a field of a record. Within a set of records, it is bound with a prime. */
    FIELD("[a-z]\\w*(?<!_)"),
    /** A field of {@code Claim}: what it is about, and then words. */
    CLAIM("[A-Za-z][\\w!]*( [a-z]+)+");

    private final String form;

    Name(String form) {
        this.form = form;
    }

    boolean fits(String name) {
        return name.matches(form);
    }

    /** Returns the name, or refuses the node that has it. */
    String checked(String name, SemanticNode node) {
        if (!fits(name)) {
            throw Nodes.unknown(node, "the name " + name);
        }
        return name;
    }
}
