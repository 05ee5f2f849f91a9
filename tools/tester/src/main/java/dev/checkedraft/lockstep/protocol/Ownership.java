package dev.checkedraft.lockstep.protocol;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Checks that a server shares no mutable memory with its caller: it overwrites the buffers that the caller owns, and
 * checks that results do not change later. Answers alone cannot show such aliasing, because {@link JavaServer} encodes
 * each result at once, while a real caller keeps it for its disk and network threads.
 */
final class Ownership {
    private final Map<String, Runnable> rechecks = new HashMap<>();
    private final List<Runnable> overwrites = new ArrayList<>();
    private final boolean rechecksResults;

    Ownership(boolean rechecksResults) {
        this.rechecksResults = rechecksResults;
    }

    /** Returns a buffer that is overwritten after the current call, as a caller that reuses it would. */
    byte[] lend(byte[] buffer) {
        overwrites.add(() -> overwrite(buffer));
        return buffer;
    }

    List<String> lend(List<String> names) {
        List<String> list = new ArrayList<>(names);
        overwrites.add(() -> Collections.fill(list, "overwritten"));
        return list;
    }

    void endCall() {
        overwrites.forEach(Runnable::run);
        overwrites.clear();
    }

    /** Decodes a hex token, and then overwrites the decoder's input, which exposes a result that still refers to it. */
    static <T> T decode(String token, Function<byte[], T> decoder) {
        byte[] bytes = Tokens.bytes(token);
        T result = decoder.apply(bytes);
        overwrite(bytes);
        return result;
    }

    /** Converts bytes that the server has returned to hex, and then overwrites them, as their new owner may. */
    static String consume(byte[] bytes) {
        String token = Tokens.hex(bytes);
        overwrite(bytes);
        return token;
    }

    private static void overwrite(byte[] bytes) {
        Arrays.fill(bytes, (byte) 0xdd);
    }

    /**
     * Encodes a result of the server. If rechecking is on, keeps the encoder, so that {@link #release} can detect a
     * later change. An earlier result with the same name is released first.
     */
    Reply keep(String name, Supplier<Reply> encoder) {
        release(name);
        Reply reply = encoder.get();
        if (!rechecksResults) {
            return reply;
        }
        String original = reply.toString();
        rechecks.put(name, () -> {
            if (!original.equals(encoder.get().toString())) {
                throw new IllegalStateException("an earlier " + name + " was modified while the caller held it");
            }
        });
        return reply;
    }

    /** Encodes a kept result again, and throws an {@link IllegalStateException} if it has changed. */
    void release(String name) {
        Runnable check = rechecks.remove(name);
        if (check != null) {
            check.run();
        }
    }

    void forgetResults() {
        rechecks.clear();
    }
}
