package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.JavaServer;
import dev.checkedraft.lockstep.protocol.Line;
import java.util.ArrayList;
import java.util.List;

/** Enumerates invalid arguments for each API call, so that argument validation is tested with every seed. */
final class InvalidCalls {
    /** Server sets that are empty ({@code ~}), contain the empty name ({@code %}), or repeat a name. */
    private static final List<String> BAD_SETS = List.of("~", "%", "a,%", "a,a", "b,a,b");

    private InvalidCalls() {}

    /** The inputs of each test case, in the syntax of LOCKSTEP.md. */
    static List<List<String>> all() {
        String state = Line.of(JavaServer.reference().answer("create a a")).field("bytes");
        String open = "open a a " + state + " 0";
        List<String> calls = new ArrayList<>(List.of("create % a"));
        ApiMisuse.BOUNDARY_SETTINGS.forEach(setting -> calls.add(open + " " + setting));
        BAD_SETS.forEach(set -> calls.add("create a " + set));
        for (String backup : List.of("a 0 s", "a 1 %", "a,b 1 s", "a " + ((1L << 58) + 1) + " s")) {
            calls.add("create a " + backup + " clusterName=new");
        }
        List<List<String>> cases = new ArrayList<>();
        calls.forEach(input -> cases.add(List.of(input)));
        cases.add(badCallsAfter(List.of(open)));
        cases.add(badCallsAfter(
                List.of(open, "campaign", "propose 2a", "takeOutput", "saved", "takeOutput", "compact 1 s")));
        return cases;
    }

    private static List<String> badCallsAfter(List<String> prefix) {
        List<String> inputs = new ArrayList<>(prefix);
        for (String set : BAD_SETS) {
            inputs.addAll(List.of(
                    "setLearners " + set,
                    "changeVoters " + set,
                    "changeVoters a " + set,
                    "changeVoters " + set + " a"));
        }
        for (String snapshot : List.of("0 %", "2 s", "3 t", (1L << 32) + " t")) {
            inputs.addAll(List.of("compact " + snapshot, "offerSnapshot " + snapshot));
        }
        inputs.addAll(List.of("compact 3", "transferLeadership %", "status", "takeOutput"));
        return inputs;
    }
}
