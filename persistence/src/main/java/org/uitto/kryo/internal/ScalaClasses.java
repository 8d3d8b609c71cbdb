package org.uitto.kryo.internal;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import scala.Enumeration;
import scala.Product;

/**
 * Recognizes the constructs of Scala 2.13 and 3 in the classes of an application: objects, enums, lazy values and the values of
 * traits. The types of Scala 3 are recognized by name, because its library is optional. Thread-safe.
 */
public final class ScalaClasses {
    private static final String MODULE = "MODULE$";

    private static final ClassValue<Set<String>> METHOD_NAMES = new ClassValue<>() {
        @Override
        protected Set<String> computeValue(Class<?> type) {
            try {
                return Arrays.stream(type.getDeclaredMethods())
                        .map(Method::getName)
                        .filter(name -> name.contains("$"))
                        .collect(Collectors.toUnmodifiableSet());
            } catch (LinkageError _) {
                return Set.of(); // A method names a class of an absent library.
            }
        }
    };

    private static final ClassValue<Boolean> IS_ENUM_CONSTANT = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return implementsDirectly(type, "scala.runtime.EnumValue");
        }
    };

    private ScalaClasses() {}

    /** Returns whether the class is that of a Scala {@code object}, or of a Scala 3 enum case without parameters. */
    public static boolean isSingleton(Class<?> type) {
        return !isOfLibrary(type) && (moduleField(type) != null || isEnumConstant(type));
    }

    /** Returns whether the class is that of a Scala 3 enum case without parameters. Its superclass is the enum. */
    public static boolean isEnumConstant(Class<?> type) {
        return IS_ENUM_CONSTANT.get(type);
    }

    /** Returns whether the values of a class are serialized by name: it is a Scala 3 enum, or an {@code Enumeration} object. */
    public static boolean hasConstants(Class<?> type) {
        return Enumeration.class.isAssignableFrom(type)
                ? moduleField(type) != null
                : Modifier.isAbstract(type.getModifiers())
                        && implementsDirectly(type, "scala.reflect.Enum")
                        && !constantFields(type).isEmpty();
    }

    /** Returns the values of a class that {@link #hasConstants}, by {@link #nameOf name}. */
    public static Map<String, Object> constantsOf(Class<?> type) {
        Field module = moduleField(type);
        Map<String, Object> constants = new HashMap<>();
        for (Field field : module == null ? constantFields(type) : List.of(module)) {
            Object constant = new FieldModel(type, field).read(type);
            if (constant != null && (module != null || isEnumConstant(constant.getClass()))) {
                constants.put(nameOf(constant), constant);
            }
        }
        return constants;
    }

    /** Returns the declared name of an enum case; empty for an {@code Enumeration} object. */
    public static String nameOf(Object constant) {
        return isEnumConstant(constant.getClass()) ? ((Product) constant).productPrefix() : "";
    }

    /** Returns the only instance of the class of a Scala {@code object}; null for any other class. */
    public static @Nullable Object moduleOf(Class<?> type) {
        Field module = moduleField(type);
        return module == null ? null : new FieldModel(type, module).read(type);
    }

    /** Returns whether the field holds a {@code lazy val} of an application, or the flags that mark such values as computed. */
    public static boolean isLazyVal(Field field) {
        String name = field.getName();
        return !isOfLibrary(field.getDeclaringClass())
                && (name.matches("\\d*bitmap\\$.*|.*\\$lzy\\d+")
                        || METHOD_NAMES.get(field.getDeclaringClass()).contains(name + "$lzycompute"));
    }

    /** Returns whether the field holds a {@code val} of a trait, which is assigned once although the field is not final. */
    static boolean isTraitVal(Field field) {
        String setter = "$_setter_$" + field.getName() + "_$eq";
        return METHOD_NAMES.get(field.getDeclaringClass()).stream().anyMatch(name -> name.endsWith(setter));
    }

    /** Returns whether the class belongs to the Scala library. */
    public static boolean isOfLibrary(Class<?> type) {
        return type.getName().startsWith("scala.");
    }

    private static @Nullable Field moduleField(Class<?> type) {
        return !type.getName().endsWith("$")
                ? null
                : staticFields(type, type).stream()
                        .filter(field -> field.getName().equals(MODULE))
                        .findFirst()
                        .orElse(null);
    }

    /** The cases of an enum are static fields of its companion. */
    private static List<Field> constantFields(Class<?> type) {
        try {
            return staticFields(Class.forName(type.getName() + "$", false, type.getClassLoader()), type);
        } catch (ClassNotFoundException _) {
            return List.of();
        }
    }

    private static List<Field> staticFields(Class<?> owner, Class<?> type) {
        return Arrays.stream(owner.getDeclaredFields())
                .filter(field ->
                        Modifier.isStatic(field.getModifiers()) && field.getType() == type && field.trySetAccessible())
                .toList();
    }

    private static boolean implementsDirectly(Class<?> type, String name) {
        return Arrays.stream(type.getInterfaces())
                .anyMatch(each -> each.getName().equals(name));
    }
}
