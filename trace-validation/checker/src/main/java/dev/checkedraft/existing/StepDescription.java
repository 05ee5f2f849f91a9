package dev.checkedraft.existing;

import dev.checkedraft.drive.StepRecord;
import dev.checkedraft.existing.Deeds.Applied;
import dev.checkedraft.existing.Deeds.Deed;
import dev.checkedraft.existing.Deeds.Sent;
import dev.checkedraft.existing.Deeds.Told;
import dev.checkedraft.existing.Deeds.Written;
import dev.checkedraft.port.JsonFields;
import dev.checkedraft.port.PortText;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Decision.CrashWithin;
import dev.checkedraft.schedule.DecisionText;
import dev.checkedraft.schedule.LinkedSchedule;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Records a step of a run with the actions of the servers, and describes it in one line. */
final class StepDescription implements StepRecord {
    /** What a server did for one input. */
    private record ServerActions(List<Deed> deeds, boolean wasLeader) {
        boolean hasSent() {
            return deeds.stream().anyMatch(Sent.class::isInstance);
        }
    }

    private final Decision decision;
    private final @Nullable NativeMessage packet;
    private final List<ServerActions> serverActions = new ArrayList<>();

    /** @param packet the message that the decision is about; null if none */
    StepDescription(Decision decision, @Nullable NativeMessage packet) {
        this.decision = decision;
        this.packet = packet;
    }

    /** Adds what a server did for an input; {@code wasLeader} says whether it was the leader before. */
    void add(List<Deed> deeds, boolean wasLeader) {
        serverActions.add(new ServerActions(List.copyOf(deeds), wasLeader));
    }

    private List<String> describe(ServerActions actions) {
        List<Deed> deeds = actions.deeds;
        int end = decision instanceof CrashWithin crash ? Math.min(crash.deeds(), deeds.size()) : deeds.size();
        List<String> lines = new ArrayList<>();
        // For messages sent one after another: those that went to several servers are described once.
        Map<String, List<String>> receivers = new LinkedHashMap<>();
        for (Deed deed : deeds.subList(0, end)) {
            String text = text(deed);
            if (deed instanceof Sent sent) {
                receivers.computeIfAbsent(text, same -> new ArrayList<>()).add(sent.to);
            } else if (!text.isEmpty()) {
                addSent(lines, receivers);
                lines.add(text);
            }
        }
        addSent(lines, receivers);
        if (end < deeds.size()) {
            String next = text(deeds.get(end));
            lines.add("crashes" + (next.isEmpty() ? "" : " before it " + next));
        }
        return lines;
    }

    private static void addSent(List<String> lines, Map<String, List<String>> receivers) {
        receivers.forEach((text, to) -> lines.add(text + " to " + String.join(", ", to)));
        receivers.clear();
    }

    private static String text(Deed deed) {
        if (deed instanceof Written written) {
            String changes = written.changes().entrySet().stream()
                    .map(change -> change.getKey() + " " + PortText.value(change.getValue()))
                    .collect(Collectors.joining(", "));
            return "writes " + (changes.isEmpty() ? "a record" : changes);
        } else if (deed instanceof Sent sent) {
            return "sends " + NativeMessage.text(sent);
        } else if (deed instanceof Applied applied && !applied.value().isEmpty()) {
            return "applies " + JsonFields.shorten(applied.value());
        } else if (deed instanceof Told read) {
            return read.event().label() + " " + JsonFields.shorten(read.read());
        } else if (deed instanceof Deeds.Handles handles) {
            return "handles " + JsonFields.shorten(String.valueOf(handles.message()));
        } else if (deed instanceof Deeds.Synced synced) {
            String file = synced.file();
            return file == null ? "syncs" : "syncs " + JsonFields.shorten(file);
        }
        return deed instanceof Deeds.Ended ? "stops by itself" : "";
    }

    @Override
    public String text() {
        Decision input = decision instanceof CrashWithin crash ? crash.input() : decision;
        String what = DecisionText.of(input, packet);
        if (decision instanceof CrashWithin crash) {
            what += ", and crashes"
                    + (crash.kept() == 0 ? "" : ", after which " + crash.kept() + " unsynced writes remain");
        }
        List<String> done = serverActions.stream()
                .flatMap(actions -> describe(actions).stream())
                .toList();
        return done.isEmpty() ? what : what + ": " + String.join("; ", done);
    }

    @Override
    public @Nullable Decision timeless() {
        boolean elects = serverActions.stream().anyMatch(actions -> !actions.wasLeader && actions.hasSent());
        boolean sends = serverActions.stream().anyMatch(actions -> actions.wasLeader && actions.hasSent());
        return LinkedSchedule.timeless(decision, elects, sends);
    }
}
