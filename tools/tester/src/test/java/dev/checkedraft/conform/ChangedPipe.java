package dev.checkedraft.conform;

import dev.checkedraft.port.Pipe;
import dev.checkedraft.port.PortException;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A {@link Pipe} decorator that rewrites a node's answers. */
class ChangedPipe implements Pipe {
    private final Pipe pipe;
    private final UnaryOperator<String> change;

    ChangedPipe(Pipe pipe, UnaryOperator<String> change) {
        this.pipe = pipe;
        this.change = change;
    }

    @Override
    public String ask(String input, Duration patience) throws PortException, InterruptedException {
        return change.apply(pipe.ask(input, patience));
    }

    @Override
    public void checkQuiet() throws PortException {
        pipe.checkQuiet();
    }

    @Override
    public @Nullable String end(Duration patience) throws InterruptedException {
        return pipe.end(patience);
    }

    @Override
    public List<String> lastWords() throws InterruptedException {
        return pipe.lastWords();
    }

    @Override
    public void kill() {
        pipe.kill();
    }

    @Override
    public void close() {
        pipe.close();
    }
}
