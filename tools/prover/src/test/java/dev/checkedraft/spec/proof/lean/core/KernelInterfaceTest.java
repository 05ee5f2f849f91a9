package dev.checkedraft.spec.proof.lean.core;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.proof.code.CoreSources;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import javax.lang.model.element.Element;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The translator rejects a kernel that could do more on the JVM than in the theorem. All edits are made in one copy, so
 * that javac runs once.
 */
class KernelInterfaceTest {
    private static final List<SourceEdit> EDITS = List.of(
            addMembers("Kernel", "public void fence() { disk.fence(); }"),
            new SourceEdit("Kernel.java", "return controls;", "disk.fence(); return controls;"),
            new SourceEdit("Kernel.java", "observedCore()", "observedCore(long unused)"),
            new SourceEdit("Kernel.java", "long leaseDrift)", "long leaseDrift, LongSupplier other)"),
            new SourceEdit("Kernel.java", "invokeRead()", "invokeRead(Node other)"),
            new SourceEdit("Controls.java", ") {}", ") { public void forge(Body body) { outbox.send(body); } }"),
            new SourceEdit("Body.java", "interface Body {", """
                    interface Body {
                    TimeoutNow ORDER = new TimeoutNow(1, "a", "b");
                    record Probe(Node node) { public Probe { node.disk.fence(); } }
                    static List<Body> orders() { return List.of(ORDER); }
                    static void fence(Controls kernel) { kernel.disk().fence(); }
                    """),
            new SourceEdit("Leading.java", "Leading(Node node)", "public Leading(Node node)"),
            new SourceEdit("Reads.java", "clock.drift,", "clock.drift * clock.duration / clock.duration,"),
            addMembers(
                    "LeaseClock", "public void readFrom(LongSupplier nanoClock) { lastRead = nanoClock.getAsLong(); }"),
            addMembers("SnapshotStore", """
                    public long exposed;
                    private List<String> kept = List.of();
                    public static long shared() { return 0; }
                    public Map<String, Known> internalMap() { return known; }
                    public Node internalObject() { return node; }
                    record Holder(Map<String, Known> map) {}
                    public Holder wrappedMap() { return new Holder(known); }
                    public void retain(List<String> names) { kept = names; }
                    public void takeNested(List<List<String>> names) {}
                    public void takeCallback(Runnable callback) {}
                    public Body.TimeoutNow packet() { return new Body.TimeoutNow(1, "a", "b"); }
                    public Effects wrappedPackets() { return node.outbox.take(true); }
                    void increment() { exposed++; }
                    void addTo() { exposed += 2; }
                    long negate() { return -exposed; }
                    """));

    private static final SourceEdit GUARD_EDIT =
            new SourceEdit("Guard.java", "addExact(node.guard.round, 1)", "node.guard.round + 1");

    private static Translation edited;

    private static SourceEdit addMembers(String type, String members) {
        String header = "public final class " + type + " {";
        return new SourceEdit(type + ".java", header, header + members);
    }

    @BeforeAll
    static void edit() throws IOException {
        Path core = CoreSources.extractCore();
        Path kernel = CoreSources.extractKernel();
        GUARD_EDIT.apply(core);
        for (SourceEdit edit : EDITS) {
            edit.apply(kernel);
        }
        edited = CoreClaim.translate(core, kernel);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Kernel.fence                 | Kernel        | a public method that Trusted/Server/
            Kernel.controls              | Kernel        | a getter with side effects or parameters
            Kernel.observedCore          | Kernel        | a getter with side effects or parameters
            Kernel.<init>                | Kernel        | a LongSupplier other than
            Kernel.invokeRead            | Kernel        | takes a dev.checkedraft.kernel.Node
            Controls.forge               | Controls      | that can reach the kernel
            Body.fence                   | Body          | that can reach the kernel
            Probe.<init>                 | Body          | that can reach the kernel
            Body.orders                  | Body          | that returns a packet
            Body.ORDER                   | Body          | a constant packet
            Leading.<init>               | Leading       | a public constructor or static method
            LeaseClock.readFrom          | LeaseClock    | a LongSupplier other than
            SnapshotStore.exposed        | SnapshotStore | a public field
            SnapshotStore.shared         | SnapshotStore | a public constructor or static method
            SnapshotStore.internalMap    | SnapshotStore | returns a java.util.Map
            SnapshotStore.internalObject | SnapshotStore | returns a dev.checkedraft.kernel.Node
            SnapshotStore.wrappedMap     | SnapshotStore | collecting a java.util.Map
            SnapshotStore.retain         | SnapshotStore | list, except for iterating
            SnapshotStore.takeNested     | SnapshotStore | list, except for iterating
            SnapshotStore.takeCallback   | SnapshotStore | takes a java.lang.Runnable
            SnapshotStore.packet         | SnapshotStore | giving the policy a packet
            SnapshotStore.wrappedPackets | SnapshotStore | giving the policy a packet
            SnapshotStore.increment      | SnapshotStore | an operator that may wrap around
            SnapshotStore.addTo          | SnapshotStore | an operator that may wrap around
            SnapshotStore.negate         | SnapshotStore | unary minus
            Reads.tryLease               | Reads         | an operator that may wrap around
            Reads.beginRound             | Guard         | an operator that may wrap around
            """)
    void aMemberIsRejected(String name, String file, String reason) {
        Element member = edited.sources.types().stream()
                .flatMap(type -> type.getEnclosedElements().stream())
                .filter(one -> name.equals(one.getEnclosingElement().getSimpleName() + "." + one.getSimpleName()))
                .reduce((field, getter) -> getter)
                .orElseThrow();
        KernelInterface kernel = new KernelInterface(edited);
        String message = assertThrows(IllegalArgumentException.class, () -> kernel.add(member), name)
                .getMessage();
        assertTrue(message.startsWith(file + ".java:") && message.contains(reason), name + ": " + message);
    }
}
