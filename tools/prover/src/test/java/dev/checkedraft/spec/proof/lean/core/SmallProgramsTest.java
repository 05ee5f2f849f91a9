package dev.checkedraft.spec.proof.lean.core;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.code.Javac;
import dev.checkedraft.spec.proof.lean.LeanProject;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The translator on small methods that probe evaluation order and aliasing. Each must match the JVM or be rejected. */
class SmallProgramsTest {
    /** The start of the class that contains the methods, one per line. */
    private static final String PRELUDE = """
            import java.util.*;
            import java.util.function.ToLongFunction;
            import org.checkerframework.checker.nullness.qual.Nullable;
            public final class Cases {
            record Pair(long a, long b) {}
            record Sets(Set<String> one, Set<String> two) {}
            record Names(List<String> names) {}
            sealed interface Shape {}
            record Dot() implements Shape {}
            record Line(long length) implements Shape {}
            static final class Box { long x; }
            static long shared;
            long n = 1;
            long other;
            @Nullable Box box;
            Shape shape = new Dot();
            final List<String> list = new ArrayList<>();
            long next() { n = n * 3 + 1; return n; }
            Cases bump() { n++; return this; }
            Box box() { return box; }
            boolean stretch() { shape = new Line(7); return true; }
            String grow() { list.add("g"); return "g"; }
            long sizeAfterClear(List<String> view) { list.clear(); return view.size(); }
            """;

    private static final String SUPPORTED = """
            return n - next() * 2 + n * next();
            n += next(); return n;
            Pair p = new Pair(next(), next()); return p.a() * 100 + p.b();
            boolean b = n > 5 && next() > 0 || next() > 0 || next() > 0; return b ? n : next();
            if (n == 1) other = 5; else if (next() > 0) other = 6; return n + other;
            ToLongFunction<String> f = s -> next(); n = 7; return f.applyAsLong("") + f.applyAsLong("");
            Cases alias = bump(); alias.n = alias.n + 5; return n;
            Set<String> s = new TreeSet<>(); Sets both = new Sets(s, s); both.one().add("a"); return both.two().size();
            Set<String> s = new TreeSet<>(); Set<String> t = new TreeSet<>(s); s.add("a"); return t.size();
            Map<String, Pair> m = new TreeMap<>(); var k = m; k.put("a", new Pair(4, 5)); return m.get("a").b();
            List<String> copy = List.copyOf(list); grow(); return copy.size();
            long[] a = new long[9]; a[(int) next()] = next(); long[] b = a.clone(); a[4] = 0; return b[4];
            for (int k = 0; next() < 500; k++) { if (k == 3) return n + other; other += k; } return 0;
            if (shape instanceof Line l || !stretch()) return 0; else return shape instanceof Line m ? m.length() : 1;
            while (next() < 500) { if (other == 9) return 0; other++; } return n + other;
            Deque<String> q = new ArrayDeque<>(); q.addLast("a"); q.addLast("bc"); q.addLast(""); q.removeFirst(); return q.getFirst().length();
            Map<String, Pair> m = new TreeMap<>(); m.put("a", new Pair(4, 5)); m.put("b", new Pair(6, 7)); m.remove("a"); return m.get("a") == null ? m.get("b").a() : 0;
            Deque<String> q = new ArrayDeque<>(); if (!q.isEmpty()) return 0; q.addLast(""); return q.isEmpty() ? 1 : 2;
            List<Pair> two = List.of(new Pair(n, 0), new Pair(2, 0)); return two.get(0).a() * 100 + two.get(1).a();
            return Math.subtractExact(n, Math.addExact(5, n));
            return Math.addExact(Long.MAX_VALUE - 1, n);
            return Math.subtractExact(Long.MIN_VALUE + 1, n);
            return Math.addExact(Integer.MAX_VALUE - 1, (int) n) + Math.addExact(Integer.MAX_VALUE, n);
            return Math.addExact(Long.MAX_VALUE, n);
            return Math.subtractExact(Long.MIN_VALUE, n);
            return Math.addExact(Integer.MAX_VALUE, (int) n);
            Deque<String> q = new ArrayDeque<>(); return q.getFirst().length();
            Deque<String> q = new ArrayDeque<>(); q.removeFirst(); return 0;
            return (n - 8) / 2 + (int) (n + 0xffffffffL);
            return ((n - 8) >>> 67 ^ -5L) + Long.remainderUnsigned(n - 8, 10);
            """;

    /** Each line has a part of the message, and the method's body. */
    private static final String UNSUPPORTED = """
            an alias: List<String> alias = list; grow(); return alias.size();
            an alias: List<String> view = list.subList(0, 0); grow(); return view.size();
            an alias: long[] a = new long[1]; long[] b = a; a[0] = 2; return b[0];
            an alias: Set<String> s = new TreeSet<>(); Collection<String> c = s; s.add("a"); return 0;
            change or retain: Names kept = new Names(list); grow(); return kept.names().size();
            change or retain: return sizeAfterClear(list);
            may be aliased: List<String> fixed = List.of(); fixed.add("a"); return 0;
            an aliased list: List<String> own = new ArrayList<>(); own = List.of(); return 0;
            a loop over a mutable: for (String s : list) grow(); return 0;
            a side effect: return list.contains(grow()) ? 1 : 0;
            a side effect: return stretch() && shape instanceof Line l ? l.length() : 0;
            captures: long[] a = new long[1]; ToLongFunction<String> f = s -> a[0]; a[0] = 2; return f.applyAsLong("");
            a static field: return shared;
            a computed object: bump().other = 1; return n;
            a computed object: box().x = 4; return 0;
            anything but a variable: (bump().other) = 1; return n;
            postfix increment: return n++;
            comparing references: return grow() == "g" ? 1 : 0;
            generated method: return new Pair(1, 2).hashCode();
            System.nanoTime(): return System.nanoTime();
            this continue: for (int k = 0; k < 2; k++) continue; return 0;
            this do while loop: do n++; while (n < 5); return n;
            an alias: Deque<Pair> q = new ArrayDeque<>(); Deque<Pair> r = q; return 0;
            Deque.removeFirst(): Deque<Pair> q = new ArrayDeque<>(); return q.removeFirst().a();
            a loop over a mutable: Deque<String> q = new ArrayDeque<>(); for (String s : q) q.addLast(s); return 0;
            Map.remove(Object): Map<String, Pair> m = new TreeMap<>(); return m.remove("a").a();
            a lambda as the clock: java.util.function.LongSupplier clock = () -> 5; return clock.getAsLong();
            this try: try { return n; } finally { n++; }
            """;

    @TempDir
    Path folder;

    @Test
    void unsupportedJavaIsRejectedWithItsLine() throws IOException {
        List<String[]> cases =
                UNSUPPORTED.lines().map(line -> line.split(": ", 2)).toList();
        JavaSources sources = write(cases.stream().map(one -> one[1]).toList());
        for (int k = 0; k < cases.size(); k++) {
            String name = "Cases_case" + k;
            Translation translation = new Translation(sources);
            String message = assertThrows(IllegalArgumentException.class, () -> translation.add(name), cases.get(k)[1])
                    .getMessage();
            String place = "Cases.java:" + (PRELUDE.lines().count() + k + 1) + ": ";
            assertTrue(
                    message.startsWith(place) && message.contains(cases.get(k)[0]), cases.get(k)[1] + "\n" + message);
        }
    }

    @Test
    void codeCannotHideFromTheChecksumInAComment() throws IOException {
        Checksums checksums = new Checksums(
                new Translation(write(List.of("/* \\u002a/ n++; /* */ return n;"))), Checksums.Scope.CORE);
        String message =
                assertThrows(IllegalArgumentException.class, checksums::lines).getMessage();
        assertTrue(message.contains("a Unicode escape"), message);
    }

    @Test
    @Tag("lean") // needs Lean
    void supportedJavaReturnsWhatTheJvmReturns()
            throws IOException, InterruptedException, ReflectiveOperationException {
        List<String> bodies = SUPPORTED.lines().toList();
        Translation translation = new Translation(write(bodies));
        translation.add("Cases_new");
        Javac.compile(folder, folder);
        StringBuilder guards = new StringBuilder();
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {folder.toUri().toURL()})) {
            Class<?> cases = loader.loadClass("Cases");
            for (int k = 0; k < bodies.size(); k++) {
                translation.add("Cases_case" + k);
                String result = runOnJvm(cases, "case" + k);
                guards.append("#guard (Cases_new >>= Cases_case%s).run' {} == %s\n".formatted(k, result));
            }
        }
        LeanProject project = new LeanProject(Cleanup.temporaryDirectory("lean"));
        assertNull(project.missing());
        project.print(new CoreClaim(), SpecFiles.extract().root());
        project.write(CoreClaim.PRINTED, translation.text() + guards);
        var build = project.run("lake", "build", "Printed.Core");
        assertTrue(build.succeeded(), build.output());
    }

    /** Returns the result as a Lean option, which is empty if the method throws. */
    private static String runOnJvm(Class<?> cases, String method) throws ReflectiveOperationException {
        Object instance = cases.getConstructor().newInstance();
        try {
            return "some (" + cases.getMethod(method).invoke(instance) + ")";
        } catch (InvocationTargetException e) {
            return "none";
        }
    }

    private JavaSources write(List<String> bodies) throws IOException {
        StringBuilder text = new StringBuilder(PRELUDE);
        for (int k = 0; k < bodies.size(); k++) {
            text.append("public long case%s() { %s }\n".formatted(k, bodies.get(k)));
        }
        Files.writeString(folder.resolve("Cases.java"), text + "}\n");
        return JavaSources.read(folder);
    }
}
