package dev.checkedraft.lockstep.protocol;

import dev.checkedraft.server.Answer;
import dev.checkedraft.server.Output;
import dev.checkedraft.server.Save;
import dev.checkedraft.server.Status;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Builds an {@code ok} answer of the lockstep protocol. Empty, null and false fields are omitted. */
final class Reply {
    private final StringBuilder text = new StringBuilder(Line.OK);

    Reply field(String key, Object value) {
        if (!value.equals(Tokens.NONE)) {
            text.append(' ').append(key).append('=').append(value);
        }
        return this;
    }

    Reply name(String key, @Nullable String name) {
        return field(key, Tokens.ofName(name));
    }

    Reply bytes(String key, byte @Nullable [] bytes) {
        return bytes == null ? this : field(key, Ownership.consume(bytes));
    }

    <T> Reply list(String key, Collection<T> values, Function<T, String> token) {
        return field(key, Tokens.list(values, token));
    }

    private Reply names(String key, @Nullable Set<String> names) {
        return names == null ? this : list(key, names, Tokens::ofName);
    }

    private Reply perServer(String key, Map<String, ?> values) {
        return list(key, values.entrySet(), entry -> Tokens.ofName(entry.getKey()) + ":" + entry.getValue());
    }

    Reply flag(String key, boolean isSet) {
        if (isSet) {
            text.append(' ').append(key);
        }
        return this;
    }

    /** Adds an Output's fields. */
    Reply output(Output output) {
        Save save = output.save();
        String restore = output.restore();
        return bytes("save", save == null ? null : save.encode())
                .list("packets", output.packets(), packet -> Ownership.consume(packet.encode()))
                .field("restore", restore == null ? Tokens.NONE : output.restoreIndex() + ":" + Tokens.ofName(restore))
                .list(
                        "commands",
                        output.commands(),
                        command -> command.index() + ":" + Ownership.consume(command.bytes()))
                .field("applied", output.appliedIndex())
                .list("answers", output.answers(), Reply::formatAnswer)
                .list("unusedSnapshots", output.unusedSnapshots(), Tokens::ofName)
                .flag("wantsSnapshot", output.wantsSnapshot())
                .flag("hasStatus", output.status() != null);
    }

    private static String formatAnswer(Answer answer) {
        Answer.Reason reason = answer.reason();
        return answer.request() + ":" + answer.outcome() + ":" + (reason == null ? "" + answer.index() : reason.name())
                + ":" + Tokens.ofName(answer.leader());
    }

    Reply role(Status status) {
        return field("role", status.role()).field("term", status.term()).name("leader", status.leader());
    }

    Reply status(Status status) {
        return role(status)
                .names("voters", status.voters())
                .names("nextVoters", status.nextVoters())
                .field("commit", status.commitIndex())
                .field("applied", status.appliedIndex())
                .field("last", status.lastIndex())
                .field("snapshotIndex", status.snapshotIndex())
                .name("snapshot", status.snapshot())
                .perServer("match", status.matchIndexes())
                .perServer("followers", status.followers())
                .names("awaited", status.awaitedServers())
                .flag("hasLease", status.hasLease())
                .name("successor", status.successor());
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
