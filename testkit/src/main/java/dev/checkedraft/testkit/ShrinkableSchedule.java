package dev.checkedraft.testkit;

import dev.checkedraft.conform.ScheduleGenerator;
import dev.checkedraft.schedule.LinkedSchedule;
import dev.checkedraft.schedule.Schedule;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import net.jqwik.api.Shrinkable;
import net.jqwik.api.ShrinkingDistance;

/**
 * Shrinks a schedule for a property's own assertions, by removing chunks of decisions.
 *
 * @param longestChunk the length of the chunk that was removed last. Longer ones were already tried
 */
record ShrinkableSchedule(ScheduleGenerator generator, LinkedSchedule linked, int longestChunk)
        implements Shrinkable<Schedule> {
    private record Chunk(int from, int length) {}

    @Override
    public Schedule value() {
        return linked.schedule();
    }

    @Override
    public Stream<Shrinkable<Schedule>> shrink() {
        int size = linked.items().size();
        List<Chunk> chunks = new ArrayList<>();
        for (int length = Math.min(longestChunk, size); length > 0; length /= 2) {
            for (int from = size - length; from >= 0; from -= length) {
                chunks.add(new Chunk(from, length));
            }
        }
        // A candidate can grow: a recovery that fails is replaced by its steps.
        return chunks.stream()
                .map(this::without)
                .filter(candidate -> candidate.value().size() < size);
    }

    private Shrinkable<Schedule> without(Chunk chunk) {
        List<LinkedSchedule.Item> rest = new ArrayList<>(linked.items());
        rest.subList(chunk.from, chunk.from + chunk.length).clear();
        return new ShrinkableSchedule(generator, generator.relink(linked.with(rest)), chunk.length);
    }

    @Override
    public ShrinkingDistance distance() {
        return ShrinkingDistance.of(linked.items().size());
    }
}
