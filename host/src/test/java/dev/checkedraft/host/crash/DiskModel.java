package dev.checkedraft.host.crash;

import dev.checkedraft.host.crash.FileOperation.Kind;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/** A file system with the weak guarantees of POSIX: a name is durable only after an fsync of its directory. */
final class DiskModel {
    private static final class Inode {
        /** Null for a directory. */
        final FileModel file;

        final Map<String, Inode> names = new TreeMap<>();
        final Map<String, Inode> durableNames = new TreeMap<>();

        Inode(FileModel file) {
            this.file = file;
        }
    }

    /** Sets a name or, without a target, removes it. */
    private record Link(Inode directory, String name, Inode target) {
        void applyTo(Map<String, Inode> names) {
            names.compute(name, (key, before) -> target);
        }
    }

    private final Inode root = new Inode(null);
    private final Map<Integer, Inode> descriptors = new HashMap<>();
    private final List<FileModel> files = new ArrayList<>();

    /** The unsynced directory changes. Each is atomic, and an fsync of its first link's directory makes it durable. */
    private final List<List<Link>> unsynced = new ArrayList<>();

    /** Seeds the effect of a failed fsync, which must be the same in each replay. */
    private int eventCount = 0;

    static DiskModel after(List<Event> events) {
        DiskModel disk = new DiskModel();
        events.forEach(disk::apply);
        return disk;
    }

    void apply(Event event) {
        eventCount++;
        if (event instanceof Event.Eviction) {
            files.forEach(FileModel::evictCleanPages);
        } else if (event instanceof FileOperation operation) {
            Inode opened = descriptors.get(operation.descriptor());
            if (!operation.failed()) {
                perform(operation, opened);
            } else if (operation.kind() == Kind.FSYNC && opened.file != null) {
                opened.file.failFsync(new Random(new Random(eventCount).nextLong()));
            }
        }
    }

    private void perform(FileOperation operation, Inode opened) {
        String path = operation.path();
        switch (operation.kind()) {
            case OPEN -> descriptors.put(operation.descriptor(), exists(path) ? find(path) : createFile(path));
            case WRITE -> opened.file.write(operation.at(), operation.data());
            case TRUNCATE -> opened.file.truncate(operation.at());
            case FSYNC -> fsync(opened);
            case MKDIR -> unsynced.add(List.of(link(path, new Inode(null))));
            case REMOVE -> unsynced.add(List.of(link(path, null)));
            case RENAME -> {
                String target = new String(operation.data(), StandardCharsets.UTF_8);
                unsynced.add(List.of(link(target, find(path)), link(path, null)));
            }
        }
    }

    private Inode createFile(String path) {
        Inode created = new Inode(new FileModel());
        files.add(created.file);
        unsynced.add(List.of(link(path, created)));
        return created;
    }

    private void fsync(Inode inode) {
        if (inode.file != null) {
            inode.file.fsync();
        }
        Predicate<List<Link>> isCovered = change -> change.get(0).directory.equals(inode);
        unsynced.stream()
                .filter(isCovered)
                .flatMap(List::stream)
                .forEach(link -> link.applyTo(link.directory.durableNames));
        unsynced.removeIf(isCovered);
    }

    private Link link(String path, Inode target) {
        int slash = path.lastIndexOf('/');
        Link link = new Link(find(path.substring(0, slash)), path.substring(slash + 1), target);
        link.applyTo(link.directory.names);
        return link;
    }

    boolean exists(String path) {
        return find(path) != null;
    }

    boolean isDirectory(String path) {
        return find(path).file == null;
    }

    int durableSize(String path) {
        return find(path).file.durable().length;
    }

    private Inode find(String path) {
        Inode inode = root;
        for (String name : path.split("/", -1)) {
            inode = inode == null || name.isEmpty() ? inode : inode.names.get(name);
        }
        return inode;
    }

    /** What a process sees, also after another was killed. */
    Image cached() {
        return image(directory -> directory.names, FileModel::cached);
    }

    /** What is left if a power failure undoes everything that it may. */
    Image durable() {
        return image(directory -> directory.durableNames, FileModel::durable);
    }

    /** A random state that a power failure can leave. */
    Image afterPowerFailure() {
        Map<Inode, Map<String, Inode>> directories = new HashMap<>();
        Function<Inode, Map<String, Inode>> names =
                directory -> directories.computeIfAbsent(directory, key -> new TreeMap<>(key.durableNames));
        boolean keepsAllNames = Harness.RANDOM.nextInt(4) == 0;
        for (List<Link> change : unsynced) {
            if (keepsAllNames || Harness.RANDOM.nextBoolean()) {
                change.forEach(link -> link.applyTo(names.apply(link.directory)));
            }
        }
        return image(
                names,
                file -> file.afterPowerFailure(Harness.any(List.of(FileModel.Survivors.values())), Harness.RANDOM));
    }

    private Image image(Function<Inode, Map<String, Inode>> names, Function<FileModel, byte[]> content) {
        Image image = new Image(new TreeMap<>());
        collect("/", root, names, content, image);
        return image;
    }

    private static void collect(
            String path,
            Inode directory,
            Function<Inode, Map<String, Inode>> names,
            Function<FileModel, byte[]> content,
            Image image) {
        names.apply(directory).forEach((name, inode) -> {
            if (inode.file == null) {
                image.files().put(path + name + "/", new byte[0]);
                collect(path + name + "/", inode, names, content, image);
            } else {
                image.files().put(path + name, content.apply(inode.file));
            }
        });
    }
}
