package dev.checkedraft.host.message;

/**
 * A message with what its receiver needs to admit it.
 *
 * @param traced whether the sender's trace reports the message
 */
public record Envelope(ClusterStamp stamp, boolean traced, PeerMessage message) {}
