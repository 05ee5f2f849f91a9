package dev.checkedraft.spec.proof.translation;

import dev.checkedraft.spec.proof.smt.Kind;
import dev.checkedraft.spec.proof.translation.Translation.Mapping;
import dev.checkedraft.spec.syntax.Nodes;
import java.util.LinkedHashMap;
import java.util.Map;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.StringNode;

/** Translates {@code [f EXCEPT ![a][b] = e, ...]}. */
record ExceptExpression(Translator translator) {
    Translation of(OpApplNode node, Environment env) {
        SemanticNode[] args = node.getArgs();
        Translation function = translator.eval(args[0], env);
        for (int k = 1; k < args.length; k++) {
            function = changed(function, args[k], env);
        }
        return function;
    }

    /** Applies one EXCEPT clause, {@code ![a][b] = e}, to a function or record. */
    Translation changed(Translation function, SemanticNode change, Environment env) {
        SemanticNode[] pair = Nodes.arguments(change);
        return changed(function, Nodes.arguments(pair[0]), 0, pair[1], env);
    }

    private Translation changed(Translation old, SemanticNode[] path, int from, SemanticNode value, Environment env) {
        if (from == path.length) {
            return translator.eval(value, env.withAt(old));
        }
        if (path[from] instanceof StringNode
                && old instanceof Translation.Scalar whole
                && whole.kind() instanceof Kind.Rec kind
                && !kind.isUnion()) {
            Translation fields =
                    Translation.Rec.of(kind.fields(), (name, type) -> translator.values.field(whole, name));
            return changed(fields, path, from, value, env);
        }
        if (path[from] instanceof StringNode field && old instanceof Translation.Rec record) {
            Map<String, Translation> fields = new LinkedHashMap<>(record.fields());
            String name = field.getRep().toString();
            fields.put(name, changed(translator.values.field(record, name), path, from + 1, value, env));
            return new Translation.Rec(fields);
        }
        if (!(old instanceof Mapping mapping)) {
            throw Nodes.unknown(value, "EXCEPT of a sequence, or of a record of several types");
        }
        Translation index = translator.eval(path[from], env);
        Translation changed = changed(mapping.at(index), path, from + 1, value, env);
        return new Mapping(
                mapping.domain(),
                argument ->
                        translator.values.ite(translator.values.equal(argument, index), changed, mapping.at(argument)));
    }
}
