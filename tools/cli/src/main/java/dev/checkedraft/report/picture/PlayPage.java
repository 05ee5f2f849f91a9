package dev.checkedraft.report.picture;

import dev.checkedraft.core.Action;
import dev.checkedraft.text.JsonWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Creates the page of {@code raft play}, one self-contained HTML file. Its servers are the example port in JavaScript.
 */
public final class PlayPage {
    /** The scripts. Each depends only on those before it. */
    private static final List<String> SCRIPTS =
            List.of("browser.js", "raft.mjs", "extras.mjs", "schedule.js", "cluster.js", "view.js");

    /** Matches the shebang and import lines, which only Node.js needs. */
    private static final Pattern NODE_JS_ONLY = Pattern.compile("(?m)^(?:#!|import ).*\\n");

    /**
     * The lessons. Each file is a schedule that {@code raft simulate --schedule} accepts, with comments of
     * three kinds: {@code #=} is the title, {@code #>} is the text shown after the decisions that follow it, and {@code #?}
     * suggests an experiment for the end of the lesson.
     */
    static final List<String> LESSONS = List.of(
            "election.schedule",
            "split-vote.schedule",
            "conflict.schedule",
            "late.schedule",
            "figure-8.schedule",
            "members.schedule",
            "members-early.schedule");

    private PlayPage() {}

    /** The page's text. */
    public static String html() {
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("lessons", LESSONS.stream().map(PlayPage::resource).toList());
        data.put("spec", List.of(spec(false), spec(true)));
        return resource("play.html")
                .replace("/*STYLE*/", resource("play.css"))
                .replace("/*SCRIPTS*/", scripts())
                // The data is inserted last, so that placeholders in it are not replaced.
                .replace("\"DATA\"", json(data));
    }

    private static String resource(String file) {
        return Html.resource("report/play/" + file);
    }

    /** Returns all scripts as one module without imports. */
    private static String scripts() {
        return SCRIPTS.stream()
                .map(file -> NODE_JS_ONLY.matcher(resource(file)).replaceAll(""))
                .collect(Collectors.joining("\n"));
    }

    /** Returns the definition of each action, for clusters with or without membership changes. */
    private static Map<String, SpecText> spec(boolean members) {
        Map<String, SpecText> spec = new LinkedHashMap<>();
        for (Action action : members ? List.of(Action.values()) : Action.OF_RAFT) {
            SpecText text = SpecText.of(action.label(), true, members);
            if (text == null) {
                throw new IllegalStateException("the spec does not define " + action.label());
            }
            spec.put(action.label(), text);
        }
        return spec;
    }

    /** Formats JSON for use in a script element. */
    static String json(Object data) {
        return JsonWriter.text(data).replace("<", "\\u003c");
    }
}
