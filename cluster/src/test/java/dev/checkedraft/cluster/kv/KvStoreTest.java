package dev.checkedraft.cluster.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.cluster.kv.KvWrite.Op;
import dev.checkedraft.host.table.Proposal;
import dev.checkedraft.host.table.ReplicatedState;
import dev.checkedraft.host.table.Sessions;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KvStoreTest {
    private final ReplicatedState state = new ReplicatedState(new KvStore(), new Sessions());

    private CommandResult apply(KvWrite write) {
        Proposal proposal = Proposal.write(write.session(), write.seq(), write.encoded());
        return CommandResult.ofReply(state.apply(state.applied() + 1, proposal).text());
    }

    private CommandResult get(String key) {
        return CommandResult.ofReply(state.query(key).text());
    }

    /** A leader whose memory is full still takes the other writes. */
    @Test
    void growsOnlyByWritesWithValue() {
        KvStore store = new KvStore();
        assertTrue(store.grows(new KvWrite(Op.PUT, 0, 0, "a", null, "1").encoded()));
        assertTrue(store.grows(new KvWrite(Op.CAS, 0, 0, "a", null, "1").encoded()));
        assertFalse(store.grows(new KvWrite(Op.CAS, 0, 0, "a", "1", null).encoded()));
        assertFalse(store.grows(new KvWrite(Op.DELETE, 0, 0, "a", null, null).encoded()));
    }

    /** A late duplicate of a compare-and-set that failed must fail, too, even if it would succeed by now. */
    @Test
    void repeatsFailure() {
        state.apply(1, Proposal.openSession());
        KvWrite taken = new KvWrite(Op.CAS, 1, 1, "lock", "free", "mine");
        CommandResult failed = apply(taken);
        assertEquals(CommandResult.applied(2, false), failed);
        apply(new KvWrite(Op.PUT, 0, 0, "lock", null, "free"));
        assertEquals(failed, apply(taken));
        assertEquals("{\"key\":\"lock\",\"value\":\"free\"}", get("lock").json());
    }

    @Test
    void comparesAndSetsExistingAndMissingKeys() {
        assertEquals(
                "{\"index\":1,\"changed\":false}",
                apply(new KvWrite(Op.CAS, 0, 0, "a", "1", "2")).json());
        assertEquals(
                "{\"index\":2,\"changed\":true}",
                apply(new KvWrite(Op.CAS, 0, 0, "a", null, "2")).json());
        assertEquals(
                "{\"index\":3,\"changed\":false}",
                apply(new KvWrite(Op.CAS, 0, 0, "a", null, "3")).json());
        assertEquals(
                "{\"index\":4,\"changed\":true}",
                apply(new KvWrite(Op.CAS, 0, 0, "a", "2", null)).json());
        assertEquals(404, get("a").status());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{",
                "[]",
                "null",
                "{}{}",
                "{\"op\":\"put\",\"key\":\"a\"}",
                "{\"op\":\"put\",\"key\":\"a\",\"value\":1}",
                "{\"op\":\"put\",\"key\":\"\",\"value\":\"1\"}",
                "{\"op\":\"put\",\"key\":\"a\",\"value\":\"1\",\"expect\":\"2\"}",
                "{\"op\":\"put\",\"key\":\"a\",\"value\":\"1\",\"session\":1}",
                "{\"op\":\"put\",\"key\":\"a\",\"value\":\"1\",\"session\":-1,\"seq\":1}",
                "{\"op\":\"put\",\"key\":\"a\",\"value\":\"1\",\"session\":99999999999999999999,\"seq\":1}",
                "{\"op\":\"put\",\"op\":\"put\",\"key\":\"a\",\"value\":\"1\"}",
                "{\"op\":\"put\",\"key\":\"\\ud800\",\"value\":\"1\"}",
                "{\"op\":\"session\",\"key\":\"a\"}",
                "{\"op\":\"drop\",\"key\":\"a\"}",
                "{\"op\":\"put\",\"key\":\"a\",\"value\":\"1\",\"more\":1}"
            })
    void refusesInvalidCommands(String json) {
        assertThrows(IllegalArgumentException.class, () -> KvWrite.parse(json.getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void limitsCommandLength() {
        KvWrite most = new KvWrite(Op.PUT, 0, 0, "a", null, "\u0001".repeat(676));
        assertEquals(most, KvWrite.parse(most.encoded().getBytes(StandardCharsets.UTF_8)));
        assertThrows(IllegalArgumentException.class, () -> new KvWrite(Op.PUT, 0, 0, "a", null, "\u0001".repeat(680)));
        assertThrows(IllegalArgumentException.class, () -> new KvWrite(Op.PUT, 0, 0, "k".repeat(257), null, ""));
    }

    /** Nodes of earlier releases store the same text in their session rows. */
    @Test
    void storedReplyNeverChanges() {
        assertEquals(
                "200 {\"index\":7,\"changed\":true}",
                CommandResult.applied(7, true).reply());
    }
}
