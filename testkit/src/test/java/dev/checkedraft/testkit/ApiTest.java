package dev.checkedraft.testkit;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that the public API stays compatible: the classes that docs/API.md lists, and all classes in their signatures.
 * Removing a signature fails the build. A new one must be added to api.txt with {@code -Draft.rewrite=true}.
 */
class ApiTest {
    private static final Path PAGE = Path.of("..", "docs", "API.md");
    private static final Path GOLDEN = Path.of("api.txt");
    private static final String OURS = "dev.checkedraft.";

    /** Internal types. Signatures that contain them are internal, too. */
    private static final Pattern INTERNAL =
            Pattern.compile("\\b(tlc|explore)\\.[A-Z]|explain\\.Reason|replay\\.SpecState|validate\\.ServerView"
                    + "|explain\\.SentMessage|drive\\.StepRecord|ConformReport\\.Place|server\\.StepObserver"
                    + "|host\\.(disk|net|replica)\\.|spec\\.variant\\.");

    /** Methods of every class or every enum. */
    private static final Pattern IMPLICIT = Pattern.compile("boolean equals\\(Object\\)|int hashCode\\(\\)"
            + "|String toString\\(\\)|static \\S+ valueOf\\(String\\)|static \\S+ values\\(\\)");

    /** A class in the first column of a table, by its name below dev.checkedraft. */
    private static final Pattern LISTED =
            Pattern.compile("`([a-z.]+\\.[A-Z]\\w+)`(?=[^|\n]*\\|[^|\n]*\\|$)", Pattern.MULTILINE);

    @Test
    void publicSignaturesStay() throws IOException, ClassNotFoundException {
        Set<String> current = signatures(listed(), Class::getDeclaredMethods);
        Set<String> golden = new TreeSet<>(Files.readAllLines(GOLDEN));
        Set<String> removed = without(golden, current);
        // Compiled programs still work with a method that has moved to a supertype, or has been given a body.
        Set<String> callable = signatures(listed(), Class::getMethods);
        removed.removeIf(line -> callable.contains(line.replace(" abstract ", " ")));
        assertEquals(
                Set.of(),
                removed,
                "removed from the public API, which breaks programs that use it; if that is intended, remove the lines"
                        + " from api.txt");
        Set<String> added = without(current, golden);
        added.removeIf(line -> isFurtherConstructor(line, golden));
        List<String> newObligations =
                added.stream().filter(line -> isNewObligation(line, golden)).toList();
        assertEquals(
                List.of(),
                newObligations,
                "new abstract methods of an interface that users implement: give them a default");
        if (Boolean.getBoolean("raft.rewrite")) {
            golden.addAll(added);
            Files.write(GOLDEN, golden);
        } else {
            assertEquals(Set.of(), added, "new in the public API: add them with -Draft.rewrite=true");
        }
    }

    /** The constructors and methods that api.txt lists for public types. */
    static List<Executable> calls() throws IOException, ClassNotFoundException {
        List<String> lines = Files.readAllLines(GOLDEN);
        List<Executable> calls = new ArrayList<>();
        for (String name :
                lines.stream().map(line -> line.split(" ", 2)[0]).distinct().toList()) {
            Class<?> type = Class.forName(OURS + name.replaceAll("(?<=[A-Z]\\w{0,99})\\.", "\\$"));
            for (Member member : members(type, type.getDeclaredMethods())) {
                if (Modifier.isPublic(type.getModifiers())
                        && member instanceof Executable call
                        && lines.contains(name + ' ' + signature(member, new HashSet<>()))) {
                    calls.add(call);
                }
            }
        }
        return calls;
    }

    /** The Javadoc of each package says whether it has public API. */
    @Test
    void packagesSayWhetherTheyAreInternal() throws IOException {
        String api = Files.readString(GOLDEN);
        int packages = 0;
        try (Stream<Path> files = Files.walk(Path.of(".."))) {
            for (Path file : files.filter(path -> path.endsWith("package-info.java")
                            && path.toString().contains("/src/main/java/dev/"))
                    .toList()) {
                String text = Files.readString(file);
                String name = text.substring(text.lastIndexOf(OURS) + OURS.length(), text.lastIndexOf(';'));
                boolean used = Pattern.compile("^" + Pattern.quote(name) + "\\.[A-Z]", Pattern.MULTILINE)
                        .matcher(api)
                        .find();
                String sentence = used ? "What API.md does not list is internal." : "Internal: see API.md.";
                assertTrue(text.contains(sentence), () -> file + " must say: " + sentence);
                packages++;
            }
        }
        assertTrue(packages > 30, "packages: " + packages);
    }

    /** A new field brings a new constructor, which is not promised: the next field could not replace it. */
    private static boolean isFurtherConstructor(String line, Set<String> golden) {
        String start = line.substring(0, line.indexOf(' ')) + " new(";
        return line.startsWith(start) && golden.stream().anyMatch(known -> known.startsWith(start));
    }

    /** Whether a signature is a new abstract method of an existing interface. */
    private static boolean isNewObligation(String line, Set<String> golden) {
        String type = line.substring(0, line.indexOf(' '));
        return line.contains(" abstract ") && golden.stream().anyMatch(known -> known.startsWith(type + " interface"));
    }

    private static Set<Class<?>> listed() throws IOException, ClassNotFoundException {
        Set<Class<?>> listed = new HashSet<>();
        for (String name : LISTED.matcher(Files.readString(PAGE))
                .results()
                .map(row -> row.group(1))
                .toList()) {
            listed.add(Class.forName(OURS + name));
        }
        assertTrue(listed.size() > 20, listed::toString);
        return listed;
    }

    /** The signatures of these classes, and of all classes in their signatures. */
    private static Set<String> signatures(Set<Class<?>> listed, Function<Class<?>, Method[]> methods) {
        Set<String> lines = new TreeSet<>();
        Set<Class<?>> seen = new HashSet<>(listed);
        Deque<Class<?>> queue = new ArrayDeque<>(listed);
        while (!queue.isEmpty()) {
            Class<?> type = queue.remove();
            Set<Class<?>> used = new HashSet<>();
            lines.add(name(type) + ' ' + kind(type, used));
            for (Member member : members(type, methods.apply(type))) {
                Set<Class<?>> inSignature = new HashSet<>();
                String signature = signature(member, inSignature);
                if (!INTERNAL.matcher(signature).find()
                        && !IMPLICIT.matcher(signature).matches()) {
                    lines.add(name(type) + ' ' + signature);
                    used.addAll(inSignature);
                }
            }
            used.stream()
                    .filter(other -> other.getName().startsWith(OURS) && seen.add(other))
                    .forEach(queue::add);
        }
        return lines;
    }

    private static String kind(Class<?> type, Set<Class<?>> used) {
        String kind = type.isInterface() ? "interface" : type.isRecord() ? "record" : type.isEnum() ? "enum" : "class";
        List<Type> above = new ArrayList<>(List.of(type.getGenericInterfaces()));
        if (kind.equals("class") && type.getSuperclass() != Object.class) {
            above.add(0, type.getGenericSuperclass());
        }
        if (type.isSealed()) {
            Arrays.stream(type.getPermittedSubclasses())
                    .filter(subclass -> Modifier.isPublic(subclass.getModifiers()))
                    .forEach(used::add);
        }
        above.forEach(each -> collect(each, used));
        return kind + (above.isEmpty() ? "" : " of " + list(above.toArray(Type[]::new)));
    }

    private static List<Member> members(Class<?> type, Method[] methods) {
        return Stream.<Member>concat(
                        Stream.concat(
                                Arrays.stream(type.getDeclaredConstructors()), Arrays.stream(type.getDeclaredFields())),
                        Arrays.stream(methods))
                .filter(member -> !member.isSynthetic()
                        && member.getDeclaringClass().getName().startsWith(OURS))
                .filter(member -> Modifier.isPublic(member.getModifiers())
                        || (Modifier.isProtected(member.getModifiers()) && !Modifier.isFinal(type.getModifiers())))
                .toList();
    }

    private static String signature(Member member, Set<Class<?>> used) {
        String modifiers = Modifier.toString(member.getModifiers() & (Modifier.STATIC | Modifier.ABSTRACT));
        String start = modifiers.isEmpty() ? "" : modifiers + ' ';
        if (member instanceof Field field) {
            collect(field.getGenericType(), used);
            return start + name(field.getGenericType()) + ' ' + field.getName();
        }
        Executable call = (Executable) member;
        Arrays.stream(call.getGenericParameterTypes()).forEach(type -> collect(type, used));
        Arrays.stream(call.getGenericExceptionTypes()).forEach(type -> collect(type, used));
        String returned = "new";
        if (call instanceof Method method) {
            collect(method.getGenericReturnType(), used);
            returned = name(method.getGenericReturnType()) + ' ' + method.getName();
        }
        String thrown = list(call.getGenericExceptionTypes());
        return start
                + returned
                + '('
                + list(call.getGenericParameterTypes())
                + ')'
                + (thrown.isEmpty() ? "" : " throws " + thrown);
    }

    private static String list(Type[] types) {
        return Arrays.stream(types).map(ApiTest::name).collect(joining(", "));
    }

    /** The name of a type, without the most common packages. */
    private static String name(Type type) {
        return type.getTypeName()
                .replace(OURS, "")
                .replaceAll("\\bjava\\.(lang|util|util\\.function|io|nio\\.file)\\.(?=[A-Z])", "")
                .replace('$', '.');
    }

    private static void collect(Type type, Set<Class<?>> used) {
        if (type instanceof Class<?> known) {
            used.add(known.isArray() ? known.getComponentType() : known);
        } else if (type instanceof ParameterizedType generic) {
            collect(generic.getRawType(), used);
            Arrays.stream(generic.getActualTypeArguments()).forEach(each -> collect(each, used));
        } else if (type instanceof GenericArrayType array) {
            collect(array.getGenericComponentType(), used);
        } else if (type instanceof WildcardType wildcard) {
            Arrays.stream(wildcard.getUpperBounds()).forEach(each -> collect(each, used));
        } else if (type instanceof TypeVariable<?> variable) {
            Arrays.stream(variable.getBounds()).forEach(each -> collect(each, used));
        }
    }

    private static Set<String> without(Set<String> all, Set<String> others) {
        Set<String> rest = new TreeSet<>(all);
        rest.removeAll(others);
        return rest;
    }
}
