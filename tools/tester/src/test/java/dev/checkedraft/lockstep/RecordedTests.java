package dev.checkedraft.lockstep;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs tests of {@code impl/core} on a copy of the server that records its calls as lockstep inputs. */
public final class RecordedTests {
    private static final Pattern CONSTRUCTOR = Pattern.compile("\n    RaftServer\\(.*\\) \\{");
    private static final Pattern CALL =
            Pattern.compile("\n    public (?:void|long|Output|Status) (\\w+)\\((.*)\\) \\{");
    private static final List<List<String>> CASES = new ArrayList<>();

    private RecordedTests() {}

    /** The list for the inputs of a server that starts now. */
    public static List<String> newCase() {
        List<String> inputs = new ArrayList<>();
        CASES.add(inputs);
        return inputs;
    }

    /**
     * The inputs of each server in the untagged tests of some classes.
     *
     * @param tests class names after {@code dev.checkedraft}
     */
    static List<List<String>> of(List<String> tests, Path temporary) throws IOException, ClassNotFoundException {
        ClassLoader loader = new EditedServer(Map.of("RaftServer.java", recordingSource()), temporary).loader;
        LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request()
                .enableImplicitConfigurationParameters(false)
                .filters(TagFilter.includeTags("none()"), EngineFilter.includeEngines("junit-jupiter"));
        for (String test : tests) {
            request.selectors(DiscoverySelectors.selectClass(loader.loadClass("dev.checkedraft." + test)));
        }
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create().execute(request.build(), listener);
        List<List<String>> cases =
                CASES.stream().filter(inputs -> !inputs.isEmpty()).distinct().toList();
        CASES.clear();
        assertEquals(
                List.of(),
                listener.getSummary().getFailures().stream()
                        .map(failure -> failure.getTestIdentifier().getUniqueId() + ": " + failure.getException())
                        .toList());
        return cases;
    }

    private static String recordingSource() throws IOException {
        String source = CONSTRUCTOR
                .matcher(Files.readString(EditedServer.SOURCES.resolve("server/RaftServer.java")))
                .replaceFirst("private final CallRecorder calls;"
                        + "$0 calls = new CallRecorder(settings, state, appliedIndex, rejoinId);");
        return CALL.matcher(source)
                .replaceAll(
                        call -> "$0 calls.record(\"$1\"" + call.group(2).replaceAll("\\S+ (\\w+),?", ", $1") + ");");
    }
}
