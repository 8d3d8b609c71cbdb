package org.uitto.kryo;

import com.esotericsoftware.kryo.DefaultSerializer;
import java.io.File;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.time.MonthDay;
import java.time.OffsetTime;
import java.time.Year;
import java.time.YearMonth;
import java.util.BitSet;
import java.util.Collection;
import java.util.Currency;
import java.util.Date;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.ClassPathIndex;
import org.uitto.kryo.internal.ProtobufMessages;
import org.uitto.kryo.internal.ScalaClasses;
import org.uitto.kryo.internal.schema.RegisteredType;
import org.uitto.kryo.internal.schema.RegistrationTable;
import scala.Product;

/**
 * Finds the classes without an id that some classes declare: themselves, the types of their fields, the members of sealed families, and
 * so on. Loads classes, but initializes none. For a single use.
 */
final class DeclaredClasses {
    /** The value classes of the JDK that have a serializer, but no built-in id. */
    static final Set<Class<?>> JDK_VALUES = Set.of(
            BitSet.class,
            Currency.class,
            Date.class,
            File.class,
            Locale.class,
            MonthDay.class,
            OffsetTime.class,
            Pattern.class,
            URI.class,
            Year.class,
            YearMonth.class);

    private final RegistrationTable explicit;
    private final boolean searchesClassPath;
    private final Set<Class<?>> visited = new HashSet<>();
    private final Set<Class<?>> found = new LinkedHashSet<>();

    private DeclaredClasses(RegistrationTable explicit, boolean searchesClassPath) {
        this.explicit = explicit;
        this.searchesClassPath = searchesClassPath;
    }

    /** @param searchesClassPath whether to include the cases of Scala's sealed traits, which no class file lists */
    static Set<Class<?>> by(Collection<Class<?>> roots, RegistrationTable explicit, boolean searchesClassPath) {
        DeclaredClasses search = new DeclaredClasses(explicit, searchesClassPath);
        roots.forEach(search::visit);
        return search.found;
    }

    /** Returns whether objects of exactly this class can be written under its name. */
    static boolean canBeNamed(Class<?> type) {
        if (type.isArray()) {
            return RegistrationHints.hasStableName(type);
        } else if (!RegistrationHints.hasStableName(type) || ScalaClasses.isEnumConstant(type)) {
            return false;
        } else if (type.isEnum() || ScalaClasses.hasConstants(type)) {
            return true;
        } else if (Modifier.isAbstract(type.getModifiers())) {
            return false;
        } else if (isOfLibrary(type)) {
            return JDK_VALUES.contains(type) || type.getPackageName().equals("java.time");
        }
        // A serializer of its own writes no schema, so another class with the same id would go unnoticed.
        return !Throwable.class.isAssignableFrom(type)
                && !ProtobufMessages.includes(type)
                && !type.isAnnotationPresent(DefaultSerializer.class)
                && !com.esotericsoftware.kryo.KryoSerializable.class.isAssignableFrom(type);
    }

    private static boolean isOfLibrary(Class<?> type) {
        return !KryoSerializable.class.isAssignableFrom(type)
                && !type.isRecord()
                && ClassPathIndex.isLibraryClass(type);
    }

    private void visit(Class<?> type) {
        if (type.isPrimitive() || !visited.add(type)) {
            return;
        }
        try {
            RegisteredType registered = explicit.of(type);
            boolean isNamed = registered == null && canBeNamed(type);
            boolean isBaseType = registered == null && Modifier.isAbstract(type.getModifiers());
            if (type.isArray()) {
                visit(type.getComponentType());
            } else if (!ClassModel.isJdk(type)
                    && !isOfLibrary(type)
                    && (isNamed
                            || isBaseType
                            || (registered != null && NamedClasses.hasDefaultSerializer(registered)))) {
                visitParts(type);
            }
            if (isNamed) {
                found.add(type);
            }
        } catch (LinkageError | TypeNotPresentException _) {
            // It needs an absent library, so no value has this class.
        }
    }

    private void visitParts(Class<?> type) {
        ClassModel.of(type).declaredClasses().toList().forEach(this::visit);
        if (searchesClassPath && !type.isSealed() && !type.isEnum() && Modifier.isAbstract(type.getModifiers())) {
            ClassPathIndex.subtypesOf(type, type.getClassLoader()).stream()
                    .filter(Product.class::isAssignableFrom)
                    .forEach(this::visit);
        }
    }
}
