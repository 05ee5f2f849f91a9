package dev.checkedraft.examples;

import java.util.List;
import java.util.Random;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** A kind of wrong value to put into a line of etcd's log. */
enum WrongValue {
    TERM,
    VOTE,
    COMMIT,
    LENGTH,
    /** An acknowledgement covers one entry too many, where it is sent or where it arrives. */
    ACKNOWLEDGEMENT,
    /** A server has lost its vote in a crash. */
    LOST_VOTE,
    /** A voter is missing in a server's configuration. */
    VOTERS;

    private static final JsonMapper JSON = new JsonMapper();

    /**
     * Puts the wrong value into a random line before {@code end}, and returns the number of the line.
     */
    int plant(List<String> log, int end, Random random) {
        for (int tries = 0; tries < 100_000; tries++) {
            int line = 1 + random.nextInt(end - 1);
            ObjectNode entry = (ObjectNode) JSON.readTree(log.get(line - 1));
            if (change((ObjectNode) entry.get("event"), log, line, random)) {
                log.set(line - 1, entry.toString());
                return line;
            }
        }
        throw new IllegalArgumentException("no line for " + this);
    }

    private boolean change(ObjectNode event, List<String> log, int line, Random random) {
        ObjectNode state = (ObjectNode) event.get("state");
        JsonNode message = event.path("msg");
        return switch (this) {
            case TERM -> add(state, "term", random);
            case COMMIT -> add(state, "commit", random);
            case LENGTH -> add(event, "log", random);
            case VOTE -> {
                String vote = Integer.toString(random.nextInt(4));
                yield !vote.equals(state.put("vote", vote).get("vote").asString())
                        || !log.get(line - 1).contains(vote(vote));
            }
            case ACKNOWLEDGEMENT ->
                message.path("type").asString().equals("MsgAppResp")
                        && !message.path("reject").asBoolean()
                        && message.path("index").asInt() > 0
                        && ((ObjectNode) message)
                                        .put("index", message.path("index").asInt() + 1)
                                != null;
            case VOTERS -> {
                ArrayNode voters = (ArrayNode) event.path("conf").path(0);
                yield voters.size() == 3 && voters.remove(random.nextInt(3)) != null;
            }
            case LOST_VOTE -> {
                boolean restarts = line > 2
                        && event.path("name").asString().equals("BecomeFollower")
                        && JSON.readTree(log.get(line - 3))
                                .path("event")
                                .path("name")
                                .asString()
                                .equals("InitState");
                boolean voted = !state.path("vote").asString().equals("0");
                state.put("vote", "0");
                yield restarts && voted;
            }
        };
    }

    private static String vote(String vote) {
        return "\"vote\":\"" + vote + "\",\"commit\"";
    }

    private static boolean add(ObjectNode node, String field, Random random) {
        int value = node.get(field).asInt();
        node.put(field, value == 0 || random.nextBoolean() ? value + 1 : value - 1);
        return true;
    }
}
