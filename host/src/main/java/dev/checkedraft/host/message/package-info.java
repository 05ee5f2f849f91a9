/**
 * The messages that nodes exchange, and their binary encoding.
 *
 * <p>Read {@code PeerMessage} first, which lists all messages. A replica sends one through its {@code Transport}, which
 * wraps it in an {@code Envelope} with a {@code ClusterStamp} and hands it to the {@code Network}. {@code MessageCodec}
 * encodes and decodes it.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.host.message;
