package dev.checkedraft.cluster;

import dev.checkedraft.cluster.KvClient.KvResponse;
import dev.checkedraft.report.ExitCode;
import java.util.List;
import picocli.CommandLine.Command;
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

    @Override
    public Integer call() throws InterruptedException {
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
                "Make a running node a voter, once it has nearly all entries.",
                "The cluster's nodes must have been started with --voters.",
                "Exit codes: 0 done, 2 refused, 3 no answer in time: run the same command again."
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
                "Make a node a non-voter. It still receives entries until you stop it.",
                "Exit codes: 0 done, 2 refused, 3 no answer in time: run the same command again."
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
                "Replace one voter by another, in one change.",
                "Exit codes: 0 done, 2 refused, 3 no answer in time: run the same command again."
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
                "Transfer leadership to another node, for example before you stop the leader.",
                "Exit codes: 0 done, 2 refused, 3 no answer in time."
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
