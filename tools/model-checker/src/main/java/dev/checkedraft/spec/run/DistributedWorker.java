package dev.checkedraft.spec.run;

import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.rmi.Naming;
import java.rmi.NotBoundException;
import java.rmi.RemoteException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import tla2sany.semantic.ExprNode;
import tlc2.tool.Action;
import tlc2.tool.ITool;
import tlc2.tool.StateVec;
import tlc2.tool.TLCState;
import tlc2.tool.TLCStateVec;
import tlc2.tool.WorkerException;
import tlc2.tool.distributed.InternRMI;
import tlc2.tool.distributed.NextStateResult;
import tlc2.tool.distributed.RMIFilenameToStreamResolver;
import tlc2.tool.distributed.TLCApp;
import tlc2.tool.distributed.TLCServer;
import tlc2.tool.distributed.TLCServerRMI;
import tlc2.tool.distributed.TLCWorker;
import tlc2.tool.distributed.fp.IFPSetManager;
import tlc2.util.BitVector;
import tlc2.util.FP64;
import tlc2.util.LongVec;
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

    /** Runs a worker until its server ends. */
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
        // Keep strong references, because RMI refers to an exported object only weakly.
        List<TLCWorker> workers = new ArrayList<>();
        for (int thread = 0; thread < threads; thread++) {
            workers.add(new StepChecker(thread, model, server.getFPSetManager()));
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

    /**
     * One thread of a worker. Unlike TLC's, it generates successors in the order of a local run and records their depth. The
     * server needs both to rebuild a behavior: of several states with one fingerprint, it takes the first.
     */
    @SuppressWarnings("serial") // only its stub is sent
    private static final class StepChecker extends TLCWorker {
        private final TLCApp model;
        private final IFPSetManager known;

        StepChecker(int thread, TLCApp model, IFPSetManager known) throws RemoteException {
            super(thread, model, known, "worker");
            this.model = model;
            this.known = known;
        }

        private record Step(TLCState from, TLCState to) {}

        /**
         * Expands a block of states for the server. Reports any error with the state before it, since only the behavior
         * that leads to that state reaches the user.
         */
        @Override
        @SuppressWarnings("nullness:argument") // TLC takes null for "no second state"
        public synchronized NextStateResult getNextStates(TLCState[] states) throws WorkerException, RemoteException {
            long start = System.nanoTime();
            TLCState current = states[0];
            try {
                // Sort the steps by fingerprint, the order in which the server looks them up fastest.
                SortedMap<Long, Step> steps = new TreeMap<>();
                long generated = 0;
                for (TLCState state : states) {
                    current = state;
                    generated += expand(state, steps);
                }
                LongVec all = new LongVec();
                steps.keySet().forEach(all::addElement);
                // If the lookup fails, TLC answers that no state is new. Detect that with a fingerprint that is never
                // stored.
                all.addElement(Long.MAX_VALUE);
                BitVector isNew = known.containsBlock(new LongVec[] {all})[0];
                if (!isNew.get(steps.size())) {
                    throw new RemoteException("cannot look up fingerprints");
                }
                TLCStateVec successors = new TLCStateVec();
                LongVec fingerprints = new LongVec();
                int index = 0;
                for (Step step : steps.values()) {
                    if (isNew.get(index)) {
                        current = step.from();
                        checkInvariants(step.to());
                        successors.addElement(step.to());
                        fingerprints.addElement(all.elementAt(index));
                    }
                    index++;
                }
                // Correct the count of generated states: the server itself adds the new ones, and subtracts one per
                // block.
                long uncounted = generated - successors.size() + 1;
                return new NextStateResult(
                        new TLCStateVec[] {successors},
                        new LongVec[] {fingerprints},
                        (System.nanoTime() - start) / 1_000_000,
                        uncounted);
            } catch (OutOfMemoryError e) {
                throw new RemoteException("out of memory", e); // the server then sends smaller blocks
            } catch (RuntimeException | StackOverflowError e) {
                throw new WorkerException(e.toString(), current, null, false);
            }
        }

        /** Checks the steps from a state, and collects those within the model's constraints. Returns the number of successors. */
        private int expand(TLCState state, Map<Long, Step> steps) {
            int count = 0;
            for (Action action : model.actions) {
                StateVec successors = model.tool.getNextStates(action, state);
                count += successors.size();
                for (int k = 0; k < successors.size(); k++) {
                    TLCState next = successors.elementAt(k);
                    require(model.tool.isGoodState(next), "a variable has no value");
                    next.setPredecessor(state);
                    next.uid = state.uid;
                    if (model.isInModel(next) && model.isInActions(state, next)) {
                        steps.putIfAbsent(next.fingerPrint(), new Step(state, next));
                    } else {
                        checkInvariants(next);
                    }
                    for (Action property : model.impliedActions) {
                        require(model.tool.isValid(property, state, next), "an action property is violated");
                    }
                }
            }
            require(count > 0 || !model.getCheckDeadlock(), "deadlock");
            return count;
        }

        private void checkInvariants(TLCState state) {
            for (Action invariant : model.invariants) {
                require(model.tool.isValid(invariant, state), "an invariant is violated");
            }
        }

        private static void require(boolean holds, String problem) {
            if (!holds) {
                throw new IllegalStateException(problem);
            }
        }

        @Override
        public void exit() {
            System.out.println(COMPLETED);
        }
    }
}
