/**
 * The {@code raft} commands that run the demo's nodes and send them requests.
 *
 * <p>{@code NodeCommand} runs one node, and {@code ClusterCommand} runs several, each as a {@code NodeProcess}.
 * {@code KvCommand} and {@code VotersCommand} send requests through {@code KvClient}. {@code OnlineValidation}
 * validates the nodes' traces while they run, reading them through {@code TraceParts}.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.cluster;
