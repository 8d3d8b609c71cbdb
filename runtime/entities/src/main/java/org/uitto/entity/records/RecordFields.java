package org.uitto.entity.records;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.uitto.kryo.Formerly;
import org.uitto.kryo.Removed;

/**
 * The paths of the fields of a record class, such as {@code address.city.}, under their first names. They show why two releases read a value
 * differently: a migration or a declared removal is intended, and an unknown field would be lost.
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

    List<String> paths() {
        return List.copyOf(present);
    }

    /** Returns those of another release's {@link #paths} that this class neither has nor has removed. */
    List<String> unknownAmong(List<String> others) {
        return others.stream()
                .filter(path -> path.endsWith(UNDECLARED) || !present.contains(path))
                .filter(path -> removed.stream().noneMatch(path::startsWith))
                .map(path -> path.replaceFirst("\\.$", ""))
                .toList();
    }

    private void add(Type type, String path) {
        if (type instanceof ParameterizedType generic) {
            add(generic.getRawType(), path);
            Type[] arguments = generic.getActualTypeArguments();
            for (int i = 0; i < arguments.length; i++) {
                add(arguments[i], path + i + ".");
            }
        } else if (!(type instanceof Class<?> plain) || plain == Object.class) {
            present.add(path + UNDECLARED);
        } else if (plain.isArray()) {
            add(plain.getComponentType(), path);
        } else if (!plain.isEnum() && !plain.getPackageName().startsWith("java.") && enclosing.add(plain)) {
            addContents(plain, path);
            enclosing.remove(plain);
        }
    }

    private void addContents(Class<?> type, String path) {
        if (type.isRecord()) {
            Removed gone = type.getAnnotation(Removed.class);
            Stream.of(gone == null ? new String[0] : gone.value()).forEach(name -> removed.add(path + name + "."));
            for (RecordComponent component : type.getRecordComponents()) {
                Formerly former = component.getAnnotation(Formerly.class);
                String own = path + (former == null ? component.getName() : former.value()[0]) + ".";
                present.add(present.contains(own) ? own + UNDECLARED : own); // A new field may reuse a name.
                add(component.getGenericType(), own);
            }
        } else if (type.isInterface() && type.isSealed()) {
            Stream.of(type.getPermittedSubclasses()).forEach(each -> add(each, path + each.getSimpleName() + "."));
        } else {
            present.add(path + UNDECLARED);
        }
    }
}
