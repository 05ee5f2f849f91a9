package jraft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import dev.checkedraft.core.Voters;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;

/**
 * Reads and changes the members of a node. sofa-jraft refuses to turn a learner into a voter, or a voter into a
 * learner, in one change. So this class does what an operator would do: it removes the server, and adds it again.
 */
final class JRaftMembers {
    private final NodeImpl node;

    /** The servers that are learners whenever they are no voters. */
    private final List<PeerId> mayLearn;

    JRaftMembers(NodeImpl node, List<PeerId> mayLearn) {
        this.node = node;
        this.mayLearn = mayLearn;
    }

    /** @param oldPeers empty except in joint consensus */
    static Voters voters(List<PeerId> peers, List<PeerId> oldPeers) {
        return new Voters(Stream.of(peers, oldPeers)
                .filter(set -> !set.isEmpty())
                .map(set -> set.stream().map(JRaftServer::name).toList())
                .toList());
    }

    /** Parses the servers of a message or a snapshot. */
    static List<PeerId> peers(List<String> addresses) {
        return addresses.stream().map(PeerId::parsePeer).toList();
    }

    /** The voters that the node goes by. Its public methods omit the old ones of joint consensus. */
    Voters voters() {
        try {
            Method getConf = NodeImpl.class.getDeclaredMethod("getConf");
            getConf.setAccessible(true);
            ConfigurationEntry entry = (ConfigurationEntry) getConf.invoke(node);
            return voters(entry.getConf().getPeers(), entry.getOldConf().getPeers());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of sofa-jraft lacks NodeImpl.getConf", e);
        }
    }

    /** Asks for the set of {@code next} that is new. The node enters and leaves joint consensus by itself. */
    void change(Voters next) {
        List<List<String>> current = voters().sets();
        next.sets().stream()
                .filter(set -> !current.contains(set))
                .findFirst()
                .ifPresent(
                        set -> changePeers(set.stream().map(JRaftServer::peer).toList()));
    }

    private void changePeers(List<PeerId> peers) {
        List<PeerId> learners = node.getCurrentConf().listLearners();
        List<PeerId> promoted = learners.stream().filter(peers::contains).toList();
        if (promoted.isEmpty()) {
            node.changePeers(new Configuration(peers, learners), null);
        } else {
            node.removeLearners(promoted, status -> {
                if (status.isOk()) {
                    changePeers(peers);
                }
            });
        }
    }

    /** The servers that a leader has yet to add as learners. */
    List<PeerId> missingLearners() {
        Configuration members = node.getCurrentConf();
        return mayLearn.stream()
                .filter(peer ->
                        !members.contains(peer) && !members.getLearners().contains(peer))
                .toList();
    }
}
