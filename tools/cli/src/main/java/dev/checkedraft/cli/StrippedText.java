package dev.checkedraft.cli;

import picocli.CommandLine.ITypeConverter;

/** Removes the blanks around an option's value, or around each element of a list such as "a, b". */
public final class StrippedText implements ITypeConverter<String> {
    @Override
    public String convert(String value) {
        return value.strip();
    }
}
