package dev.checkedraft.spec.proof.lean.core;

import static dev.checkedraft.spec.proof.lean.core.Symbols.erasure;
import static dev.checkedraft.spec.proof.lean.core.Templates.fill;
import static dev.checkedraft.spec.proof.lean.core.Unsupported.require;

import javax.lang.model.type.TypeKind;
import javax.lang.model.type.TypeMirror;

/**
 * Makes Java's implicit conversions explicit in Lean: to and from {@code Option}, from a record to its sealed
 * interface, and from a reference to a set to the set's content.
 */
record Conversions(JavaSources sources, TypePrinter types) {
    Operand convert(Operand operand, TypeMirror type, boolean nullable) {
        boolean fits = operand.type().getKind() == TypeKind.NULL
                || types.lean(operand.type()).equals(types.lean(type));
        Operand widened = fits ? operand : widen(operand, type);
        String code = widened.nullable() == nullable
                ? widened.code()
                : fill(nullable ? "(some #)" : "(← Jdk.nonNull #)", widened.code());
        return new Operand(code, type, nullable, widened.borrowed());
    }

    private Operand widen(Operand operand, TypeMirror type) {
        Operand content = content(operand);
        if (types.store(operand.type()) != null) {
            return content;
        }
        require(sources.ownType(type) != null, "a conversion to " + erasure(type));
        return new Operand(fill("(#.of# #)", types.lean(type), types.lean(operand.type()), content.code()), type);
    }

    /**
     * The operand's value after a null check. For a set or a map, this is its current content instead of the reference.
     */
    Operand content(Operand operand) {
        Operand nonNull = convert(operand, operand.type(), false);
        String store = types.store(operand.type());
        return store == null
                ? nonNull
                : new Operand(fill("(← get_# #)", store, nonNull.code()), operand.type(), false, true);
    }

    /**
     * Converts an operand that may be stored or returned. Rejects a {@link Operand#borrowed borrowed} operand, since
     * that would create an alias.
     */
    String retain(Operand operand, TypeMirror type, boolean nullable) {
        Operand converted = convert(operand, type, nullable);
        require(!converted.borrowed(), "an alias of a mutable collection");
        return converted.code();
    }
}
