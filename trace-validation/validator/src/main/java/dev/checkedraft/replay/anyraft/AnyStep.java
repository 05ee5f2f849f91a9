package dev.checkedraft.replay.anyraft;

import dev.checkedraft.replay.tlc.PackedMessage;
import java.util.List;
import tlc2.tool.TLCState;

/** A step that agrees with everything the event reports. */
public record AnyStep(TLCState after, List<PackedMessage> sent) {}
