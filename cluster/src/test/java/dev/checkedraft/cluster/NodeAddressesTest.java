package dev.checkedraft.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.checkedraft.cluster.server.Member;
import java.security.Security;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How {@code raft node} reads and resolves its peers' addresses. */
class NodeAddressesTest {
    @Test
    void acceptsIpv6Literals() {
        Member member = Member.parse("n1=[::1]:7101/8101").get(0);
        assertEquals("http://[::1]:8101", member.url());
        assertEquals(List.of(member), Member.parse(member.text()));
        assertThrows(IllegalArgumentException.class, () -> Member.parse("n1=[1.2]:7101/8101"));
    }

    @Test
    void cachesNamesForOneSecondUnlessTheUserHasChosen() {
        NodeCommand.shortenNameCaches();
        assertEquals("1", Security.getProperty("networkaddress.cache.ttl"));
        assertEquals("1", Security.getProperty("networkaddress.cache.negative.ttl"));
        Security.setProperty("networkaddress.cache.ttl", "5");
        NodeCommand.shortenNameCaches();
        assertEquals("5", Security.getProperty("networkaddress.cache.ttl"));
    }
}
