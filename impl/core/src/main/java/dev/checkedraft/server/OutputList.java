package dev.checkedraft.server;

import java.util.AbstractList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.RandomAccess;

/**
 * The unmodifiable lists of an {@link Output}. Only for speed: {@link List#of} copies its array, and picks a class by its
 * length, which keeps the JIT compiler from removing the caller's iterators.
 */
final class OutputList<T> extends AbstractList<T> implements RandomAccess {
    private final T[] items;

    /** Takes over the array. */
    OutputList(T[] items) {
        this.items = items;
    }

    @Override
    public T get(int index) {
        return items[index];
    }

    @Override
    public int size() {
        return items.length;
    }

    @Override
    public Iterator<T> iterator() {
        return new Iterator<>() {
            private int position = 0;

            @Override
            public boolean hasNext() {
                return position < items.length;
            }

            @Override
            public T next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return items[position++];
            }
        };
    }
}
