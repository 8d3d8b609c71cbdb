package org.uitto.kryo.internal;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.util.function.Consumer;

/** Reads the class files of loaded classes. */
final class ClassFiles {
    static final ClassFile PARSER =
            ClassFile.of(ClassFile.DebugElementsOption.DROP_DEBUG, ClassFile.LineNumbersOption.DROP_LINE_NUMBERS);

    private ClassFiles() {}

    /** Passes the class file of {@code type} to {@code reader}, and returns whether it could be read. */
    static boolean read(Class<?> type, Consumer<ClassModel> reader) {
        try (InputStream file = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            if (file != null) {
                reader.accept(PARSER.parse(file.readAllBytes()));
            }
            return file != null;
        } catch (IOException | RuntimeException _) {
            return false; // The parser is lazy, so it may also fail inside the reader.
        }
    }

    /** Returns the name that {@code Class.forName} takes. */
    static String binaryName(ClassEntry type) {
        return type.asInternalName().replace('/', '.');
    }

    /** Returns the name and the descriptor, such as {@code size()I}. */
    static String signature(MethodModel method) {
        return method.methodName().stringValue() + method.methodType().stringValue();
    }

    /** Returns {@code owner.name}, with the owner in the JVM's internal form. */
    static String qualifiedName(MemberRefEntry member) {
        return member.owner().asInternalName() + "." + member.name().stringValue();
    }
}
