package dev.checkedraft.host.message;

/**
 * A message, with the metadata that its receiver checks before handling it.
 *
 * @param stamp identifies the sender's cluster
 * @param traced whether the sender's trace reports the message
 */
public record Envelope(ClusterStamp stamp, boolean traced, PeerMessage message) {}
