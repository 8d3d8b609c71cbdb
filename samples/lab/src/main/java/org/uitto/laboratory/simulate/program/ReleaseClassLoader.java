package org.uitto.laboratory.simulate.program;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.Annotation;
import java.lang.classfile.AnnotationElement;
import java.lang.classfile.AnnotationValue;
import java.lang.classfile.ClassFile;
import java.lang.classfile.attribute.RuntimeVisibleAnnotationsAttribute;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.SchemaVersion;

/**
 * Loads {@link VersionedState} and a procedure for one release. Two versions of a part swap their names, which have
 * equal lengths, so that the class files stay valid.
 *
 * <p>Compiling each release during the run would need a JDK, and take longer than the run.
 */
final class ReleaseClassLoader extends ClassLoader {
    private static final String PREFIX = VersionedState.class.getPackageName() + ".Versioned";
    private static final Pattern PART = Pattern.compile("(Items|Count|Sum|Alarm|Last|Guard|Pair|Level)([0-9])");

    private final Map<String, Integer> versions;
    private final Release release;

    /** @param versions by the name of the part, without a number */
    ReleaseClassLoader(Release release, Map<String, Integer> versions) {
        super(ReleaseClassLoader.class.getClassLoader());
        this.release = release;
        this.versions = versions;
    }

    Release release() {
        return release;
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        Class<?> known = name.startsWith(PREFIX) ? findLoadedClass(name) : super.loadClass(name, resolve);
        if (known != null) {
            return known;
        }
        byte[] code = classFile(name.replace('.', '/') + ".class");
        if (code == null || (name.equals(VersionedState.Message.class.getName()) && !release.has(Edit.ADD_CLASS))) {
            throw new ClassNotFoundException(name);
        }
        return defineClass(name, code, 0, code.length, VersionedState.class.getProtectionDomain());
    }

    private byte @Nullable [] classFile(String path) {
        String procedure = release.procedureName().replace('.', '/');
        String compiled = procedure.replaceFirst(".$", String.valueOf(release.version(Edit.CHANGE_PROCEDURE)));
        try (InputStream file = getParent().getResourceAsStream(swap(path).replace(procedure, compiled))) {
            if (file == null) {
                return null;
            }
            String content = new String(file.readAllBytes(), StandardCharsets.ISO_8859_1).replace(compiled, procedure);
            byte[] code = (PART.matcher(path).find() ? swap(content) : content).getBytes(StandardCharsets.ISO_8859_1);
            return path.endsWith("$Sum1.class") ? withSchemaVersion(code) : code;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sets each number in the {@code @SchemaVersion} of a class to that of the release. */
    private byte[] withSchemaVersion(byte[] code) {
        ClassFile files = ClassFile.of();
        return files.transformClass(
                files.parse(code),
                (builder, element) -> builder.with(
                        element instanceof RuntimeVisibleAnnotationsAttribute attribute
                                ? RuntimeVisibleAnnotationsAttribute.of(attribute.annotations().stream()
                                        .map(this::withSchemaVersion)
                                        .toList())
                                : element));
    }

    private Annotation withSchemaVersion(Annotation declared) {
        int version = Release.schemaVersion(release.edits());
        return declared.className().equalsString(SchemaVersion.class.descriptorString())
                ? Annotation.of(
                        declared.className(),
                        declared.elements().stream()
                                .map(each -> AnnotationElement.of(each.name(), AnnotationValue.ofInt(version)))
                                .toList())
                : declared;
    }

    private String swap(String text) {
        return PART.matcher(text).replaceAll(part -> {
            int chosen = versions.getOrDefault(part.group(1), 1);
            int found = Integer.parseInt(part.group(2));
            return part.group(1) + (found == 1 ? chosen : found == chosen ? 1 : found);
        });
    }

    /** Replicas compare their states only if their class files are equal, so these must differ between releases. */
    @Override
    public @Nullable InputStream getResourceAsStream(String name) {
        byte[] code = name.startsWith(PREFIX.replace('.', '/')) ? classFile(name) : null;
        return code == null
                ? super.getResourceAsStream(name)
                : new SequenceInputStream(
                        new ByteArrayInputStream(code),
                        new ByteArrayInputStream(release.toString().getBytes(StandardCharsets.UTF_8)));
    }
}
