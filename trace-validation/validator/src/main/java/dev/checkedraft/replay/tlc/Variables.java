package dev.checkedraft.replay.tlc;

import dev.checkedraft.replay.eval.Functions;
import dev.checkedraft.trace.TraceEvent;
import tlc2.tool.TLCState;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/** Reads and changes the variables of the spec in one of TLC's states. */
public final class Variables {
    static final UniqueString EVENT = UniqueString.uniqueStringOf("event");
    static final UniqueString MESSAGES = UniqueString.uniqueStringOf("messages");
    private static final UniqueString LOG = UniqueString.uniqueStringOf("log");
    static final UniqueString STORED = UniqueString.uniqueStringOf("stored");
    private static final UniqueString TERM = UniqueString.uniqueStringOf("currentTerm");
    private static final UniqueString ROLE = UniqueString.uniqueStringOf("role");
    private static final UniqueString COMMIT_INDEX = UniqueString.uniqueStringOf("commitIndex");
    private static final UniqueString MATCH_INDEX = UniqueString.uniqueStringOf("matchIndex");

    public static final Value FOLLOWER = new StringValue("Follower");
    public static final Value CANDIDATE = new StringValue("Candidate");
    public static final Value LEADER = new StringValue("Leader");

    /** The value of the variable {@code event} when no action reads it. */
    public static final Value NO_EVENT = new StringValue("none");

    /**
     * The names of {@link #FIELDS} as interned strings. Looking a name up here is faster than in TLC's table, which takes a
     * lock.
     */
    private static final String[] NAMES =
            TraceEvent.STATE_FIELDS.stream().map(String::intern).toArray(String[]::new);

    /** The variables of a server, indexed as in {@link TraceEvent#STATE_FIELDS}. */
    static final UniqueString[] FIELDS =
            TraceEvent.STATE_FIELDS.stream().map(UniqueString::uniqueStringOf).toArray(UniqueString[]::new);

    private Variables() {}

    /** A copy of a state with the variables {@code event} and {@code messages} set. */
    public static TLCState bind(TLCState state, Value event, Value messages) {
        TLCState bound = state.copy();
        bound.bind(EVENT, event);
        bound.bind(MESSAGES, messages);
        return bound;
    }

    @SuppressWarnings("ReferenceEquality") // unbind sets these very values
    static boolean isUnbound(TLCState state) {
        return state.lookup(EVENT) == NO_EVENT && state.lookup(MESSAGES) == SetEnumValue.EmptySet;
    }

    /** Resets the variables {@code event} and {@code messages} of a state, and returns it. */
    public static TLCState unbind(TLCState state) {
        state.bind(EVENT, NO_EVENT);
        state.bind(MESSAGES, SetEnumValue.EmptySet);
        return state;
    }

    public static SetEnumValue messages(TLCState state) {
        SetEnumValue messages = (SetEnumValue) ((Value) state.lookup(MESSAGES)).toSetEnum();
        if (messages == null) {
            throw new IllegalStateException("messages is not a finite set");
        }
        return messages;
    }

    @SuppressWarnings("ReferenceEquality") // names in a program are interned; others are looked up
    private static UniqueString named(String variable) {
        for (int k = 0; k < NAMES.length; k++) {
            if (NAMES[k] == variable) {
                return FIELDS[k];
            }
        }
        return UniqueString.uniqueStringOf(variable);
    }

    public static Value value(TLCState state, String variable) {
        return (Value) state.lookup(named(variable));
    }

    public static Value valueAt(TLCState state, String variable, Value server) {
        return at(value(state, variable), server);
    }

    public static Value log(TLCState state, Value server) {
        return at((Value) state.lookup(LOG), server);
    }

    /** A server's log on disk. */
    public static Value stored(TLCState state, Value server) {
        return at((Value) state.lookup(STORED), server);
    }

    public static int term(TLCState state, Value server) {
        return ((IntValue) at((Value) state.lookup(TERM), server)).val;
    }

    public static Value role(TLCState state, Value server) {
        return at((Value) state.lookup(ROLE), server);
    }

    public static boolean leads(TLCState state, Value server) {
        return role(state, server).equals(LEADER);
    }

    public static int commitIndex(TLCState state, Value server) {
        return ((IntValue) at((Value) state.lookup(COMMIT_INDEX), server)).val;
    }

    public static int matchIndex(TLCState state, Value leader, Value server) {
        return ((IntValue) at(at((Value) state.lookup(MATCH_INDEX), leader), server)).val;
    }

    public static int numberAt(TLCState state, String variable, Value server) {
        return ((IntValue) valueAt(state, variable, server)).val;
    }

    /** Changes a server's variable in this state, and returns the state. */
    public static TLCState set(TLCState state, String variable, Value server, Value value) {
        return set(state, named(variable), server, value);
    }

    static TLCState set(TLCState state, UniqueString variable, Value server, Value value) {
        return state.bind(variable, Functions.with((Value) state.lookup(variable), server, value));
    }

    /** Changes a server's log on disk in this state, and returns the state. */
    public static TLCState flush(TLCState state, Value server, Value entries) {
        return set(state, STORED, server, entries);
    }

    /** Changes a leader's {@code matchIndex} for a server in this state, and returns the state. */
    public static TLCState setMatchIndex(TLCState state, Value leader, Value server, int index) {
        Value matches = at((Value) state.lookup(MATCH_INDEX), leader);
        return set(state, MATCH_INDEX, leader, Functions.with(matches, server, IntValue.gen(index)));
    }

    /** The text of a string, such as a server's name. */
    public static String text(Value string) {
        return ((StringValue) string).val.toString();
    }

    public static Value field(RecordValue record, String name) {
        for (int k = 0; k < record.names.length; k++) {
            if (record.names[k].equals(name)) {
                return record.values[k];
            }
        }
        throw new IllegalArgumentException("no field " + name + " in " + record);
    }

    public static boolean hasField(RecordValue record, String name) {
        for (UniqueString each : record.names) {
            if (each.equals(name)) {
                return true;
            }
        }
        return false;
    }

    /** Applies a function, such as a variable indexed by server, to an argument. */
    public static Value at(Value function, Value argument) {
        Value value = Functions.select(function, argument);
        if (value == null) {
            throw new IllegalArgumentException("no value for " + argument + " in " + function);
        }
        return value;
    }

    /** Applies a function to a string, or returns a record's field. */
    public static Value at(Value function, String argument) {
        return at(function, new StringValue(argument));
    }
}
