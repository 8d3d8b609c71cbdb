package org.uitto.entity.records;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.uitto.kryo.Formerly;
import org.uitto.kryo.Removed;

/**
 * The paths of the fields of a record class, such as {@code address.city.}, under their first names. They show why two releases read a value
 * differently: a migration is intended, and so is a removal that the leader declares. Any other field that the caller lacks would be lost.
 */
final class RecordFields {
    /** Stands for the contents of a field whose declared type does not show them. No caller is known to have all of them. */
    private static final String UNDECLARED = "*";

    private final Set<String> present = new TreeSet<>();
    private final Set<String> removed = new TreeSet<>();
    private final Set<Class<?>> enclosing = new HashSet<>();

    RecordFields(Class<?> type) {
        add(type, "");
    }

    /** Returns the fields whose values an update must keep. */
    List<String> paths() {
        return present.stream()
                .filter(path -> removed.stream().noneMatch(path::startsWith))
                .toList();
    }

    /** Returns those of another release's {@link #paths} that this class lacks. Its own {@code @Removed} does not count, because it may be rolled back. */
    List<String> unknownAmong(List<String> others) {
        return others.stream()
                .filter(path -> path.endsWith(UNDECLARED) || !present.contains(path))
                .map(path -> path.replaceFirst("\\.$", ""))
                .toList();
    }

    private void add(Type type, String path) {
        if (type instanceof ParameterizedType generic) {
            Class<?> raw = (Class<?>) generic.getRawType();
            if (raw.isInterface()
                    && !raw.isSealed()
                    && !Iterable.class.isAssignableFrom(raw)
                    && !Map.class.isAssignableFrom(raw)) {
                present.add(path + UNDECLARED);
            } else {
                addClass(raw, path);
            }
            Type[] arguments = generic.getActualTypeArguments();
            for (int i = 0; i < arguments.length; i++) {
                add(arguments[i], path + i + ".");
            }
        } else if (!(type instanceof Class<?> plain) || hidesContents(plain)) {
            present.add(path + UNDECLARED);
        } else if (plain.isArray()) {
            add(plain.getComponentType(), path);
        } else {
            addClass(plain, path);
        }
    }

    /** Returns true for a raw type, and for a JDK type that an application's record may have. */
    private static boolean hidesContents(Class<?> type) {
        return type.getTypeParameters().length > 0
                || type == Object.class
                || type == Record.class
                || (type.isInterface() && !type.isSealed());
    }

    private void addClass(Class<?> plain, String path) {
        if (!plain.isEnum() && !plain.getPackageName().startsWith("java.") && enclosing.add(plain)) {
            addContents(plain, path);
            enclosing.remove(plain);
        }
    }

    private void addContents(Class<?> type, String path) {
        if (type.isRecord()) {
            Removed gone = type.getAnnotation(Removed.class);
            List<String> listed = gone == null ? List.of() : List.of(gone.value());
            for (RecordComponent component : type.getRecordComponents()) {
                Formerly former = component.getAnnotation(Formerly.class);
                String own = path + (former == null ? component.getName() : former.value()[0]) + ".";
                if (!present.add(own)) { // A new field may reuse a name.
                    present.add(own + UNDECLARED);
                    removed.remove(own);
                } else if (listed.contains(component.getName())) {
                    removed.add(own);
                }
                add(component.getGenericType(), own);
            }
        } else if (type.isInterface() && type.isSealed()) {
            Stream.of(type.getPermittedSubclasses()).forEach(each -> addClass(each, path + each.getSimpleName() + "."));
        } else {
            present.add(path + UNDECLARED);
        }
    }
}
