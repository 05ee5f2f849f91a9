package dev.checkedraft.testkit;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.Voters;
import dev.checkedraft.existing.Deeds;
import dev.checkedraft.host.HostBuilder;
import dev.checkedraft.host.RaftHost;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.SavedFinding;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.schedule.Setup;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Makes arguments of any type for {@link ApiRulesTest}. No number is 0, and each collection is mutable and not empty. */
final class Samples {
    /** The collections made so far, including nested ones. */
    private final List<Runnable> clearers = new ArrayList<>();

    /** Each string is a valid server name and a valid finding name. */
    private final String text;

    private final int number;

    /** @param variant 0 or 1; the two variants give different values */
    Samples(int variant) {
        text = "N" + variant;
        number = 1 + variant;
    }

    /** Empties every collection that this object has made. */
    void clearCollections() {
        clearers.forEach(Runnable::run);
    }

    /** An object on which to call a method: a sample record, or a new builder. */
    Object receiver(Class<?> type) throws ReflectiveOperationException {
        if (type == Deeds.Written.class) {
            return new Deeds().wrote(text);
        } else if (type == HostBuilder.class) {
            return RaftHost.builder(text, Map.of(text, "127.0.0.1:1"), Path.of("unused"));
        }
        return type.isRecord() ? of(type) : type.getConstructor().newInstance();
    }

    Object[] arguments(Executable call) throws ReflectiveOperationException {
        List<Object> arguments = new ArrayList<>();
        for (Type type : call.getGenericParameterTypes()) {
            arguments.add(of(type));
        }
        return arguments.toArray();
    }

    /** A value of this type; null if the type is neither a value nor a collection. */
    Object of(Type type) throws ReflectiveOperationException {
        if (type instanceof WildcardType wildcard) {
            return of(wildcard.getUpperBounds()[0]);
        } else if (type instanceof ParameterizedType generic) {
            return collection((Class<?>) generic.getRawType(), generic.getActualTypeArguments());
        }
        Class<?> raw = (Class<?>) type;
        Object known = known(raw);
        if (known != null) {
            return known;
        } else if (raw.isEnum()) {
            return raw.getEnumConstants()[number % raw.getEnumConstants().length];
        } else if (raw == Object.class) {
            return collection(List.class, String.class);
        } else if (raw.isSealed()) {
            return of(raw.getPermittedSubclasses()[0]);
        } else if (!raw.isRecord()) {
            return null;
        }
        Constructor<?> canonical = raw.getDeclaredConstructor(Stream.of(raw.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new));
        canonical.setAccessible(true);
        // A record's own constructor is checked separately, so its collections are not cleared with those of this call.
        return canonical.newInstance(new Samples(number - 1).arguments(canonical));
    }

    /** The primitive values, and the records whose components depend on each other. */
    private Object known(Class<?> type) {
        Voters voters = Voters.of(List.of(text));
        Map<Class<?>, Object> values = Map.ofEntries(
                Map.entry(boolean.class, true),
                Map.entry(int.class, number),
                Map.entry(Integer.class, number),
                Map.entry(long.class, (long) number),
                Map.entry(Long.class, (long) number),
                Map.entry(double.class, 0.5),
                Map.entry(String.class, text),
                Map.entry(Duration.class, Duration.ofSeconds(number)),
                Map.entry(Entry.class, new Entry(number, text)),
                Map.entry(HardState.class, new HardState(number, text)),
                Map.entry(Snapshot.class, new Snapshot(number, number, voters)),
                Map.entry(Voters.class, voters),
                Map.entry(Config.class, Config.of(text, List.of(text), number)),
                Map.entry(Message.class, new Message.RequestVote(number, text, "other", 0, 0)),
                Map.entry(SavedFinding.class, new SavedFinding("deviates", text)),
                Map.entry(Decision.class, new Decision.Timeout(number)),
                Map.entry(
                        Schedule.class,
                        new Schedule(Setup.of(3, number), Collections.nCopies(2, new Decision.Timeout(number)))),
                Map.entry(Setup.class, Setup.of(1, number).from(1, 1).voting(1).doing(List.of("reads"))));
        return values.get(type);
    }

    Object collection(Class<?> type, Type... elements) throws ReflectiveOperationException {
        if (type == Map.class) {
            Map<Object, Object> map = new LinkedHashMap<>();
            map.put(of(elements[0]), of(elements[1]));
            clearers.add(map::clear);
            return map;
        } else if (!Collection.class.isAssignableFrom(type)) {
            return null;
        }
        Collection<Object> collection = type == Set.class ? new LinkedHashSet<>() : new ArrayList<>();
        collection.add(of(elements[0]));
        clearers.add(collection::clear);
        return collection;
    }
}
