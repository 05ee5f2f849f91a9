package dev.checkedraft.project;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that packages import only those in lower layers, and that ARCHITECTURE.md lists the same layers. */
class LayersTest {

    /**
     * The layers, lowest first. Each line is a package and the packages that it may import. A package may import only
     * packages above it in this list.
     */
    private static final String LAYER_TEXT = """
        Models:
        spec.result
        spec.manifest          spec.result
        spec.run               spec.result spec.manifest
        Proof:
        spec.proof.smt
        spec.proof.syntax      spec.proof.smt
        spec.proof.translation spec.proof.smt spec.proof.syntax
        spec.proof             spec.proof.smt spec.proof.syntax spec.proof.translation spec.manifest
        Core:
        core
        text                   core
        trace                  text core
        emit                   core trace
        options                core
        Simulator:
        schedule               text core trace
        safety                 text core schedule
        sim                    text options core trace schedule safety
        sim.search             core trace schedule safety sim
        Replay:
        judge                  trace
        replay.eval
        replay.tlc             replay.eval core trace
        replay.messages        replay.tlc core trace
        replay.anyraft         replay.tlc core trace
        replay.safety          replay.tlc core trace safety
        replay                 replay.safety replay.anyraft replay.messages replay.tlc core trace safety judge
        validate               replay.anyraft replay.messages replay replay.tlc core trace
        explain                text replay.anyraft validate replay replay.tlc core trace
        Ports:
        conform.explore        replay.tlc core trace schedule safety text
        safety.rules           core trace
        safety.recorded        safety.rules core trace
        port                   safety.rules text options core trace schedule
        drive                  safety.rules port emit explain validate replay safety schedule core trace text replay.safety
        drive.port             safety.rules drive core explain port replay schedule text trace validate
        existing               safety.rules drive port schedule emit core trace
        drive.transcript       drive port
        threads                drive explain replay emit trace
        conform                safety.rules existing drive port conform.explore replay replay.tlc safety sim.search schedule core trace drive.port text
        testkit                schedule core
        Reports:
        report.tlaexport       replay.tlc core trace spec.run spec.manifest spec.result text
        report                 safety.rules safety.recorded text explain replay replay.tlc core trace spec.result replay.messages validate
        report.picture         text report explain validate replay core trace judge
        report.verify          report.picture report explain conform.explore spec.proof replay replay.tlc sim.search sim schedule trace spec.manifest spec.result safety validate
        Commands:
        cli                    safety.rules drive.transcript report.tlaexport spec.proof conform drive port conform.explore report.picture report validate replay replay.tlc sim.search sim schedule trace text spec.run spec.manifest spec.result report.verify
        Node:
        cluster.kv             port text core
        cluster.disk           core trace
        cluster.snapshot       port text cluster.disk cluster.kv core
        cluster.replica        cluster.disk cluster.kv core cluster.snapshot options trace
        cluster.server         report port text cluster.replica cluster.disk cluster.kv core cluster.snapshot options
        Cluster:
        cluster.sim            cluster.replica cluster.snapshot cluster.disk cluster.kv options sim schedule safety trace core
        cluster                cluster.server cluster.replica cluster.disk cluster.kv cli report replay trace text core
        cluster.torture        cluster cluster.server cluster.replica cluster.disk cluster.kv cli report options core
        """;

    private static final Pattern LAYER = Pattern.compile("([A-Z]\\w+):");

    private static final Map<String, Set<String>> LAYERS = layers();

    /** A package, or one of its types, in an import. */
    private static final Pattern IMPORT =
            Pattern.compile("^import (?:static )?dev\\.checkedraft\\.([a-z.]+)\\.[A-Z]", Pattern.MULTILINE);

    private static final Pattern PACKAGE =
            Pattern.compile("^package dev\\.checkedraft\\.([a-z.]+);", Pattern.MULTILINE);

    @Test
    void packagesImportOnlyAllowedPackages() throws IOException {
        List<String> wrong = new ArrayList<>();
        for (Source source : sources()) {
            Set<String> allowed = LAYERS.getOrDefault(source.inPackage(), Set.of());
            for (String imported : source.imports()) {
                if (!imported.equals(source.inPackage()) && !allowed.contains(imported)) {
                    wrong.add(source.path() + " imports " + imported);
                }
            }
        }
        assertEquals(List.of(), wrong);
    }

    @Test
    void listMatchesActualImports() throws IOException {
        Map<String, Set<String>> used = new TreeMap<>();
        for (Source source : sources()) {
            Set<String> others = used.computeIfAbsent(source.inPackage(), name -> new TreeSet<>());
            others.addAll(source.imports());
            others.remove(source.inPackage());
        }
        assertEquals(LAYERS.keySet(), used.keySet());
        LAYERS.forEach((name, imported) -> assertEquals(imported, used.get(name), () -> "imports of " + name));
    }

    @Test
    void architecturePageListsSameLayers() throws IOException {
        String page = Files.readString(Path.of("..", "ARCHITECTURE.md"));
        for (Layer layer : layerList()) {
            String heading = "### " + layer.name() + "\n";
            assertTrue(page.contains(heading), heading);
            String section = page.substring(page.indexOf(heading) + heading.length());
            section = section.substring(0, Math.max(section.indexOf("\n#"), 0));
            Set<String> listed = new TreeSet<>();
            for (MatchResult item : ITEM.matcher(section).results().toList()) {
                listed.addAll(List.of(item.group(1).replace("`", "").split(", ")));
            }
            assertEquals(new TreeSet<>(layer.packages()), listed, layer.name());
        }
    }

    /** An item of ARCHITECTURE.md begins with a package, or with several. */
    private static final Pattern ITEM = Pattern.compile("^- (`[a-z.]+`(?:, `[a-z.]+`)*): ", Pattern.MULTILINE);

    private record Layer(String name, List<String> packages) {}

    private static List<Layer> layerList() {
        List<Layer> layerList = new ArrayList<>();
        for (String line : LAYER_TEXT.lines().toList()) {
            Matcher heading = LAYER.matcher(line);
            if (heading.matches()) {
                layerList.add(new Layer(heading.group(1), new ArrayList<>()));
            } else {
                layerList.get(layerList.size() - 1).packages().add(line.split(" ", 2)[0]);
            }
        }
        return layerList;
    }

    private record Source(Path path, String text) {

        String inPackage() {
            return PACKAGE.matcher(text).results().findFirst().orElseThrow().group(1);
        }

        Set<String> imports() {
            Set<String> imported = new TreeSet<>();
            for (MatchResult found : IMPORT.matcher(text).results().toList()) {
                imported.add(found.group(1));
            }
            return imported;
        }
    }

    private static List<Source> sources() throws IOException {
        List<Source> sources = new ArrayList<>();
        for (String module :
                List.of("spec", "impl", "trace-validation/checker", "trace-validation", "testkit", "cluster")) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src", "main", "java", "dev"))) {
                for (Path file : files.filter(path -> path.toString().endsWith(".java"))
                        .sorted()
                        .toList()) {
                    sources.add(new Source(file, Files.readString(file)));
                }
            }
        }
        return sources;
    }

    private static Map<String, Set<String>> layers() {
        Map<String, Set<String>> layers = new TreeMap<>();
        for (String line : LAYER_TEXT
                .lines()
                .filter(line -> !LAYER.matcher(line).matches())
                .toList()) {
            String[] words = line.split(" +");
            Set<String> imported = new TreeSet<>(List.of(words).subList(1, words.length));
            if (!layers.keySet().containsAll(imported)) {
                throw new IllegalStateException(
                        words[0] + " may import only packages above it in the list: " + imported);
            }
            layers.put(words[0], imported);
        }
        return layers;
    }
}
