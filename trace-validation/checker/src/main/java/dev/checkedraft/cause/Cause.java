package dev.checkedraft.cause;

import dev.checkedraft.drive.RunHistory.Moment;
import dev.checkedraft.drive.RunResult;
import java.util.ArrayList;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The step at which a server has done what later loses a value or breaks a rule. Deviations before it are often harmless, and
 * those after it only follow from it.
 *
 * @param text a sentence that begins with the server's name
 * @param rule what the server must do instead
 * @param shown the step in which the server's state first shows the mistake
 */
public record Cause(int node, int step, String text, String rule, int shown) {
    /** A longer run is not examined, since the time grows with the square of its length. */
    private static final int MOST_MOMENTS = 20_000;

    /**
     * Finds the first misstep that endangers a lost value; without such a value, the first of all.
     *
     * @param step the step of the finding
     * @param loss null if the finding is no loss of an applied value
     * @return null if the servers describe too little, or have done nothing that is known to lose data
     */
    public static @Nullable Cause find(RunResult run, int step, @Nullable Loss loss) {
        List<Moment> moments = run.history().upTo(step);
        if (moments.size() > MOST_MOMENTS) {
            return null;
        }
        boolean knowsLogs = moments.stream().anyMatch(moment -> moment.step() > 0 && moment.log() != null);
        Past past = new Past(run.setup(), knowsLogs);
        List<Misstep> missteps = new ArrayList<>();
        ElectionMissteps elections = new ElectionMissteps(past, missteps::add);
        LogMissteps logs = new LogMissteps(past, missteps::add);
        CommitMissteps commits = new CommitMissteps(past, missteps::add);
        MemberMissteps members = new MemberMissteps(past, missteps::add);
        Skips skips = new Skips(past, missteps::add);
        for (Moment moment : moments) {
            Event event = past.add(moment);
            elections.examine(event);
            if (knowsLogs) {
                logs.examine(event);
                commits.examine(event);
                members.examine(event);
            }
            skips.examine(event);
        }
        return missteps.stream()
                .filter(misstep -> loss == null || misstep.endangers().test(loss.index()))
                .findFirst()
                .map(misstep -> new Cause(
                        misstep.event().node,
                        misstep.event().step(),
                        misstep.event().name + " " + misstep.text(),
                        misstep.rule(),
                        misstep.shown().step()))
                .orElse(null);
    }
}
