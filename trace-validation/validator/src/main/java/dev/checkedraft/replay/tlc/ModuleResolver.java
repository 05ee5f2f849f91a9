package dev.checkedraft.replay.tlc;

import dev.checkedraft.spec.manifest.Resources;
import java.io.File;
import java.io.IOException;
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
        byte[] standard = isModule && !Files.exists(here)
                ? Resources.find(SimpleFilenameToStream.class, STANDARD_MODULES + file)
                : null;
        if (standard != null) {
            try {
                Files.write(here, standard);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return Files.exists(here)
                ? new TLAFile(here.toString(), standard != null, this)
                : super.resolve(name, isModule);
    }
}
