package dev.checkedraft.spec.run;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Pattern;
import tlc2.TLC;
import tlc2.output.EC;
import tlc2.util.BufferedRandomAccessFile;
import util.SimpleFilenameToStream;
import util.UniqueString;

/**
 * The main class of a JVM that runs TLC again and again, as each line of its input asks; see {@link WarmTlc}. It ends
 * with its input.
 */
public final class TlcAgain {
    /** Begins the last line of a run on both output streams, followed by TLC's exit code. */
    static final String DONE = "@done ";

    /** Between the directories, and between TLC's arguments. */
    static final String BETWEEN = "\t";

    /**
     * What a run may find without any effect on the next. The JVM ends with all others; after a violation of liveness, for
     * instance, TLC would not report the next.
     */
    private static final Set<Integer> HARMLESS = Set.of(
            EC.NO_ERROR,
            EC.TLC_INVARIANT_VIOLATED_INITIAL,
            EC.TLC_INVARIANT_VIOLATED_BEHAVIOR,
            EC.TLC_ACTION_PROPERTY_VIOLATED_BEHAVIOR);

    private static final Pattern WORD = Pattern.compile("\\w+");

    private TlcAgain() {}

    public static void main(String[] modules) throws Exception {
        number(modules);
        BlockingQueue<String> asked = new LinkedBlockingQueue<>();
        Thread input = new Thread(() -> read(asked), "input");
        input.setDaemon(true);
        input.start();
        while (true) {
            String[] directories = asked.take().split(BETWEEN, -1);
            int error = run(directories, asked.take().split(BETWEEN, -1));
            int code = EC.ExitStatus.errorConstantToExitStatus(error);
            if (!HARMLESS.contains(error)) {
                System.exit(code);
            }
            System.out.println(DONE + code);
            System.err.println(DONE + code);
        }
    }

    /**
     * TLC numbers strings as it comes to know them, and orders sets by these numbers. So which of two runs of the same
     * length it finds, and which property it names if a state violates two, would depend on the specs before. Here it
     * knows all strings of the modules from the start.
     */
    private static void number(String... modules) throws IOException {
        for (String module : modules) {
            WORD.matcher(Files.readString(Path.of(module))).results().forEach(word -> UniqueString.of(word.group()));
        }
    }

    private static void read(BlockingQueue<String> asked) {
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            lines.lines().forEach(asked::add);
        } catch (IOException e) {
            // Treat this like the end of the stream.
        }
        Runtime.getRuntime().halt(0);
    }

    /** What TLC's own main method does, but for the end of the JVM. */
    private static int run(String[] directories, String... arguments) throws ReflectiveOperationException {
        forgetNames();
        forgetBuffers();
        TLC tlc = new TLC();
        if (!tlc.handleParameters(arguments)) {
            return EC.GENERAL;
        }
        tlc.setResolver(new SimpleFilenameToStream(Arrays.copyOf(directories, directories.length)));
        return tlc.process();
    }

    /**
     * TLC numbers the variables and definitions of a spec, and keeps each number with the name. The next spec has others.
     */
    public static void forgetNames() {
        UniqueString.setVariableCount(0);
        int number = 1;
        UniqueString name = UniqueString.uidToUniqueString(number);
        while (name != null) {
            name.setLoc(-1);
            number++;
            name = UniqueString.uidToUniqueString(number);
        }
    }

    /**
     * TLC keeps the buffers of closed files for the next ones. It closes the files of its fingerprints at the end of a run,
     * and again when the garbage collector finds them; then it would give one buffer to two files, and a later run would
     * read what it has not written.
     */
    static void forgetBuffers() throws ReflectiveOperationException {
        Field lock = BufferedRandomAccessFile.class.getDeclaredField("mu");
        Field available = BufferedRandomAccessFile.class.getDeclaredField("numAvailBuffs");
        lock.setAccessible(true);
        available.setAccessible(true);
        synchronized (lock.get(null)) {
            available.setInt(null, 0);
        }
    }
}
