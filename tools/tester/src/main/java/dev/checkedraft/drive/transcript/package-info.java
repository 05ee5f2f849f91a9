/**
 * Records an adapter's inputs and answers for one schedule, and replays them without the implementation.
 *
 * <p>{@code Recorder} produces a {@code RunTranscript}, {@code TranscriptText} is its file format, and {@code Playback} replays
 * it.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.drive.transcript;
