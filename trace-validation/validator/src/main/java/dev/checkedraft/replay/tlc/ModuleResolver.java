package dev.checkedraft.replay.tlc;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import util.SimpleFilenameToStream;

/**
 * Resolves TLA+ modules and configurations, looking first in one directory. TLC's default resolver starts with the
 * current working directory. It also unpacks the standard modules into the shared temporary directory and deletes them
 * at exit, so concurrent JVMs can delete each other's files.
 */
public final class ModuleResolver extends SimpleFilenameToStream {
    private static final String STANDARD_MODULES = "/tla2sany/StandardModules/";

    private final Path folder;

    public ModuleResolver(Path folder) {
        super(folder.toString());
        this.folder = folder;
    }

    @Override
    public File resolve(String name, boolean isModule) {
        String file = isModule && !name.endsWith(".tla") ? name + ".tla" : name;
        Path here = folder.resolve(file);
        boolean isStandard = false;
        if (isModule && !Files.exists(here)) {
            try (InputStream in = SimpleFilenameToStream.class.getResourceAsStream(STANDARD_MODULES + file)) {
                if (in != null) {
                    Files.copy(in, here);
                    isStandard = true;
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return Files.exists(here) ? new TLAFile(here.toString(), isStandard, this) : super.resolve(name, isModule);
    }
}
