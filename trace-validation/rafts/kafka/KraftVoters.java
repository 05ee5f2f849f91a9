package org.apache.kafka.raft;

import dev.checkedraft.core.Voters;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.feature.SupportedVersionRange;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKey;
import org.apache.kafka.common.message.VotersRecord;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.server.common.Feature;
import org.apache.kafka.server.common.KRaftVersion;

/** How KRaft identifies and describes a server. The server n2 has the id 2, and its name as its host. */
final class KraftVoters {
    static final ListenerName LISTENER = new ListenerName("CONTROLLER");
    static final SupportedVersionRange VERSIONS = Feature.KRAFT_VERSION.supportedVersionRange();

    private KraftVoters() {}

    static String name(int id) {
        return "n" + id;
    }

    static int id(String name) {
        return Integer.parseInt(name.substring(1));
    }

    static ReplicaKey key(String name) {
        return ReplicaKey.of(id(name), new Uuid(7, id(name)));
    }

    static InetSocketAddress address(String name) {
        return InetSocketAddress.createUnresolved(name, 9093);
    }

    static Endpoints endpoints(String name) {
        return Endpoints.fromInetSocketAddresses(Map.of(LISTENER, address(name)));
    }

    static VoterSet voterSet(List<String> names) {
        return VoterSet.fromMap(names.stream()
                .collect(Collectors.toMap(
                        KraftVoters::id, name -> VoterSet.VoterNode.of(key(name), endpoints(name), VERSIONS))));
    }

    static Voters voters(VotersRecord record) {
        return Voters.of(
                record.voters().stream().map(voter -> name(voter.voterId())).toList());
    }

    /** What a server tells a leader that is about to make it a voter. Kafka answers that outside of KRaft. */
    static ApiVersionsResponseData apiVersions() {
        ApiVersionsResponseData response = new ApiVersionsResponseData();
        response.supportedFeatures()
                .add(new SupportedFeatureKey()
                        .setName(KRaftVersion.FEATURE_NAME)
                        .setMinVersion(VERSIONS.min())
                        .setMaxVersion(VERSIONS.max()));
        return response;
    }
}
