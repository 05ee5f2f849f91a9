package dev.checkedraft.spec.proof.lean.core;

import static dev.checkedraft.spec.proof.lean.core.Templates.fill;

import java.util.Map;
import java.util.TreeMap;

/**
 * Prints a node's heap as a Lean structure, with functions to read and write it.
 *
 * <p>The heap has room for one object of each class, so all references to that class are aliases. Creating a second
 * object makes the call {@code stuck}, which the theorem excludes. Sets and maps live in stores of numbered cells.
 */
final class HeapLayout {
    private final Map<String, String> parts = new TreeMap<>(Map.of("created", "List Nat"));
    private final StringBuilder accessors = new StringBuilder();

    /** Adds the object of a class, whose fields are in the structure {@code NAME_Fields}. */
    void addObject(String name) {
        int classNumber = parts.size();
        parts.put(name, name + "_Fields");
        accessors.append("""
                def new_%1$s : M Unit := do
                  if (← Jdk.read fun h => h.created.contains %2$s) then Jdk.throw .stuck
                  Jdk.write fun h => { h with created := %2$s :: h.created }
                """.formatted(name, classNumber));
    }

    void addField(String object, String field, String type) {
        accessors.append("""
                def get_%1$s_%2$s : M %3$s := Jdk.read fun h => h.%1$s.«%2$s»
                def set_%1$s_%2$s (v : %3$s) : M Unit := Jdk.write fun h => { h with %1$s.«%2$s» := v }
                """.formatted(object, field, type));
    }

    /** Adds a store of numbered cells for one type of set or map, unless it already exists. */
    void addStore(String name, String cellType) {
        if (parts.putIfAbsent(name, "Jdk.Store " + cellType) == null) {
            accessors.append("""
                    def get_%1$s (r : Jdk.Ref) : M %2$s := Jdk.read fun h => h.%1$s.cells r
                    def set_%1$s (r : Jdk.Ref) (v : %2$s) : M Unit :=
                      Jdk.write fun h => { h with %1$s := h.%1$s.set r v }
                    def new_%1$s (v : %2$s) : M Jdk.Ref := do
                      let r ← Jdk.read fun h => h.%1$s.next
                      Jdk.write fun h => { h with %1$s := h.%1$s.push v }
                      pure r
                    """.formatted(name, cellType));
        }
    }

    /**
     * Adds the clock to the heap, and returns the Lean type of a reference to it. The model sets the clock before each
     * call, and a call that reads it twice is {@code stuck}.
     */
    String addClock() {
        if (parts.putIfAbsent("clock", "Option Int") == null) {
            accessors.append("""
                    def read_clock (_ : Unit) : M Int := do
                      let now ← Jdk.read fun h => h.clock
                      Jdk.write fun h => { h with clock := none }
                      Jdk.nonNull now
                    """);
        }
        return "Unit";
    }

    String text() {
        StringBuilder text = new StringBuilder("structure Heap where\n");
        parts.forEach((name, type) -> text.append(fill("  # : # := default\n", name, type)));
        return text + "\nabbrev M := Jdk.M Heap\n\n" + accessors;
    }
}
