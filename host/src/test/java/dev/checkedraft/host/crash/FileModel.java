package dev.checkedraft.host.crash;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.IntPredicate;

/** A file in the page cache and on the disk. The disk writes each sector atomically, and in any order until an fsync. */
final class FileModel {
    static final int SECTOR = 512;
    static final int PAGE = 4096;

    /** Which of the unsynced writes survive a power failure. */
    enum Survivors {
        NONE,
        ALL,
        PREFIX,
        ALL_BUT_ONE_SECTOR,
        SOME_PAGES,
        SOME_SECTORS,
        /** As before, and the file has grown over blocks that hold garbage. */
        SOME_SECTORS_OVER_GARBAGE
    }

    /** One version of a dirty page; without bytes, a truncation. */
    @SuppressWarnings("ArrayRecordComponent") // it is never compared
    private record Change(int at, byte[] page) {}

    private static final class Content {
        private byte[] bytes;
        private int size;

        Content(byte[] bytes) {
            this.bytes = bytes;
            size = bytes.length;
        }

        void resize(int newSize) {
            if (newSize > bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.max(newSize, 2 * bytes.length));
            } else if (newSize < size) {
                Arrays.fill(bytes, newSize, size, (byte) 0);
            }
            size = newSize;
        }

        void write(int at, byte[] data, int from, int length) {
            resize(Math.max(size, at + length));
            System.arraycopy(data, from, bytes, at, length);
        }

        void apply(Change change, IntPredicate keepsSectorAt) {
            if (change.page == null) {
                resize(keepsSectorAt.test(change.at) ? change.at : size);
                return;
            }
            for (int from = 0; from < change.page.length; from += SECTOR) {
                if (keepsSectorAt.test(change.at + from)) {
                    write(change.at + from, change.page, from, Math.min(SECTOR, change.page.length - from));
                }
            }
        }

        byte[] copy() {
            return Arrays.copyOf(bytes, size);
        }
    }

    private Content cache = new Content(new byte[0]);
    private final Content disk = new Content(new byte[0]);
    private final List<Change> unsynced = new ArrayList<>();

    void write(int at, byte[] data) {
        cache.write(at, data, 0, data.length);
        for (int page = at / PAGE * PAGE; page < at + data.length; page += PAGE) {
            unsynced.add(new Change(page, Arrays.copyOfRange(cache.bytes, page, Math.min(page + PAGE, cache.size))));
        }
    }

    void truncate(int size) {
        cache.resize(size);
        unsynced.add(new Change(size, null));
    }

    void fsync() {
        writeBack(disk);
        unsynced.clear();
    }

    /** As on Linux, the pages are clean afterwards, and no later fsync writes them. Each may have reached the disk. */
    void failFsync(Random random) {
        boolean writesSome = random.nextBoolean() && unsynced.stream().allMatch(change -> change.page != null);
        for (Change change : unsynced) {
            if (writesSome && random.nextBoolean()) {
                disk.apply(change, at -> true);
            }
        }
        unsynced.removeIf(change -> change.page != null);
    }

    void evictCleanPages() {
        Content reread = new Content(disk.copy());
        writeBack(reread);
        cache = reread;
    }

    private void writeBack(Content target) {
        unsynced.forEach(change -> target.apply(change, at -> true));
        target.resize(cache.size);
    }

    byte[] cached() {
        return cache.copy();
    }

    byte[] durable() {
        return disk.copy();
    }

    byte[] afterPowerFailure(Survivors survivors, Random random) {
        if (unsynced.isEmpty() || survivors == Survivors.NONE) {
            return disk.copy();
        }
        Content left = new Content(disk.copy());
        if (survivors == Survivors.SOME_SECTORS_OVER_GARBAGE && cache.size > left.size) {
            byte[] garbage = new byte[cache.size - left.size];
            random.nextBytes(garbage);
            left.write(left.size, garbage, 0, garbage.length);
        }
        int chosen = random.nextInt(unsynced.size());
        int lostSector = unsynced.get(chosen).at + random.nextInt(PAGE / SECTOR) * SECTOR;
        double share = random.nextBoolean() ? 0.5 : 0.9;
        for (Change change : survivors == Survivors.PREFIX ? unsynced.subList(0, chosen) : unsynced) {
            boolean keepsPage = random.nextDouble() < share;
            left.apply(change, at -> switch (survivors) {
                case ALL_BUT_ONE_SECTOR -> at != lostSector;
                case SOME_PAGES -> keepsPage;
                case SOME_SECTORS, SOME_SECTORS_OVER_GARBAGE -> random.nextDouble() < share;
                default -> true;
            });
        }
        if (random.nextBoolean()) {
            left.resize(Math.max(left.size, cache.size)); // The size may precede the data.
        }
        return left.copy();
    }
}
