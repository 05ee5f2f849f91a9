package dev.checkedraft.spec.run;

import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.rmi.Naming;
import java.rmi.NotBoundException;
import java.rmi.RemoteException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tla2sany.semantic.ExprNode;
import tlc2.tool.Action;
import tlc2.tool.ITool;
import tlc2.tool.TLCState;
import tlc2.tool.WorkerException;
import tlc2.tool.distributed.InternRMI;
import tlc2.tool.distributed.NextStateResult;
import tlc2.tool.distributed.RMIFilenameToStreamResolver;
import tlc2.tool.distributed.TLCApp;
import tlc2.tool.distributed.TLCServer;
import tlc2.tool.distributed.TLCServerRMI;
import tlc2.tool.distributed.TLCWorker;
import tlc2.util.FP64;
import util.UniqueString;

/**
 * The main class of a worker in TLC's distributed mode. TLC's own worker leaves out three checks without saying so:
 * action properties on steps that lead to a known state, assumptions, and liveness. This one makes the first two, and
 * refuses a model that needs the third.
 *
 * <p>Arguments: the server's host, its port, and the number of threads.
 */
public final class DistributedWorker {
    /** The prefix of a line that says why the model cannot be checked. */
    static final String REFUSED = "cannot check this model: ";

    /** The line that a worker prints when the server no longer needs it. */
    static final String COMPLETED = "work completed";

    private static final long POLL_MILLIS = 500;

    private DistributedWorker() {}

    /** Works for a server until that ends. */
    public static void main(String[] arguments) throws InterruptedException {
        try {
            System.exit(work(arguments[0], Integer.parseInt(arguments[1]), Integer.parseInt(arguments[2])));
        } catch (IOException | RuntimeException | LinkageError e) {
            System.out.println(e.toString().replaceAll("\\s+", " "));
            System.exit(1); // RMI's threads would keep the JVM alive
        }
    }

    private static int work(String host, int port, int threads) throws IOException, InterruptedException {
        TLCServerRMI server = awaitServer(host, port);
        FP64.Init(server.getIrredPolyForFP());
        UniqueString.setSource((InternRMI) server);
        RMIFilenameToStreamResolver files = new RMIFilenameToStreamResolver();
        files.setTLCServer(server);
        TLCApp model =
                new TLCApp(server.getSpecFileName(), server.getConfigFileName(), server.getCheckDeadlock(), files);
        Optional<String> refusal = refusal(model.tool);
        if (refusal.isPresent()) {
            System.out.println(REFUSED + refusal.get());
            return 2;
        }
        // RMI refers to an exported object only weakly.
        List<TLCWorker> workers = new ArrayList<>();
        for (int thread = 0; thread < threads; thread++) {
            workers.add(new StepChecker(thread, model, server));
        }
        try {
            for (TLCWorker worker : workers) {
                server.registerWorker(worker);
            }
            while (true) {
                Thread.sleep(POLL_MILLIS);
                server.isDone();
            }
        } catch (RemoteException e) {
            System.out.println("the server has finished; " + workers.size() + " worker threads were used");
            return 0;
        }
    }

    /** Waits until the server is ready, and makes this JVM reachable at the address from which it reaches the server. */
    private static TLCServerRMI awaitServer(String host, int port) throws IOException, InterruptedException {
        String url = "//" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port + "/";
        for (boolean first = true; ; first = false) {
            try (Socket socket = new Socket(host, port)) {
                if (System.getProperty(TlcMain.RMI_HOST) == null) {
                    System.setProperty(
                            TlcMain.RMI_HOST, socket.getLocalAddress().getHostAddress());
                }
                TlcMain.keepLoopbackPrivate();
                return (TLCServerRMI) Naming.lookup(url + TLCServer.SERVER_WORKER_NAME);
            } catch (ConnectException | NotBoundException e) {
                if (first) {
                    System.out.println("waiting for the server at " + host + ", port " + port);
                }
                Thread.sleep(POLL_MILLIS);
            }
        }
    }

    private static Optional<String> refusal(ITool tool) {
        if (!tool.livenessIsTrue()) {
            return Optional.of("TLC's distributed mode does not check liveness");
        }
        ExprNode[] assumptions = tool.getAssumptions();
        for (int k = 0; k < assumptions.length; k++) {
            if (!tool.getAssumptionIsAxiom()[k] && !tool.isValid(assumptions[k])) {
                return Optional.of("the assumption at " + assumptions[k].getLocation() + " is false");
            }
        }
        return Optional.empty();
    }

    /** One thread of TLC's worker, which also checks the action properties on every step. */
    @SuppressWarnings("serial") // only its stub is sent
    private static final class StepChecker extends TLCWorker {
        private final TLCApp model;

        StepChecker(int thread, TLCApp model, TLCServerRMI server) throws RemoteException {
            super(thread, model, server.getFPSetManager(), "worker");
            this.model = model;
        }

        @Override
        public synchronized NextStateResult getNextStates(TLCState[] states) throws WorkerException, RemoteException {
            // First, so that TLC reports the errors in computing a successor.
            NextStateResult result = super.getNextStates(states);
            if (model.impliedActions.length > 0) {
                for (TLCState state : states) {
                    for (TLCState next : model.getNextStates(state)) {
                        checkStep(state, next);
                    }
                }
            }
            return result;
        }

        private void checkStep(TLCState state, TLCState next) throws WorkerException {
            try {
                for (Action property : model.impliedActions) {
                    if (!model.tool.isValid(property, state, next)) {
                        throw new WorkerException("Error: an action property is violated.", state, next, false);
                    }
                }
            } catch (RuntimeException e) {
                throw new WorkerException(String.valueOf(e.getMessage()), e, state, next, true);
            }
        }

        @Override
        public void exit() {
            System.out.println(COMPLETED);
        }
    }
}
