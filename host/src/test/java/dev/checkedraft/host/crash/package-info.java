/**
 * Tests a node's real files under power failures, I/O errors and corruption. A preloaded library records the file
 * operations of Java and SQLite. They are replayed on a model of a page cache and a disk, and a real node is started on
 * the states that the model can leave.
 */
package dev.checkedraft.host.crash;
