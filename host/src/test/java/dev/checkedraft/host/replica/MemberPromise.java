package dev.checkedraft.host.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Message;
import dev.checkedraft.host.crash.Commands;
import dev.checkedraft.host.crash.Promise;
import dev.checkedraft.host.crash.Workload;
import dev.checkedraft.host.disk.NodeIdentity;
import dev.checkedraft.host.disk.SqliteStore;
import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.host.table.NodeRows;
import dev.checkedraft.server.LogEntry;
import dev.checkedraft.server.Packet;
import dev.checkedraft.server.Save;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * What node a of a {@link TestCluster} has told its peers and clients, judging only by its messages and their replies.
 *
 * @param vote whom it has voted for in this term; null if it has not said
 * @param matchIndex the last index that it has acknowledged in this term
 * @param commands how many commands were committed by a quorum that needed this node
 */
record MemberPromise(long term, String vote, long matchIndex, int commands) implements Promise {
    static final NodeIdentity OWNER = new NodeIdentity("test", "a", List.of("a", "b", "c"));

    MemberPromise afterSending(Packet packet) {
        if (!packet.type().matches("(RequestVote|AppendEntries)(Response)?")) {
            return this;
        }
        Message message = (Message) field(field(packet, "body"), "message");
        if (message.term() > term) {
            return new MemberPromise(message.term(), null, 0, commands).afterSending(packet);
        } else if (message.term() < term) {
            return this;
        } else if (message instanceof Message.RequestVote) {
            return new MemberPromise(term, message.from(), matchIndex, commands);
        } else if (message instanceof Message.RequestVoteResponse response && response.voteGranted()) {
            return new MemberPromise(term, message.to(), matchIndex, commands);
        } else if (message instanceof Message.AppendEntriesResponse response && response.success()) {
            return new MemberPromise(term, vote, Math.max(matchIndex, response.matchIndex()), commands);
        }
        return this;
    }

    /** Packets are opaque to their users. */
    private static Object field(Object owner, String name) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }

    MemberPromise withCommands(int count) {
        return new MemberPromise(term, vote, matchIndex, count);
    }

    @Override
    public String path() {
        return Workload.NODE;
    }

    @Override
    public void check(Path copy) throws IOException {
        try (Store store = SqliteStore.open(copy, OWNER)) {
            Save state =
                    Objects.requireNonNullElse(store.state(), OWNER.server().create());
            assertTrue(state.term() >= term, "has lost its term");
            if (state.term() == term) {
                assertTrue(vote == null || vote.equals(state.votedFor()), "has lost its vote");
                assertTrue(state.lastIndex() >= matchIndex, "has lost acknowledged entries");
            }
            assertTrue(commandsIn(store.machine(), state) >= commands, "has lost committed commands");

            TestCluster restarted = new TestCluster("abc", id -> new Commands());
            restarted.putStore("a", store);
            restarted.start("a", false);
            restarted.run(1);
            assertEquals(Map.of(), restarted.failures);
        } catch (StoreException e) {
            throw new IOException(e);
        }
    }

    private static int commandsIn(Store.Machine machine, Save state) {
        Map<String, String> rows = new HashMap<>();
        machine.rows().forEach((name, text) -> {
            if (name.startsWith(NodeRows.SERVICE)) {
                rows.put(name.substring(NodeRows.SERVICE.length()), text);
            }
        });
        int count = Commands.countIn(rows);
        assertTrue(count >= 0, "has wrong rows");
        for (LogEntry entry : state.entries()) {
            String text = new String(entry.bytes(), StandardCharsets.UTF_8);
            if (entry.index() > machine.applied() && text.contains(" write ")) {
                if (!text.endsWith(" write " + count)) {
                    break;
                }
                count++;
            }
        }
        return count;
    }
}
