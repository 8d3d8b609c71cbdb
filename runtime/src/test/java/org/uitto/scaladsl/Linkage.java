package org.uitto.scaladsl;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Finds the uses of Pekko and Scala in a class file that would fail with the libraries of a class loader. */
record Linkage(ClassLoader loader) {
    private static final int FIELD = 9;
    private static final int INTERFACE_METHOD = 11;

    /** Returns the members that the class uses and that are missing, and the abstract methods that it does not implement. */
    List<String> problemsOf(String name, byte[] classFile) throws IOException {
        List<String> problems = new ArrayList<>();
        try {
            Class<?> type = Class.forName(name, false, loader);
            if (!Modifier.isAbstract(type.getModifiers())) {
                Arrays.stream(type.getMethods())
                        .filter(method -> Modifier.isAbstract(method.getModifiers()))
                        .forEach(method -> problems.add(name + " does not implement " + method));
            }
            for (Member member : membersUsedBy(classFile)) {
                boolean isChecked = member.owner.matches("(org\\.apache\\.pekko|scala)\\..*");
                if (isChecked && !declares(Class.forName(member.owner, false, loader), member)) {
                    problems.add(name + " uses " + member);
                }
            }
        } catch (ClassNotFoundException | LinkageError e) {
            if (String.valueOf(e.getMessage()).matches("(org.apache.pekko.(?!projection)|scala.).*")) {
                problems.add(name + " needs " + e);
            } // Otherwise an optional library is absent.
        }
        return problems;
    }

    private record Member(String owner, String name, String descriptor) {}

    private static boolean declares(Class<?> type, Member member) {
        Stream<String> own = Stream.of(
                        Arrays.stream(type.getDeclaredFields())
                                .map(field -> field.getName() + field.getType().descriptorString()),
                        Arrays.stream(type.getDeclaredConstructors())
                                .map(each -> "<init>" + descriptor(void.class, each.getParameterTypes())),
                        Arrays.stream(type.getDeclaredMethods())
                                .map(each ->
                                        each.getName() + descriptor(each.getReturnType(), each.getParameterTypes())))
                .flatMap(members -> members);
        return own.anyMatch((member.name + member.descriptor)::equals)
                || Stream.concat(
                                Stream.ofNullable(type.isInterface() ? Object.class : type.getSuperclass()),
                                Arrays.stream(type.getInterfaces()))
                        .anyMatch(parent -> !member.name.equals("<init>") && declares(parent, member));
    }

    private static String descriptor(Class<?> result, Class<?>[] parameters) {
        return MethodType.methodType(result, parameters).toMethodDescriptorString();
    }

    /** Reads the constant pool (JVM specification §4.4). */
    private static List<Member> membersUsedBy(byte[] classFile) throws IOException {
        DataInputStream input = new DataInputStream(new ByteArrayInputStream(classFile));
        input.skipNBytes(8);
        int count = input.readUnsignedShort();
        String[] texts = new String[count];
        int[] tags = new int[count];
        int[] first = new int[count];
        int[] second = new int[count];
        for (int i = 1; i < count; i += tags[i] == 5 || tags[i] == 6 ? 2 : 1) {
            tags[i] = input.readUnsignedByte();
            switch (tags[i]) {
                case 1 -> texts[i] = input.readUTF();
                case 5, 6 -> input.skipNBytes(8);
                case 15 -> input.skipNBytes(3);
                case 7, 8, 16, 19, 20 -> first[i] = input.readUnsignedShort();
                default -> {
                    first[i] = input.readUnsignedShort();
                    second[i] = input.readUnsignedShort();
                }
            }
        }
        List<Member> members = new ArrayList<>();
        for (int i = 1; i < count; i++) {
            if (tags[i] >= FIELD && tags[i] <= INTERFACE_METHOD) {
                members.add(new Member(
                        texts[first[first[i]]].replace('/', '.'), texts[first[second[i]]], texts[second[second[i]]]));
            }
        }
        return members;
    }
}
