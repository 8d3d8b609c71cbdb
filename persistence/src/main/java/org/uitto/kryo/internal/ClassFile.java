package org.uitto.kryo.internal;

import com.esotericsoftware.asm.ClassReader;
import com.esotericsoftware.asm.ClassVisitor;
import com.esotericsoftware.asm.Opcodes;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The class names in a class file of any version (JVM specification, sections 4.1 and 4.4). */
final class ClassFile {
    private static final int VERSION_OFFSET = 7;
    private static final int CLASS_TAG = 7;

    private final ByteBuffer bytes;

    /** The position of each entry of the constant pool. */
    private final int[] entries;

    /** The position of the class's own index, which the supertypes follow. */
    private final int header;

    /** Throws an {@code IOException} or a {@code RuntimeException} if the bytes are not a class file. */
    ClassFile(byte[] content) throws IOException {
        bytes = ByteBuffer.wrap(content);
        entries = new int[bytes.getChar(8)];
        int at = 10; // After the magic number, the version and the count.
        for (int index = 1; index < entries.length; index++) {
            entries[index] = at;
            int tag = content[at];
            at += switch (tag) {
                case 1 -> 3 + bytes.getChar(at + 1);
                case CLASS_TAG, 8, 16, 19, 20 -> 3;
                case 15 -> 4;
                case 3, 4, 9, 10, 11, 12, 17, 18 -> 5;
                case 5, 6 -> 9;
                default -> throw new IOException("Unknown constant pool tag " + tag);
            };
            if (tag == 5 || tag == 6) { // A long or a double takes two entries.
                index++;
            }
        }
        header = at + 2;
    }

    static byte[] bytesOf(Class<?> type) throws IOException {
        try (InputStream file = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            if (file == null) {
                throw new IOException("The class file of " + type.getName() + " is not available");
            }
            return file.readAllBytes();
        }
    }

    /** Passes the code of a class to {@code visitor}, and returns whether its class file could be read. */
    static boolean visit(Class<?> type, ClassVisitor visitor) {
        try {
            byte[] content = bytesOf(type);
            // Kryo's ASM rejects later versions, whose instructions are the same.
            content[VERSION_OFFSET] = (byte) Opcodes.V1_8;
            new ClassReader(content).accept(visitor, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            return true;
        } catch (IOException | RuntimeException _) {
            return false;
        }
    }

    String name() throws IOException {
        return className(bytes.getChar(header));
    }

    /** Returns the superclass and the direct interfaces. */
    List<String> supertypes() throws IOException {
        List<String> names = new ArrayList<>();
        if (bytes.getChar(header + 2) != 0) {
            names.add(className(bytes.getChar(header + 2)));
        }
        for (int i = 0; i < bytes.getChar(header + 4); i++) {
            names.add(className(bytes.getChar(header + 6 + 2 * i)));
        }
        return names;
    }

    /** Returns all classes in the constant pool. */
    List<String> mentionedClasses() throws IOException {
        List<String> names = new ArrayList<>();
        for (int index = 1; index < entries.length; index++) {
            if (entries[index] != 0 && bytes.get(entries[index]) == CLASS_TAG) {
                names.add(className(index));
            }
        }
        return names;
    }

    private String className(int index) throws IOException {
        int text = entries[bytes.getChar(entries[index] + 1)] + 1;
        return new DataInputStream(new ByteArrayInputStream(bytes.array(), text, bytes.limit() - text))
                .readUTF()
                .replace('/', '.');
    }
}
