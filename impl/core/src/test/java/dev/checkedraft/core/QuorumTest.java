package dev.checkedraft.core;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.LongStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Majorities (section 5.2), compared with naive versions that count one by one. */
class QuorumTest {

    @ParameterizedTest(name = "of {0}: {1}")
    @CsvSource({"1, 1", "2, 2", "3, 2", "4, 3", "5, 3", "6, 4", "7, 4", "8, 5", "9, 5"})
    void majorityIsMoreThanHalf(int clusterSize, int leastMajority) {
        for (int count = 0; count <= clusterSize; count++) {
            assertEquals(count >= leastMajority, Quorum.isMajority(count, clusterSize));
        }
    }

    /**
     * Section 5.2: any two majorities share a server, so a term cannot have two leaders. Checks every pair of subsets.
     */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
    void anyTwoMajoritiesIntersect(int clusterSize) {
        int subsets = 1 << clusterSize;
        for (int a = 0; a < subsets; a++) {
            for (int b = 0; b < subsets; b++) {
                boolean majorities = Quorum.isMajority(Integer.bitCount(a), clusterSize)
                        && Quorum.isMajority(Integer.bitCount(b), clusterSize);
                assertTrue(!majorities || (a & b) != 0);
            }
        }
    }

    /**
     * At most one of two complementary sets of servers is a majority, and one of them is, unless they are equally
     * large.
     */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
    void complementOfMajorityIsNoMajority(int clusterSize) {
        for (int count = 0; count <= clusterSize; count++) {
            boolean both = Quorum.isMajority(count, clusterSize) && Quorum.isMajority(clusterSize - count, clusterSize);
            boolean neither =
                    !Quorum.isMajority(count, clusterSize) && !Quorum.isMajority(clusterSize - count, clusterSize);
            assertTrue(!both);
            assertEquals(2 * count == clusterSize, neither, "only an even split leaves none");
        }
    }

    /** Small values, so that many are equal. */
    @Property
    void majorityIndexIsHighestIndexOfMajority(
            @ForAll @Size(min = 1, max = 9) List<@LongRange(min = 0, max = 6) Long> lastIndexes) {
        long[] array = lastIndexes.stream().mapToLong(Long::longValue).toArray();

        assertEquals(countedOneByOne(array), Quorum.majorityIndex(array));
    }

    @Test
    void majorityIndexDoesNotModifyItsInput() {
        long[] lastIndexes = {5, 1, 3};

        assertEquals(3, Quorum.majorityIndex(lastIndexes));
        assertArrayEquals(new long[] {5, 1, 3}, lastIndexes);
    }

    private static long countedOneByOne(long[] lastIndexes) {
        long highest = 0;
        for (long index = 1; index <= LongStream.of(lastIndexes).max().orElse(0); index++) {
            int holders = 0;
            for (long last : lastIndexes) {
                holders += last >= index ? 1 : 0;
            }
            if (2 * holders > lastIndexes.length) {
                highest = index;
            }
        }
        return highest;
    }
}
