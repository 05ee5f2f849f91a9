/** Plants bugs in the Java core, and checks that the project's tests and checkers find them. */
package dev.checkedraft.plantedbugs;
