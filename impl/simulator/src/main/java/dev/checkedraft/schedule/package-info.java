/**
 * Schedules: the setup of a simulated cluster, the decisions that drive it, and their text form.
 *
 * <p>Start with {@code Schedule}, {@code Setup} and {@code Decision}. A {@code Cluster} executes decisions, and its
 * {@code Network} holds the messages. {@code ScheduleText} is the parser and printer, and {@code LinkedSchedule} is the form used
 * for shrinking.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.schedule;
