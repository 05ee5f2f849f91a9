package dev.checkedraft.spec.run;

import java.util.function.BiConsumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A run of TLC that shows each line of its standard output to a test, which may end the run. */
record WatchedTlc(TlcOutput tlc, BiConsumer<String, TlcOutput> watcher) implements TlcOutput {
    static Launcher launcher(Launcher launcher, BiConsumer<String, TlcOutput> watcher) {
        return command -> new WatchedTlc(launcher.start(command), watcher);
    }

    @Override
    public TlcProcess.@Nullable Line next(long millis) throws InterruptedException {
        TlcProcess.Line line = tlc.next(millis);
        if (line != null && line.kind() == TlcProcess.Kind.OUTPUT) {
            watcher.accept(line.text(), tlc);
        }
        return line;
    }

    @Override
    public boolean hasEnded() {
        return tlc.hasEnded();
    }

    @Override
    public int exitCode() throws InterruptedException {
        return tlc.exitCode();
    }

    @Override
    public void end() {
        tlc.end();
    }

    @Override
    public void close() {
        tlc.close();
    }
}
