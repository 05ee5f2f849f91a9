package dev.checkedraft.host;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A future of a {@link SimulatedHost}. Waiting for it advances the simulation, and it uses no clock and no thread pool. */
final class SimulatedFuture<T> extends CompletableFuture<T> {
    private final Consumer<Future<?>> simulateUntilDone;
    private final Collection<SimulatedFuture<?>> stages;

    /**
     * Creates an incomplete future.
     *
     * @param stages receives every stage that is derived from this future
     */
    SimulatedFuture(Consumer<Future<?>> simulateUntilDone, Collection<SimulatedFuture<?>> stages) {
        this.stages = stages;
        this.simulateUntilDone = simulateUntilDone;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        SimulatedFuture<U> stage = new SimulatedFuture<>(simulateUntilDone, stages);
        stages.add(stage);
        return stage;
    }

    /** Throws the error of an assertion that has failed in this stage's callback. */
    void rethrowFailedAssertion() {
        try {
            if (isCompletedExceptionally() && !isCancelled()) {
                super.join();
            }
        } catch (CompletionException e) {
            if (e.getCause() instanceof AssertionError failed) {
                throw failed;
            }
        }
    }

    @Override
    public Executor defaultExecutor() {
        return Runnable::run;
    }

    @Override
    public T join() {
        simulateUntilDone.accept(this);
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        simulateUntilDone.accept(this);
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException {
        return get();
    }

    @Override
    public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
        return this;
    }

    @Override
    public CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
        return this;
    }
}
