package dev.checkedraft.cluster;

import dev.checkedraft.cluster.KvClient.KvResponse;
import dev.checkedraft.report.ExitCode;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * The subcommands that change the voters or the leader of a running cluster: {@code raft cluster add}, {@code remove},
 * {@code replace} and {@code lead}.
 */
abstract class VotersCommand extends ClientCommand {
    VotersCommand() {
        super(60);
    }

    abstract KvResponse send(KvClient client) throws KvClient.NoAnswerException, InterruptedException;

    @Mixin
    private ParentOptions parent = new ParentOptions();

    @Override
    public Integer call() throws InterruptedException {
        apply(parent);
        return execute(this::send, answer -> {
            if (answer.status() != 200) {
                throw refusal(answer);
            }
            System.out.println(answer.body());
            return ExitCode.OK;
        });
    }

    @Command(
            name = "add",
            description = {
                "Promote running nodes to voters once they catch up.",
                "The cluster must have been started with --voters.",
                "Exit codes: 0 success, 2 rejected, 3 timed out (run the same command again)."
            },
            mixinStandardHelpOptions = true)
    static final class Add extends VotersCommand {
        @Parameters(paramLabel = "ID", arity = "1..*", description = "the new voters")
        private List<String> ids = List.of();

        @Override
        KvResponse send(KvClient client) throws KvClient.NoAnswerException, InterruptedException {
            return client.changeVoters(ids, List.of());
        }
    }

    @Command(
            name = "remove",
            description = {
                "Demote voters to learners.",
                "A learner keeps receiving entries until you stop it.",
                "Exit codes: 0 success, 2 rejected, 3 timed out (run the same command again)."
            },
            mixinStandardHelpOptions = true)
    static final class Remove extends VotersCommand {
        @Parameters(paramLabel = "ID", arity = "1..*", description = "the voters to remove")
        private List<String> ids = List.of();

        @Override
        KvResponse send(KvClient client) throws KvClient.NoAnswerException, InterruptedException {
            return client.changeVoters(List.of(), ids);
        }
    }

    @Command(
            name = "replace",
            description = {
                "Replace a voter in a single membership change.",
                "Exit codes: 0 success, 2 rejected, 3 timed out (run the same command again)."
            },
            mixinStandardHelpOptions = true)
    static final class Replace extends VotersCommand {
        @Parameters(index = "0", paramLabel = "OLD", description = "the voter to remove")
        private String old = "";

        @Parameters(index = "1", paramLabel = "NEW", description = "the voter to add")
        private String next = "";

        @Override
        KvResponse send(KvClient client) throws KvClient.NoAnswerException, InterruptedException {
            return client.changeVoters(List.of(next), List.of(old));
        }
    }

    @Command(
            name = "lead",
            description = {
                "Transfer leadership to another node.",
                "Use it before stopping the leader, for example.",
                "Exit codes: 0 success, 2 rejected, 3 timed out."
            },
            mixinStandardHelpOptions = true)
    static final class Lead extends VotersCommand {
        @Parameters(paramLabel = "ID", description = "the new leader")
        private String id = "";

        @Override
        KvResponse send(KvClient client) throws KvClient.NoAnswerException, InterruptedException {
            return client.transferLeadership(id);
        }
    }
}
