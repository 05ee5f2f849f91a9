package dev.checkedraft.lockstep;

import dev.checkedraft.port.Failure;
import dev.checkedraft.port.Pipe;
import dev.checkedraft.port.PortException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** A port that is a function in this process. The answer {@code dies} stands for the end of its process. */
record InProcessPort(UnaryOperator<String> server) implements Pipe {
    static ServerPort of(Supplier<UnaryOperator<String>> servers) {
        return new ServerPort(() -> new InProcessPort(servers.get()), Duration.ofSeconds(1));
    }

    @Override
    public String ask(String input, Duration patience) throws PortException {
        String answer = server.apply(input);
        if (answer.equals("dies")) {
            throw new PortException(Failure.Kind.DIED, "exited with code 101");
        }
        return answer;
    }

    @Override
    public void checkQuiet() {}

    @Override
    public String end(Duration patience) {
        return null;
    }

    @Override
    public List<String> lastWords() {
        return List.of("stderr: panic");
    }

    @Override
    public void kill() {}

    @Override
    public void close() {}
}
