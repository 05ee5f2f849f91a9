package dev.checkedraft.spec.run;

import dev.checkedraft.spec.manifest.ModelConfig;
import dev.checkedraft.spec.result.CheckOutcome;
import dev.checkedraft.spec.result.CheckOutcome.Kind;
import dev.checkedraft.spec.result.CheckResult;
import dev.checkedraft.spec.result.Counterexample;
import dev.checkedraft.spec.result.Match;
import dev.checkedraft.spec.result.SourceText;
import dev.checkedraft.spec.result.SyntaxErrorReader;
import dev.checkedraft.spec.result.TlaValue;
import dev.checkedraft.spec.result.TlcProgress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.output.EC;

/** Builds the result of a run from TLC's messages. The codes are those of tlc2.output.EC. */
final class ResultReader {
    /** TLC's exit codes for a module that it cannot parse (150) and a configuration that it cannot parse (151). */
    private static final Set<Integer> UNREADABLE = Set.of(150, 151);

    /** A process that a signal has ended exits with this code plus the signal's number, which is below 16 here. */
    private static final int SIGNALED = 128;

    /** What a JVM prints when it runs out of memory. */
    static final String OUT_OF_MEMORY = "Terminating due to java.lang.OutOfMemoryError";

    /** The outcome if distributed TLC prints a behavior, since its server does not say which error the worker found. */
    static final CheckOutcome WORKER_ERROR = new CheckOutcome.Undecided("a worker has found an error");

    private static final Pattern HEAP_REJECTED = Pattern.compile(
            "Too small .*heap|Invalid maximum heap size|Could not reserve enough space|GC triggered before VM init|Initial heap size set");
    private static final Pattern STATISTICS = Pattern.compile(
            "([\\d,]+) states generated.*?([\\d,]+) distinct states found.*?([\\d,]+) states left on queue");
    private static final Pattern PROGRESS =
            Pattern.compile("Progress(?:\\((-?[\\d,]+)\\))?.*?: ([\\d,]+) states (?:generated|checked)");
    private static final Pattern DEPTH = Pattern.compile("search is ([\\d,]+)");
    private static final Pattern INVARIANT = Pattern.compile("Invariant (.+?) is violated");
    private static final Pattern PROPERTY = Pattern.compile("(?:Action property|Property) (.+?) is violated");
    private static final Pattern CHECKPOINT =
            Pattern.compile("Checkpointing of run (?:-- Checkpointing of run )?(.+?)(?: compl)?$");
    private static final Pattern CONFIGURATION =
            Pattern.compile("(?s).*error in the configuration file at line (\\d+)\\s*(.*)");
    private static final Pattern POSITION = Pattern.compile("\\d+\\. ([Ll]ine .*)");
    private static final Pattern WRAPPER = Pattern.compile(
            "TLC threw an unexpected exception\\..*?The exception was an? [\\w.$]+\\s*:?\\s*", Pattern.DOTALL);
    private static final Pattern HEAD = Pattern.compile("^\\d+: <(\\w+) (?:\\([^)]*\\) )?(.*)>\\s*$");
    private static final Pattern BACK = Pattern.compile("^(\\d+): Back to state(?:: <(\\w+))?");

    private final ModelConfig config;
    private final SourceText sources;
    private final SyntaxErrorReader syntax = new SyntaxErrorReader();
    private final List<Counterexample.Printed> states = new ArrayList<>();
    private final Set<String> warnings = new LinkedHashSet<>();

    private CheckOutcome.@Nullable Violation violation;
    private @Nullable String failure;
    private String failedAt = "";
    private String ending = "";
    private String previous = "";
    private @Nullable String rejectedHeap;
    private boolean outOfMemory;
    private boolean isBehaviorLost;
    private boolean liveness;
    private boolean finished;
    private boolean simulation;
    private boolean serverReady;
    private boolean serverShuttingDown;
    private boolean failedInShutdown;
    private long generated;
    private long distinct;
    private long queue;
    private int depth;
    private @Nullable String checkpointing;
    private @Nullable Path checkpoint;

    ResultReader(ModelConfig config, SourceText sources) {
        this.config = config;
        this.sources = sources;
    }

    /** The progress according to TLC's messages so far. */
    TlcProgress progress(double seconds) {
        return new TlcProgress(
                generated, simulation ? -1 : distinct, simulation ? -1 : queue, simulation ? -1 : depth, seconds);
    }

    /** The directory of the checkpoints; null until TLC begins the first. */
    @Nullable
    Path checkpointDirectory() {
        return checkpointing == null ? null : Path.of(checkpointing);
    }

    /** Whether TLC has announced that it checks a liveness property, which it does before the search begins. */
    boolean checksLiveness() {
        return liveness;
    }

    /** Whether the server of a distributed run waits for workers. */
    boolean isServerReady() {
        return serverReady;
    }

    /** Whether the server of a distributed run reported its first error only after the search had ended. */
    boolean failedInShutdown() {
        return failedInShutdown;
    }

    /** Parses a progress line from {@link TlcMain}: states generated, distinct, on the queue, and depth. */
    void counted(String line) {
        String[] numbers = line.strip().split(" ", -1);
        if (numbers.length == 4) {
            generated = Math.max(generated, Long.parseLong(numbers[0]));
            distinct = Math.max(distinct, Long.parseLong(numbers[1]));
            queue = Long.parseLong(numbers[2]);
            depth = Math.max(depth, Integer.parseInt(numbers[3]));
        }
    }

    void message(ToolReader.Message message) {
        String text = message.text();
        jvmOutput(text);
        switch (message.code()) {
            case ToolReader.PLAIN -> syntax.line(text);
            case EC.SYSTEM_OUT_OF_MEMORY, EC.SYSTEM_OUT_OF_MEMORY_LIVENESS, EC.SYSTEM_OUT_OF_MEMORY_TOO_MANY_INIT ->
                outOfMemory = true;
            case EC.TLC_MODE_SIMU -> simulation = true;
            case EC.TLC_LIVE_IMPLIED -> liveness = true;
            case EC.TLC_ENVIRONMENT_JVM_GC -> {} // a warning about a JVM option that the user did not choose
            case EC.TLC_SUCCESS -> finished = true;
            case EC.TLC_DISTRIBUTED_SERVER_RUNNING -> serverReady = true;
            case EC.TLC_DISTRIBUTED_WORKER_STATS -> serverShuttingDown = true;
            case EC.TLC_SEARCH_DEPTH -> Match.find(DEPTH, text).ifPresent(found -> depth = found.integer(1));
            case EC.TLC_STATS -> statistics(text);
            case EC.TLC_PROGRESS_STATS, EC.TLC_PROGRESS_SIMU -> {
                statistics(text);
                Match.find(PROGRESS, text).ifPresent(found -> {
                    depth = found.integer(1);
                    generated = found.number(2);
                });
            }
            case EC.TLC_INVARIANT_VIOLATED_BEHAVIOR ->
                violated(Kind.INVARIANT, find(INVARIANT, text).orElse(text));
            case EC.TLC_INVARIANT_VIOLATED_INITIAL ->
                violatedInitially(Kind.INVARIANT, find(INVARIANT, text).orElse(text), text);
            case EC.TLC_PROPERTY_VIOLATED_INITIAL -> violatedInitially(Kind.TEMPORAL_PROPERTY, property(text), text);
            case EC.TLC_ACTION_PROPERTY_VIOLATED_BEHAVIOR -> violated(Kind.ACTION_PROPERTY, property(text));
            case EC.TLC_TEMPORAL_PROPERTY_VIOLATED -> violated(Kind.TEMPORAL_PROPERTY, temporalProperties());
            case EC.TLC_DEADLOCK_REACHED -> violated(Kind.DEADLOCK, "deadlock");
            case EC.TLC_VALUE_ASSERT_FAILED -> violated(Kind.ASSERTION, "assertion " + lastLine(text));
            case EC.TLC_STATE_PRINT2 -> states.add(state(text));
            case EC.TLC_STATE_PRINT3 -> ending = "and then the behavior stutters forever";
            case EC.TLC_BACK_TO_STATE ->
                Match.find(BACK, text)
                        .ifPresent(back -> ending = "and then " + back.text(2) + " leads back to step " + back.text(1));
            case EC.TLC_FAILED_TO_RECOVER_INIT, EC.TLC_FAILED_TO_RECOVER_NEXT -> {
                isBehaviorLost = true;
                failed(text);
            }
            case EC.TLC_NESTED_EXPRESSION -> failedAt = text;
            case EC.TLC_CHECKPOINT_START ->
                checkpointing = find(CHECKPOINT, text).orElse(null);
            case EC.TLC_CHECKPOINT_END -> checkpoint = checkpointDirectory();
            case EC.TLC_BEHAVIOR_UP_TO_THIS_POINT, EC.TLC_COUNTER_EXAMPLE -> {} // the headings of a counterexample
            case EC.TLC_PARSING_FAILED -> failed(syntax.error().orElse(text));
            default -> {
                // Codes from 5000 on are about the configuration file. They are nested in an error without a text of
                // its own.
                if (message.isError() || message.code() / 1000 == 5) {
                    // After an overflow, the error is blank, and the reason is in the nested message just before it.
                    failed(text.isBlank() ? previous : text);
                } else if (message.isWarning()) {
                    warnings.add(oneLine(text.replace("(Use the -nowarning option to disable this warning.)", "")));
                }
            }
        }
        previous = text;
    }

    /** Detects the JVM's own errors, out of memory and a rejected heap size, which it prints to either stream. */
    private void jvmOutput(String text) {
        outOfMemory |= text.contains(OUT_OF_MEMORY);
        if (HEAP_REJECTED.matcher(text).lookingAt()) {
            rejectedHeap = text;
        }
    }

    /**
     * The result after TLC has ended.
     *
     * @param exit TLC's exit code
     * @param errors TLC's standard error output
     * @param stopped why TLC was stopped; null if it was not
     */
    CheckResult result(int exit, List<String> errors, CheckOutcome.@Nullable Undecided stopped, double seconds) {
        errors.forEach(this::jvmOutput);
        boolean isKilled = exit > SIGNALED && exit < SIGNALED + 16;
        boolean hasWholeBehavior = !states.isEmpty() && !isKilled && !outOfMemory && !isBehaviorLost;
        CheckOutcome outcome;
        if (violation != null) {
            outcome = violation;
        } else if (rejectedHeap != null) {
            outcome = new CheckOutcome.Failure(
                    "Java rejects TLC's heap size (" + rejectedHeap + "): use a size such as --heap 4g", true);
        } else if (outOfMemory) {
            outcome = CheckOutcome.Undecided.OUT_OF_MEMORY;
        } else if (serverReady && (isBehaviorLost || (failure == null && hasWholeBehavior))) {
            outcome = WORKER_ERROR;
        } else if (failure != null) {
            String message = oneLine(failure) + place();
            // For an error in the syntax of a configuration, TLC has no exit code of its own.
            boolean isOfReading = UNREADABLE.contains(exit) || message.startsWith(config.name() + ":");
            outcome = new CheckOutcome.Failure(message, isOfReading);
        } else if (stopped != null) {
            outcome = stopped;
        } else if (isKilled) {
            outcome = new CheckOutcome.Undecided("TLC was killed by signal " + (exit - SIGNALED));
        } else if (exit == 0 && (finished || simulation)) {
            outcome = liveness && !config.reductions().isEmpty()
                    ? new CheckOutcome.Undecided("no violation found, but liveness is undecided: "
                            + String.join(" and ", config.reductions()) + " can hide a violation; check again without")
                    : new CheckOutcome.Ok();
        } else {
            String firstError = errors.stream()
                    .filter(line -> !line.isBlank() && !line.contains("Picked up "))
                    .findFirst()
                    .orElse("it gave no reason");
            outcome = new CheckOutcome.Failure("TLC exited with code " + exit + ": " + firstError);
        }
        TlcProgress last = progress(seconds);
        return new CheckResult(
                outcome,
                last.generated(),
                last.distinct(),
                Math.max(0, last.queue()),
                last.depth(),
                seconds,
                hasWholeBehavior && (outcome instanceof CheckOutcome.Violation || outcome.equals(WORKER_ERROR))
                        ? Counterexample.of(states, ending, sources)
                        : null,
                hasWholeBehavior && outcome instanceof CheckOutcome.Failure
                        ? Counterexample.of(states, "", sources)
                        : null,
                outcome instanceof CheckOutcome.Ok ? null : checkpoint,
                List.copyOf(warnings));
    }

    private void statistics(String text) {
        Match.find(STATISTICS, text).ifPresent(found -> {
            generated = found.number(1);
            distinct = found.number(2);
            queue = found.number(3);
        });
    }

    private void violated(Kind kind, String property) {
        violated(kind, List.of(property));
    }

    private void violated(Kind kind, List<String> candidates) {
        if (violation == null) {
            violation = new CheckOutcome.Violation(kind, candidates);
        }
    }

    private void failed(String text) {
        if (failure == null) {
            failure = oneLine(text).isEmpty() ? "TLC failed without giving a reason" : text;
            failedInShutdown = serverShuttingDown;
        }
    }

    /** The location of the innermost expression whose evaluation failed. */
    private String place() {
        String last = "";
        for (String line : failedAt.split("\n", -1)) {
            last = find(POSITION, line).orElse(last);
        }
        return SourceText.Place.in(last).map(place -> " (" + place + ")").orElse("");
    }

    /** The name of a property that TLC identifies by its location, if it has a name. */
    private String property(String text) {
        String name = find(PROPERTY, text).orElse(text);
        Optional<SourceText.Place> place = SourceText.Place.in(name);
        if (place.isEmpty()) {
            return name;
        }
        Optional<String> definition = place.flatMap(sources::definitionAt);
        if (definition.isPresent() && config.properties().contains(definition.get())) {
            return definition.get();
        }
        // A location in another module means a refinement, whose definition is of the form "Instance!Spec".
        List<String> refinements = config.properties().stream()
                .filter(candidate -> sources.definition(candidate).contains("!"))
                .toList();
        return refinements.size() == 1 ? refinements.get(0) : definition.orElse(name);
    }

    /** The candidates for a violated temporal property, since TLC does not say which one it was. */
    private List<String> temporalProperties() {
        List<String> temporal = config.properties().stream()
                .filter(name -> !sources.definition(name).matches("(?s)\\w+\\s*==\\s*\\[\\]\\[.*"))
                .toList();
        return temporal.isEmpty() ? List.of("a temporal property") : temporal;
    }

    private String oneLine(String text) {
        Match inConfiguration = Match.find(CONFIGURATION, text).orElse(null);
        if (inConfiguration != null) {
            return config.name() + ":" + inConfiguration.text(1) + ": " + oneLine(inConfiguration.text(2));
        }
        return WRAPPER.matcher(text)
                .replaceFirst("")
                .replaceFirst("^Error: ", "")
                .replaceAll("\\s+", " ")
                .strip();
    }

    private static String lastLine(String text) {
        String stripped = text.strip();
        return stripped.substring(stripped.lastIndexOf('\n') + 1);
    }

    private static Optional<String> find(Pattern pattern, String text) {
        return Match.find(pattern, text).map(found -> found.text(1));
    }

    /** Records a violation in an initial state. TLC prints that state inside the message, not as a separate trace. */
    private void violatedInitially(Kind kind, String property, String text) {
        violated(kind, property);
        if (states.isEmpty() && text.contains("\n")) {
            states.add(state(text));
        }
    }

    /** Parses a state of a counterexample: a line that names the action and its location, then the variables. */
    private static Counterexample.Printed state(String text) {
        String head = text.lines().findFirst().orElse("");
        Map<String, TlaValue> values = Counterexample.Printed.variables(text.substring(head.length()));
        return Match.find(HEAD, head)
                .map(action -> new Counterexample.Printed(action.text(1), action.text(2), values))
                .orElse(new Counterexample.Printed(head, "", values));
    }
}
